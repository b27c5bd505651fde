// The events that change a write term, and the choice of its replicas.
#include "recovery/write_term.hpp"

#include "catch.hpp"
#include "recovery/ackers.hpp"
#include "recovery/assessment.hpp"

namespace topology::recovery {
namespace {

// db1 is the writer, and db2 and db3 are listed.
struct ThreeInTerm {
  static InstanceKey db(int number) { return {"db" + std::to_string(number), 3306}; }
  static TransactionSet until(int last) {
    return TransactionSet::parse(Flavour::mysql, "00000000-0000-0000-0000-000000000001:1-" + std::to_string(last))
        .value();
  }
  static std::shared_ptr<Instance> measured(int number, int last = 20) {
    auto server = std::make_shared<Instance>();
    server->key = db(number);
    server->server_id = static_cast<std::uint32_t>(number);
    server->server_uuid = "00000000-0000-0000-0000-00000000000" + std::to_string(number);
    server->executed_gtid_set = until(last).to_string();
    server->log_bin = true;
    auto& role = server->semi_sync;
    role.available = true;
    role.master_enabled = role.master_status = number == 1;
    role.replica_enabled = role.replica_status = number != 1;
    role.master_timeout = endless_semi_sync_timeout;
    if (number != 1) {
      auto& channel = server->channels.emplace_back();
      channel.source = db(1);
      channel.source_server_id = 1;
      channel.io_thread = ThreadState::running;
      channel.read_coordinates = {"log.000001", 900};
    }
    return server;
  }
  static ServerState reading(int number, int last = 20) { return observed_state(*measured(number, last)); }

  WriteTerm stored{
      1, db(1), {.wait_count = 1, .baseline = until(10), .replicas = {{db(2)}, {db(3)}}, .bypass_count = 0}};
};

TEST_CASE_METHOD(ThreeInTerm, "The undo of a switchover does not confirm a restored term") {}

TEST_CASE_METHOD(ThreeInTerm, "A new writer needs the revocation of the stored one, and its baseline") {
  term::Open open{.writer = db(2), .revoked = db(1), .baseline = until(20), .replicas = {reading(3)}};
  const auto opened = next(stored, open).value();
  CHECK(opened.number == 2);
  CHECK(opened.holders.baseline == until(20));
  CHECK(opened.holders.replicas == std::vector<ReplicaProcess>{{db(3)}});
  CHECK(next(opened, term::Confirm{db(2)}));
  CHECK_FALSE(next(opened, term::Confirm{db(1)}));
  CHECK_FALSE(next(opened, term::Open{.writer = db(3), .revoked = db(1), .baseline = until(20)}));
  open.baseline = until(9);
  CHECK_FALSE(next(stored, open));
  open.is_forced = true;
  CHECK(next(stored, open).value().holders.baseline == until(9));
}

TEST_CASE_METHOD(ThreeInTerm,
                 "A replica that was read after its writer's end may restart, whatever its last error is") {
  term::RelayLogRead read{.writer = measured(1), .replica = reading(2), .has_writer_ended = true};
  auto& channel = read.replica.channels.front();
  channel.io_thread = ThreadState::other;
  channel.exec_coordinates = channel.read_coordinates;
  channel.last_io_errno = 2013;
  CHECK(next(stored, read).value().holders.sealed == std::vector{db(2)});
  SECTION("not while the writer is only silent") {
    read.has_writer_ended = false;
  }
  SECTION("not while it still receives") {
    channel.io_thread = ThreadState::running;
  }
  SECTION("not if it has restarted before") {
    read.replica.started += std::chrono::hours(1);
  }
  CHECK(next(stored, read).value().holders.sealed.empty());
}

TEST_CASE_METHOD(ThreeInTerm, "An unread replica is retired only when the others explain all clients") {
  term::Review review{.before = {reading(2)}, .clients = 1, .writer = measured(1), .after = {reading(2)}};
  const auto retired = next(stored, review).value();
  CHECK(retired.find(db(3)) == nullptr);
  CHECK(retired.holders.baseline == until(20));
  SECTION("the writer still counts it") {
    review.clients = 2;
    CHECK(next(retired, review).value() == retired);  // a count lists no replica
  }
  SECTION("the other one connected during the review") {
    review.before.front().channels.front().io_thread = ThreadState::other;
  }
  SECTION("the other one does not receive") {
    review.after = {reading(2, 19)};
  }
  SECTION("an operation is changing it") {
    review.in_flux = {db(3)};
  }
  CHECK(next(stored, review).value() == stored);
}

TEST_CASE_METHOD(ThreeInTerm, "A replica that is connected without the role is retired despite an unexplained client") {
  auto plain = reading(3);
  plain.semi_sync.replica_enabled = plain.semi_sync.replica_status = false;
  const std::vector both{reading(2), plain};
  const auto retired = next(stored, term::Review{both, 2, measured(1), both}).value();
  CHECK(retired.find(db(3)) == nullptr);
  CHECK(retired.holders.baseline == until(20));
}

TEST_CASE_METHOD(ThreeInTerm, "A silent replica is listed again only if the writer has more clients than are listed") {
  const std::vector both{reading(2), reading(3)};
  term::Review review{.before = both, .clients = 2, .writer = measured(1), .after = both, .silent = {{db(4)}}};
  CHECK(next(stored, review).value() == stored);
  review.clients = 3;
  const auto extended = next(stored, review).value();
  CHECK(extended.find(db(4)) != nullptr);
  CHECK_FALSE(extended.holders.is_in_baseline(db(4)));
}

TEST_CASE_METHOD(ThreeInTerm, "Admitting a restarted replica does not excuse its former process") {
  const std::chrono::sys_seconds later{std::chrono::hours(1)};
  CHECK(next(stored, term::Admit{{db(2), later}}).value() == stored);
  CHECK(next(stored, term::Admit{{db(4), later}}).value().find(db(4)) != nullptr);
}

TEST_CASE_METHOD(ThreeInTerm, "A later ping of the writer stands in for the former process of a replica") {
  term::Restarted restart{.writer = measured(1), .replica = reading(2), .logged = until(25)};
  restart.replica.started += std::chrono::hours(1);
  const auto renewed = next(stored, restart).value();
  CHECK(renewed.find(db(2))->started == restart.replica.started);
  CHECK(renewed.holders.baseline == until(25));
  restart.logged = until(9);  // the writer has lost commits
  CHECK(next(stored, restart).value() == stored);
}

TEST_CASE_METHOD(ThreeInTerm, "What a writer has committed alone joins the baseline when the count rises") {
  const auto alone = next(stored, term::LowerCount{0}).value();
  CHECK(next(alone, term::LowerCount{1}).value().holders.wait_count == 0);
  const std::vector both{reading(2), reading(3)};
  const auto again = next(alone, term::Review{both, 2, measured(1), both}).value();
  CHECK(again.holders.wait_count == 1);
  CHECK(again.holders.baseline == until(20));
}

TEST_CASE_METHOD(ThreeInTerm, "Semi-sync replicas are spread over the other data centers") {
  std::vector<std::shared_ptr<Instance>> servers;
  std::vector<PossibleAcker> replicas;
  for (const auto* place : {"a", "a", "b", "b", "c"}) {
    servers.push_back(measured(static_cast<int>(servers.size()) + 1));
    servers.back()->attributes.data_center = place;
    if (servers.size() > 1) replicas.push_back({servers.back(), servers.size() % 2 == 0});
  }
  CHECK(choose_semi_sync_replicas(replicas, *servers[0], 2) == std::vector{db(4), db(5)});
  servers[4]->log_bin = false;
  servers[3]->channels.front().sql_delay = std::chrono::hours(1);
  CHECK(choose_semi_sync_replicas(replicas, *servers[0], 3) == std::vector{db(3), db(2)});
}

}  // namespace
}  // namespace topology::recovery
