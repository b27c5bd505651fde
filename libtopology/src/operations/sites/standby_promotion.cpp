// Promotes a standby once the other site's master is proved to be closed.
//
// Two sites that are standbys of each other may both be promoted at once. Each shows its promotion before its last
// reading of the other, and refuses if it finds the other's. Both may fail, but both cannot succeed. The sign is the
// stopped channel and, between paired sites, the answer of the group.
#include "core/pause.hpp"
#include "engine/guards.hpp"
#include "engine/waits.hpp"
#include "net/try.hpp"
#include "operations/checks.hpp"
#include "operations/functions.hpp"
#include "operations/outside_channel.hpp"
#include "operations/sites/source_checks.hpp"
#include "recovery/transactions.hpp"
#include "topology/text.hpp"

namespace topology::operations {

namespace {

// A master without a channel from this cluster may be read-only only for the moment of a switchover or a restart. Its
// group makes it writable by a probe of this master that is up to a second old; see other_site_blocker().
constexpr std::chrono::seconds standstill{2};

bool follows(const InstanceKey& server, const OtherSite& other) {
  return std::ranges::any_of(other.path, [&](const SiteServer& each) {
    return std::ranges::any_of(each.replicas, [&](const auto& replica) { return replica.key == server; });
  });
}

class StandbyPromotion {
 public:
  StandbyPromotion(Operation& operation, Server& master, OutsideSource source)
      : operation_(operation), master_(master), source_(std::move(source)) {}

  Done run() {
    if (master_.state.read_only) {
      own_ = co_await read_own_site(operation_, master_);
      CO_TRY(co_await catch_up());
    } else {
      doubt_ = "the master had been made writable by SQL";
    }
    CO_TRY(check_writer(operation_, master_));
    CO_TRY(co_await leave_source());
    CO_TRY(co_await store_declaration(operation_, master_, std::nullopt));
    add_verdict();
    co_await record();
    auto done = co_await change_role(operation_, master_);
    if (!done) {
      co_return explained(done.error(), "the cluster is no longer a standby, but {} is still read-only", master_.key());
    }
    if (channel() != nullptr) {  // otherwise a repair removes it
      mysql::Change removal = mysql::ChangeOutsideChannel{mysql::ForgetSource{channel()->name}};
      [[maybe_unused]] const auto removed = co_await operation_.attempt(master_, std::move(removal));
    }
    auto& report = operation_.report;
    if (!is_dry_run() && !master_.state.semi_sync.master_enabled) {
      report.warnings.push_back(
          format("semi-sync is off on {}, so a failover may lose commits; see status", master_.key()));
    }
    report.message = format("{} {} writes, and no longer replicates from {}", master_.key(),
                            is_dry_run() ? "would take" : "takes", source_.server);
    co_return Result<void>();
  }

 private:
  [[nodiscard]] bool is_dry_run() const { return master_.connect_options().model != nullptr; }
  [[nodiscard]] const ReplicationChannel* channel() const {
    return outside_channel(master_.state, source_.server, operation_.options);
  }

  // The promotion goes on without proof if the request overrides all of these.
  Result<void> lack_proof(std::initializer_list<Refusal> risks, std::string reason) {
    for (const auto risk : risks) {
      TRY(operation_.refuse(risk, "{}", reason));
    }
    doubt_ = std::move(reason);
    return {};
  }

  Result<void> check_closed(const OtherSite& other) {
    const auto& top = other.master();
    const auto& back = other.reverse_channel;
    if (!other.doubt.empty()) {
      return lack_proof({Refusal::data_loss, Refusal::second_writer}, "the other site may take writes: " + other.doubt);
    }
    if (!top.state.read_only) {
      const auto* const role = &top == &other.source() ? "the source" : "the source's master";
      return lack_proof({Refusal::second_writer, Refusal::data_loss},
                        format("{} {} takes writes; make it read-only first", role, top.key()));
    }
    // A site whose applier has failed is refused below, so it is not being promoted.
    if (back && !is_started(back->sql_thread) && back->last_sql_errno == 0) {
      return lack_proof({Refusal::second_writer},
                        format("{} has stopped its channel, so its site may be being promoted", top.key()));
    }
    if (back && channel() != nullptr && channel()->last_sql_errno != 0) {
      return lack_proof({Refusal::second_writer},
                        format("the applier of {} has failed: {}", master_.key(), channel()->last_sql_error));
    }
    if (!back && (source_.was_standby || has_reverse_channel_)) {
      return lack_proof({Refusal::second_writer},
                        format("{} has been a standby and has no channel now, so its group may make it writable; close "
                               "that site with set-source --standby",
                               top.key()));
    }
    return {};
  }

  Result<void> check_other_server(const SiteServer& server, const OtherSite& other) {
    if (std::ranges::any_of(own_.members, [&](const Instance* member) { return server.is(*member); })) {
      return {};
    }
    if (!server.state.read_only) {
      return lack_proof({Refusal::second_writer, Refusal::data_loss},
                        format("{} of the other site takes writes", server.key()));
    }
    const auto known = other.master().state.executed.united(transactions_of(master_));
    return follows(server.key(), other) || known.contains(server.state.executed)
               ? Result<void>()
               : lack_proof({Refusal::data_loss},
                            format("{} of the other site has transactions that {} lacks, and may have replaced it",
                                   server.key(), other.master().key()));
  }

  // The source may be an old master, which its group has replaced. A restart even starts its channel again.
  Done check_rest_of_site(const OtherSite& other) {
    auto servers = source_.site;
    if (const auto term = operation_.terms().find(operation_.options.resolve(other.master().key()))) {
      servers.push_back(term->writer);
    }
    const auto is_follower = [&](const InstanceKey& name) { return follows(name, other); };
    const bool leads_standby = other.reverse_channel && std::ranges::any_of(source_.site, is_follower);
    if (other.reverse_channel) {
      std::erase_if(servers,
                    [&](const InstanceKey& name) { return name == other.master().key() || is_follower(name); });
    }
    const std::vector<std::string> no_files;
    for (std::size_t at = 0; at < servers.size(); ++at) {
      const auto server = co_await read_site_server(operation_, servers[at], no_files);
      if (server) {
        CO_TRY(check_other_server(*server, other));
      } else if (!leads_standby) {
        CO_TRY(lack_proof({Refusal::second_writer},
                          format("{} of the other site cannot be read ({}), and may take writes; if it has been "
                                 "removed, repeat set-source",
                                 servers[at], text_of(server.error()))));
      }
    }
    co_return Result<void>();
  }

  // A standby's group vouches for its servers. Returns what read_missing() does.
  Result<TransactionSet> judge_paired_standby(const SiteState& other) {
    const bool has_no_writes = source_.closed_at_promotion == other.promotions;
    auto done = Result<void>();
    if (other.is_promoting) {
      done = lack_proof({Refusal::second_writer}, format("{} is being promoted", other.alias));
    } else if (other.takes_writes) {
      done = lack_proof({Refusal::second_writer, Refusal::data_loss}, format("{} takes writes", other.alias));
    } else if (!other.reading && !has_no_writes) {
      done = lack_proof({Refusal::data_loss},
                        format("the master of {} cannot be read, so it may have transactions that {} lacks",
                               other.alias, master_.key()));
    }
    if (!done) {
      return done.error();
    }
    has_reverse_channel_ = true;
    other_master_ = other.master;
    // The successor of the master that was closed may lack what the other site has received.
    const bool has_all = has_no_writes && source_.former_master == master_.key();
    final_transactions_ = other.reading && !has_all ? other.reading->executed : TransactionSet();
    return missing();
  }

  // The group of a paired primary makes a read-only master writable, unless it learns of this promotion.
  Result<void> check_paired_primary(const Result<SiteState>& state, const Result<OtherSite>& other) {
    if (!other && state && state->takes_writes) {
      return lack_proof({Refusal::second_writer, Refusal::data_loss},
                        format("{} takes writes; use switch-site", state->alias));
    }
    if (other && other->master().state.read_only && !other->reverse_channel && !(state && state->reaches_partner)) {
      return lack_proof(
          {Refusal::data_loss},
          format("the two groups are not in contact, so {} may be made writable again", other->master().key()));
    }
    return {};
  }

  // Returns the transactions of the other site's master that this one lacks; none if there is no proof.
  boost::asio::awaitable<Result<TransactionSet>> read_missing() {
    const auto paired = co_await operation_.terms().ask_other_site(master_.key());
    if (paired && paired->is_standby) {
      co_return judge_paired_standby(*paired);
    }
    const auto other = co_await read_other_site(operation_, own_, source_.server);
    CO_TRY(operation_.terms().site_pair(master_.key()) ? check_paired_primary(paired, other) : Result<void>());
    CO_TRY(other ? check_closed(*other)
                 : lack_proof({Refusal::data_loss},
                              format("the source {} cannot be read ({}), so it may take writes, or have transactions "
                                     "that {} lacks",
                                     source_.server, text_of(other.error()), master_.key())));
    if (doubt_.empty()) {
      CO_TRY(co_await check_rest_of_site(*other));
    }
    has_reverse_channel_ = has_reverse_channel_ || (other && other->reverse_channel);
    if (!other || !other->master().state.read_only) {
      co_return TransactionSet();
    }
    other_master_ = other->master().key();
    final_transactions_ = other->master().state.executed;
    co_return missing();
  }

  [[nodiscard]] TransactionSet missing() const {
    const auto own = transactions_of(master_);
    return own.contains(final_transactions_) ? TransactionSet() : final_transactions_.subtracted(own);
  }

  Result<void> accept_missing() {
    return lack_proof({Refusal::data_loss}, format("{} lacks {} of {}; let it catch up first", master_.key(),
                                                   recovery::brief(missing()), other_master_));
  }

  Done catch_up() {
    const auto begun = Clock::now();
    const auto lacked = co_await read_missing();
    if (!lacked || lacked->empty()) {
      co_return lacked ? Result<void>() : lacked.error();
    }
    const auto is_running = [this] {
      return channel() != nullptr && is_started(channel()->io_thread) && is_started(channel()->sql_thread);
    };
    if (is_dry_run() && is_running()) {
      co_return Result<void>();
    }
    const std::function<bool(const ServerState&)> is_over = [&](const ServerState&) {
      return missing().empty() || !is_running();
    };
    const auto deadline = Clock::now() + operation_.options.catch_up_timeout;
    CO_TRY(co_await await_state(operation_, master_, is_over, deadline));
    operation_.step(recovery::Step::catch_up, begun, master_.key(), "waited for " + recovery::brief(*lacked));
    co_return missing().empty() ? Result<void>() : accept_missing();
  }

  // The stopped channel is what the other site sees of this promotion, so a missing one is created for that.
  Done stop_channel() {
    if (channel() != nullptr) {
      const auto present = *channel();
      co_return co_await stop_outside_channel(operation_, master_, present);
    }
    const auto account = account_for(source_.server, operation_.options);
    const auto changes = has_reverse_channel_ && account ? outside_channel_changes(master_.state, source_, *account,
                                                                                   mysql::ThreadsAfterChange::none)
                                                         : Changes();
    for (std::size_t at = 0; at < changes.size(); ++at) {
      CO_TRY(co_await operation_.attempt(master_, changes[at]));
    }
    co_return Result<void>();
  }

  Done confirm() {
    const auto begun = Clock::now();
    if (!has_reverse_channel_) {
      co_await pause_for(standstill);
    }
    const auto lacked = co_await read_missing();
    CO_TRY(!lacked ? lacked.error() : lacked->empty() ? Result<void>() : accept_missing());
    if (doubt_.empty()) {
      operation_.step(recovery::Step::look_again, begun, other_master_, "is still read-only, and has nothing more");
    }
    co_return Result<void>();
  }

  Done leave_source() {
    const auto begun = Clock::now();
    auto intent = source_;
    intent.is_promoting = true;
    intent.is_drill = std::ranges::contains(operation_.request.allow, info(Refusal::second_writer).name);
    auto done = co_await store_declaration(operation_, master_, std::move(intent));
    if (done) {
      done = co_await stop_channel();
    }
    if (done) {
      operation_.step(recovery::Step::freeze, begun, master_.key(),
                      format("has stopped its channel from {}", source_.server));
    }
    if (done && doubt_.empty() && !is_dry_run()) {
      done = co_await confirm();
    }
    if (channel() != nullptr && (!done || !has_reverse_channel_)) {
      mysql::ChangeOutsideChannel change{mysql::ForgetSource{channel()->name}};
      if (!done) {
        change.change = mysql::StartThreads{channel()->name};
      }
      const auto changed = co_await operation_.attempt(master_, change);
      done = done ? changed : done;
    }
    co_return done;
  }

  // Before the first write: the next leader would make the master writable, but would not know the verdict.
  boost::asio::awaitable<void> record() {
    auto& report = operation_.report;
    report.successor = master_.key();
    if (is_dry_run() || !operation_.ports.record) {
      co_return;
    }
    const auto recorded = co_await operation_.ports.record(report);
    if (!recorded) {
      report.errors.push_back("the promotion cannot be recorded: " + recorded.error().context);
    }
  }

  // See Report::loses_data.
  void add_verdict() {
    const auto own = recovery::brief(transactions_of(master_));
    const auto contact = source_.stalled_since == std::chrono::sys_seconds()
                             ? ""
                             : format(", and has not replicated since {} UTC", timestamp(source_.stalled_since));
    operation_.report.loses_data = !doubt_.empty();
    operation_.report.lines.assign(
        1, doubt_.empty()
               ? format("{} was read-only, and {} has all of its transactions ({})", other_master_, master_.key(), own)
               : format("a loss was accepted: {}. The data of {} ends at {}{}", doubt_, master_.key(), own, contact));
  }

  Operation& operation_;
  Server& master_;
  const OutsideSource source_;
  OwnSite own_;
  InstanceKey other_master_;
  TransactionSet final_transactions_;  // of that server
  bool has_reverse_channel_ = false;
  std::string doubt_;  // the missing proof that the request has overridden
};

}  // namespace

Done promote_standby(Operation& operation, Server& master) {
  auto done = check_is_master(operation, master);
  const auto source = outside_source_of(operation, master);
  if (!done || !source || !source->is_standby) {
    co_return done
        ? refusal("the cluster of {} is no standby; to make its master writable, use set-writeable", master.key())
        : done;
  }
  StandbyPromotion promotion(operation, master, *source);
  done = co_await promotion.run();
  co_return done;
}

}  // namespace topology::operations
