// set-source, remove-source and promote. The declaration is stored before the channel is created, and after it is
// removed, so that a repair can complete or undo an interrupted operation.
#include "engine/account_trial.hpp"
#include "engine/guards.hpp"
#include "engine/waits.hpp"
#include "operations/checks.hpp"
#include "operations/events.hpp"
#include "operations/functions.hpp"
#include "operations/outside_channel.hpp"
#include "recovery/transactions.hpp"
#include "topology/mysql/session.hpp"

namespace topology::operations {

namespace {

constexpr std::string_view default_outside_channel = "outside";

// What the replication account can read on the source.
struct SourceReading {
  bool is_mariadb = false;
  bool is_read_only = false;
  bool has_gtids = false;
  std::uint32_t server_id = 0;
  TransactionSet transactions{};
  MariadbGtidPosition binlog_state{};
  TransactionSet purged{};  // MySQL
};

boost::asio::awaitable<Result<SourceReading>> read_source(const Operation& operation, InstanceKey source) {
  const auto account = account_for(source, operation.options);
  if (!account) {
    co_return make_error(Errc::access_denied, "no ReplicationUser is configured for it");
  }
  auto login = operation.options.connect_options(source);
  login.use_only(*account);
  const auto executor = co_await boost::asio::this_coro::executor;
  const auto deadline = Clock::now() + operation.options.connect_timeout + operation.options.statement_timeout;
  const auto session = co_await mysql::Session::connect(executor, std::move(login), deadline);
  if (!session) {
    co_return session.error();
  }
  const auto version = parse_server_version((*session)->server_version(), "");
  std::string question = version.is_mariadb()
                             ? "SELECT @@GLOBAL.read_only AS read_only, @@GLOBAL.server_id AS server_id, "
                               "@@GLOBAL.log_bin AS log_bin, @@GLOBAL.gtid_binlog_state AS gtids"
                             : "SELECT @@GLOBAL.read_only AS read_only, @@GLOBAL.server_id AS server_id, "
                               "@@GLOBAL.log_bin AS log_bin, @@GLOBAL.gtid_executed AS gtids, "
                               "@@GLOBAL.gtid_mode AS gtid_mode, @@GLOBAL.gtid_purged AS purged";
  const auto answer = co_await (*session)->query(std::move(question), deadline);
  if (!answer || answer->failure) {
    co_return answer ? answer->failure->error : answer.error();
  }
  const auto row = answer->results.at(0).row(0);
  const auto transactions = TransactionSet::parse(version.flavour, row.text("gtids"));
  const auto purged = TransactionSet::parse(version.flavour, row.text("purged"));
  if (!transactions || !purged) {
    co_return transactions ? purged.error() : transactions.error();
  }
  co_return SourceReading{.is_mariadb = version.is_mariadb(),
                          .is_read_only = row.flag("read_only"),
                          .has_gtids = row.flag("log_bin") && (version.is_mariadb() || row.text("gtid_mode") == "ON"),
                          .server_id = row.number<std::uint32_t>("server_id").value_or(0),
                          .transactions = *transactions,
                          .binlog_state = recovery::mariadb_position(*transactions),
                          .purged = *purged};
}

Done store_declaration(Operation& operation, const Server& master, std::optional<OutsideSource> source) {
  auto done = co_await operation.check_lease();
  if (done && !master.connect_options().model) {
    done = co_await operation.terms().declare(master.key(), std::move(source));
  }
  co_return done;
}

Result<void> check_is_master(const Operation& operation, const Server& master) {
  if (!operation.terms().keeps_declarations()) {
    return refusal("{} needs a supervisor, which stores the declaration", operation.row->name);
  }
  if (operation.options.fenced.contains(master.key())) {
    return refusal("{} has been replaced by {}", master.key(), operation.options.fenced.at(master.key()));
  }
  if (!master.state.channels.empty()) {
    return refusal("{} replicates from {}, so it is not the only master", master.key(),
                   master.state.channels.front().source);
  }
  return {};
}

// MariaDB names the last transaction of each server in each domain.
bool has_transactions_of(const SourceReading& source, const ServerState& server) {
  const auto is_own = [&](const MariadbGtid& gtid) { return gtid.server_id == server.server_id; };
  return std::ranges::any_of(recovery::gtids_of(source.binlog_state), is_own);
}

bool shares_history(const SourceReading& source, const Server& master) {
  const auto own = transactions_of(master);
  if (!source.is_mariadb) {
    return own.empty() || own.subtracted(source.transactions) != own;
  }
  auto known = recovery::gtids_of(master.state.binlog_state);
  std::ranges::copy(recovery::gtids_of(recovery::mariadb_position(master.state.executed)), std::back_inserter(known));
  return known.empty() || std::ranges::any_of(known, [&](const MariadbGtid& gtid) {
           return recovery::sequence_of(source.binlog_state, gtid.domain, gtid.server_id) > 0;
         });
}

Result<void> check_outside_source(Operation& operation, const Server& master, const OutsideSource& wanted,
                                  const SourceReading& source) {
  const auto& name = wanted.server;
  const auto& topology = *operation.topology;
  const auto index = topology.find(master.key());
  if (source.server_id == master.state.server_id) {
    return refusal(
        "{} is {} itself, or has the same server_id; if it is the top of the cluster, name the server that "
        "replicates from it instead of the cluster",
        name, master.key());
  }
  for (const auto replica : index ? topology.descendants(*index) : std::vector<NodeIndex>()) {
    if (const auto* const seen = topology.node(replica).instance(); seen && seen->server_id == source.server_id) {
      return refusal(Refusal::same_server_id, "{} has the server_id of the member {}", name, seen->key);
    }
  }
  if (source.is_mariadb != master.state.version.is_mariadb()) {
    return refusal("{} and {} are of different vendors, so the channel could not be moved by GTID", name, master.key());
  }
  if (!source.has_gtids) {
    return refusal(Refusal::source_not_logging, "{} has log_bin or gtid_mode off", name);
  }
  if (const auto missing = source.purged.subtracted(transactions_of(master)); !missing.empty()) {
    return refusal(Refusal::purged_logs, "{} has purged {}, which {} lacks; load a newer copy of the source", name,
                   recovery::brief(missing), master.key());
  }
  // Two writers in one domain would make the position of the channel ambiguous.
  if (const auto domain = master.instance->gtid_domain_id; !wanted.is_standby && source.binlog_state.domain(domain)) {
    return refusal(
        "{} has logged transactions in GTID domain {}, in which this cluster writes; give the cluster "
        "another gtid_domain_id, or use --standby",
        name, domain);
  }
  if (wanted.is_standby && !master.state.read_only && !shares_history(source, master)) {
    return operation.refuse(Refusal::other_cluster,
                            "{} has none of the transactions of {}, which would stop taking writes", name,
                            master.key());
  }
  return {};
}

Result<void> check_present_channel(const Operation& operation, const Server& master, const OutsideSource& wanted) {
  if (master.instance == nullptr || !can_use_gtid(master)) {
    return refusal("gtid_mode is not ON on {}, so its successor could not continue the channel", master.key());
  }
  if (const auto before = outside_source_of(operation, master);
      before && operation.options.resolve(before->server) != operation.options.resolve(wanted.server) &&
      !before->is_standby) {
    return refusal("the cluster has the source {}; use remove-source first", before->server);
  }
  if (is_standby(operation, master) && !wanted.is_standby) {
    return refusal(Refusal::standby, "the cluster is a standby; add --standby, or use promote first");
  }
  const auto* const channel = outside_channel(master.state, wanted.server, operation.options);
  if (channel != nullptr && !channel->uses_gtid()) {
    return refusal("channel '{}' of {} is positioned by file; use enable-gtid first", channel->name, master.key());
  }
  if (channel != nullptr &&
      (channel->has_filters || channel->sql_delay.count() > 0 || !channel->do_domain_ids.empty() ||
       !channel->ignored_domain_ids.empty() || !channel->ignored_server_ids.empty())) {
    return refusal("channel '{}' of {} has filters or a delay, which its successor would not get", channel->name,
                   master.key());
  }
  if (channel != nullptr && master.state.semi_sync.replica_status && master.instance->is_replica()) {
    return operation.refuse(Refusal::semi_sync,
                            "{} counts {} as a semi-sync replica; use disable-semi-sync-replica first", wanted.server,
                            master.key());
  }
  if (!account_for(wanted.server, operation.options)) {
    return refusal(
        "no account is configured for {}; set ReplicationUser and ReplicationPassword, or add them to its "
        "entry in Servers",
        wanted.server);
  }
  return {};
}

// The paths are those of this node, and must also exist on the members.
ReplicationTls tls_like(const mysql::TlsOptions& own, bool is_required) {
  ReplicationTls tls;
  tls.allowed = is_required || own.mode >= mysql::TlsMode::required;
  if (tls.allowed) {
    tls.ca_file = own.ca_file;
    tls.ca_path = own.ca_path;
    tls.certificate = own.certificate_file;
    tls.key = own.key_file;
    tls.verify_server_certificate = own.mode == mysql::TlsMode::verify_identity;
  }
  return tls;
}

// An existing channel keeps its name and TLS settings. The default channel is needed for replication within the
// cluster.
boost::asio::awaitable<Result<OutsideSource>> plan_declaration(Operation& operation, Server& master) {
  const auto name = parse_instance_key(operation.request.value);
  if (!name || !name->is_valid()) {
    co_return make_error(Errc::invalid_argument, format("'{}' is no source; give HOST:PORT", operation.request.value));
  }
  OutsideSource wanted{.server = *name,
                       .channel = std::string(default_outside_channel),
                       .is_standby = operation.row->variant == Variant::on};
  wanted.is_closing = wanted.is_standby && !master.state.read_only;
  auto done = check_is_master(operation, master);
  done = done ? check_present_channel(operation, master, wanted) : done;
  if (!done) {
    co_return done.error();
  }
  const auto login = operation.options.connect_options(*name);
  const auto account = *account_for(*name, operation.options);
  const auto deadline = Clock::now() + operation.options.connect_timeout + operation.options.statement_timeout;
  const auto trial = co_await try_login(login, account, deadline);
  Result<SourceReading> source = trial.login ? Error() : trial.login.error();
  if (trial.login) {
    source = co_await read_source(operation, *name);
  }
  done = source ? check_outside_source(operation, master, wanted, *source)
                : operation.refuse(Refusal::replication_account, "{} cannot be checked from this node: {}", *name,
                                   text_of(source.error()));
  const auto* const channel = outside_channel(master.state, *name, operation.options);
  wanted.channel = channel == nullptr || channel->name.empty() ? wanted.channel : channel->name;
  wanted.tls = channel != nullptr ? channel->tls : tls_like(login.tls, !trial.without_tls);
  if (wanted.is_standby && (source ? has_transactions_of(*source, master.state) : wanted.is_closing)) {
    wanted.former_master = master.key();
  }
  co_return done ? Result<OutsideSource>(std::move(wanted)) : done.error();
}

// A standby logs nothing of its own, and its source has every transaction, so its commits wait for no replica.
Done close_standby(Operation& operation, Server& master) {
  auto done = Result<void>();
  const bool was_writable = !master.state.read_only;
  if (was_writable) {
    done = co_await stop_events(operation, master);
    operation.keep(master);
  }
  Changes changes{mysql::SetWriteAccess{mysql::WriteAccess::super_read_only}};
  if (master.state.semi_sync.master_enabled) {
    changes.emplace_back(mysql::SemiSyncSource());
  }
  changes.emplace_back(mysql::PersistRole());
  if (done) {
    done = co_await operation.commit(master, std::move(changes));
  }
  if (done && was_writable) {  // the row locks of an idle transaction would stall its applier
    const auto ended = co_await operation.attempt(master, mysql::EndClientSessions());
    if (!ended) {
      operation.report.warnings.push_back("not all client sessions could be ended: " + text_of(ended.error()));
    }
  }
  co_return done;
}

Done connect_to_source(Operation& operation, Server& master, const OutsideSource& source) {
  auto done = Result<void>();
  const auto others = master.state.outside_channels;
  if (outside_channel(master.state, source.server, operation.options) != nullptr) {
    co_return done;
  }
  for (const auto& channel : others) {
    if (done && channel.name == source.channel) {  // from the former source of a standby
      done = co_await remove_outside_channel(operation, master, channel);
    }
  }
  const auto changes = outside_channel_changes(master.state, source, *account_for(source.server, operation.options));
  for (std::size_t at = 0; done && at < changes.size(); ++at) {
    done = co_await operation.attempt(master, changes[at]);
  }
  if (!done || master.connect_options().model) {
    co_return done;
  }
  // The source sends its first event once it has accepted the position.
  const std::function<bool(const ServerState&)> is_decided = [&](const ServerState& state) {
    const auto* const channel = outside_channel(state, source.server, operation.options);
    return channel == nullptr || channel->last_io_errno != 0 ||
           (channel->io_thread == ThreadState::running && !channel->read_coordinates.file.empty());
  };
  const auto deadline = Clock::now() + operation.options.start_timeout;
  const auto decided = co_await await_state(operation, master, is_decided, deadline);
  const auto* const channel = outside_channel(master.state, source.server, operation.options);
  if (!decided || (*decided && channel != nullptr && channel->last_io_errno == 0)) {
    co_return decided ? done : decided.error();
  }
  co_return refusal(
      "{} cannot replicate from {}: {}", master.key(), source.server,
      channel == nullptr || channel->last_io_error.empty() ? "it has not connected in time" : channel->last_io_error);
}

// The source is read again after the wait, since only then is it known to have taken no further write.
Done catch_up_with_source(Operation& operation, Server& master, const OutsideSource& declared) {
  const auto& name = declared.server;
  const auto deadline = Clock::now() + operation.options.catch_up_timeout;
  for (;;) {
    const auto source = co_await read_source(operation, name);
    if (!source) {
      co_return operation.refuse(
          Refusal::data_loss,
          "the source {} cannot be read ({}), so it may take writes, or have transactions that {} lacks", name,
          text_of(source.error()), master.key());
    }
    if (!source->is_read_only) {
      const auto done =
          operation.refuse(Refusal::second_writer, "the source {} takes writes; make it read-only first", name);
      co_return done ? operation.refuse(Refusal::data_loss, "{} would lack the later writes of {}", master.key(), name)
                     : done;
    }
    if (transactions_of(master).contains(source->transactions)) {
      co_return Result<void>();
    }
    const auto missing = source->transactions.subtracted(transactions_of(master));
    const auto* const channel = outside_channel(master.state, name, operation.options);
    if (channel == nullptr || !is_started(channel->io_thread) || !is_started(channel->sql_thread) ||
        Clock::now() >= deadline) {
      co_return operation.refuse(Refusal::data_loss, "{} lacks {} of its source {}; let it catch up first",
                                 master.key(), recovery::brief(missing), name);
    }
    if (master.connect_options().model) {
      co_return Result<void>();
    }
    operation.step(recovery::Step::catch_up, Clock::now(), master.key(), "waiting for " + recovery::brief(missing));
    const std::function<bool(const ServerState&)> has_all = [&](const ServerState&) {
      return transactions_of(master).contains(source->transactions);
    };
    const auto waited = co_await await_state(operation, master, has_all, deadline);
    if (!waited) {
      co_return waited.error();
    }
  }
}

Done remove_declared_channel(Operation& operation, Server& master) {
  const auto* const found = declared_channel(operation, master);
  if (found == nullptr) {
    co_return Result<void>();
  }
  const auto channel = *found;
  const auto done = co_await remove_outside_channel(operation, master, channel);
  co_return done;
}

}  // namespace

Done declare_source(Operation& operation, Server& master) {
  const auto wanted = co_await plan_declaration(operation, master);
  if (!wanted) {
    co_return wanted.error();
  }
  const auto before = outside_source_of(operation, master);
  auto done = co_await store_declaration(operation, master, *wanted);
  if (done && wanted->is_standby) {
    done = co_await close_standby(operation, master);
  }
  if (!done) {
    co_return done;
  }
  operation.report.message =
      format("{} {} from {}{}", master.key(), master.connect_options().model ? "would replicate" : "replicates",
             wanted->server, wanted->is_standby ? ", and its cluster is a read-only standby" : "");
  done = co_await connect_to_source(operation, master, *wanted);
  // The new source of a standby may still be catching up with it, so the receiver is started again later.
  if (!done && wanted->is_standby) {
    operation.report.message = format("the cluster of {} is a read-only standby of {}", master.key(), wanted->server);
    operation.report.warnings.push_back(text_of(done.error()) + "; this is retried");
    co_return Result<void>();
  }
  if (!done) {
    mysql::Change removal = mysql::ChangeOutsideChannel{mysql::ForgetSource{wanted->channel}};
    [[maybe_unused]] const auto removed = co_await operation.attempt(master, std::move(removal));
    [[maybe_unused]] const auto restored = co_await store_declaration(operation, master, before);
  }
  co_return done;
}

Done end_source(Operation& operation, Server& master) {
  auto done = check_is_master(operation, master);
  done = done ? check_not_standby(operation, master) : done;
  if (done && !outside_source_of(operation, master) && !master.state.outside_channels.empty()) {
    const auto& channel = master.state.outside_channels.front();
    done = refusal("{} was not declared with set-source; remove channel '{}' of {} by SQL, or declare it first",
                   channel.source, channel.name, master.key());
  }
  if (done) {
    done = co_await remove_declared_channel(operation, master);
  }
  if (done) {
    done = co_await store_declaration(operation, master, std::nullopt);
  }
  operation.report.message = done ? format("the cluster of {} has no outside source", master.key()) : "";
  co_return done;
}

Done promote_standby(Operation& operation, Server& master) {
  auto done = check_is_master(operation, master);
  const auto source = outside_source_of(operation, master);
  if (!done || !source || !source->is_standby) {
    co_return done
        ? refusal("the cluster of {} is no standby; to make its master writable, use set-writeable", master.key())
        : done;
  }
  if (master.state.read_only) {
    done = co_await catch_up_with_source(operation, master, *source);
  }
  if (done) {
    done = check_writer(operation, master);
  }
  if (done) {
    done = co_await remove_declared_channel(operation, master);
  }
  if (done) {
    done = co_await store_declaration(operation, master, std::nullopt);
  }
  if (!done) {
    co_return done;
  }
  done = co_await change_role(operation, master);
  if (!done) {
    co_return explained(done.error(), "the cluster is no longer a standby, but {} is still read-only", master.key());
  }
  if (!master.connect_options().model && !master.state.semi_sync.master_enabled) {
    operation.report.warnings.push_back(
        format("semi-sync is off on {}, so a failover may lose commits; see status", master.key()));
  }
  operation.report.successor = master.key();
  operation.report.message = format("{} {} writes, and no longer replicates from {}", master.key(),
                                    master.connect_options().model ? "would take" : "takes", source->server);
  co_return done;
}

}  // namespace topology::operations
