// Applies the evidence about an old master to the stored certificate. The state holds the certificate as text, so it is
// read, revised and written whole.
#include "supervisor/fence/certificate_settlement.hpp"

#include <chrono>
#include <utility>

#include "core/message_text.hpp"
#include "core/pause.hpp"
#include "core/server_start.hpp"
#include "recovery/transactions.hpp"
#include "supervisor/fence/evidence.hpp"
#include "topology/detail/certificate_json.hpp"
#include "topology/recovery/fence.hpp"
#include "topology/supervisor/ports.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using recovery::EndedMaster;
using recovery::Restart;
using std::chrono::system_clock;

namespace {

// Too short for a server to start, take writes, and be stopped or made read-only again.
constexpr std::chrono::seconds longest_unobserved_time{5};

// The start time decides, because the ping may have been timed by another node's clock. The start times of a crash loop
// are too close to tell apart, so the server must also be older than the ping, or still have its role.
bool is_same_process(const FencedMaster& master, SystemTime last_ping, std::optional<SystemTime> started) {
  // The server rounds both clock readings down, so that its uptime may be a second too long.
  const bool is_older_than_ping = master.read_at - master.state.uptime + std::chrono::seconds(1) <= last_ping;
  if (!started) {
    return is_older_than_ping;
  }
  return is_same_start(std::chrono::floor<std::chrono::seconds>(*started), master.state.started) &&
         (is_older_than_ping || (master.was_writable && !master.had_left_semi_sync));
}

TransactionSet part_by_origin(const TransactionSet& set, const ServerState& server, bool is_own) {
  if (const auto* const gtids = set.mysql()) {
    const auto others = gtids->without_uuids(std::span(&server.server_uuid, 1));
    return TransactionSet(is_own ? gtids->subtracted(others) : others);
  }
  MariadbGtidPosition part;
  for (const auto& gtid : recovery::gtids_of(recovery::mariadb_position(set))) {
    if ((gtid.server_id == server.server_id) == is_own) {
      part.add(gtid);
    }
  }
  return TransactionSet(std::move(part));
}

// An old master goes on applying the transactions of an outside source. Its successor fetches them too.
TransactionSet without_fetched(const TransactionSet& set, const FencedMaster& master,
                               const TransactionSet& of_successor) {
  return master.has_outside_source && !set.empty()
             ? part_by_origin(set, master.state, true).united(part_by_origin(of_successor, master.state, false))
             : set;
}

void refute(recovery::Certificate& certificate, const std::string& finding) {
  if (certificate.verdict == recovery::CertificateVerdict::lossless) {
    certificate.verdict = recovery::CertificateVerdict::bounded;
    certificate.reason = format("{} {}; it may have acknowledged transactions that only it has: {}", certificate.master,
                                finding, recovery::brief(certificate.missing));
  }
}

}  // namespace

EndedMaster end_of(const FencedMaster& master, SystemTime last_ping, std::optional<SystemTime> started) {
  auto ended = recovery::ended_master(master.state, master.read_at);
  if (is_same_process(master, last_ping, started)) {
    ended.has_left_semi_sync = master.had_left_semi_sync;
    ended.bypass_count = master.bypass_count;
    return ended;
  }
  ended.may_have_shut_down = !master.state.version.is_mariadb() && !master.crashed_log_start;
  const bool was_down = master.refusals && master.read_at - master.refusals->last <= longest_unobserved_time;
  if (was_down && !master.was_writable) {
    ended.restart = Restart::read_only;
    ended.at = master.refusals->first;
  } else {
    ended.restart = Restart::unobserved;
    ended.crashed_log_start = master.crashed_log_start;
  }
  return ended;
}

CertificateSettlement::CertificateSettlement(net::Tasks tasks, OperationStore& store, Log log, std::string uid,
                                             Watched watched)
    : tasks_(std::move(tasks)),
      store_(store),
      log_(std::move(log)),
      uid_(std::move(uid)),
      watched_(watched),
      timer_(tasks_.executor()) {}

void CertificateSettlement::refused() {
  const auto now = system_clock::now();
  if (!counts_refusals_ || watched_ == Watched::later) {
    return;
  }
  if (!refusals_) {
    refusals_ = Refusals{now, now};
    add([now](Certificate certificate) { return confirm_down(std::move(certificate), now); });
  } else if (now - refusals_->last <= longest_unobserved_time) {
    refusals_->last = now;
  }
}

void CertificateSettlement::may_be_running() {
  refusals_.reset();
  if (std::exchange(counts_refusals_, false)) {
    add([now = system_clock::now()](Certificate certificate) { return doubt_down(std::move(certificate), now); });
  }
}

void CertificateSettlement::fenced(FencedMaster master, mysql::ConnectOptions login) {
  counts_refusals_ = false;
  master.refusals = std::exchange(refusals_, std::nullopt);
  add([this, master = std::move(master), login = std::move(login)](Certificate certificate) {
    auto ended = end_of(master, certificate.survived_before.value_or(SystemTime()), certificate.master_started);
    ended.transactions = without_fetched(ended.transactions, master, certificate.successor_set);
    // A later reading would also show the commits that the fence has ended.
    const bool is_first_reading = certificate.provisional_until || certificate.down_since;
    if (is_first_reading && ended.restart != Restart::none && !certificate.successor_set.contains(ended.transactions)) {
      restarted_with_extra_ = login;
    }
    if (is_first_reading) {
      certificate.was_shut_down = ended.restart != Restart::none && master.was_shut_down;
    }
    certificate = settle(std::move(certificate), ended);
    // A replica that the failover could not reach may have returned on the old master's side of a partition.
    if (is_first_reading &&
        !certificate.successor_set.contains(without_fetched(master.completed, master, certificate.successor_set))) {
      refute(certificate, "has commits that its successor lacks, and that were not seen to wait");
    }
    return certificate;
  });
}

void CertificateSettlement::stop() {
  is_over_ = true;
  counts_refusals_ = false;
  timer_.cancel();
}

void CertificateSettlement::add(Revision revision) {
  if (is_over_) {
    return;
  }
  pending_.push_back(std::move(revision));
  if (!std::exchange(is_writing_, true)) {
    tasks_.spawn_loop("certificate update", [self = shared_from_this()] { return write_all(self); });
  }
}

asio::awaitable<void> CertificateSettlement::write_all(std::shared_ptr<CertificateSettlement> self) {
  constexpr std::chrono::milliseconds retry_interval{250};
  while (!self->is_over_ && !self->pending_.empty()) {
    auto revisions = self->pending_;
    const auto count = std::ssize(revisions);
    if (co_await self->write(std::move(revisions))) {
      self->pending_.erase(self->pending_.begin(), self->pending_.begin() + count);
    } else if (!self->is_over_) {
      self->timer_.expires_after(retry_interval);
      co_await wait_on(self->timer_);
    }
  }
  self->is_writing_ = false;
}

// A restart resets the counters that show a bypass of semi-sync, so only the binary log can still show one.
asio::awaitable<std::optional<recovery::Certificate>> CertificateSettlement::check_extra_transactions(
    Certificate certificate) {
  const auto login = std::exchange(restarted_with_extra_, std::nullopt);
  if (!login || certificate.verdict != recovery::CertificateVerdict::lossless) {
    co_return certificate;
  }
  const std::function<bool()> is_wanted = [this] { return !is_over_; };
  const auto completed = co_await has_completed_commits(*login, certificate.successor_set, is_wanted);
  if (is_over_ || (!completed && is_transient(completed.error()))) {
    co_return std::nullopt;
  }
  if (!completed || *completed) {
    refute(certificate,
           completed ? "logged commits that cannot all have been waiting for a replica"
                     : format("restarted, and its binary logs cannot be read ({})", completed.error().message()));
  }
  co_return certificate;
}

asio::awaitable<bool> CertificateSettlement::write(std::vector<Revision> revisions) {
  const auto question = [uid = uid_](StoreView& view) { return view.recoveries({.uid = uid}); };
  const auto recoveries = co_await store_.ask(question);
  if (!recoveries || (!recoveries->empty() && recoveries->front().is_running())) {
    co_return false;
  }
  auto recovery = recoveries->empty() ? Recovery() : recoveries->front();
  const auto stored = recovery::read_certificate(recovery.certificate);
  if (!stored || stored->verdict != recovery::CertificateVerdict::lossless) {
    stop();
    co_return true;
  }
  auto revised = *stored;
  for (const auto& revision : revisions) {
    revised = revision(std::move(revised));
  }
  auto checked = co_await check_extra_transactions(std::move(revised));
  if (!checked) {
    co_return false;
  }
  revised = std::move(*checked);
  if (revised == *stored) {
    co_return true;
  }
  recovery.certificate = certificate_json(revised);
  std::vector<Command> commands;
  commands.emplace_back(UpdateRecovery{recovery});
  const auto answers = co_await store_.apply(std::move(commands));
  const LogFields about{.cluster = recovery.cluster_alias, .recovery_uid = recovery.uid};
  if (answers) {
    log_.info(about, "recovery of cluster {}: {}", recovery.cluster_alias,
              certificate_text(certificate_at(std::move(revised), system_clock::now())));
  } else {
    log_.warning(about, "recovery of cluster {}: cannot update the certificate: {}; retrying", recovery.cluster_alias,
                 answers.error().message());
  }
  co_return answers.has_value();
}

}  // namespace topology::supervisor
