// What every KvStore must do; run over each of them.
#pragma once

#include <string>

#include "catch.hpp"
#include "kvstore/store_contract.hpp"
#include "store_client.hpp"

namespace kvstore_test {

inline void expect_store_contract(Loop& loop, kvstore::KvStore& store, const std::string& root) {
  CHECK(kvstore::check_store_contract(loop.context(), store, root) == std::vector<std::string>());
}

}  // namespace kvstore_test
