// The calls of libkvstore, on a store in memory. Texts are longer than what a std::string keeps in itself, so that a
// string that is destroyed twice does not go unnoticed.
#include <chrono>
#include <kvstore/consul.hpp>
#include <kvstore/master_publisher.hpp>
#include <kvstore/memory_store.hpp>
#include <memory>
#include <string>
#include <vector>

#include "calls.hpp"

namespace {

using kvstore::PublishOutcome;

boost::asio::awaitable<int> write(kvstore::KvStore& store, kvstore::Deadline deadline) {
  const std::string address = "the-master-of-the-shop.example.com:3306";
  auto done =
      co_await store.put({"services/shop/with/a/long/name", "the-master-of-the-shop.example.com:3306"}, deadline);
  int wrong = expect(done.has_value(), "put in braces");
  done = co_await store.put({.key = "services/billing", .value = address}, deadline);
  wrong += expect(done.has_value(), "put with designated initialisers");
  done = co_await store.put({"services/billing", address, kvstore::Version::absent}, deadline);
  wrong += expect(done.has_error() && is_conflict(done.error()), "put with a condition");
  const kvstore::Put named{.key = "services/search", .value = address};
  done = co_await store.put(named, deadline);
  wrong += expect(done.has_value(), "put by name");
  done = co_await store.put({named}, deadline);
  wrong += expect(done.has_value(), "put a name in braces");
  done = co_await store.remove({"services/shop/with/a/long/name"}, deadline);
  wrong += expect(done.has_value(), "remove in braces");

  const auto billing = co_await store.get("services/billing", deadline);
  wrong += expect(billing.has_value() && billing->value == address, "the value comes back");
  if (!billing) co_return wrong;
  const kvstore::Check check{"services/billing", billing->version};
  done = co_await store.transact({kvstore::Put{"services/a", address}, kvstore::Put{"services/b", address}, check},
                                 deadline);
  wrong += expect(done.has_value(), "a transaction in braces");
  const auto all = co_await store.list("services", deadline);
  wrong += expect(all.has_value() && all->size() == 4, "all are there");
  co_return wrong;
}

boost::asio::awaitable<int> publish(kvstore::MasterPublisher& publisher) {
  auto report = co_await publisher.publish({{"shop", "the-master-of-the-shop.example.com", 3306, "192.0.2.1", ""}});
  int wrong = expect(report.count(PublishOutcome::published) == 1, "publish in braces");
  report = co_await publisher.publish({{.alias = "billing", .hostname = "db2.example.com", .port = 3306},
                                       {.alias = "search", .hostname = "db3.example.com", .port = 3306}});
  wrong += expect(report.count(PublishOutcome::published) == 2, "publish with designated initialisers");
  const kvstore::ClusterMaster shop{"shop", "the-master-of-the-shop.example.com", 3306, "192.0.2.1", ""};
  report = co_await publisher.publish({shop});
  wrong += expect(report.count(PublishOutcome::unchanged) == 1, "publish by name");
  co_return wrong;
}

boost::asio::awaitable<int> ask_consul(kvstore::Deadline deadline) {
  const auto names = co_await kvstore::consul_datacenters({.address = "127.0.0.1:1"}, deadline);
  co_return expect(names.has_error(), "nobody is at port 1");
}

}  // namespace

int try_stores() {
  const auto store = std::make_shared<kvstore::MemoryStore>();
  kvstore::MasterPublisher publisher({store}, {});
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10);
  return run(write(*store, deadline)) + run(publish(publisher)) + run(ask_consul(deadline));
}
