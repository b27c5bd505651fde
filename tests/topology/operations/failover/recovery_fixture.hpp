// Ports of a recovery for tests: a journal in memory that can refuse a step, and a witness that says what it is told.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "control_fixture.hpp"
#include "topology/mysql/instance_prober.hpp"
#include "topology/recovery/master_recovery.hpp"

namespace test {

using topology::Errc;
using topology::make_error;
using topology::recovery::JournalEntry;
using topology::recovery::RecoveryReport;
using topology::recovery::Step;

class MemoryJournal final : public topology::recovery::Journal {
 public:
  boost::asio::awaitable<Result<std::uint64_t>> claim() override { co_return 7U; }
  boost::asio::awaitable<Result<void>> record(JournalEntry entry) override {
    if (refused == entry.step) {
      co_return make_error(Errc::canceled, "the journal");
    }
    entries.push_back(std::move(entry));
    co_return Result<void>();
  }
  boost::asio::awaitable<bool> may_act() override {
    const bool is_promoting = !entries.empty() && entries.back().step == Step::promote;
    if (is_promoting && ++asked_while_promoting == 3) {
      before_opening();
    }
    if (consents) {
      acting = *consents > 0;
      --*consents;
    }
    co_return acting;
  }
  boost::asio::awaitable<Result<void>> finish(const RecoveryReport&) override {
    ++finished;
    co_return Result<void>();
  }

  std::optional<Step> refused;
  bool acting = true;
  std::optional<int> consents;  // how often it may act before it may no more
  // Called just before the successor takes writes, which is when the recovery asks for the third time.
  std::function<void()> before_opening = [] {};
  int asked_while_promoting = 0;
  int finished = 0;
  std::vector<JournalEntry> entries;
};

class TestPublication final : public topology::recovery::Publication {
 public:
  boost::asio::awaitable<Result<void>> publish(topology::InstanceKey successor, std::uint64_t) override {
    published.push_back(std::move(successor));
    co_return Result<void>();
  }
  std::vector<topology::InstanceKey> published;
};

class TestHooks final : public topology::recovery::Hooks {
 public:
  boost::asio::awaitable<Result<bool>> run(Step step, const RecoveryReport&) override {
    if (refusing == step) {
      co_return make_error(Errc::canceled, "a hook");
    }
    co_return false;
  }
  std::optional<Step> refusing;
};

class TestWitness final : public topology::recovery::Witness {
 public:
  boost::asio::awaitable<topology::Judgement> look(Clock::time_point) override { co_return judgement; }
  topology::Judgement judgement{topology::FailureVerdict::dead, "it refuses connections"};
};

// By root, without TLS.
inline topology::recovery::RecoveryOptions recovery_options() {
  topology::recovery::RecoveryOptions options;
  options.connect_options = [](const topology::InstanceKey& key) {
    topology::mysql::ConnectOptions connect;
    connect.server = key;
    connect.credentials = credentials_of(sandbox::root_account());
    connect.tls.mode = topology::mysql::TlsMode::off;
    return connect;
  };
  return options;
}

// Everything that recovers a sandboxed topology.
struct Recovery {
  MemoryJournal journal;
  TestPublication publication;
  TestHooks hooks;
  TestWitness witness;
  topology::recovery::ChoicePolicy policy;
  EventLoop loop;

  std::shared_ptr<const topology::Instance> measure(const sandbox::Server& server) {
    auto settings = std::make_shared<topology::mysql::ProbeSettings>();
    settings->credentials = credentials_of(sandbox::root_account());
    settings->tls.mode = topology::mysql::TlsMode::off;
    topology::mysql::InstanceProber prober(loop.executor(), key_of(server), std::move(settings));
    auto outcome = loop.run(prober.probe(in(std::chrono::seconds(20))));
    INFO(outcome.instance);
    REQUIRE(outcome.instance);
    return *outcome.instance;
  }

  // The first server is the master that is lost, all others are its replicas.
  topology::recovery::MasterFailure failure(sandbox::Topology& topology) {
    topology::recovery::MasterFailure failure;
    failure.uid = "test";
    failure.lost.key = key_of(topology.master());
    failure.lost.instance = measure(topology.master());
    failure.policy = policy;
    for (std::size_t at = 1; at < topology.servers().size(); ++at) {
      topology::recovery::Contender replica;
      replica.instance = measure(topology[at]);
      failure.replicas.push_back(std::move(replica));
    }
    return failure;
  }

  RecoveryReport recover(topology::recovery::MasterFailure failure) {
    return loop.run(topology::recovery::recover_master(std::move(failure), recovery_options(),
                                                       {journal, publication, hooks, witness}));
  }
};

// What an abort must leave as it was.
inline std::string threads_and_flags(sandbox::Topology& topology) {
  std::string text;
  for (std::size_t at = 1; at < topology.servers().size(); ++at) {
    auto& server = topology[at];
    const auto status = replication_status(server);
    text += server.name() + " read_only=" + server.query("SELECT @@global.read_only").scalar();
    if (status.empty()) {
      text += " replicates from nobody\n";
      continue;
    }
    for (const auto& names :
         {std::pair{"Slave_SQL_Running", "Replica_SQL_Running"}, std::pair{"Slave_IO_Running", "Replica_IO_Running"}}) {
      const auto state = status.text(is_mysql ? names.second : names.first);
      text += " " + std::string(state == "No" ? "stopped" : "started");
    }
    text += "\n";
  }
  return text;
}

// One line a step, for people who read a failed test.
inline std::string timeline(const RecoveryReport& report) {
  std::string text = std::string(to_string(report.end)) + "\n";
  for (const auto& step : report.steps) {
    text += std::to_string(step.begun_after.count()) + " us, " + std::to_string(step.lasted.count()) +
            " us: " + std::string(to_string(step.step)) + " " +
            (step.instance.hostname.empty() ? "" : step.instance.to_string()) + (step.failed ? " FAILED: " : ": ") +
            step.message + "\n";
  }
  return text;
}

}  // namespace test
