// The calls of a store, waited for.
#pragma once

#include <chrono>
#include <string>
#include <utility>

#include "event_loop.hpp"
#include "kvstore/kv_store.hpp"

namespace kvstore_test {

using namespace std::chrono_literals;
using test::in;
using test::Loop;

// Each call has a deadline of 10 s.
class Client {
 public:
  Client(Loop& loop, kvstore::KvStore& store) : loop_(loop), store_(store) {}

  auto get(std::string key) { return loop_.run(store_.get(std::move(key), in(10s))); }
  auto list(std::string folder) { return loop_.run(store_.list(std::move(folder), in(10s))); }
  auto put(kvstore::Put write) { return loop_.run(store_.put(std::move(write), in(10s))); }
  auto remove(kvstore::Delete removal) { return loop_.run(store_.remove(std::move(removal), in(10s))); }
  auto transact(kvstore::Transaction transaction) {
    return loop_.run(store_.transact(std::move(transaction), in(10s)));
  }

 private:
  Loop& loop_;
  kvstore::KvStore& store_;
};

inline bool has_code(const auto& result, kvstore::Errc code) {
  return !result.has_value() && result.error().code == make_error_code(code);
}

}  // namespace kvstore_test
