// EndpointSlices as a store: what an API server does not do on demand, and the guards against a real one.
#include "kvstore/kubernetes.hpp"

#include <cstdlib>
#include <future>

#include "catch.hpp"
#include "kvstore/master_publisher.hpp"
#include "scripted_server.hpp"
#include "store_client.hpp"

namespace kvstore_test {
namespace {

using Catch::Matchers::Contains;
using kvstore::Errc;
using kvstore::PublishOutcome;
using Layout = kvstore::KubernetesOptions::Layout;

std::string slice_at(const std::string& version) {
  return R"({"kind":"EndpointSlice","metadata":{"name":"shop-ipv4","resourceVersion":")" + version + R"("}})";
}

std::string list_at(const std::string& version) {
  return R"({"metadata":{"resourceVersion":")" + version + R"("},"items":[)" + slice_at(version) + "]}";
}

std::shared_ptr<kvstore::KvStore> store_at(const test::ScriptedServer& server) {
  return kvstore::make_kubernetes_store(
             {.address = "http://" + server.address(), .name_space = "ns", .services = {{"shop", "shop"}}})
      .value();
}

std::shared_ptr<kvstore::KvStore> real_store(Layout layout) {
  const auto variable = [](const char* name) {
    const char* value = std::getenv(name);
    REQUIRE(value != nullptr);
    return std::string(value);
  };
  return kvstore::make_kubernetes_store({.address = variable("TEST_KUBERNETES_ADDRESS"),
                                         .token_file = variable("TEST_KUBERNETES_TOKEN"),
                                         .tls = {.ca_file = variable("TEST_KUBERNETES_CA")},
                                         .name_space = "shop",
                                         .services = {{"shop", layout == Layout::masters ? "shop" : "shop-read"}},
                                         .layout = layout})
      .value();
}

std::vector<kvstore::ClusterMaster> master_at(const std::string& address, std::uint64_t epoch) {
  return {{"shop", "db", 3306, address, "", epoch}};
}

kvstore::ClusterReport only_cluster(const kvstore::PublishReport& report) {
  return report.stores.at(0).clusters.at(0);
}

boost::asio::awaitable<bool> allow() {
  co_return true;
}

boost::asio::awaitable<bool> forbid() {
  co_return false;
}

}  // namespace

TEST_CASE("Names that Kubernetes does not allow are refused before anything is sent") {
  const auto make = [](const std::string& name_space, const std::string& service) {
    return kvstore::make_kubernetes_store(
        {.address = "http://127.0.0.1:1", .name_space = name_space, .services = {{"a", service}, {"b", "other"}}});
  };
  CHECK(make("ns", "shop").has_value());
  CHECK(has_code(make("", "shop"), Errc::invalid_argument));
  CHECK(has_code(make("ns", "../secrets"), Errc::invalid_argument));
  CHECK(has_code(make("ns", "other"), Errc::invalid_argument));
}

TEST_CASE("A slice is written with the resourceVersion that was read, and read again after a 409") {
  std::string version = "7";
  const test::ScriptedServer server([&version](const std::string& request, std::size_t) -> test::Reply {
    if (request.starts_with("PUT") && std::exchange(version, "8") == "7")
      return {test::http_answer("{}", "409 Conflict")};
    return {test::http_answer(slice_at(version))};
  });
  kvstore::MasterPublisher publisher({store_at(server)}, {});
  Loop loop;
  CHECK(only_cluster(loop.run(publisher.publish(master_at("192.0.2.1", 5)))).outcome == PublishOutcome::published);
  auto writes = server.requests();
  std::erase_if(writes, [](const std::string& request) { return !request.starts_with("PUT"); });
  REQUIRE(writes.size() == 2);
  CHECK_THAT(writes[0], Contains(R"("resourceVersion":"7")") && !Contains("Authorization"));
  CHECK_THAT(writes[1], Contains(R"("resourceVersion":"8")") && Contains(R"("addresses":["192.0.2.1"])"));
}

TEST_CASE("After a 429 a call is repeated if its deadline allows the wait") {
  const test::ScriptedServer server([](const std::string&, std::size_t number) -> test::Reply {
    if (number > 2) return {test::http_answer(slice_at("7"))};
    return {
        test::http_answer("{}", "429 Too Many Requests", number == 1 ? "Retry-After: 60\r\n" : "Retry-After: 1\r\n")};
  });
  const auto store = store_at(server);
  Loop loop;
  CHECK(has_code(Client(loop, *store).get("mysql/master/shop"), Errc::busy));
  CHECK(Client(loop, *store).get("mysql/master/shop").has_value());
  CHECK(server.requests().size() == 3);
}

TEST_CASE("A watch whose resourceVersion has expired lists again, and reports what it has missed") {
  const bool is_event = GENERATE(true, false);
  const test::ScriptedServer server([is_event](const std::string& request, std::size_t number) -> test::Reply {
    if (request.find("watch=true") == std::string::npos) return {test::http_answer(list_at(number < 3 ? "7" : "9"))};
    return {is_event ? test::http_answer("{\"type\":\"ERROR\",\"object\":{\"code\":410}}\n")
                     : test::http_answer("{}", "410 Gone")};
  });
  const auto store = store_at(server);
  Loop loop;
  const auto seen = loop.run(store->watch("mysql/master", kvstore::Revision::none, in(10s))).value();
  CHECK(loop.run(store->watch("mysql/master", seen, in(10s))).value() != seen);
  CHECK_THAT(server.requests().at(2), Contains("watch=true&resourceVersion=7&"));
}

TEST_CASE("An answer that is not an EndpointSlice is an error, and nothing is written") {
  const std::string body = GENERATE(as<std::string>(), "<html>", "[]", "{}", slice_at(""), slice_at("x"));
  const test::ScriptedServer server(
      [body](const std::string&, std::size_t) { return test::Reply{test::http_answer(body)}; });
  kvstore::MasterPublisher publisher({store_at(server)}, {});
  Loop loop;
  const auto report = only_cluster(loop.run(publisher.publish(master_at("192.0.2.1", 5))));
  CHECK(report.error.value().code == Errc::protocol_error);
  CHECK(server.requests().size() == 1);
}

TEST_CASE("The late write of a deposed leader fails, although its successor has kept the master", "[.][api-server]") {
  const auto store = real_store(Layout::masters);
  const auto publish_as_new_leader = [](std::uint64_t epoch) {
    kvstore::MasterPublisher publisher({real_store(Layout::masters)}, {.store_timeout = 20s});
    return only_cluster(Loop().run(publisher.publish(master_at("192.0.2.11", epoch)))).outcome;
  };
  REQUIRE(publish_as_new_leader(1) == PublishOutcome::published);
  auto of_successor = PublishOutcome::failed;
  const auto deposed_after_its_check = [&] {
    if (of_successor != PublishOutcome::failed) return forbid();
    of_successor = std::async(std::launch::async, publish_as_new_leader, 20).get();
    return allow();
  };
  kvstore::MasterPublisher deposed({store}, {.store_timeout = 20s, .may_write = deposed_after_its_check});
  Loop loop;
  CHECK(only_cluster(loop.run(deposed.publish(master_at("192.0.2.12", 10)))).outcome == PublishOutcome::forbidden);
  CHECK(of_successor == PublishOutcome::unchanged);
  CHECK(Client(loop, *store).get("mysql/master/shop/ipv4").value().value == "192.0.2.11");
  CHECK(Client(loop, *store).get("mysql/master/shop").value().flags == 20);

  kvstore::MasterPublisher publisher({store}, {.store_timeout = 20s});
  const auto error_for = [&](const std::string& address) {
    return only_cluster(loop.run(publisher.publish(master_at(address, 30)))).error.value().message();
  };
  CHECK_THAT(error_for(""), Contains("no ipv4 address"));
  CHECK_THAT(error_for("127.0.0.1"), Contains("loopback"));
}

TEST_CASE("A list of replicas is in sync after it was written, also an empty one", "[.][api-server]") {
  kvstore::MasterPublisher publisher({real_store(Layout::replicas)}, {.store_timeout = 20s});
  Loop loop;
  const std::vector<kvstore::ReplicaEndpoint> three{
      {"a", 3307, "192.0.2.1"}, {"b", 3306, "192.0.2.2"}, {"c", 3306, "192.0.2.3"}};
  for (const auto& replicas : {three, {}}) {
    const std::vector<kvstore::ClusterReplicas> lists{{"shop", replicas, 1}};
    CHECK(only_cluster(loop.run(publisher.publish_replicas(lists))).outcome == PublishOutcome::published);
    CHECK(loop.run(publisher.look_at_replicas(lists)).at(0).clusters.at(0).is_in_step);
  }
}

}  // namespace kvstore_test
