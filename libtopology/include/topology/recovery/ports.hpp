// What a recovery needs of the program that runs it: a journal, a publication, hooks, and one more look at the master.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "topology/failure_judgement.hpp"
#include "topology/recovery/progress.hpp"
#include "topology/recovery/report.hpp"

namespace topology::recovery {

// A step before its effect, with what whoever takes over must know.
struct JournalEntry {
  Step step = Step::claim;
  InstanceKey instance{};
  std::string message{};                                     // for people
  std::vector<std::pair<std::string, std::string>> facts{};  // by name; never a secret
};

// Ports are called by one recovery on its executor, each one call at a time, and must not throw.
class Journal {
 public:
  virtual ~Journal() = default;
  // Makes this the only recovery of its cluster and returns its epoch, which is larger than that of every earlier one.
  // An error says who or what is in the way; nothing has happened then.
  virtual boost::asio::awaitable<Result<std::uint64_t>> claim() = 0;
  // Returns when the entry will survive whatever happens to this program. After an error the step is not taken.
  virtual boost::asio::awaitable<Result<void>> record(JournalEntry entry) = 0;
  // Whether this program may still change the cluster. Asked before every change, so it should be quick. After a "no"
  // nothing more is changed, not even undone: whoever acts now goes on from the journal (MasterFailure::journal).
  virtual boost::asio::awaitable<bool> may_act() = 0;
  // Ends the claim, with all that became of it.
  virtual boost::asio::awaitable<Result<void>> finish(const RecoveryReport& report) = 0;
};

// Tells clients who the master is.
class Publication {
 public:
  virtual ~Publication() = default;
  // Called once the successor takes writes. An error is reported and does not undo the recovery; the program is
  // expected to go on trying by itself.
  virtual boost::asio::awaitable<Result<void>> publish(InstanceKey successor, std::uint64_t epoch) = 0;
};

class Hooks {
 public:
  virtual ~Hooks() = default;
  // Step is detection_hooks, pre_hooks or post_hooks. An error of the first two ends the recovery before anything is
  // changed. May take as long as it likes. True when anything was run, so that time has passed.
  virtual boost::asio::awaitable<Result<bool>> run(Step step, const RecoveryReport& report) = 0;
};

// Looks at the failed server anew; returns when it is certain, or at the deadline.
class Witness {
 public:
  virtual ~Witness() = default;
  virtual boost::asio::awaitable<Judgement> look(std::chrono::steady_clock::time_point deadline) = 0;
};

// References to what outlives the recovery.
struct Ports {
  Journal& journal;
  Publication& publication;
  Hooks& hooks;
  Witness& witness;
  Progress* progress = nullptr;  // optional
};

}  // namespace topology::recovery
