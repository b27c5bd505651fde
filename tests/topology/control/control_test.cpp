// Tests of changes to real servers' replication and role, under write load.
#include <algorithm>
#include <string>

#include "control_fixture.hpp"
#include "wait_until.hpp"

using namespace std::chrono_literals;
using sandbox::Topology;
using test::change_to;
using test::Controlled;
using test::WriteLoad;
using topology::ThreadState;
using topology::mysql::Positioning;
using topology::mysql::SourceChange;

namespace {

const auto soon = &Controlled::soon;

// A primary and two replicas for the tests that leave them so.
Topology& cluster() {
  static Topology servers(test::of_flavour(sandbox::star(3)));
  test::prepare_for_load(servers[0]);
  return servers;
}

// Moves the primary's role while clients write. Everybody follows the new primary afterwards, the old one too.
void hand_over(Controlled& from, Controlled& to, Controlled& sibling, const topology::InstanceKey& new_primary) {
  const auto channel = to.state().channels.at(0);
  from.must(from->make_read_only(soon()));
  to.must(to->wait_until_applied(from.state().executed, soon()));
  to.must(to->apply(topology::mysql::StopThreads{""}, soon()));
  to.must(to->apply(topology::mysql::SetWriteAccess{topology::mysql::WriteAccess::writable}, soon()));
  to.must(to->apply(topology::mysql::ForgetSource{""}, soon()));
  SourceChange change;
  change.source = new_primary;
  sibling.must(sibling->apply(change, soon()));
  change.positioning = Positioning::former_primary;
  change.credentials = test::credentials_of(sandbox::replication_account());
  change.tls = channel.tls;
  from.must(from->apply(change, soon()));
}

}  // namespace

TEST_CASE("the primary's role goes to a replica under write load, and comes back") {
  auto& servers = cluster();
  const int rows_before = test::rows_of(servers[0]);
  Controlled first(servers[0]);
  Controlled second(servers[1]);
  Controlled third(servers[2]);
  int acknowledged = 0;
  for (int round = 0; round < 2; ++round) {
    WriteLoad before(servers[0]);
    REQUIRE(support::wait_until([&] { return before.acknowledged() > 50; }, 20s));
    hand_over(first, second, third, test::key_of(servers[1]));
    before.stop();
    WriteLoad after(servers[1]);
    REQUIRE(support::wait_until([&] { return after.acknowledged() > 50; }, 20s));
    hand_over(second, first, third, test::key_of(servers[0]));
    after.stop();
    acknowledged += before.acknowledged() + after.acknowledged();
  }
  const auto executed = first.state().executed;
  for (auto* replica : {&second, &third}) {
    replica->must((*replica)->wait_until_applied(executed, soon()));
    CHECK(replica->state().executed == executed);
  }
  for (auto& server : servers.servers()) {
    CHECK(test::rows_of(server) == rows_before + acknowledged);
  }
}

TEST_CASE("a channel is made, changed and forgotten without touching the others, whatever its name") {
  Topology servers(test::of_flavour(sandbox::multi_source(2)));
  Controlled replica(servers[2]);
  const auto before = replica.state();
  REQUIRE(before.channels.size() == 2);
  const auto& kept = before.channels[0];
  replica.must(replica->apply(topology::mysql::ForgetSource{before.channels[1].name}, soon()));
  CHECK(replica.state().channels.size() == 1);

  SourceChange change;
  change.channel = "it's \\ \"`x`\"; -- the second";
  change.source = before.channels[1].source;
  change.credentials = test::credentials_of(sandbox::replication_account());
  change.tls = before.channels[1].tls;
  replica.must(replica->apply(change, soon()));
  replica.must(replica->apply(
      topology::mysql::StopThreads{change.channel, topology::mysql::ReplicationThreads::receiver}, soon()));
  replica.must(replica->apply(
      topology::mysql::StartThreads{change.channel, topology::mysql::ReplicationThreads::receiver}, soon()));
  const auto is_running = [&](const topology::ReplicationChannel& channel) {
    return channel.name == change.channel && channel.source == change.source && channel.is_replicating();
  };
  CHECK(support::wait_until([&] { return std::ranges::any_of(replica.state().channels, is_running); }, 10s));
  replica.must(replica->apply(topology::mysql::ForgetSource{change.channel}, soon()));
  const auto after = replica.state();
  REQUIRE(after.channels.size() == 1);
  CHECK(after.channels[0].name == kept.name);
  CHECK(after.channels[0].is_replicating());
}

TEST_CASE("a MySQL replica that applies later keeps what it received when its source changes") {
  if (!test::is_mysql) {
    return;  // MariaDB deletes it
  }
  auto& servers = cluster();
  servers[2].execute("STOP REPLICA SQL_THREAD");
  servers[2].execute("CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 3600");
  servers[2].execute("START REPLICA SQL_THREAD");
  servers[0].execute("INSERT INTO app.t (text) VALUES ('applied later')");
  Controlled primary(servers[0]);
  Controlled delayed(servers[2]);
  const auto written = primary.state().executed;
  REQUIRE(support::wait_until([&] { return delayed.state().received.contains(written); }, 20s));
  CHECK_FALSE(delayed.state().executed.contains(written));
  delayed.must(delayed->apply(topology::mysql::StopThreads{"", topology::mysql::ReplicationThreads::receiver}, soon()));
  delayed.must(delayed->apply(change_to(servers[1]), soon()));
  CHECK(delayed.state().received.contains(written));
  CHECK_FALSE(delayed.state().executed.contains(written));
  CHECK(delayed.state().channels.at(0).source == test::key_of(servers[1]));
  CHECK(delayed.state().channels.at(0).sql_delay == 1h);

  servers[2].execute("STOP REPLICA SQL_THREAD");
  servers[2].execute("CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 0");
  servers[2].execute("START REPLICA SQL_THREAD");
  delayed.must(delayed->wait_until_applied(written, soon()));
  delayed.must(delayed->apply(change_to(servers[0]), soon()));
}

// The last one: it kills the primary.
TEST_CASE("a frozen replica applies what it received and takes the lost primary's place") {
  auto& servers = cluster();
  Controlled first(servers[1]);
  Controlled second(servers[2]);
  WriteLoad load(servers[0]);
  REQUIRE(support::wait_until([&] { return load.acknowledged() > 200; }, 20s));
  servers[0].kill();
  load.stop();

  first.must(first->apply(topology::mysql::StopThreads{"", topology::mysql::ReplicationThreads::receiver}, soon()));
  second.must(second->apply(topology::mysql::StopThreads{"", topology::mysql::ReplicationThreads::receiver}, soon()));
  // Without semi-sync either one may have received more.
  const bool first_wins = first.state().received.contains(second.state().received);
  auto& candidate = first_wins ? first : second;
  auto& sibling = first_wins ? second : first;
  auto& new_primary = servers[first_wins ? 1 : 2];
  auto& replica = servers[first_wins ? 2 : 1];
  const auto frozen = candidate.state();
  REQUIRE(frozen.channels.size() == 1);
  CHECK(frozen.channels[0].io_thread == ThreadState::stopped);
  CHECK(frozen.channels[0].sql_thread == ThreadState::running);
  CHECK(frozen.read_only);
  CHECK(frozen.received.contains(frozen.executed));

  candidate.must(candidate->wait_until_applied(frozen.received, soon()));
  const auto drained = candidate.state();
  CHECK(drained.executed == frozen.received);

  candidate.must(candidate->apply(topology::mysql::StopThreads{""}, soon()));
  candidate.must(candidate->apply(topology::mysql::SetWriteAccess{topology::mysql::WriteAccess::writable}, soon()));
  candidate.must(candidate->apply(topology::mysql::ForgetSource{""}, soon()));
  const auto promoted = candidate.state();
  CHECK_FALSE(promoted.read_only);
  CHECK_FALSE(promoted.super_read_only);
  CHECK(promoted.channels.empty());
  CHECK(promoted.executed.contains(drained.executed));

  const int rows = test::rows_of(new_primary);
  WriteLoad more(new_primary);
  sibling.must(sibling->apply(change_to(new_primary), soon()));
  REQUIRE(support::wait_until([&] { return more.acknowledged() > 50; }, 20s));
  more.stop();
  sibling.must(sibling->wait_until_applied(candidate.state().executed, soon()));
  CHECK(test::rows_of(replica) == rows + more.acknowledged());
}
