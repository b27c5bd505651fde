// set-source and remove-source. The declaration is stored before the channel is created, and after it is removed, so
// that a repair can complete or undo an interrupted operation.
#include "core/outside_channels.hpp"
#include "core/pause.hpp"
#include "core/server_start.hpp"
#include "engine/account_trial.hpp"
#include "engine/guards.hpp"
#include "net/try.hpp"
#include "operations/checks.hpp"
#include "operations/events.hpp"
#include "operations/functions.hpp"
#include "operations/outside_channel.hpp"
#include "operations/sites/source_checks.hpp"
#include "recovery/transactions.hpp"
#include "topology/remedy.hpp"

namespace topology::operations {

namespace {

using namespace std::chrono_literals;

// The paths are those of this node, and must also exist on the members.
ReplicationTls tls_like(const mysql::TlsOptions& own, bool is_wanted) {
  ReplicationTls tls;
  tls.allowed = is_wanted || own.mode >= mysql::TlsMode::required;
  if (tls.allowed) {
    tls.ca_file = own.ca_file;
    tls.ca_path = own.ca_path;
    tls.certificate = own.certificate_file;
    tls.key = own.key_file;
    tls.verify_server_certificate =
        own.mode == mysql::TlsMode::verify_identity || own.mode == mysql::TlsMode::verify_if_offered;
  }
  return tls;
}

class Declaration {
 public:
  Declaration(Operation& operation, Server& master, const InstanceKey& source)
      : operation_(operation), master_(master), before_(outside_source_of(operation, master)) {
    wanted_.server = source;
    wanted_.channel = outside_channel_name;
    wanted_.is_standby = operation.row->variant == Variant::on;
    wanted_.is_closing = wanted_.is_standby && !master.state.read_only;
    wanted_.closed_at_promotion = before_ && wanted_.is_standby ? before_->closed_at_promotion : std::nullopt;
  }

  Done run() {
    CO_TRY(co_await plan());
    CO_TRY(co_await store_declaration(operation_, master_, wanted_));
    if (wanted_.is_standby) {
      CO_TRY(co_await close());
    }
    if (!wanted_.defect.empty()) {
      operation_.report.message =
          format("the cluster of {} is a read-only standby of {}", master_.key(), wanted_.server);
      operation_.report.warnings.push_back(format("{} {}, and does not replicate until you run: {}", master_.key(),
                                                  wanted_.defect, client_command("rebuild", master_.key())));
      co_return Result<void>();
    }
    operation_.report.message =
        format("{} {} from {}{}", master_.key(),
               is_dry_run()          ? "would replicate"
               : is_address_pending_ ? "will replicate"
                                     : "replicates",
               wanted_.server, wanted_.is_standby ? ", and its cluster is a read-only standby" : "");
    co_return co_await connect();
  }

 private:
  [[nodiscard]] bool is_dry_run() const { return master_.connect_options().model != nullptr; }

  [[nodiscard]] const ReplicationChannel* present_channel() const {
    return outside_channel(master_.state, wanted_.server, operation_.options);
  }

  Done plan() {
    CO_TRY(check_is_master(operation_, master_));
    own_ = co_await read_own_site(operation_, master_);
    CO_TRY(check_own_side(operation_, master_, own_, wanted_));
    auto done = co_await read_source();
    if (const auto pair = operation_.terms().site_pair(master_.key()); pair && wanted_.is_standby) {
      if (other_ && !other_->has_one_of(pair->members)) {
        co_return refusal("{} does not belong to {}, the site that this cluster is paired with; use unpair-sites first",
                          wanted_.server, pair->alias);
      }
      if (wanted_.is_closing) {
        done = co_await ask_paired_standby(std::move(done));
      }
    } else if (!done && wanted_.is_closing && done.error().code != Errc::access_denied) {
      done = co_await read_standby_instead(done.error());
    }
    CO_TRY(done ? check_other_side(operation_, master_, own_, wanted_, *other_) : refuse_unchecked(done.error()));
    CO_TRY(co_await take_settings());
    if (other_) {
      co_await describe_site();
    }
    if (wanted_.is_standby &&
        (wanted_.is_closing || (other_ && has_transactions_of(other_->source(), master_.state)))) {
      wanted_.former_master = master_.key();
    }
    co_return Result<void>();
  }

  // A primary that has been closed could not be opened again without a reading of the other site.
  Result<void> refuse_unchecked(const Error& error) {
    auto reason = format("{} cannot be checked from this node: {}", wanted_.server, text_of(error));
    if (error.code == Errc::access_denied) {
      reason += "; give the source's account as ReplicationUser in an entry of Servers";
    } else if (wanted_.is_closing && !own_.readers.empty()) {
      return refusal("{}; if it leads to a standby only after the promotion, use switch-site", reason);
    }
    return operation_.refuse(Refusal::replication_account, "{}", reason);
  }

  // The master of a standby is not published, so the address of its clients may lead nowhere until its promotion.
  Done ask_paired_standby(Result<void> read) {
    const auto standby = co_await operation_.terms().ask_other_site(master_.key());
    if (!standby || !standby->is_standby) {
      co_return read;
    }
    wanted_.closed_at_promotion = standby->promotions;
    if (!standby->reading || (other_ && other_->reverse_channel) ||
        (!read && read.error().code == Errc::access_denied)) {
      co_return read;
    }
    auto site = as_other_site(*standby);
    if (!other_) {
      is_address_pending_ = true;
      needs_tls_ = site.master().offers_tls;
    } else if (!other_->source().is(standby->reading->identity)) {
      site.path.insert(site.path.begin(), other_->source());
    }
    other_ = std::move(site);
    co_return Result<void>();
  }

  Done read_source() {
    const auto login = operation_.options.connect_options(wanted_.server);
    const auto account = *account_for(wanted_.server, operation_.options);
    const auto deadline = Clock::now() + operation_.options.connect_timeout + operation_.options.statement_timeout;
    const auto trial = co_await try_login(login, account, deadline);
    if (!trial.login) {
      co_return trial.login;
    }
    CO_TRY_ASSIGN(auto site, co_await read_other_site(operation_, own_, wanted_.server));
    other_ = std::move(site);
    needs_tls_ = !trial.without_tls || other_->source().offers_tls;
    co_return Result<void>();
  }

  // Without a pair, the standby's master must be the source until its address leads there.
  Done read_standby_instead(Error failure) {
    const auto standby = co_await find_own_standby(operation_, own_);
    if (!standby || !account_for(*standby, operation_.options)) {
      co_return failure;
    }
    wanted_.next_server = std::exchange(wanted_.server, *standby);
    const auto done = co_await read_source();
    if (!done) {
      wanted_.server = std::exchange(wanted_.next_server, {});
      co_return failure;
    }
    operation_.report.warnings.push_back(
        format("{} cannot be reached ({}); the standby {} is the source until it has been promoted",
               wanted_.next_server, text_of(failure), *standby));
    co_return done;
  }

  // A channel that exists keeps its settings, and a standby keeps its filters when its source changes.
  Done take_settings() {
    const auto login = operation_.options.connect_options(wanted_.server);
    const bool is_same =
        before_ && operation_.options.resolve(before_->server) == operation_.options.resolve(wanted_.server);
    wanted_.options = before_ ? before_->options : mysql::ChannelOptions();
    wanted_.tls = is_same ? before_->tls : tls_like(login.tls, needs_tls_);
    had_channel_ = present_channel() != nullptr;
    if (!had_channel_) {
      co_return Result<void>();
    }
    const auto channel = *present_channel();
    if (co_await has_channel_option(master_, channel, "SOURCE_CONNECTION_AUTO_FAILOVER")) {
      co_return refusal(
          "channel '{}' of {} has SOURCE_CONNECTION_AUTO_FAILOVER, and its list of sources would be lost; "
          "clear that option, and name an address that follows the source",
          channel.name, master_.key());
    }
    const auto done = co_await read_settings(operation_, master_, channel, wanted_);
    if (!before_ && !channel.tls.allowed && !is_started(channel.io_thread) &&
        channel.read_coordinates.file.empty()) {  // it has never connected
      wanted_.tls = tls_like(login.tls, needs_tls_);
    }
    if (is_same && wanted_.options.filters.empty() && !is_same_start(before_->filters_process, master_.state.started)) {
      wanted_.options.filters = before_->options.filters;
    }
    co_return done;
  }

  boost::asio::awaitable<void> describe_site() {
    for (const auto& gtid : recovery::gtids_of(other_->source().state.binlog_state.united({}))) {
      wanted_.domains.push_back(gtid.domain);
    }
    if (!wanted_.is_standby) {
      co_return;
    }
    wanted_.defect = find_defect(master_, *other_);
    if (const auto extra = describe_extra(master_, *other_); wanted_.defect.empty() && !extra.empty()) {
      operation_.report.warnings.push_back(format("{} {}", master_.key(), extra));
    }
    wanted_.was_standby = other_->reverse_channel.has_value();
    wanted_.site = co_await list_site(operation_, own_, *other_);
    if (!other_->doubt.empty()) {
      operation_.report.warnings.push_back("promote will need --accept-data-loss, because " + other_->doubt);
    }
  }

  // A standby logs nothing of its own, and its source has every transaction, so its commits wait for no replica.
  Done close() {
    const bool was_writable = !master_.state.read_only;
    auto done = Result<void>();
    if (was_writable || (before_ && before_->is_replaced)) {
      done = co_await stop_events(operation_, master_);
      operation_.keep(master_);
    }
    Changes changes{mysql::SetWriteAccess{mysql::WriteAccess::super_read_only}};
    if (master_.state.semi_sync.master_enabled) {  // this takes MySQL a second
      changes.emplace_back(mysql::SemiSyncSource());
    }
    changes.emplace_back(mysql::PersistRole());
    CO_TRY(done);
    CO_TRY(co_await operation_.commit(master_, std::move(changes)));
    if (was_writable) {  // the row locks of an idle transaction would stall its applier
      const auto ended = co_await operation_.attempt(master_, mysql::EndClientSessions());
      if (!ended) {
        operation_.report.warnings.push_back("not all client sessions could be ended: " + text_of(ended.error()));
      }
    }
    co_return Result<void>();
  }

  // A source refuses a replica that is ahead of it.
  boost::asio::awaitable<void> await_standby() {
    const auto deadline = Clock::now() + operation_.options.catch_up_timeout;
    const std::vector<std::string> no_files;
    for (auto pause = 5ms; Clock::now() < deadline && operation_.check_canceled(); pause = std::min(2 * pause, 200ms)) {
      const auto source = co_await read_site_server(operation_, wanted_.server, no_files);
      if (!source || source->state.executed.united(source->state.received).contains(transactions_of(master_))) {
        co_return;
      }
      co_await pause_for(pause);
    }
  }

  Done connect() {
    if (!other_ && had_channel_ && present_channel()->name == outside_channel_name) {
      co_return Result<void>();  // the configured account could not be tried
    }
    if (wanted_.was_standby && !is_dry_run() && !is_address_pending_) {
      co_await await_standby();
    }
    // The record may add the filters of a channel that an old master had.
    const auto declared = is_dry_run() ? wanted_ : outside_source_of(operation_, master_).value_or(wanted_);
    auto done = co_await create_outside_channel(operation_, master_, declared);
    if (done && !is_address_pending_) {
      done = co_await await_source(operation_, master_, declared.server);
    }
    if (done || had_channel_) {
      co_return done;
    }
    if (wanted_.is_standby) {
      co_return refusal("{}; its cluster is a read-only standby, and the channel is tried again",
                        text_of(done.error()));
    }
    mysql::Change removal = mysql::ChangeOutsideChannel{mysql::ForgetSource{wanted_.channel}};
    [[maybe_unused]] const auto removed = co_await operation_.attempt(master_, std::move(removal));
    [[maybe_unused]] const auto restored = co_await store_declaration(operation_, master_, before_);
    co_return done;
  }

  Operation& operation_;
  Server& master_;
  const std::optional<OutsideSource> before_;
  OutsideSource wanted_;
  OwnSite own_;
  std::optional<OtherSite> other_;  // nothing if the source cannot be read, and the request overrides that
  bool needs_tls_ = false;
  bool had_channel_ = false;
  bool is_address_pending_ = false;  // it leads to the other site after that has been promoted
};

}  // namespace

Done declare_source(Operation& operation, Server& master) {
  const auto name = parse_instance_key(operation.request.value);
  if (!name || !name->is_valid()) {
    co_return make_error(Errc::invalid_argument, format("'{}' is no source; give HOST:PORT", operation.request.value));
  }
  Declaration declaration(operation, master, *name);
  co_return co_await declaration.run();
}

Done end_source(Operation& operation, Server& master) {
  CO_TRY(check_is_master(operation, master));
  CO_TRY(check_not_standby(operation, master));
  const auto source = outside_source_of(operation, master);
  if (!source && !master.state.outside_channels.empty()) {
    const auto& channel = master.state.outside_channels.front();
    co_return refusal("{} was not declared with set-source; remove channel '{}' of {} by SQL, or declare it first",
                      channel.source, channel.name, master.key());
  }
  if (const auto* const found = declared_channel(operation, master); found != nullptr) {
    const auto channel = *found;
    CO_TRY(co_await remove_outside_channel(operation, master, channel));
  }
  CO_TRY(co_await store_declaration(operation, master, std::nullopt));
  operation.report.message = source && master.connect_options().model
                                 ? format("{} would no longer replicate from {}", master.key(), source->server)
                                 : format("the cluster of {} has no outside source", master.key());
  co_return Result<void>();
}

}  // namespace topology::operations
