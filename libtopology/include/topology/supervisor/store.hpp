// Where a supervisor keeps claims, journals and history, so that they outlive the program.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "topology/error.hpp"
#include "topology/supervisor/commands.hpp"

namespace topology::supervisor {

// A consistent state of a store. Its functions may block.
class StoreView {
 public:
  virtual ~StoreView() = default;

  // The newest first.
  [[nodiscard]] virtual Result<std::vector<Recovery>> recoveries(const RecoveryQuery& query) = 0;
  // In the order in which they were recorded.
  [[nodiscard]] virtual Result<std::vector<RecoveryStep>> steps(const std::string& recovery_uid) = 0;
  [[nodiscard]] virtual Result<bool> recoveries_disabled() = 0;
  // Of the planned operations that have not ended, by uid.
  [[nodiscard]] virtual Result<std::map<std::string, std::string>> journals() = 0;
  // The texts of SaveClusterRecord, by cluster id.
  [[nodiscard]] virtual Result<std::map<std::string, std::string>> cluster_records() = 0;
};

// Called on the supervisor's executor. A store that several programs share lets one of them lead at a time.
class OperationStore {
 public:
  virtual ~OperationStore() = default;

  // Applies all commands or none, and returns one answer for each once they are durable. Fails unless this program
  // leads.
  [[nodiscard]] virtual boost::asio::awaitable<Result<std::vector<Answer>>> apply(std::vector<Command> commands) = 0;
  // Calls the function once, on any thread, unless it fails.
  [[nodiscard]] virtual boost::asio::awaitable<Result<void>> read(std::function<void(StoreView&)> reader) = 0;
  // Never null.
  [[nodiscard]] virtual AnnotationsPtr annotations() const = 0;

  // Whether this program leads, as far as it knows, and a number that changes when leadership does.
  [[nodiscard]] virtual bool leads() const { return true; }
  [[nodiscard]] virtual std::uint64_t term() const { return 0; }
  // The same, confirmed by whoever could take leadership away.
  [[nodiscard]] virtual boost::asio::awaitable<bool> still_leads();
  [[nodiscard]] virtual boost::asio::awaitable<Result<void>> yield_leadership();

  // A new text each time the store is restored from a copy that may lack the latest changes; "" if it never was. Under
  // Durability::wait, what was stored before that proves no failover until the cluster's master has been read.
  [[nodiscard]] virtual std::string restoration() const { return {}; }

  // read() for a question that returns a Result.
  template <class Question>
  [[nodiscard]] boost::asio::awaitable<std::invoke_result_t<Question, StoreView&>> ask(Question question) {
    const auto found = std::make_shared<std::optional<std::invoke_result_t<Question, StoreView&>>>();
    std::function<void(StoreView&)> reader = [found, question](StoreView& view) { found->emplace(question(view)); };
    const auto done = co_await read(std::move(reader));
    if (!done) {
      co_return done.error();
    }
    co_return std::move(**found);
  }
};

// For tests, and for programs that need not survive a restart.
[[nodiscard]] std::unique_ptr<OperationStore> make_memory_store();

// Appends each change to a file, and blocks until it is on the disk. The file is created if it does not exist, and
// locked while the store exists. Errors: it cannot be opened, another program has it, or it is damaged.
[[nodiscard]] Result<std::unique_ptr<OperationStore>> open_file_store(const std::filesystem::path& file);

}  // namespace topology::supervisor
