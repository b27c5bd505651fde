// Rewinds that fail or are interrupted.
#include "diverged_pair.hpp"

namespace test {

using Stage = topology::RewindProgress::Stage;

// Nothing but the verification would notice a second undo of this.
constexpr const char* keyless = "CREATE TABLE keyless (n INT); INSERT INTO keyless VALUES (1), (1)";
constexpr const char* keyless_delete = "DELETE FROM keyless LIMIT 1";

// Runs the rewind until the lease is lost, which is when `is_time` first says so. False if it has ended before.
bool interrupt(DivergedPair& pair, const std::function<bool()>& is_time) {
  bool is_lost = false;
  pair.cluster.ports.may_act = [&] {
    is_lost = is_lost || is_time();
    return answer(!is_lost);
  };
  pair.cluster.run(pair.request);
  pair.cluster.ports.may_act = nullptr;
  return is_lost;
}

// As the next leader does. It needs no new permission for what has been saved.
void take_over(DivergedPair& pair) {
  auto& cluster = pair.cluster;
  if (!cluster.journal.empty()) {
    cluster.loop.run(resume(cluster.journal, cluster.snapshot(), cluster.options, cluster.ports));
  }
  pair.request.accept_data_loss = !cluster.options.rewind;
}

void interrupt_each_step(const std::function<void(sandbox::Server&)>& fault) {
  for (int step = 0;; ++step) {
    CAPTURE(step);
    DivergedPair pair(keyless, keyless_delete);
    if (!interrupt(pair, [left = step]() mutable { return left-- == 0; })) {
      REQUIRE(step > 6);
      return;
    }
    fault(pair.old_master);
    take_over(pair);
    pair.cluster.expect(End::done, pair.request);
    if (is_mysql) pair.old_master.execute("SET GLOBAL super_read_only = 1");  // a restart clears it
    pair.check_rejoined();
  }
}

void crash(sandbox::Server& server) {
  server.kill();
  server.start();
}

void interrupt_at(DivergedPair& pair, Stage stage) {
  const auto& progress = pair.cluster.options.rewind;
  REQUIRE(interrupt(pair, [&] { return progress && progress->stage == stage; }));
  take_over(pair);
}

TEST_CASE("an undo whose commit the leader could not record is not repeated") {
  DivergedPair pair(keyless, keyless_delete);
  const auto before = DivergedPair::gtids_on(pair.old_master);
  REQUIRE(interrupt(pair, [&] { return DivergedPair::gtids_on(pair.old_master) != before; }));
  take_over(pair);
  pair.check_rewound();
}

TEST_CASE("a rewind is continued after an election at each step", "[.][long]") {
  interrupt_each_step([](sandbox::Server&) {});
}

TEST_CASE("a rewind is continued after a crash at each step", "[.][long]") {
  interrupt_each_step(crash);
}

TEST_CASE("a crash during the undo does not lead to a copy") {
  DivergedPair pair(keyless, keyless_delete);
  const auto plain = pair.cluster.options.connect_options;
  pair.cluster.before_statement([&](const auto&, const std::string& text) {
    if (text == "COMMIT") crash(pair.old_master);
  });
  pair.request.value.clear();
  CHECK(pair.cluster.expect(End::partial, pair.request).method == topology::operations::RebuildMethod::rewind);
  pair.cluster.options.connect_options = plain;
  take_over(pair);
  pair.check_rewound();
}

TEST_CASE("a reset that has only deleted the logs is finished, but not on other data") {
  DivergedPair pair(keyless, keyless_delete);
  const auto is_before_reset = [&] {
    const auto& progress = pair.cluster.options.rewind;
    const auto* const readers = "SELECT 1 FROM information_schema.PROCESSLIST WHERE COMMAND = 'Binlog Dump'";
    return progress && progress->stage == Stage::verified && (is_mysql || pair.old_master.query(readers).empty());
  };
  REQUIRE(interrupt(pair, is_before_reset));
  pair.write(is_mysql ? "RESET BINARY LOGS AND GTIDS" : "RESET MASTER");
  take_over(pair);
  pair.cluster.options.rewind->data_id += "0";
  pair.check_refused("its data has been replaced");
  pair.cluster.options.rewind->data_id.pop_back();
  pair.check_rewound();
}

TEST_CASE("a write during an interrupted rewind is not taken for the undo") {
  const auto stage = GENERATE(Stage::begun, Stage::verified);
  DivergedPair pair(keyless, keyless_delete);
  interrupt_at(pair, stage);
  pair.write("INSERT INTO keyless VALUES (2)");
  pair.check_refused("would destroy transactions");
}

TEST_CASE("a verdict does not cover a write that reuses a GTID after the reset") {
  DivergedPair pair(keyless, keyless_delete);
  auto& options = pair.cluster.options;
  const auto extra = DivergedPair::gtids_on(pair.old_master);
  const auto is_reset = [&] {
    return options.rewind && options.rewind->target.to_string() == DivergedPair::gtids_on(pair.old_master);
  };
  REQUIRE(interrupt(pair, is_reset));
  take_over(pair);
  options.unacknowledged = options.rewind->logged;
  options.rebuilds_by_hook = true;
  pair.request.value.clear();
  pair.write("INSERT INTO keyless VALUES (2)");
  REQUIRE(DivergedPair::gtids_on(pair.old_master) == extra);
  pair.check_refused("would destroy transactions");
  pair.write("INSERT INTO keyless VALUES (3)");  // now the GTIDs are as they were after the undo
  pair.check_refused("would destroy transactions");
}

TEST_CASE("a privileged client cannot commit between the last check and the reset") {
  if (is_mysql) return;  // super_read_only admits no client
  DivergedPair pair(keyless, keyless_delete);
  bool has_tried = false;
  pair.cluster.before_statement([&](const auto&, const std::string& text) {
    if (text.starts_with("RESET MASTER") && !std::exchange(has_tried, true)) {
      CHECK_THROWS_WITH(pair.write("SET lock_wait_timeout = 0; INSERT INTO keyless VALUES (2)"),
                        Catch::Contains("Lock wait timeout"));
    }
  });
  pair.check_rewound();
  CHECK(has_tried);
}

TEST_CASE("an undo that fails is rolled back") {
  DivergedPair pair("", std::string(DivergedPair::some_changes) + "SET sql_log_bin = 0; DELETE FROM t WHERE id = 7");
  const auto before = DivergedPair::contents_of(pair.old_master);
  pair.cluster.expect(End::partial, pair.request, "is rolled back");
  CHECK(DivergedPair::contents_of(pair.old_master) == before);
  if (is_mysql) CHECK(pair.old_master.query("SELECT @@super_read_only").scalar() == "1");
}

TEST_CASE("an undo that takes more than a minute is rolled back", "[.][long]") {
  DivergedPair pair("", DivergedPair::some_changes);
  const auto before = DivergedPair::contents_of(pair.old_master);
  const auto plain = pair.cluster.options.connect_options;
  pair.cluster.before_statement([&](const auto&, const std::string& text) {
    if (text == "BINLOG <events>") pair.old_master.freeze();
  });
  CHECK_THAT(pair.cluster.run(pair.request).message, Catch::Contains("the undo takes more than 60 s"));
  pair.old_master.thaw();
  pair.cluster.options.connect_options = plain;
  take_over(pair);
  CHECK(DivergedPair::contents_of(pair.old_master) == before);
}

TEST_CASE("a row that differs from the log fails the verification, and the server is copied") {
  DivergedPair pair("", std::string(DivergedPair::some_changes) + "SET sql_log_bin = 0; UPDATE t SET s = 'unlogged'");
  auto& cluster = pair.cluster;
  cluster.options.rebuilds_by_hook = true;
  cluster.at_hook(topology::HookMoment::rebuild,
                  [] { return topology::make_error(topology::Errc::unsupported, "the copy has begun"); });
  const auto vendor = is_mysql ? topology::Flavour::mysql : topology::Flavour::mariadb;
  pair.request.unacknowledged =
      topology::TransactionSet::parse(vendor, DivergedPair::gtids_on(pair.old_master)).value();
  pair.request.accept_data_loss = false;
  auto by_any_method = pair.request;
  by_any_method.value.clear();
  const auto report = cluster.expect(End::partial, by_any_method, "the copy has begun");
  CHECK_THAT(report.warnings.at(0), Catch::Contains("rows of shop.t are not as"));
  CHECK(std::distance(std::filesystem::directory_iterator(cluster.options.save_directory), {}) == 1);
  CHECK(cluster.shape() == "--");
  pair.check_refused("left its data incomplete");
}

}  // namespace test
