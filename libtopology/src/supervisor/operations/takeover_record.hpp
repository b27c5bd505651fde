// Connects a takeover with hooks, publication, the history of recoveries and the fence list.
#pragma once

#include "supervisor/recovery/active_recoveries.hpp"
#include "supervisor/recovery/history.hpp"
#include "topology/operations/run.hpp"

namespace topology::supervisor {

// The history has a takeover as an acknowledged recovery of a dead master, as in the Go program. The recoveries outlive
// it.
class TakeoverRecord {
 public:
  // operation_journal is the text that the operation saved last. It outlives this object.
  TakeoverRecord(Context& context, ActiveRecoveries& active, const operations::Request& request, const std::string& uid,
                 const std::string& operation_journal);
  TakeoverRecord(const TakeoverRecord&) = delete;
  TakeoverRecord& operator=(const TakeoverRecord&) = delete;

  // This object outlives the ports.
  void connect(operations::Ports& ports);
  [[nodiscard]] bool is_recorded() const noexcept { return recorded_.has_value(); }
  // The hooks after the window, if the operation could not run them: a proxy may still hold connections.
  [[nodiscard]] boost::asio::awaitable<void> close_window(const operations::Report& report, bool is_resumed);
  // The hooks after a recovery, if one was recorded.
  [[nodiscard]] boost::asio::awaitable<Result<bool>> run_post_hooks();
  // The hooks that undo those before a takeover, if they may have run and it has ended without a promotion.
  [[nodiscard]] boost::asio::awaitable<Result<bool>> run_failure_hooks(const operations::Report& report,
                                                                       bool is_resumed);

 private:
  boost::asio::awaitable<Result<bool>> run_hooks(HookMoment moment, const operations::Report& report);
  boost::asio::awaitable<Result<void>> release(InstanceKey candidate);
  boost::asio::awaitable<Result<void>> publish(InstanceKey successor);
  boost::asio::awaitable<Result<void>> record(const operations::Report& report);
  void note_role(const operations::Report& report) const;
  [[nodiscard]] recovery::JournalEntry evidence(const operations::Report& report) const;

  ActiveRecoveries& active_;
  const std::string& operation_journal_;
  Context& context_;
  std::shared_ptr<const Topology> before_;
  Finding finding_;
  RecoveryRun run_;
  StoredJournal journal_;
  std::shared_ptr<LiveRecovery> live_;
  RecoveryHooks hooks_;
  std::optional<recovery::RecoveryReport> recorded_;
  bool has_asked_hooks_ = false;
  enum class Window { unknown, open, closed } window_ = Window::unknown;
};

// Deletes the journal of an operation. An interrupted takeover may have begun its record, which is ended too: it would
// block every failover of its cluster.
[[nodiscard]] boost::asio::awaitable<Result<std::vector<Command>>> commands_to_end_journal(OperationStore& store,
                                                                                           std::string uid);

}  // namespace topology::supervisor
