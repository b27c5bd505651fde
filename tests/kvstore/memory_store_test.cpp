// The memory store keeps the contract.
#include "kvstore/memory_store.hpp"

#include "faulty_store.hpp"
#include "show_result.hpp"
#include "store_contract.hpp"

using namespace kvstore;
using namespace kvstore_test;

TEST_CASE("the memory store keeps the contract of a store") {
  Loop loop;
  MemoryStore store;
  expect_store_contract(loop, store, "contract");
}

TEST_CASE("the contract names the rules that a store breaks") {
  Loop loop;
  MemoryStore store;
  REQUIRE(Client(loop, store).put({"contract/1/nothing", "is there"}));
  const auto broken = check_store_contract(loop.context(), store, "contract");
  REQUIRE(broken.size() == 1);
  CHECK(broken.front().starts_with("a missing key is not found, and its removal is no error (line "));
}

TEST_CASE("a store that cannot watch by itself keeps the contract, too") {
  Loop loop;
  FaultyStore store;
  expect_store_contract(loop, store, "contract");
}

TEST_CASE("an empty folder lists every key of the memory store") {
  Loop loop;
  MemoryStore store("scratch");
  Client client(loop, store);
  REQUIRE(client.put({"b", "2"}));
  REQUIRE(client.put({"a/x", "1"}));
  CHECK(client.list("")->size() == 2);
  CHECK(client.get("missing").error().message() == "scratch: missing: no such key");
}
