// Revises the certificate of a recovery as more becomes known of the old master.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "net/tasks.hpp"
#include "supervisor/state/log.hpp"
#include "topology/mysql/server_control.hpp"
#include "topology/recovery/certificate.hpp"
#include "topology/server_state.hpp"
#include "topology/supervisor/store.hpp"

namespace topology::supervisor {

// An unbroken series of refused connections that began at the promotion.
struct Refusals {
  SystemTime first{};
  SystemTime last{};
};

// An old master that is read-only now.
struct FencedMaster {
  ServerState state{};
  SystemTime read_at{};
  bool was_writable = false;  // when it was reached
  std::optional<Refusals> refusals{};
  std::optional<TransactionSet> crashed_log_start{};  // see find_crashed_log()
  bool had_left_semi_sync = false;                    // when it was reached, and was writable
  std::optional<std::uint64_t> bypass_count{};        // when it was reached; the fence itself raises it
  TransactionSet completed{};  // when it was reached, as far as that is known: without the commits that waited
  bool was_shut_down = false;  // see has_started_after_shutdown()
  bool has_outside_source = false;
};

// Whether it has restarted since its last ping, and what it can have acknowledged then.  `started` is
// Certificate::master_started. Pure.
[[nodiscard]] recovery::EndedMaster end_of(const FencedMaster& master, SystemTime last_ping,
                                           std::optional<SystemTime> started = std::nullopt);

// Writes in the background, so that no fence waits for the state, and not before the recovery has stored its
// certificate. Confined to its executor; the state outlives it.
class CertificateSettlement : public std::enable_shared_from_this<CertificateSettlement> {
 public:
  // Refusals prove nothing about an unobserved period.
  enum class Watched { since_promotion, later };

  CertificateSettlement(net::Tasks tasks, OperationStore& store, Log log, std::string uid, Watched watched);

  // Whether the cause of a failed connection can still change the certificate.
  [[nodiscard]] bool counts_refusals() const noexcept { return counts_refusals_; }
  void refused();
  // Records that the server is unreachable, or answers and is not fenced.
  void may_be_running();
  // Another server has its address, so that refusals say nothing about it any more.
  void lost_address() { counts_refusals_ = false; }
  // `login` is for reading its binary logs.
  void fenced(FencedMaster master, mysql::ConnectOptions login);

  [[nodiscard]] bool is_writing() const noexcept { return is_writing_; }
  [[nodiscard]] bool is_over() const noexcept { return is_over_; }
  // Call it when the recovery has ended.
  void wake() { timer_.cancel(); }
  void stop();

 private:
  using Certificate = recovery::Certificate;
  using Revision = std::function<Certificate(Certificate)>;

  void add(Revision revision);
  static boost::asio::awaitable<void> write_all(std::shared_ptr<CertificateSettlement> self);
  // False when it must be tried again.
  boost::asio::awaitable<bool> write(std::vector<Revision> revisions);
  // Nothing when it must be tried again.
  boost::asio::awaitable<std::optional<Certificate>> check_extra_transactions(Certificate certificate);

  net::Tasks tasks_;
  OperationStore& store_;
  Log log_;
  std::string uid_;
  Watched watched_;
  boost::asio::steady_timer timer_;
  std::vector<Revision> pending_;
  std::optional<Refusals> refusals_;
  std::optional<mysql::ConnectOptions> restarted_with_extra_;  // set by a revision
  bool counts_refusals_ = true;
  bool is_writing_ = false;
  bool is_over_ = false;
};

}  // namespace topology::supervisor
