// Tests that an observation read back is the one that was stored, whatever a probe may have measured.
#include "topology/stored_observation.hpp"

#include <limits>
#include <random>

#include "catch.hpp"
#include "discovery/fleet_entry.hpp"

using namespace topology;

namespace {

// Random values from a seed that a failure prints. Each field is set by hand, so that one that is not stored shows.
class Random {
 public:
  explicit Random(unsigned seed) : engine_(seed) {}

  template <class Number = std::int64_t>
  Number number(Number from = std::numeric_limits<Number>::min(), Number to = std::numeric_limits<Number>::max()) {
    return std::uniform_int_distribution<Number>(from, to)(engine_);
  }
  bool coin() { return number(0, 1) == 1; }
  std::string text() {
    static const std::vector<std::string> texts{
        "x", "a<b>&c", "\"quoted\\\"", "line\nbreak", "‡", "caf\xe9 in Latin-1", std::string("zero\0byte", 9), ""};
    return texts[number<std::size_t>(0, texts.size() - 1)] + std::to_string(number(1, 1000));
  }
  InstanceKey key() { return {text(), number<std::uint16_t>()}; }
  std::vector<InstanceKey> keys() {
    std::vector<InstanceKey> keys;
    for (auto count = number(0, 3); count > 0; --count) {
      keys.push_back(key());
    }
    return keys;
  }
  BinlogCoordinates coordinates() {
    return {text(), number<std::uint64_t>(), coin() ? LogType::relay : LogType::binary};
  }
  template <class Duration>
  Duration duration() {
    return Duration(number<typename Duration::rep>());
  }
  template <class Make>
  auto maybe(Make make) {
    return coin() ? std::optional(make()) : std::nullopt;
  }

 private:
  std::mt19937_64 engine_;
};

ServerVersion random_version(Random& random) {
  ServerVersion version;
  version.flavour = static_cast<Flavour>(random.number(0, 3));
  version.number = {random.number<std::uint16_t>(), random.number<std::uint16_t>(), random.number<std::uint16_t>()};
  version.text = random.text();
  version.comment = random.text();
  return version;
}

ReplicationTls random_tls(Random& random) {
  ReplicationTls tls;
  tls.allowed = random.coin();
  for (auto* text : {&tls.ca_file, &tls.ca_path, &tls.certificate, &tls.cipher, &tls.crl_file, &tls.crl_path, &tls.key,
                     &tls.tls_version, &tls.ciphersuites, &tls.source_public_key_path}) {
    *text = random.text();
  }
  tls.verify_server_certificate = random.maybe([&] { return random.coin(); });
  tls.get_source_public_key = random.maybe([&] { return random.coin(); });
  return tls;
}

ReplicationChannel random_channel(Random& random) {
  ReplicationChannel channel;
  for (auto* text : {&channel.name, &channel.source_uuid, &channel.user, &channel.last_io_error,
                     &channel.last_sql_error, &channel.mariadb_using_gtid, &channel.retrieved_gtid_set}) {
    *text = random.text();
  }
  channel.source = random.key();
  channel.io_thread = static_cast<ThreadState>(random.number(-1, 2));
  channel.sql_thread = static_cast<ThreadState>(random.number(-1, 2));
  for (auto* number : {&channel.source_server_id, &channel.last_io_errno, &channel.last_sql_errno}) {
    *number = random.number<std::uint32_t>();
  }
  for (auto* place : {&channel.read_coordinates, &channel.exec_coordinates, &channel.relay_coordinates}) {
    *place = random.coordinates();
  }
  channel.behind_source = random.maybe([&] { return random.duration<std::chrono::seconds>(); });
  channel.sql_delay = random.duration<std::chrono::seconds>();
  channel.auto_position = random.coin();
  channel.has_filters = random.coin();
  channel.filters = random.text();
  channel.ignored_server_ids.assign(random.number(0U, 2U), random.number<std::uint32_t>());
  channel.do_domain_ids.assign(random.number(0U, 2U), random.number<std::uint32_t>());
  channel.ignored_domain_ids.assign(random.number(0U, 2U), random.number<std::uint32_t>());
  channel.tls = random_tls(random);
  return channel;
}

SemiSync random_semi_sync(Random& random) {
  SemiSync semi_sync;
  for (auto* flag :
       {&semi_sync.available, &semi_sync.master_plugin_new_words, &semi_sync.replica_plugin_new_words,
        &semi_sync.master_enabled, &semi_sync.replica_enabled, &semi_sync.master_status, &semi_sync.replica_status}) {
    *flag = random.coin();
  }
  semi_sync.master_timeout = random.duration<std::chrono::milliseconds>();
  semi_sync.master_wait_for_replica_count = random.number<std::uint32_t>();
  semi_sync.wait_point = random.text();
  semi_sync.master_clients = random.number<std::uint32_t>();
  semi_sync.master_no_transactions = random.number<std::uint64_t>();
  semi_sync.master_off_times = random.number<std::uint64_t>();
  semi_sync.priority = random.number<std::uint32_t>();
  return semi_sync;
}

InstanceAttributes random_attributes(Random& random) {
  InstanceAttributes attributes;
  for (auto* text : {&attributes.instance_alias, &attributes.cluster_alias, &attributes.cluster_domain,
                     &attributes.data_center, &attributes.region, &attributes.physical_environment}) {
    *text = random.text();
  }
  attributes.promotion_rule = random.maybe([&] { return static_cast<PromotionRule>(random.number(0, 4)); });
  attributes.has_pseudo_gtid = random.coin();
  return attributes;
}

Instance random_instance(Random& random) {
  Instance instance;
  for (auto* text : {&instance.server_uuid, &instance.hostname, &instance.report_host, &instance.binlog_format,
                     &instance.binlog_row_image, &instance.gtid_mode, &instance.executed_gtid_set,
                     &instance.purged_gtid_set, &instance.gtid_binlog_state, &instance.data_directory}) {
    *text = random.text();
  }
  instance.gtid_domain_id = random.number<std::uint32_t>();
  for (auto* flag : {&instance.read_only, &instance.super_read_only, &instance.log_bin, &instance.log_replica_updates,
                     &instance.replication_credentials_available, &instance.has_replication_credentials,
                     &instance.offline_mode, &instance.transaction_read_only}) {
    *flag = random.coin();
  }
  instance.replication_filters = random.maybe([&] { return random.text(); });
  instance.binlog_filters = random.text();
  instance.key = random.key();
  instance.version = random_version(random);
  instance.server_id = random.number<std::uint32_t>();
  instance.report_port = random.number<std::uint16_t>();
  instance.uptime = random.duration<std::chrono::seconds>();
  instance.self_coordinates = random.coordinates();
  for (auto count = random.number(0, 3); count > 0; --count) {
    instance.channels.push_back(random_channel(random));
  }
  instance.replicas = random.keys();
  instance.lag = random.maybe([&] { return random.duration<std::chrono::seconds>(); });
  instance.semi_sync = random_semi_sync(random);
  instance.group = {random.text(), random.coin(), random.text(), random.text(), random.keys(), random.key()};
  instance.attributes = random_attributes(random);
  return instance;
}

}  // namespace

TEST_CASE("an observation that was read back is the one that was stored") {
  for (unsigned seed = 1; seed <= 500; ++seed) {
    CAPTURE(seed);
    Random random(seed);
    Observation observation;
    const auto instance = random_instance(random);
    observation.instance = std::make_shared<const Instance>(instance);
    for (auto count = random.number(0, 2); count > 0; --count) {
      observation.warnings.push_back({random.text(), random.text()});
    }
    observation.not_receiving_since = SystemTime(std::chrono::seconds(random.number(0, 2) * 900'000'000LL));
    observation.writable_since = SystemTime(std::chrono::seconds(random.number(0, 2) * 800'000'000LL));
    const auto stored = from_stored(to_stored(observation));
    REQUIRE(stored);
    REQUIRE(stored->instance);
    REQUIRE((*stored->instance == instance));
    REQUIRE((stored->warnings == observation.warnings));
    REQUIRE((stored->not_receiving_since == observation.not_receiving_since));
    REQUIRE((stored->writable_since == observation.writable_since));
  }
}

TEST_CASE("stored times from a fast clock are moved back, and keep their distance") {
  using namespace std::chrono_literals;
  const SystemTime now(500'000h);
  std::vector<Observation> stored(2);
  stored[0].check.last_seen = now + 2h;
  stored[1].check.last_seen = now - 1min;
  stored[1].not_receiving_since = now + 2h - 10s;
  rewind_future_times(stored, now);
  CHECK(stored[0].check.last_seen == now);
  CHECK(stored[1].check.last_seen == now - 1min);
  CHECK(stored[1].not_receiving_since == now - 10s);
}

TEST_CASE("an observation of release 0.8 is written again with the same bytes, and the members added since") {
  std::string released =
      R"({"instance":{"key":{"hostname":"127.0.0.1","port":15378},"version":{"flavour":2,"number":{"major":10,)"
      R"("minor":11,"patch":19},"text":"10.11.19-MariaDB-0+deb12u1-log","comment":"Debian 12"},)"
      R"("server_uuid":"03062476-c1b2-8fbb-bcb7-a43ae9ec6517","server_id":2,"hostname":"db2",)"
      R"("report_host":"127.0.0.1","report_port":15378,"uptime":2,"started":1799585476,"read_only":true,)"
      R"("super_read_only":false,"log_bin":true,"log_replica_updates":true,"binlog_format":"ROW",)"
      R"("binlog_row_image":"FULL","self_coordinates":{"file":"binlog.000001","position":325,"type":0},)"
      R"("gtid_mode":"","executed_gtid_set":"","purged_gtid_set":"","gtid_binlog_state":"","channels":[{"name":"",)"
      R"("source":{"hostname":"127.0.0.1","port":26824},"source_uuid":"","source_server_id":1,"user":"repl",)"
      R"("io_thread":1,"sql_thread":1,"read_coordinates":{"file":"binlog.000001","position":325,"type":0},)"
      R"("exec_coordinates":{"file":"binlog.000001","position":325,"type":0},)"
      R"("relay_coordinates":{"file":"relay.000002","position":621,"type":1},"last_io_errno":0,"last_io_error":"",)"
      R"("last_sql_errno":0,"last_sql_error":"","behind_source":0,"sql_delay":0,"auto_position":false,)"
      R"("mariadb_using_gtid":"Slave_Pos","retrieved_gtid_set":"","has_filters":false,"tls":{"allowed":false,)"
      R"("ca_file":"","ca_path":"","certificate":"","cipher":"","crl_file":"","crl_path":"","key":"",)"
      R"("verify_server_certificate":false,"tls_version":"","ciphersuites":"","source_public_key_path":"",)"
      R"("get_source_public_key":null},"filters":"","has_until_condition":false,"ignored_server_ids":[],)"
      R"("do_domain_ids":[],"ignored_domain_ids":[],"has_stopped_at_until":false}],"replicas":[],"lag":0,)"
      R"("replication_credentials_available":false,"has_replication_credentials":true,)"
      R"("semi_sync":{"available":true,"master_plugin_new_words":false,"replica_plugin_new_words":false,)"
      R"("master_enabled":false,"replica_enabled":false,"master_timeout":10000,"master_wait_for_replica_count":1,)"
      R"("wait_point":"AFTER_COMMIT","master_status":false,"master_clients":0,"replica_status":false,)"
      R"("master_no_transactions":0,"priority":0,"master_off_times":0},"group":{"name":"","single_primary":false,)"
      R"("member_state":"","member_role":"","members":[],"primary":{"hostname":"","port":0}},)"
      R"("attributes":{"instance_alias":"","cluster_alias":"","cluster_domain":"","data_center":"","region":"",)"
      R"("physical_environment":"","promotion_rule":null,"has_pseudo_gtid":false},)"
      R"("data_directory":"/var/lib/mysql/","replication_filters":"","binlog_filters":"","is_galera_node":false,)"
      R"("full_hostname":"","source_hostname":"","offline_mode":false,"transaction_read_only":false,)"
      R"("gtid_domain_id":0,"bytes_received":5714,"outside_channels":[],"dump_hosts":[],"flushes_data":true,)"
      R"("syncs_binlog":true,"has_recovery_role":false,"connections":1,"max_connections":100,"requires_tls":false,)"
      R"("lacks_semi_sync_source":false,"gtid_slave_pos":""},"warnings":[]})";
  const auto stored = from_stored(released);
  REQUIRE(stored);
  Observation observation;
  observation.instance = stored->instance;
  released.insert(released.rfind(R"(},"warnings")"), R"(,"skipped_errors":"")");
  CHECK(to_stored(observation) == released);
}

TEST_CASE("an instance that was never measured is stored as that") {
  const auto stored = from_stored(to_stored({}));
  REQUIRE(stored);
  CHECK_FALSE(stored->instance);
  CHECK(stored->warnings.empty());
}

TEST_CASE("fields that are missing have their defaults, and unknown ones are left out") {
  const auto stored = from_stored(R"({"instance": {"server_id": 7, "new": [1], "channels": [{}]}, "warnings": []})");
  REQUIRE(stored);
  Instance expected;
  expected.server_id = 7;
  expected.channels.emplace_back();
  CHECK((*stored->instance == expected));
}

TEST_CASE("text in another form is refused, with the field that is wrong") {
  const auto refusal = [](std::string_view text) {
    const auto stored = from_stored(text);
    return stored ? "" : stored.error().message();
  };
  CHECK(refusal("").find("not in the form") != std::string::npos);
  CHECK(refusal("[]").find("not in the form") != std::string::npos);
  CHECK(refusal(R"({"Key": {"Hostname": "db1"}})").find("not in the form") != std::string::npos);
  CHECK(refusal(R"({"instance": {"server_id": -1}, "warnings": []})").find("'server_id'") != std::string::npos);
  CHECK(refusal(R"({"instance": {"report_port": 65536}, "warnings": []})").find("'report_port'") != std::string::npos);
  CHECK(refusal(R"({"instance": {"channels": [{"io_thread": 3}]}, "warnings": []})").find("'io_thread'") !=
        std::string::npos);
  CHECK(refusal(R"({"instance": {"lag": "1"}, "warnings": []})").find("'lag'") != std::string::npos);
  CHECK(refusal(R"({"warnings": [{"part": null}]})").find("'part'") != std::string::npos);
}
