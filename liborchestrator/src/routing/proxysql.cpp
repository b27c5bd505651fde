// A proxy may know the servers by other names than the fleet does, and keeps them.
#include "routing/proxysql.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/algorithm/string/replace.hpp>
#include <boost/asio/this_coro.hpp>

#include "configuration/address.hpp"
#include "net/try.hpp"
#include "net/wake_up.hpp"
#include "topology/detail/instance_name.hpp"

namespace orchestrator::proxysql {

using kvstore::Deadline;
using topology::InstanceKey;

namespace {

struct ZeroVariable {
  std::string_view name;
  std::string_view otherwise;
};
constexpr std::array<ZeroVariable, 2> zero_variables{{
    {"mysql-query_retries_on_failure",
     "a statement that runs during a failover is sent again, and may be applied twice"},
    {"mysql-auto_increment_delay_multiplex",
     "a session stays on the master after an AUTO_INCREMENT insert, and gets errors in a switchover"},
}};

// The certificate that ProxySQL generates names no host, so its own authority is all that can be checked.
topology::mysql::ConnectOptions admin_options(const ProxySqlSettings& settings, const std::string& address) {
  using topology::mysql::TlsMode;
  const auto parsed = parse_host_port(address, settings.port).value_or(HostPort());
  topology::mysql::ConnectOptions options;
  options.server = {parsed.host, parsed.port};
  options.credentials = {settings.user, settings.password.reveal()};
  options.tls.ca_file = boost::algorithm::replace_all_copy(settings.ca_file, "{host}", parsed.host);
  options.tls.mode = !settings.use_tls          ? TlsMode::off
                     : settings.skip_verify     ? TlsMode::required
                     : settings.ca_file.empty() ? TlsMode::verify_identity
                                                : TlsMode::verify_ca;
  return options;
}

}  // namespace

Proxy::Proxy(const boost::asio::any_io_executor& executor, ProxySqlSettings settings, const std::string& address,
             FindServer find)
    : settings_(std::move(settings)),
      name_("proxysql " + address),
      find_(std::move(find)),
      admin_(executor, admin_options(settings_, address)),
      clusters_(settings_.hostgroups) {}

// A cluster that is no longer found keeps the pair.
void Proxy::assign_single_pair() {
  const Hostgroups pair{settings_.writer_hostgroup,
                        settings_.reader_hostgroup == 0 ? std::nullopt : std::optional(settings_.reader_hostgroup)};
  for (const int hostgroup : {pair.writer, pair.reader.value_or(-1)}) {
    for (const auto& row : active_rows(admin_.tables().runtime, hostgroup)) {
      if (const auto known = find_(row.key); known && !settings_.hostgroups.contains(known->alias)) {
        clusters_ = settings_.hostgroups;
        clusters_[known->alias] = pair;
        return;
      }
    }
  }
}

Proxy::Done Proxy::read(Deadline deadline) {
  CO_TRY(co_await admin_.read(deadline));
  if (settings_.writer_hostgroup != 0) {
    assign_single_pair();
  }
  if (clusters_.empty()) {
    co_return kvstore::make_error(
        kvstore::Errc::not_found,
        fmt::format("{}: no known server is in hostgroup {}; add the master to it, discover its "
                    "cluster, or set ProxySQLHostgroups",
                    name_, settings_.writer_hostgroup));
  }
  co_return kvstore::Result<void>();
}

Hostgroups Proxy::hostgroups_of(const std::string& alias) const {
  const auto found = clusters_.find(alias);
  return found == clusters_.end() ? Hostgroups{-1} : found->second;
}

InstanceKey Proxy::published_name(const Row& row) const {
  const auto known = find_(row.key);
  return known ? known->name : row.key;
}

// As in a row that it has. A new server gets its address if the others have one.
InstanceKey Proxy::spelling(const InstanceKey& server, const Hostgroups& groups) const {
  std::optional<bool> has_addresses;
  for (const auto& row : admin_.tables().memory) {
    if (row.hostgroup == groups.writer || row.hostgroup == groups.reader) {
      if (published_name(row) == server) {
        return row.key;
      }
      has_addresses = has_addresses.value_or(true) && topology::is_ip_address(row.key.hostname);
    }
  }
  const auto known = has_addresses == true ? find_(server) : std::nullopt;
  return known && !known->address.empty() ? InstanceKey{known->address, server.port} : server;
}

Proxy::Route Proxy::writer(const std::string& alias) const {
  const int hostgroup = hostgroups_of(alias).writer;
  const auto rows = active_rows(admin_.tables().runtime, hostgroup);
  Route route{.is_sound = false, .epoch = epoch_of(admin_.tables(), hostgroup)};
  if (!rows.empty()) {
    const auto& row = rows.front();
    route.servers = {published_name(row)};
    route.is_sound = rows.size() == 1 &&
                     (mark_of(row).paused_weight ? paused_.contains(hostgroup) : is_online(row) && row.weight > 0);
  }
  return route;
}

Proxy::Route Proxy::readers(const std::string& alias) const {
  Route route;
  for (const auto& row : active_rows(admin_.tables().runtime, hostgroups_of(alias).reader.value_or(-1))) {
    if (is_online(row)) {
      route.servers.push_back(published_name(row));
    }
  }
  std::ranges::sort(route.servers);
  return route;
}

std::vector<InstanceKey> Proxy::wanted_readers(const std::string& alias, std::vector<InstanceKey> replicas) const {
  const auto hostgroup = hostgroups_of(alias).reader;
  const auto has_no_weight = [&](const InstanceKey& replica) {
    return std::ranges::any_of(admin_.tables().memory, [&](const Row& row) {
      return row.hostgroup == hostgroup && row.weight == 0 && published_name(row) == replica;
    });
  };
  std::set wanted(replicas.begin(), replicas.end());
  if (std::ranges::all_of(replicas, has_no_weight)) {
    const auto writers = writer(alias).servers;
    wanted.insert(writers.begin(), writers.end());
  }
  replicas.assign(wanted.begin(), wanted.end());
  return replicas;
}

Proxy::Done Proxy::set_writer(std::string alias, InstanceKey master, std::uint64_t epoch, Deadline deadline) {
  const auto groups = hostgroups_of(alias);
  auto conflict = kvstore::make_error(kvstore::Errc::conflict,
                                      fmt::format("{}: another writer has changed hostgroup {}", name_, groups.writer));
  Admin::Plan plan = [&](const Tables& tables) -> kvstore::Result<Statements> {
    if (groups.writer < 0 || epoch_of(tables, groups.writer) > epoch) {
      return conflict;
    }
    return proxysql::set_writer(tables.memory, groups, spelling(master, groups), epoch);
  };
  const auto done = co_await admin_.change(std::move(plan), Admin::Saving::to_disk, deadline);
  const auto now = writer(alias);
  if (!done || !now.is_sound || now.epoch != epoch || now.servers != std::vector{master}) {
    co_return done ? conflict : done;
  }
  paused_.erase(groups.writer);
  co_return done;
}

Proxy::Done Proxy::set_readers(std::string alias, std::vector<InstanceKey> replicas, Deadline deadline) {
  const auto groups = hostgroups_of(alias);
  Admin::Plan plan = [&](const Tables& tables) -> kvstore::Result<Statements> {
    std::vector<InstanceKey> wanted;
    for (const auto& server : wanted_readers(alias, replicas)) {
      wanted.push_back(spelling(server, groups));
    }
    return groups.reader ? proxysql::set_readers(tables.memory, groups, wanted) : Statements();
  };
  co_return co_await admin_.change(std::move(plan), Admin::Saving::to_disk, deadline);
}

// The pause is not saved: a proxy that restarts has no statements to hold back.
Proxy::Done Proxy::pause(std::string alias, Deadline deadline) {
  constexpr std::chrono::milliseconds check_interval{5};
  const int hostgroup = hostgroups_of(alias).writer;
  if (hostgroup < 0 || settings_.drain == ProxySqlDrain::none) {
    co_return kvstore::Result<void>();
  }
  paused_.insert(hostgroup);
  Admin::Plan plan = [&](const Tables& tables) -> kvstore::Result<Statements> {
    return pause_writers(tables.memory, hostgroup, settings_.drain);
  };
  const auto done = co_await admin_.change(std::move(plan), Admin::Saving::none, deadline);
  const auto question =
      fmt::format("SELECT ConnUsed FROM stats_mysql_connection_pool WHERE hostgroup = {} AND ConnUsed > 0", hostgroup);
  const auto executor = co_await boost::asio::this_coro::executor;
  net::WakeUp timer(executor);
  while (done && std::chrono::steady_clock::now() + 10 * check_interval < deadline) {
    const auto used = co_await admin_.query(question, deadline);
    if (!used || used->empty()) {
      co_return used ? done : used.error();
    }
    co_await timer.wait_for(check_interval);
  }
  co_return done ? kvstore::make_error(kvstore::Errc::timeout, name_ + ": transactions on the master have not ended")
                 : done;
}

Proxy::Done Proxy::resume(std::string alias, Deadline deadline) {
  const int hostgroup = hostgroups_of(alias).writer;
  if (paused_.erase(hostgroup) == 0) {
    co_return kvstore::Result<void>();
  }
  Admin::Plan plan = [&](const Tables& tables) -> kvstore::Result<Statements> {
    return resume_writers(tables.memory, hostgroup);
  };
  co_return co_await admin_.change(std::move(plan), Admin::Saving::to_disk, deadline);
}

// The value is not saved, because that would also save whatever an operator is trying out.
Proxy::Done Proxy::disable_retries(Deadline deadline) {
  const auto name = zero_variables[0].name;
  const auto question = fmt::format(
      "SELECT active.variable_name AS variable_name FROM runtime_global_variables active JOIN global_variables pending "
      "ON active.variable_name = pending.variable_name WHERE active.variable_name LIKE 'mysql-%' AND "
      "CASE active.variable_name WHEN {} THEN active.variable_value = '1' "
      "ELSE active.variable_value <> pending.variable_value END",
      literal(name));
  auto answer = co_await admin_.query(question, deadline);
  if (answer && answer->size() == 1 && answer->row(0).text("variable_name") == name) {
    const std::array<std::string, 2> statements{fmt::format("SET {} = 0", name), "LOAD MYSQL VARIABLES TO RUNTIME"};
    for (std::size_t at = 0; answer && at < statements.size(); ++at) {
      answer = co_await admin_.query(statements[at], deadline);
    }
  }
  co_return answer ? kvstore::Result<void>() : answer.error();
}

Proxy::Done Proxy::examine(Deadline deadline) {
  // After PROXYSQL READONLY, even a statement that matches no row fails.
  CO_TRY(co_await admin_.query("UPDATE mysql_servers SET port = port WHERE 0", deadline));
  CO_TRY_ASSIGN(
      const auto pairs,
      co_await admin_.query("SELECT writer_hostgroup, reader_hostgroup FROM mysql_replication_hostgroups", deadline));
  monitored_.clear();
  for (std::size_t at = 0; at < pairs.size(); ++at) {
    monitored_.insert(pairs.row(at).number<int>("writer_hostgroup").value_or(-1));
    monitored_.insert(pairs.row(at).number<int>("reader_hostgroup").value_or(-1));
  }
  // global_variables also shows values that have not been loaded.
  const auto question = fmt::format(
      "SELECT variable_name FROM runtime_global_variables WHERE variable_name IN ({}, {}) AND variable_value <> '0'",
      literal(zero_variables[0].name), literal(zero_variables[1].name));
  CO_TRY_ASSIGN(const auto variables, co_await admin_.query(question, deadline));
  nonzero_.clear();
  for (std::size_t at = 0; at < variables.size(); ++at) {
    nonzero_.emplace(variables.row(at).text("variable_name"));
  }
  co_return kvstore::Result<void>();
}

std::vector<api::StoreHealth::Advice> Proxy::advice() const {
  std::vector<api::StoreHealth::Advice> all;
  for (const auto& [alias, groups] : clusters_) {
    if (monitored_.contains(groups.writer) || (groups.reader && monitored_.contains(*groups.reader))) {
      all.push_back({alias,
                     fmt::format("its read_only monitor also changes hostgroup {}, and makes any writable reader a "
                                 "second writer",
                                 groups.writer),
                     "run SAVE MYSQL SERVERS FROM RUNTIME, delete that row of mysql_replication_hostgroups, then load "
                     "and save the servers"});
    }
    for (const auto& variable : zero_variables) {
      if (nonzero_.contains(variable.name)) {
        all.push_back({alias, std::string(variable.otherwise),
                       fmt::format("set {} to 0, then load and save the variables", variable.name)});
      }
    }
  }
  return all;
}

}  // namespace orchestrator::proxysql
