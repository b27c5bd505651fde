// Source of the table: MySQL Reference Manual, "Replication Metadata Repositories"; that it shows the password was
// tried on MySQL 9.7. MariaDB shows it nowhere.
#include "operations/accounts.hpp"

#include <array>
#include <utility>

#include "control/control_statements.hpp"
#include "engine/account_trial.hpp"
#include "mysql/server_error.hpp"
#include "net/try.hpp"
#include "operations/rejoin/comparison.hpp"
#include "topology/mysql/server_model.hpp"

namespace topology::operations {

namespace {

using mysql::ServerControl;

Done read_stored_account(Server& replica, mysql::SourceChange& change) {
  CO_TRY_ASSIGN(const auto rows,
                co_await rows_of(replica, "SELECT Channel_name, User_name, User_password FROM mysql.slave_master_info",
                                 "reading mysql.slave_master_info"));
  for (std::size_t index = 0; index < rows.size(); ++index) {
    if (const auto row = rows.row(index);
        row.text("Channel_name") == change.channel && !row.text("User_name").empty()) {
      change.credentials = {std::string(row.text("User_name")), std::string(row.text("User_password"))};
      co_return Result<void>();
    }
  }
  // The default of MySQL 5.7; the variable was removed in 8.3.
  const auto repository = co_await replica.ask(&ServerControl::read_variable, "master_info_repository");
  co_return repository && *repository == "FILE"
      ? refusal("{} keeps its account in a file that cannot be read (master_info_repository=FILE)", replica.key())
      : refusal("{}: mysql.slave_master_info has no account of the channel", replica.key());
}

// A replica's status does not show the TLS 1.3 cipher suites. Tried on MySQL 9.7.
boost::asio::awaitable<void> add_ciphersuites(Server& replica, mysql::SourceChange& change) {
  const auto rows = co_await rows_of(
      replica, "SELECT CHANNEL_NAME, TLS_CIPHERSUITES FROM performance_schema.replication_connection_configuration",
      "reading the cipher suites");
  for (std::size_t index = 0; rows && index < rows->size(); ++index) {
    if (rows->row(index).text("CHANNEL_NAME") == change.channel) {
      change.tls->ciphersuites = rows->row(index).text("TLS_CIPHERSUITES");
    }
  }
}

// A file that `owner` also uses as a server may be named after its host, so `server` gets its own in that place.
boost::asio::awaitable<void> use_own_files(Server& server, Server& owner, ReplicationTls& tls) {
  static constexpr std::array files{
      std::pair{"ssl_ca", &ReplicationTls::ca_file}, std::pair{"ssl_capath", &ReplicationTls::ca_path},
      std::pair{"ssl_cert", &ReplicationTls::certificate}, std::pair{"ssl_key", &ReplicationTls::key}};
  auto adapted = tls;
  for (const auto& file : files) {
    auto& path = adapted.*file.second;
    if (path.empty()) {
      continue;
    }
    const auto owners = co_await owner.ask(&ServerControl::read_variable, file.first);
    if (!owners || *owners != path) {
      continue;
    }
    const auto own = co_await server.ask(&ServerControl::read_variable, file.first);
    if (!own || own->empty()) {
      co_return;  // its certificate must not get another one's key
    }
    path = *own;
  }
  tls = std::move(adapted);
}

Result<void> refuse_full_source(const Operation& operation, const Server& source) {
  return operation.request.allows(Refusal::replication_account)
             ? Result<void>()
             : refusal(Refusal::replication_account,
                       "{} has no free connection for a replica; raise its max_connections", source.key());
}

// For an account that cannot be tried. The operation's own session may have the administrator's extra connection.
boost::asio::awaitable<bool> is_full(Server& source) {
  const auto rows = co_await rows_of(source, mysql::full_server_statement().text, "counting the connections");
  co_return rows ? !rows->empty() : rows.error().number == mysql::server_errno::too_many_connections;
}

}  // namespace

Done find_present_account(Operation& operation, Server& replica, mysql::SourceChange& change) {
  const bool is_stored = !operation.options.has_account() && !replica.state.version.is_mariadb();
  return is_stored ? read_stored_account(replica, change) : ask_for_account(operation, replica, change);
}

Done try_account(Operation& operation, const Server& server, Login login) {
  auto trying = try_login(operation, server, std::move(login.account));
  const auto trial = co_await std::move(trying);
  co_return trial.for_channel(login.uses_tls);
}

boost::asio::awaitable<Result<bool>> check_account(Operation& operation, const Server& present, const Server& next,
                                                   Login login) {
  const auto accepted = co_await try_account(operation, next, login);
  if (!accepted && accepted.error().number == mysql::server_errno::too_many_connections) {
    CO_TRY(refuse_full_source(operation, next));
  }
  if (accepted || present.has_failed() ||
      (accepted.error().code != Errc::access_denied && !is_from_server(accepted.error()))) {
    co_return accepted.has_value();
  }
  // A present source that turns everyone away says nothing about the account, but its replica may.
  const auto* witness = &present;
  auto compared = co_await try_account(operation, *witness, login);
  const auto others = operation.replicas_of(present.key());
  for (const auto* other : others) {
    if (!compared && compared.error().code != Errc::access_denied && other != &next && other->is_read()) {
      witness = other;
      compared = co_await try_account(operation, *witness, login);
    }
  }
  if (!compared || operation.request.allows(Refusal::replication_account)) {
    co_return false;
  }
  co_return refusal(Refusal::replication_account, "{} does not accept the replication account, which {} does ({})",
                    next.key(), witness->key(), text_of(accepted.error()));
}

boost::asio::awaitable<void> predict_login(Operation& operation, Server& replica, ReplicationChannel channel,
                                           Server& source) {
  const auto model = replica.connect_options().model;
  if (!model || channel.last_io_errno != mysql::server_errno::access_denied) {
    co_return;
  }
  mysql::SourceChange known;
  const auto found = co_await ask_for_account(operation, source, known);
  if (!found || known.credentials->user != channel.user) {
    co_return;
  }
  const Login login{*known.credentials, channel.tls.allowed};
  const auto present = co_await try_account(operation, operation.source_of(channel), login);
  const auto next = co_await try_account(operation, source, login);
  auto& disconnected = model->servers.at(replica.key()).disconnected;
  if (!present && next && disconnected.contains(channel.name)) {
    constexpr std::uint32_t host_not_allowed = 1130;  // an error that the model attributes to the source
    disconnected.at(channel.name).last_io_errno = host_not_allowed;
  }
}

Done check_login(Operation& operation, ReplicationChannel channel, Server& source) {
  mysql::SourceChange known;
  const auto found = co_await ask_for_account(operation, source, known);
  if (channel.io_thread != ThreadState::running) {
    co_return Result<void>();
  }
  if (!found || known.credentials->user != channel.user) {
    const bool reconnects = &source == &operation.source_of(channel);
    co_return reconnects&& co_await is_full(source) ? refuse_full_source(operation, source) : Result<void>();
  }
  const Login login{*known.credentials, channel.tls.allowed};
  const auto accepted = co_await check_account(operation, operation.source_of(channel), source, login);
  co_return accepted ? Result<void>() : Result<void>(accepted.error());
}

Done find_account(Operation& operation, Server& server, Server& source, Server* example, mysql::SourceChange& change) {
  const auto* working = example == nullptr ? nullptr : example->state.channel(change.channel);
  const auto* own = server.state.channel(change.channel);
  const bool has_own = own != nullptr && !own->user.empty();
  const auto own_tls = own != nullptr && own->tls.allowed ? own->tls : ReplicationTls();
  const bool is_own_known_to_work =
      has_own && (working == nullptr || working->user == own->user || own->io_thread == ThreadState::running);
  change.tls = working != nullptr ? std::optional(working->tls) : change.tls;
  // A channel without TLS may be left from an earlier attempt, or from the operator who supplied the account.
  // The TLS options of a stopped one may be outdated; only its files are kept.
  if (own != nullptr && ((own->tls.allowed && is_started(own->io_thread)) || !change.tls || !change.tls->allowed)) {
    change.tls.reset();
  }
  const bool has_table = working != nullptr && !server.state.version.is_mariadb();
  std::string errors;
  if (operation.options.has_account()) {
    const auto found = co_await ask_for_account(operation, source, change);
    errors += found ? "" : "; " + text_of(found.error());
  }
  if (change.tls && change.tls->allowed) {
    co_await use_own_files(server, source, *change.tls);
  }
  if (change.tls && change.tls->allowed && example != nullptr && example != &source) {
    co_await use_own_files(server, *example, *change.tls);
  }
  for (const auto file : {&ReplicationTls::ca_file, &ReplicationTls::ca_path, &ReplicationTls::certificate,
                          &ReplicationTls::key, &ReplicationTls::crl_file, &ReplicationTls::crl_path}) {
    if (change.tls && !(own_tls.*file).empty()) {
      (*change.tls).*file = own_tls.*file;
    }
  }
  // One configured account may not be that of every cluster.
  if (has_table && (!change.credentials ||
                    (operation.options.credentials_query.empty() && change.credentials->user != working->user))) {
    const auto found = co_await read_stored_account(*example, change);
    errors += found ? "" : "; " + text_of(found.error());
  }
  if (has_own && working != nullptr && working->user == own->user && operation.options.credentials_query.empty() &&
      change.credentials && change.credentials->user != own->user) {
    change.credentials.reset();
  }
  if (change.tls && change.tls->allowed && has_table) {
    co_await add_ciphersuites(*example, change);
  }
  if (working != nullptr && own == nullptr) {
    const auto options = co_await example->ask(&ServerControl::read_channel_options, change.channel);
    change.options = options ? *options : change.options;
  }
  if (change.credentials || is_own_known_to_work) {
    co_return Result<void>();
  }
  co_return make_error(Errc::invalid_argument,
                       format("{} has no account to replicate from {}{}. Set ReplicationUser and ReplicationPassword "
                              "or ReplicationCredentialsQuery, or give it one by hand and try again: {}",
                              server.key(), source.key(), errors,
                              recovery::statement_with_account(server.state.version, change.source)));
}

}  // namespace topology::operations
