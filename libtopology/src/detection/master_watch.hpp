// Holds the connection to one master, and judges when it is lost.
#pragma once

#include <array>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "detection/context.hpp"
#include "detection/master_ping.hpp"
#include "detection/ping_history.hpp"
#include "detection/replica_watch.hpp"
#include "detection/suspicion.hpp"

namespace topology {

// Confined to the context's executor; coroutines keep it until they end. master_watch.cpp pings, investigation.cpp
// gathers evidence while there is a suspicion, verdict.cpp judges it. A ping shares the held session,
// which a newer one may replace meanwhile.
class MasterWatch : public std::enable_shared_from_this<MasterWatch> {
 public:
  using Clock = std::chrono::steady_clock;

  MasterWatch(std::shared_ptr<DetectionContext> context, WatchedMaster master);

  void start();
  void retire();
  void update(WatchedMaster master);
  void reconnect_replicas();
  [[nodiscard]] std::shared_ptr<const void> keep_confirmations();

  [[nodiscard]] VoterView::Word sees() const noexcept;
  [[nodiscard]] std::map<InstanceKey, VoterView::Word> sees_replicas() const;
  [[nodiscard]] const std::optional<MasterLastSeen>& last_seen() const noexcept { return last_seen_; }
  [[nodiscard]] MasterPings pings() const;
  [[nodiscard]] const TransactionSet& lost_commits() const noexcept { return history_.lost_commits(); }
  [[nodiscard]] const std::vector<std::shared_ptr<ReplicaWatch>>& replicas() const noexcept { return replicas_; }
  static boost::asio::awaitable<Judgement> investigate(std::shared_ptr<MasterWatch> self, mysql::Deadline deadline);
  static boost::asio::awaitable<Result<mysql::ResultSet>> query(std::shared_ptr<MasterWatch> self,
                                                                std::string statement);

 private:
  struct Query {
    std::string statement;
    boost::asio::steady_timer answered;
    Result<mysql::StatementResults> answer;
  };
  using SuspicionPtr = std::shared_ptr<Suspicion>;
  enum class Repeat { once, until_over };
  // Short attempts notice soon that the network is back; a full one is always open, and succeeds when logins are slow.
  enum class Attempt { short_once, short_repeated, full_repeated };

  static boost::asio::awaitable<void> run(std::shared_ptr<MasterWatch> self);
  boost::asio::awaitable<void> connect();
  void send_ping();
  static boost::asio::awaitable<void> ping(std::shared_ptr<MasterWatch> self, std::shared_ptr<mysql::Session> session);
  void remember(MasterLastSeen ping);
  void pinged(const mysql::StatementResults& answer, SystemTime asked_at);
  void adopt(std::unique_ptr<mysql::Session> session);
  [[nodiscard]] mysql::ConnectOptions options_with(const mysql::ProbeSettings& settings) const;
  void follow_replicas();

  void suspect(Clock::time_point first_sign, Suspicion::Cause cause);
  void restart_clock(Clock::time_point first_sign);
  void begin_afresh();
  void gather(const SuspicionPtr& suspicion, Attempt kind);
  void ask(const SuspicionPtr& suspicion, Repeat repeat);
  static boost::asio::awaitable<void> contact(std::shared_ptr<MasterWatch> self, SuspicionPtr suspicion, Attempt kind);
  static boost::asio::awaitable<void> listen_for_greeting(std::shared_ptr<MasterWatch> self, SuspicionPtr suspicion);
  static boost::asio::awaitable<void> ask_voters(std::shared_ptr<MasterWatch> self, SuspicionPtr suspicion,
                                                 Repeat repeat);
  void add_attempt(ContactAttempt attempt);
  void look_anew();
  [[nodiscard]] bool is_evidence_stale() const;
  void renew_suspicion();
  void judge();
  void note_contact(const FailureEvidence& evidence);
  void judge_after(std::chrono::milliseconds time);
  void let_replicas_reconnect();
  void discount_cut_off_clients();
  void report(const FailureEvidence& evidence);
  void end_suspicion();
  [[nodiscard]] FailureEvidence evidence() const;
  [[nodiscard]] AcknowledgementRule acknowledgement_rule() const noexcept;
  [[nodiscard]] std::chrono::milliseconds contact_limit() const noexcept;
  [[nodiscard]] std::chrono::milliseconds silence_limit() const noexcept;
  [[nodiscard]] bool may_reconnect_replicas() const;
  void test_returned_replicas(const FailureEvidence& evidence);

  std::shared_ptr<DetectionContext> context_;
  WatchedMaster master_;
  std::vector<std::shared_ptr<ReplicaWatch>> replicas_;
  std::weak_ptr<const void> keeps_confirmations_;

  std::shared_ptr<const mysql::ProbeSettings> settings_;  // those that the session was made with
  std::shared_ptr<mysql::Session> session_;
  std::optional<Clock::time_point> ping_sent_;  // while its answer is awaited
  Clock::time_point next_ping_{};
  std::weak_ptr<Query> query_;  // sent in place of the next ping
  MasterPing ping_;
  std::optional<MasterLastSeen> last_seen_;
  std::optional<ServerIdentity> identity_;  // of the server that was last pinged
  PingHistory history_;
  Clock::duration connect_time_{0};  // of the latest connection
  Clock::duration round_trip_{0};    // likewise

  std::array<Clock::duration, 2> ping_times_{};  // of the latest two answered pings
  std::optional<Clock::time_point> unacknowledged_since_;
  bool has_released_commits_ = false;  // waiting commits have bypassed semi-sync since the last acknowledgement
  Clock::time_point last_contact_ = Clock::now();  // with the master, its port or one of its replicas
  bool has_missed_failure_ = false;                // see MasterPings

  SuspicionPtr suspicion_;  // null: it is well
  boost::asio::steady_timer turn_;
  boost::asio::steady_timer next_judgement_;
  boost::asio::steady_timer ping_overdue_;
  bool learned_ = false;  // which variables the session's server has
  bool retired_ = false;
};

}  // namespace topology
