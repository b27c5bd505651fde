// What a recovery writes into its journal is what another program reads there.
#include "topology/recovery/journal.hpp"

#include "catch.hpp"

namespace topology::recovery {
namespace {

const JournaledReplica running{.key = {"db2", 3306},
                               .sessions = {17},
                               .started = std::chrono::sys_seconds(std::chrono::seconds(1'790'000'000)),
                               .channel = "east",
                               .source = {"fd00::1", 3306},
                               .io_thread = ThreadState::running,
                               .sql_thread = ThreadState::stopped,
                               .semi_sync_source = true,
                               .semi_sync_wait_count = 2};

JournalEntry evidence(const JournaledReplica& replica) {
  return {.step = Step::save_evidence, .facts = journal_facts(replica)};
}

}  // namespace

TEST_CASE("A replica is read as it was written") {
  const auto entry = evidence(running);
  CHECK(read_journal({&entry, 1}).replicas == std::vector{running});
  CHECK_FALSE(read_journal({&entry, 1}).has_begun);
}

TEST_CASE("The sessions of all programs count, and the latest server that was being opened comes last") {
  auto later = running;
  later.sessions = {23};
  const std::vector<JournalEntry> entries{evidence(running),
                                          {.step = Step::freeze},
                                          {.step = Step::promote, .instance = {"db2", 3306}},
                                          {.step = Step::promote, .instance = {"db3", 3306}},
                                          evidence(later),
                                          {.step = Step::promote, .instance = {"db2", 3306}}};
  const auto recovery = read_journal(entries);
  REQUIRE(recovery.replicas.size() == 1);
  CHECK(recovery.replicas.front().sessions == std::vector<std::uint64_t>{17, 23});
  CHECK(recovery.has_begun);
  CHECK(recovery.promoted == std::vector<InstanceKey>{{"db3", 3306}, {"db2", 3306}});
}

TEST_CASE("Sessions from before a restart of the replica do not count") {
  auto restarted = running;
  restarted.sessions = {9};
  restarted.started += std::chrono::minutes(1);
  const std::vector<JournalEntry> entries{evidence(running), evidence(restarted)};
  CHECK(read_journal(entries).replicas == std::vector{restarted});
}

TEST_CASE("Facts that are not understood are left out") {
  const JournalEntry entry{.step = Step::save_evidence,
                           .facts = {{"last_seen", "0-1-5"}, {"db2:3306/session", "none"}, {"db2:3306/colour", "red"}}};
  const auto recovery = read_journal({&entry, 1});
  REQUIRE(recovery.replicas.size() == 1);
  CHECK(recovery.replicas.front() == JournaledReplica{.key = {"db2", 3306}});
}

}  // namespace topology::recovery
