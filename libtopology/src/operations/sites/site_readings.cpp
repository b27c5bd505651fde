// Reads the servers of two sites as a promotion does, and changes none.
#include "operations/sites/site_readings.hpp"

#include "net/try.hpp"
#include "operations/outside_channel.hpp"
#include "operations/sites/other_site.hpp"

namespace topology::operations {

namespace asio = boost::asio;

namespace {

// GET_LOCK() and IS_USED_LOCK() need no privilege. Source: "Locking Functions" in the MySQL manual.
constexpr std::string_view standby_lock = "orchestrator.standby";

SiteReadings::Reading<OtherSite> read_source_site(const SiteReadings& site, InstanceKey source) {
  Operation operation(co_await asio::this_coro::executor, {"promote", site.master}, site.topology, site.options,
                      Ports());
  const auto own = co_await read_own_site(operation, operation.server(site.master));
  co_return co_await read_other_site(operation, own, std::move(source));
}

struct LockAnswer {
  std::unique_ptr<mysql::Session> session;
  bool is_true = false;
};

SiteReadings::Reading<LockAnswer> ask_about_lock(mysql::ConnectOptions login, const Options& options,
                                                 std::string condition) {
  const auto deadline = Clock::now() + options.connect_timeout + options.statement_timeout;
  CO_TRY_ASSIGN(auto session,
                co_await mysql::Session::connect(co_await asio::this_coro::executor, std::move(login), deadline));
  const auto answer = co_await session->query(format("SELECT {} AS answer", condition), deadline);
  if (!answer || answer->failure) {
    co_return answer ? answer->failure->error : answer.error();
  }
  co_return LockAnswer{std::move(session), answer->results.back().row(0).flag("answer")};
}

}  // namespace

SiteReadings::Reading<bool> SiteReadings::is_fed_by_own_standby(InstanceKey source) const {
  const auto other = co_await read_source_site(*this, std::move(source));
  co_return other ? Result<bool>(other->reverse_channel.has_value()) : other.error();
}

SiteReadings::Reading<bool> SiteReadings::leads_to(InstanceKey source, std::vector<ServerIdentity> servers) const {
  const auto other = co_await read_source_site(*this, std::move(source));
  co_return other ? Result<bool>(other->has_one_of(servers)) : other.error();
}

asio::awaitable<SiteState> SiteReadings::with_reading(SiteState state) const {
  const Operation operation(co_await asio::this_coro::executor, {"promote", master}, topology, options, Ports());
  const auto server = co_await read_own_server(operation, master);
  if (!server) {
    state.is_available = false;
    co_return state;
  }
  const auto& seen = server->state;
  const auto channel = std::ranges::find(seen.channels, outside_channel_name, &ReplicationChannel::name);
  const bool has_channel = channel != seen.channels.end();
  state.takes_writes = state.takes_writes || !seen.read_only;
  state.is_replicating = has_channel && channel->is_replicating();
  state.lag = state.is_replicating ? channel->behind_source : state.lag;
  state.reading = {.version = seen.version.text,
                   .identity = {.server_uuid = seen.server_uuid,
                                .server_id = seen.server_id,
                                .hostname = server->hostname,
                                .data_directory = server->data_directory},
                   .executed = seen.executed,
                   .received = seen.received,
                   .purged = seen.purged,
                   .has_gtids = server->has_gtids,
                   .offers_tls = server->offers_tls,
                   .channel_error = !has_channel                   ? ""
                                    : channel->last_sql_errno != 0 ? channel->last_sql_error
                                                                   : channel->last_io_error};
  co_return state;
}

// The wait is for the previous session, which has just been closed.
SiteReadings::Reading<std::unique_ptr<mysql::Session>> SiteReadings::announce_standby(InstanceKey source) const {
  auto login = options.connect_options(source);
  if (const auto account = account_for(source, options)) {
    login.use_only(*account);
  }
  CO_TRY_ASSIGN(auto answer,
                co_await ask_about_lock(std::move(login), options, format("GET_LOCK('{}', 1)", standby_lock)));
  co_return std::move(answer.session);
}

SiteReadings::Reading<bool> SiteReadings::has_announced_standby(InstanceKey member) const {
  const auto answer = co_await ask_about_lock(options.connect_options(member), options,
                                              format("IS_USED_LOCK('{}') IS NOT NULL", standby_lock));
  co_return answer ? Result<bool>(answer->is_true) : answer.error();
}

}  // namespace topology::operations
