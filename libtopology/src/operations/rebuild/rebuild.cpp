// Makes a diverged server a replica again, by a rewind or else by a copy. All that can be checked is checked before its
// data is changed.
#include "net/try.hpp"
#include "operations/checks.hpp"
#include "operations/events.hpp"
#include "operations/functions.hpp"
#include "operations/outside_channel.hpp"
#include "operations/rebuild/channel.hpp"
#include "operations/rebuild/copy.hpp"
#include "operations/rebuild/copy_checks.hpp"
#include "operations/rebuild/losses.hpp"
#include "operations/rebuild/rewind.hpp"
#include "topology/recovery/fence.hpp"
#include "topology/remedy.hpp"

namespace topology::operations {
namespace {

Done check_roles(Operation& operation, Server& server, Server& master) {
  if (&server == &master || server.state.server_id == master.state.server_id) {
    co_return refusal("{} cannot be rebuilt from itself", server.key());
  }
  if (server.state.channels.size() > 1) {
    co_return refusal("{} has several sources, and a copy of one would lack the data of the others", server.key());
  }
  auto replicas = is_standby_master(operation, server) ? std::vector<Server*>() : operation.replicas_of(server.key());
  co_await operation.read_all(replicas);
  for (const auto* replica : replicas) {
    if (replica->is_read() && channel_from(operation, *replica, server) != nullptr) {
      co_return refusal("{} replicates from {}; relocate or rebuild it first", replica->key(), server.key());
    }
  }
  co_return Result<void>();
}

std::optional<RebuildMethod> method_of(const Request& request) {
  for (const auto method : {RebuildMethod::any, RebuildMethod::rewind, RebuildMethod::copy}) {
    if (rebuild(request.instance, method).value == request.value) {
      return method;
    }
  }
  return std::nullopt;
}

// After a reset, new writes get the GTIDs of the old tail. Only plan_rewind() can tell them apart.
std::optional<RewindProgress> trusted_part(std::optional<RewindProgress> stored) {
  if (stored && stored->stage == RewindProgress::Stage::verified) {
    stored->logged = stored->target;
  }
  return stored;
}

class Rebuild {
 public:
  Rebuild(Operation& operation, Server& server)
      : operation_(operation),
        server_(server),
        master_(operation.server(*operation.request.destination)),
        donor_(operation.server(operation.request.donor.value_or(master_.key()))),
        before_(server.state),
        progress_(trusted_part(operation.options.rewind)),
        source_(is_standby_master(operation, server) ? outside_source_of(operation, server) : std::nullopt) {}

  Done run(RebuildMethod method) {
    operation_.report.successor = master_.key();
    CO_TRY(co_await check_servers());
    const bool rewinds = method == RebuildMethod::rewind || (method == RebuildMethod::any && !is_empty_);
    auto done = co_await (rewinds ? by_rewind() : by_copy());
    if (!done && rewinds && method == RebuildMethod::any && needs_copy_) {
      done = co_await fall_back(done.error());
    }
    if (is_detached_ && !before_.channels.empty() && before_.channels.front().sql_delay.count() > 0) {
      operation_.report.warnings.push_back(
          format("its delay of {} s is not kept; use delay-replication", before_.channels.front().sql_delay.count()));
    }
    co_return done || !is_detached_ ? done : with_way_out(done.error());
  }

 private:
  Done check_new_server() {
    const auto empty = co_await check_empty(operation_, server_);
    is_empty_ = empty.has_value();
    co_return empty ? empty
                    : operation_.refuse(Refusal::not_a_replica, "{} is neither a replica nor an old master, and {}",
                                        server_.key(), text_of(empty.error()));
  }

  Done check_servers() {
    CO_TRY(co_await master_.read());
    if (operation_.options.is_new_server) {
      CO_TRY(co_await check_new_server());
    }
    if (!is_empty_ && !server_.state.read_only && server_.state.channels.empty()) {
      co_return refusal("{} is writable and has no source, so it may be a master; run set-read-only on it first",
                        server_.key());
    }
    CO_TRY(co_await check_roles(operation_, server_, master_));
    if (!source_) {
      SourceUse use{.by_gtid = false, .is_compared = true};
      const auto checked = co_await check_source(operation_, server_, master_, std::move(use));
      co_return explained(checked, "{} could not replicate from {}", server_.key(), master_.key());
    }
    co_return Result<void>();
  }

  // ---- Rewind ------------------------------------------------------------------------------------------------------

  Done by_rewind() {
    if (has_ended_rewind()) {
      operation_.report.message = format("{} replicates from {} already", server_.key(), master_.key());
      co_return Result<void>();
    }
    auto plan = co_await plan_rewind(operation_, server_, master_, progress_);
    if (!plan) {
      co_return rewind_failure(plan.error());
    }
    operation_.report.method = RebuildMethod::rewind;
    CO_TRY(co_await list_losses(operation_, server_, master_, progress_));
    CO_TRY(co_await isolate());
    if (plan->progress.logged != logged_gtids(server_.state)) {
      plan = co_await plan_rewind(operation_, server_, master_, progress_);
    }
    if (!plan) {
      co_return rewind_failure(plan.error());
    }
    CO_TRY(co_await carry_out(*plan));
    const auto* const verb = is_dry_run() ? "would be rewound and replicate" : "was rewound and replicates";
    operation_.report.message =
        format("{} {} from {}{}", server_.key(), verb, new_source(), describe_losses(operation_.report));
    co_return Result<void>();
  }

  // Its leader has attached the server, but could not record that.
  [[nodiscard]] bool has_ended_rewind() const {
    const auto* const channel = channel_from(operation_, server_, master_);
    return progress_ && progress_->stage == RewindProgress::Stage::verified && channel != nullptr &&
           is_started(channel->io_thread) && is_started(channel->sql_thread);
  }

  Done carry_out(RewindPlan& plan) {
    plan.progress.saved_to = operation_.report.saved_to;
    plan.progress.destroyed = operation_.report.destroyed;
    CO_TRY(co_await record_progress(operation_, plan.progress));
    CO_TRY(co_await detach());
    if (is_dry_run()) {
      mysql::ResetGtids rewound{plan.progress.target, plan.progress.slave_position};
      co_return co_await predict(std::move(rewound));
    }
    auto done = co_await rewind_data(operation_, server_, plan);
    progress_ = plan.progress;
    if (!done) {
      co_return rewind_failure(done.error());
    }
    co_return co_await attach_again();
  }

  // The model has no rows to undo or copy, and the comparisons would ask the real server.
  Done predict(mysql::ResetGtids gtids) {
    const mysql::Change reset = std::move(gtids);
    CO_TRY(co_await operation_.attempt(server_, reset));
    server_.approved_source = &master_;
    if (!source_) {
      co_return co_await attach(operation_, server_, *attachment_);
    }
    co_return Result<void>();
  }

  // A lost connection or lease says nothing against a rewind, so the next attempt continues it.
  Error rewind_failure(const Error& error) {
    needs_copy_ = !is_transient(error) && error.code != Errc::canceled;
    return explained(error, "{} cannot be rewound", server_.key());
  }

  // If the copy is refused too, the reason of the cheaper method comes first.
  Done fall_back(Error reason) {
    const bool is_diverged = !recovery::find_extra_transactions(server_.state, master_.state).empty();
    const auto obstacle = text_of(reason);
    if (is_diverged) {
      operation_.report.warnings.push_back(obstacle);
      operation_.step(recovery::Step::apply, Clock::now(), server_.key(), obstacle);
    }
    const auto done = co_await by_copy();
    if (done || !is_diverged || attachment_ || is_refused_as(done, Refusal::data_loss)) {
      co_return done;
    }
    std::erase(operation_.report.warnings, obstacle);
    co_return explained(done.error(), "{}. It cannot be copied either", obstacle);
  }

  // ---- Copy --------------------------------------------------------------------------------------------------------

  Done by_copy() {
    auto& report = operation_.report;
    report.method = RebuildMethod::copy;
    CO_TRY(co_await check_copy());
    CO_TRY(co_await isolate());
    if (operation_.ports.record) {
      CO_TRY(co_await operation_.ports.record(report));
    }
    CO_TRY(co_await detach());
    const auto losses = describe_losses(report);
    if (operation_.options.rebuilds_by_hook && is_dry_run()) {
      mysql::ResetGtids as_master{logged_gtids(master_.state), transactions_of(master_)};
      const auto predicted = co_await predict(std::move(as_master));
      report.message = format("RebuildProcesses would copy {} to {}{}", donor_.key(), server_.key(), losses);
      co_return predicted;
    }
    const auto replaced = co_await replace_data();
    const bool is_from_source = !is_dry_run() && donor_.key() == new_source();
    report.message =
        format("{} {} from {} and {} from {}{}", server_.key(), is_dry_run() ? "would be rebuilt" : "was rebuilt",
               donor_.key(), is_dry_run() ? "replicate" : "replicates",
               is_from_source ? "it" : new_source().to_string(), losses);
    co_return replaced;
  }

  Done check_copy() {
    CO_TRY(co_await check_donor(operation_, server_, master_, donor_));
    CO_TRY(co_await list_losses(operation_, server_, master_, progress_));
    if (operation_.options.check_rebuild) {
      const auto checked = co_await operation_.options.check_rebuild(operation_.request);
      CO_TRY(checked);
    }
    co_return Result<void>();
  }

  // An earlier rebuild or a rewind may have damaged the old data. An automatic rebuild is of a diverged server, and its
  // attempts are counted only while that does not replicate.
  [[nodiscard]] bool may_restore_channel() const {
    return !before_.channels.empty() && !operation_.options.is_incomplete && !progress_ &&
           !operation_.request.unacknowledged;
  }

  Done replace_data() {
    const auto outcome = co_await copy_data(operation_, server_, donor_);
    auto done = outcome.done;
    if (outcome.has_old_data && may_restore_channel()) {
      const auto restored = co_await restore_channel(operation_, server_, before_, attachment_->change);
      is_detached_ = server_.state.channels.empty();
      co_return restored
          ? refusal("{}; {} has its old data and its source again", text_of(done.error()), server_.key())
          : refusal("{}; its channel cannot be restored: {}", text_of(done.error()), text_of(restored.error()));
    }
    is_copied_ = done.has_value();
    CO_TRY(done);
    CO_TRY(co_await await_restart(operation_, server_));
    if (!operation_.options.rebuilds_by_hook && !is_dry_run()) {
      done = co_await check_storage_engines(server_);  // a table may have been created during the copy
      is_copied_ = done.has_value();
      CO_TRY(done);
    }
    co_return co_await attach_again();
  }

  // ---- Both methods ------------------------------------------------------------------------------------------------

  Done attach_again() {
    auto attaching = source_ ? attach_to_source(operation_, server_, master_, *source_)
                             : attach_rebuilt(operation_, server_, master_, *attachment_);
    CO_TRY(co_await std::move(attaching));
    if (source_ && !operation_.replicas_of(server_.key()).empty()) {
      operation_.report.warnings.push_back(
          format("the replicas of {} are stopped; rebuild each of them", server_.key()));
    }
    co_return Result<void>();
  }

  [[nodiscard]] const InstanceKey& new_source() const { return source_ ? source_->server : master_.key(); }

  // The replicas keep their data and GTIDs until they are rebuilt, and the record keeps the channel away meanwhile.
  Done isolate_standby() {
    auto& account = attachment_.emplace().change.credentials;
    account = operation_.options.replication_account ? operation_.options.replication_account
                                                     : account_for(source_->server, operation_.options);
    if (!account || !account_for(source_->server, operation_.options)) {
      co_return refusal("no replication account is configured for {}", source_->server);
    }
    source_->defect = source_->defect.empty() ? "has not been rebuilt to the end" : source_->defect;
    auto done = co_await store_declaration(operation_, server_, source_);
    const auto channels = server_.state.outside_channels;
    for (std::size_t at = 0; done && at < channels.size(); ++at) {
      mysql::Change removal = mysql::ChangeOutsideChannel{mysql::ForgetSource{channels[at].name}};
      done = co_await operation_.attempt(server_, std::move(removal));
    }
    const auto replicas = operation_.replicas_of(server_.key());
    co_await operation_.read_all(replicas);
    for (auto* const replica : replicas) {
      if (const auto* const channel = replica->is_read() ? channel_from(operation_, *replica, server_) : nullptr;
          done && channel != nullptr) {
        Changes stop{mysql::StopThreads{channel->name}};
        done = co_await operation_.commit(*replica, std::move(stop));
        operation_.terms().end_interruption(replica->key());
      }
    }
    co_return done;
  }

  // Nothing may be written or received between the list of losses and their destruction.
  Done isolate() {
    if (!attachment_ && source_) {
      CO_TRY(co_await isolate_standby());
    } else if (!attachment_) {
      CO_TRY_ASSIGN(auto planned, co_await plan_channel(operation_, server_, master_));
      attachment_ = std::move(planned);
    }
    if (server_.state.version.is_mariadb()) {  // read_only does not stop the events of a privileged definer
      CO_TRY(co_await stop_events(operation_, server_));
    }
    if (!server_.state.channels.empty()) {
      Changes stop{mysql::StopThreads{server_.state.channels.front().name}};
      CO_TRY(co_await operation_.apply(server_, std::move(stop)));
    }
    if (!recovery::refuses_writes(server_.state)) {
      CO_TRY(co_await operation_.fence(server_));
    }
    CO_TRY(co_await list_losses(operation_, server_, master_, progress_));
    co_return co_await save_losses(operation_, server_, master_, *attachment_->change.credentials);
  }

  // Without a source the server is in no cluster, so that no failover promotes it with incomplete data.
  Done detach() {
    auto done = Result<void>();
    if (!server_.state.channels.empty()) {
      const auto& channel = server_.state.channels.front();
      for (auto& earlier : before_.channels) {
        earlier.exec_coordinates = channel.exec_coordinates;
      }
      Changes forget{mysql::ForgetSource{channel.name}};
      done = co_await operation_.commit(server_, std::move(forget));
    }
    is_detached_ = done.has_value() && !source_;
    co_return done;
  }

  [[nodiscard]] Error with_way_out(const Error& error) const {
    const auto keep = client_command({"attach-replica", server_.key(), master_.key()});
    return refusal("{}; {} is left without a source; {}to try again run {} --force", text_of(error), server_.key(),
                   is_copied_ ? format("to keep the copy run {}, or ", keep) : "",
                   client_command({"rebuild", server_.key(), master_.key()}));
  }

  [[nodiscard]] bool is_dry_run() const { return server_.connect_options().model != nullptr; }

  Operation& operation_;
  Server& server_;
  Server& master_;
  Server& donor_;
  ServerState before_;                      // of the server, with the position at which its applier was stopped
  std::optional<RewindProgress> progress_;  // of a rewind that has begun, in this rebuild or an earlier one
  std::optional<OutsideSource> source_;     // if the server is the master of a standby
  std::optional<Attachment> attachment_;
  bool is_empty_ = false;
  bool needs_copy_ = false;
  bool is_detached_ = false;
  bool is_copied_ = false;
};

}  // namespace

Done rebuild(Operation& operation, Server& server) {
  const auto method = method_of(operation.request);
  if (!method) {
    co_return make_error(Errc::invalid_argument, "the method of a rebuild is rewind or copy");
  }
  Rebuild work(operation, server);
  co_return co_await work.run(*method);
}

}  // namespace topology::operations
