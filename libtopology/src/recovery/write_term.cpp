// One member function for each event. The list may be too large, but never too small.
#include "recovery/write_term.hpp"

#include <algorithm>

#include "core/message_text.hpp"
#include "core/server_start.hpp"
#include "net/try.hpp"
#include "recovery/assessment.hpp"
#include "recovery/durability_proof.hpp"
#include "recovery/following.hpp"
#include "recovery/transactions.hpp"

namespace topology::recovery {
namespace {

Error loss_refusal(const std::string& reason) {
  return {.code = Errc::unsupported,
          .context = reason + "; --accept-data-loss gives them up",
          .refusal = info(Refusal::data_loss).name};
}

const ServerState* reading_of(const InstanceKey& server, const std::vector<ServerState>& readings) {
  const auto found = std::ranges::find(readings, server, &ServerState::key);
  return found == readings.end() ? nullptr : &*found;
}

// Now, or as soon as its receiver connects.
bool can_acknowledge(const ServerState& replica, const LostMaster& writer) {
  const auto* const channel = source_channel(replica, writer);
  return channel != nullptr && is_from(*channel, writer) && is_started(channel->io_thread) &&
         (replica.semi_sync.replica_enabled || replica.semi_sync.replica_status);
}

class Transition {
 public:
  explicit Transition(WriteTerm& term) : term_(term), holders_(term.holders) {}

  Result<void> operator()(const term::Open& open) {
    const auto missing = holders_.baseline.subtracted(open.baseline.united(open.executed));
    if (!open.is_forced && term_.writer != open.writer && term_.writer != open.revoked) {
      return (*this)(term::Confirm{open.writer});
    }
    if (!open.is_forced && term_.needs_proof && !missing.empty()) {
      return loss_refusal(format("{} lacks commits that may have been acknowledged ({})", open.writer, brief(missing)));
    }
    // A crashed writer's log may end in commits that were never acknowledged, so its baseline rises only when needed.
    const auto bypasses = open.role.bypass_count();
    needs_log_ = term_.writer != open.writer || !missing.empty() || holders_.released_at_shutdown ||
                 open.may_have_released || (bypasses > 0 && holders_.bypass_count != bypasses);
    if (std::exchange(term_.writer, open.writer) != open.writer) {
      holders_ = {};
    }
    ++term_.number;
    holders_.released_at_shutdown = false;
    holders_.bypass_count = bypasses;
    holders_.sealed.clear();
    set_count(guaranteed_copies(open.role));
    std::ranges::copy(open.may_reconnect, std::back_inserter(holders_.may_reconnect));
    for (const auto& replica : open.replicas) {
      if (replica.semi_sync.replica_enabled || replica.semi_sync.replica_status || term_.find(replica.key) != nullptr) {
        list(replica, {open.writer, open.instance, {}});
      }
    }
    holders_.baseline = needs_log_ ? open.baseline : holders_.baseline;
    return {};
  }

  Result<void> operator()(const term::Return& back) {
    ++term_.number;
    term_.writer = back.predecessor;
    holders_ = {.wait_count = back.wait_count, .baseline = holders_.baseline};
    for (const auto& replica : back.replicas) {
      admit(replica);
    }
    return {};
  }

  Result<void> operator()(const term::Confirm& confirm) const {
    if (confirm.writer == term_.writer) {
      return {};
    }
    return loss_refusal(
        format("{} may lack commits of {}, which was made writable after it", confirm.writer, term_.writer));
  }

  Result<void> operator()(const term::Admit& event) {
    admit(event.replica);
    return {};
  }

  Result<void> operator()(const term::LowerCount& lower) {
    holders_.wait_count = std::min(holders_.wait_count, lower.wait_count);
    return {};
  }

  Result<void> operator()(const term::Review& review) {
    const LostMaster writer{term_.writer, review.writer, {}};
    const auto state = observed_state(*review.writer);
    const auto logged = logged_by(state);
    // The log lacks a part of the baseline if an operator has accepted that loss.
    needs_log_ = !logged.contains(holders_.baseline);
    holders_.sealed.clear();
    holders_.bypass_count = holders_.bypass_count.value_or(state.semi_sync.bypass_count());
    set_count(guaranteed_copies(state.semi_sync));

    // Without enough replicas, the log may end in commits that will never be acknowledged.
    const auto [connected, current] = count_clients(review, state);
    const bool commits = current >= holders_.wait_count;
    const bool are_clients_known = review.clients <= connected;
    for (const auto& holder : std::vector(holders_.replicas)) {
      const auto* const before = reading_of(holder.key, review.before);
      const auto* const after = reading_of(holder.key, review.after);
      if (std::ranges::count(review.in_flux, holder.key) > 0) {
        if (before != nullptr && before->started > holder.started + start_tolerance) {
          list(*before, writer);
        }
        continue;
      }
      const auto is_able = [&](const ServerState* each) { return each != nullptr && can_acknowledge(*each, writer); };
      // A new connection ends the replica's earlier session, so an unexplained client is another replica.
      const bool is_no_client = are_clients_known || (before != nullptr && receives_from(*before, state));
      if (commits && is_no_client && !is_able(before) && !is_able(after)) {
        retire(holder.key);
        holders_.may_reconnect.insert(holders_.may_reconnect.end(), before == nullptr && after == nullptr ? 1 : 0,
                                      holder.key);
      } else if (before != nullptr) {
        list(*before, writer);
      }
    }
    for (const auto& replica : review.after) {
      if (term_.find(replica.key) == nullptr && can_acknowledge(replica, writer)) {
        list(replica, writer);
      }
    }
    if (review.clients > holders_.replicas.size()) {  // a retired replica may have connected again
      const auto is_retired = [this](const ReplicaProcess& each) { return term_.find(each.key) == nullptr; };
      std::ranges::copy_if(review.silent, std::back_inserter(holders_.replicas), is_retired);
      std::erase_if(holders_.may_reconnect, [this](const InstanceKey& each) { return term_.find(each) != nullptr; });
    }
    holders_.baseline = needs_log_ ? logged : holders_.baseline;
    return {};
  }

  Result<void> operator()(const term::Pinged& pinged) {
    note_bypass(holders_, pinged.pings);
    if (!pinged.pings.empty()) {
      note_shutdown(holders_, pinged.pings.back(), pinged.now);
    }
    return {};
  }

  Result<void> operator()(const term::RelayLogRead& read) {
    if (const LostMaster source{term_.writer, read.writer, {}};
        term_.find(read.replica.key) == nullptr && read.writer && read.replica.semi_sync.replica_status &&
        receives_from(read.replica, observed_state(*read.writer)) && has_relay_log(read.replica, source)) {
      list(read.replica, source);  // a retired replica has connected again, and may be moved before the next review
    }
    LostMaster writer{.key = term_.writer, .instance = read.writer, .last_seen = {}, .holders = holders_};
    if (!read.writer_answers) {
      note_relay_log(writer, read.replica);
      // A receiver that has reached the dying process shows error 2013 until its next attempt, a minute later.
      auto& sealed = writer.holders.sealed;
      if (read.has_writer_ended && is_covered_by_baseline(read.replica, writer) &&
          std::ranges::count(sealed, read.replica.key) == 0) {
        sealed.push_back(read.replica.key);
      }
    } else if (term_.find(read.replica.key) == nullptr || has_relay_log(read.replica, writer)) {
      std::erase(writer.holders.in_baseline, read.replica.key);
    }
    holders_ = std::move(writer.holders);
    return {};
  }

  Result<void> operator()(const term::Discard& discard) {
    if (term_.find(discard.replica) != nullptr && !holders_.is_in_baseline(discard.replica)) {
      holders_.baseline = holders_.baseline.united(discard.logged);
      holders_.in_baseline.push_back(discard.replica);
    }
    return {};
  }

  Result<void> operator()(const term::Restarted& restart) {
    if (term_.find(restart.replica.key) != nullptr && restart.logged.contains(holders_.baseline)) {
      list(restart.replica, {term_.writer, restart.writer, {}});
      holders_.baseline = needs_log_ ? restart.logged : holders_.baseline;
    }
    return {};
  }

  Result<void> operator()(const term::ShutOut& event) {
    std::erase(holders_.may_reconnect, event.replica);
    return {};
  }

  Result<void> operator()(const term::RaiseBaseline& raise) {
    holders_.baseline = holders_.baseline.united(raise.transactions);
    return {};
  }

 private:
  struct Clients {
    std::size_t connected = 0;  // throughout the review
    std::size_t current = 0;    // of those, with all that the writer had logged
  };

  static Clients count_clients(const term::Review& review, const ServerState& writer) {
    const auto is_client = [&](const ServerState* replica) {
      return replica != nullptr && replica->semi_sync.replica_status && receives_from(*replica, writer);
    };
    const auto written = originating_on(writer, logged_by(writer));
    Clients clients;
    for (const auto& replica : review.after) {
      if (is_client(&replica) && is_client(reading_of(replica.key, review.before))) {
        ++clients.connected;
        clients.current += replica.received.contains(written) ? 1 : 0;
      }
    }
    return clients;
  }

  // The listed process was read with its relay log, all of which is in the baseline.
  [[nodiscard]] bool is_covered_by_baseline(const ServerState& replica, const LostMaster& writer) const {
    const auto* const listed = term_.find(replica.key);
    return listed != nullptr && is_same_start(listed->started, replica.started) && writer.instance != nullptr &&
           has_relay_log(replica, writer) && writer.holders.is_in_baseline(replica.key);
  }

  // Earlier commits have fewer copies than a higher count says.
  void set_count(std::uint32_t count) {
    needs_log_ = needs_log_ || count > holders_.wait_count;
    holders_.wait_count = count;
  }

  // It has acknowledged nothing yet, so it needs no relay log.
  void admit(const ReplicaProcess& replica) {
    if (term_.find(replica.key) == nullptr && replica.key != term_.writer) {
      holders_.replicas.push_back(replica);
      std::erase(holders_.may_reconnect, replica.key);
      std::erase(holders_.in_baseline, replica.key);
      holders_.in_baseline.push_back(replica.key);
    }
  }

  // Lists the process that was read. The writer's log stands in for a former process or a deleted relay log.
  void list(const ServerState& replica, const LostMaster& writer) {
    admit({replica.key, replica.started});
    const auto holder = std::ranges::find(holders_.replicas, replica.key, &ReplicaProcess::key);
    if (holder == holders_.replicas.end()) {
      return;
    }
    if (!is_same_start(holder->started, replica.started)) {
      holder->started = replica.started;
      needs_log_ = true;
    }
    if (has_relay_log(replica, writer)) {
      std::erase(holders_.in_baseline, replica.key);
    } else if (!holders_.is_in_baseline(replica.key)) {
      holders_.in_baseline.push_back(replica.key);
      needs_log_ = true;
    }
  }

  void retire(const InstanceKey& replica) {
    std::erase_if(holders_.replicas, [&](const ReplicaProcess& each) { return each.key == replica; });
    std::erase(holders_.in_baseline, replica);
    needs_log_ = true;
  }

  WriteTerm& term_;
  CommitHolders& holders_;
  bool needs_log_ = false;  // the writer's log must become the baseline
};

}  // namespace

const ReplicaProcess* WriteTerm::find(const InstanceKey& replica) const {
  const auto found = std::ranges::find(holders.replicas, replica, &ReplicaProcess::key);
  return found == holders.replicas.end() ? nullptr : &*found;
}

bool concerns_writer(const TermEvent& event) noexcept {
  return std::holds_alternative<term::Open>(event) || std::holds_alternative<term::Return>(event) ||
         std::holds_alternative<term::Confirm>(event);
}

Result<WriteTerm> next(WriteTerm term, const TermEvent& event) {
  if (!term.needs_proof && !concerns_writer(event)) {
    return term;
  }
  TRY(std::visit(Transition(term), event));
  if (!term.needs_proof && !std::holds_alternative<term::Confirm>(event)) {
    term.holders = {.baseline = term.holders.baseline};
  }
  return term;
}

}  // namespace topology::recovery
