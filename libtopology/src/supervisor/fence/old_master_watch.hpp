// Keeps one old master from taking writes.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "net/tasks.hpp"
#include "policy/cluster_state.hpp"
#include "policy/deposed_master.hpp"
#include "policy/member_note.hpp"
#include "supervisor/fence/certificate_settlement.hpp"
#include "supervisor/state/context.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "topology/discovery.hpp"
#include "topology/mysql/server_control.hpp"
#include "topology/supervisor/order.hpp"
#include "topology/supervisor/store.hpp"

namespace topology::supervisor {

// Confined to the context's executor, which must run one handler at a time.
class OldMasterWatch : public std::enable_shared_from_this<OldMasterWatch> {
 public:
  OldMasterWatch(Context& context, DeposedMaster master, CertificateSettlement::Watched watched);

  // Connects until the server answers, fences it, and then reads it once a second. The watch ends when the server has
  // rejoined or is released, and whenever this node may not act. In the last case it can be started again.
  void start();
  // Whether start() would do anything.
  [[nodiscard]] bool is_due() const { return !running_ && may_watch(); }
  [[nodiscard]] bool is_running() const noexcept { return running_; }
  [[nodiscard]] bool is_over() const noexcept { return over_; }
  // Whether the watch is over, the server is no rival, and neither its recovery nor its certificate needs it any more.
  [[nodiscard]] bool is_finished() const;
  [[nodiscard]] const DeposedMaster& master() const noexcept { return master_; }
  [[nodiscard]] DeposedMaster& master() noexcept { return master_; }
  // What the controller has to do for it.
  [[nodiscard]] const OldMasterReading& reading() const noexcept { return reading_; }
  // Call it after the controller has changed the server.
  void read_again() { timer_.cancel(); }
  // Whether another server answered at its address last time.
  [[nodiscard]] bool has_lost_address() const noexcept { return has_lost_address_; }
  // Call it when the cluster has another master, or the recovery has ended.
  void follow(const DeposedMaster& latest);
  // The time between the starts of two attempts to connect.
  void set_attempt_interval(std::chrono::milliseconds interval) noexcept { attempt_interval_ = interval; }
  // Ends the watch permanently, without recording a step.
  void retire();
  // Ends the fence for every later leader too.
  static boost::asio::awaitable<void> release(std::shared_ptr<OldMasterWatch> self, std::string reason);
  // Removes the server from the fence list in its cluster's record.
  void end_note();

 private:
  using Need = OldMasterReading::Need;
  using Control = std::unique_ptr<mysql::ServerControl>;

  static boost::asio::awaitable<void> run(std::shared_ptr<OldMasterWatch> self);
  [[nodiscard]] bool may_watch() const;
  [[nodiscard]] std::optional<Hold> find_hold(Activity activity) const;
  [[nodiscard]] bool may_change() const;
  [[nodiscard]] recovery::RejoinOptions options() const;
  boost::asio::awaitable<void> pause(std::chrono::milliseconds time);
  boost::asio::awaitable<Control> connect();
  boost::asio::awaitable<void> handle_other_server(std::string error);
  // Returns whether the server refuses writes now.
  boost::asio::awaitable<bool> fence(mysql::ServerControl& control);
  [[nodiscard]] bool must_end_earlier_sessions() const;
  boost::asio::awaitable<void> end_earlier_sessions(mysql::ServerControl& control);
  [[nodiscard]] bool must_stop_events(const ServerState& state) const;
  boost::asio::awaitable<void> stop_events();
  // Whether a server that came back replicating has rejoined. One that has diverged needs a detachment.
  boost::asio::awaitable<bool> admit(const ServerState& state);
  // Whether it replicates from its cluster, and may go on doing so.
  boost::asio::awaitable<bool> has_rejoined(const ServerState& state);
  // Keeps it downtimed. True once an operator has ended the downtime; its expiry decides nothing.
  boost::asio::awaitable<bool> hold_downtime();
  boost::asio::awaitable<void> report_divergence(std::string message);
  // Reads the server once a second, until the session or the watch ends.
  boost::asio::awaitable<void> monitor(mysql::ServerControl& control);
  // Whether an operator has made it the master again while no node was watching.
  boost::asio::awaitable<bool> is_master_again(const ServerState& state);
  [[nodiscard]] bool follows_its_cluster(const std::vector<ReplicationChannel>& channels) const;
  void set_reading(OldMasterReading reading);
  boost::asio::awaitable<void> settle(Settlement settlement, std::string message);
  boost::asio::awaitable<void> record(RecoveryStep step);
  boost::asio::awaitable<void> settle_certificate(mysql::ServerControl& control, FencedMaster master);
  // Whether a rebuild has begun, so that its data is no longer its own.
  [[nodiscard]] bool is_copy() const { return note_on(*context_.notes, master_.key).copies > 0; }
  void report_error(const std::string& message);

  Context& context_;
  DeposedMaster master_;
  boost::asio::steady_timer timer_;
  std::shared_ptr<CertificateSettlement> certificate_;
  std::chrono::milliseconds attempt_interval_{250};
  std::string last_error_;         // that the log has
  std::string last_rejoin_error_;  // likewise
  OldMasterReading reading_;
  SystemTime downtime_ends_at_{};  // as hold_downtime() last saw it
  bool running_ = false;
  bool over_ = master_.is_settled;
  std::chrono::milliseconds login_time_{0};  // its cluster may be as far away as it is
  bool has_lost_address_ = false;
  bool has_ended_earlier_sessions_ = false;
  bool has_stopped_events_ = false;  // or has tried, since the last login
  bool has_left_ = false;            // it was seen without a source, so any later source was set on purpose
};

}  // namespace topology::supervisor
