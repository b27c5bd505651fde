// An account with only REPLICATION SLAVE cannot run SHOW REPLICA STATUS. What it can learn about channels was tried on
// MySQL 8.4.2 and MariaDB 10.11.
#include "operations/sites/site_server.hpp"

#include "control/control_statements.hpp"
#include "core/outside_channels.hpp"
#include "mysql/decode.hpp"
#include "mysql/dialect.hpp"
#include "net/try.hpp"
#include "operations/outside_channel.hpp"
#include "recovery/transactions.hpp"
#include "topology/mysql/session.hpp"

namespace topology::operations {

namespace {

template <class Value>
using Reading = boost::asio::awaitable<Result<Value>>;

constexpr unsigned no_such_channel = 3074;
constexpr unsigned several_channels = 3079;

std::string variables_of(const ServerVersion& version) {
  std::vector<std::string_view> names{"read_only", "server_id", "log_bin", "hostname", "datadir"};
  if (version.is_mariadb()) {
    names.insert(names.end(), {"gtid_binlog_state", "gtid_binlog_pos", "gtid_slave_pos"});
  } else {
    names.insert(names.end(), {"server_uuid", "gtid_mode", "gtid_executed", "gtid_purged"});
  }
  if (!version.is_mariadb() && version.number < VersionNumber{8, 3, 0}) {  // which removed them
    names.insert(names.end(), {"master_info_repository", "relay_log_info_repository"});
  }
  const bool has_new_name = !version.is_mariadb() && version.number >= VersionNumber{8, 0, 26};
  auto text = format("SELECT @@GLOBAL.log_{}_updates AS logs_updates", has_new_name ? "replica" : "slave");
  for (const auto name : names) {
    text += format(", @@GLOBAL.{} AS {}", name, name);
  }
  return text;
}

ReplicationChannel hidden_channel(std::string_view name, bool applies) {
  ReplicationChannel channel;
  channel.name = name;
  channel.sql_thread = applies ? ThreadState::running : ThreadState::stopped;
  return channel;
}

class Reader {
 public:
  Reader(mysql::Session& session, mysql::Deadline deadline, const InstanceKey& name)
      : session_(session), deadline_(deadline) {
    server_.state.key = name;
    server_.state.version = parse_server_version(session.server_version(), "");
    server_.offers_tls = !session.tls_cipher().empty();
  }

  // The channels come first: a promotion stops its channel before its server takes writes, and removes it afterwards.
  Reading<SiteServer> read(std::vector<std::string> log_files) {
    const auto& version = server_.state.version;
    const auto& dialect = mysql::dialect_for(version);
    std::string question(dialect.channels);
    const auto channels = co_await ask(std::move(question));
    server_.shows_channels = channels.has_value();
    if (channels) {
      server_.state.channels = mysql::decode_channels(*channels);
    } else if (channels.error().code != Errc::access_denied) {
      co_return channels.error();
    } else if (version.is_mariadb()) {
      CO_TRY(co_await find_mariadb_channels());
    } else {
      CO_TRY(co_await find_mysql_channels(std::move(log_files)));
    }
    CO_TRY(co_await read_variables());
    if (version.is_mariadb() && server_.shows_channels) {
      co_await read_purged();
    }
    question = dialect.replicas;
    const auto replicas = co_await ask(std::move(question));
    for (std::size_t at = 0; replicas && at < replicas->size(); ++at) {
      const auto row = replicas->row(at);
      server_.replicas.push_back(
          {{std::string(row.text("Host")), row.number<std::uint16_t>("Port").value_or(0)},
           row.number<std::uint32_t>(row.get("Server_Id") ? "Server_Id" : "Server_id").value_or(0)});
    }
    co_return std::move(server_);
  }

 private:
  // Returns the result of the last statement.
  Reading<mysql::ResultSet> ask(std::string statements) {
    auto answer = co_await session_.query(std::move(statements), deadline_);
    if (!answer || answer->failure) {
      co_return answer ? answer->failure->error : answer.error();
    }
    co_return std::move(answer->results.back());
  }

  Done read_variables() {
    auto& state = server_.state;
    auto question = variables_of(state.version);
    CO_TRY_ASSIGN(const auto answer, co_await ask(std::move(question)));
    const auto row = answer.row(0);
    const auto flavour = state.version.flavour;
    const bool is_mariadb = state.version.is_mariadb();
    const auto logged = TransactionSet::parse(flavour, row.text(is_mariadb ? "gtid_binlog_state" : "gtid_executed"));
    const auto purged = TransactionSet::parse(flavour, row.text("gtid_purged"));
    const auto applied = MariadbGtidPosition::parse(row.text("gtid_slave_pos"));
    const auto latest = MariadbGtidPosition::parse(row.text("gtid_binlog_pos"));
    if (!logged || !purged || !applied || !latest) {
      co_return make_error(Errc::parse_error, format("{}: its GTIDs cannot be read", state.key));
    }
    state.read_only = mysql::is_read_only(row.text("read_only"));
    state.server_id = row.number<std::uint32_t>("server_id").value_or(0);
    state.server_uuid = row.text("server_uuid");
    state.log_bin = row.flag("log_bin");
    state.log_replica_updates = row.flag("logs_updates");
    state.executed = *logged;
    state.purged = *purged;
    state.binlog_state = recovery::mariadb_position(*logged);
    state.received = applied->empty() ? TransactionSet() : TransactionSet(*applied);
    server_.hostname = row.text("hostname");
    server_.data_directory = row.text("datadir");
    server_.has_gtids = state.log_bin && (is_mariadb || row.text("gtid_mode") == "ON");
    server_.allows_named_channels =
        row.text("master_info_repository") != "FILE" && row.text("relay_log_info_repository") != "FILE";
    // Nothing shows a stopped default channel of MariaDB, except that the server wrote none of its latest transactions.
    if (!server_.shows_channels && state.channels.empty() && !applied->empty() &&
        std::ranges::count(recovery::gtids_of(*latest), state.server_id, &MariadbGtid::server_id) == 0) {
      state.channels.push_back(hidden_channel("", false));
    }
    co_return Result<void>();
  }

  // MariaDB has no gtid_purged. Without BINLOG MONITOR, only a channel finds out what is missing.
  boost::asio::awaitable<void> read_purged() {
    auto question = mysql::binary_logs_statement().text;
    auto rows = co_await ask(std::move(question));
    if (rows && !rows->empty()) {
      question = mysql::log_start_statement(std::string(rows->row(0).text(std::size_t{0}))).text;
      rows = co_await ask(std::move(question));
    }
    if (rows && !rows->empty()) {
      const auto purged = TransactionSet::parse(Flavour::mariadb, rows->row(0).text(std::size_t{0}));
      server_.state.purged = purged ? *purged : TransactionSet();
    }
  }

  // Slave_running is about the session's connection, and is empty if that does not exist.
  Done find_mariadb_channels() {
    auto question = format(
        "SET SESSION default_master_connection = '{}'; "
        "SHOW STATUS WHERE Variable_name IN ('Slave_running', 'Slaves_running')",
        outside_channel_name);
    CO_TRY_ASSIGN(const auto status, co_await ask(std::move(question)));
    const auto named = mysql::value_of(status, "Slave_running");
    const auto appliers = mysql::value_of(status, "Slaves_running");
    if (!named.empty()) {
      server_.state.channels.push_back(hidden_channel(outside_channel_name, named == "ON"));
    }
    if (appliers != (named == "ON" ? "1" : "0")) {
      server_.state.channels.push_back(hidden_channel("", true));
    }
    co_return Result<void>();
  }

  Done find_mysql_channels(std::vector<std::string> log_files) {
    std::string question = "SHOW RELAYLOG EVENTS LIMIT 1";
    auto events = co_await ask(question);
    if (!events && events.error().number == several_channels) {
      auto of_named = question + mysql::mysql_channel(std::string(outside_channel_name));
      const auto named = co_await ask(std::move(of_named));
      if (!named && named.error().number != no_such_channel) {
        co_return named.error();
      }
      const bool applies = co_await applies_one_of(std::move(log_files));
      server_.state.channels.push_back(hidden_channel(named ? outside_channel_name : "", applies));
      question += " FOR CHANNEL ''";
      events = co_await ask(question);
    }
    if (events && !events->empty()) {
      server_.state.channels.push_back(hidden_channel("", true));
    }
    co_return events ? Result<void>() : events.error();
  }

  // The wait gives NULL if the applier is stopped, or reads binary logs with another base name.
  boost::asio::awaitable<bool> applies_one_of(std::vector<std::string> log_files) {
    const auto* const function = server_.state.version.number >= VersionNumber{8, 0, 26} ? "SOURCE" : "MASTER";
    for (const auto& file : log_files) {
      auto question = format("SELECT {}_POS_WAIT({}, 4, 1, '{}') AS events", function,
                             mysql::quoted(file.substr(0, file.rfind('.')) + ".000001"), outside_channel_name);
      const auto waited = co_await ask(std::move(question));
      if (waited && waited->row(0).get("events")) {
        co_return true;
      }
    }
    co_return false;
  }

  mysql::Session& session_;
  mysql::Deadline deadline_;
  SiteServer server_;
};

Reading<SiteServer> read_with(const Operation& operation, mysql::ConnectOptions login,
                              std::vector<std::string> log_files) {
  const auto name = login.server;
  const auto executor = co_await boost::asio::this_coro::executor;
  const auto deadline = Clock::now() + operation.options.connect_timeout + operation.options.statement_timeout;
  const auto session = co_await mysql::Session::connect(executor, std::move(login), deadline);
  if (!session) {
    co_return session.error();
  }
  Reader reader(**session, deadline, name);
  co_return co_await reader.read(std::move(log_files));
}

}  // namespace

bool SiteServer::is(const ServerIdentity& server) const {
  return state.version.is_mariadb() ? server.server_id == state.server_id && server.hostname == hostname &&
                                          server.data_directory == data_directory
                                    : server.server_uuid == state.server_uuid;
}

Reading<SiteServer> read_site_server(const Operation& operation, InstanceKey name, std::vector<std::string> log_files) {
  auto login = operation.options.connect_options(name);
  Result<SiteServer> server = make_error(Errc::access_denied, "no ReplicationUser is configured for it");
  if (const auto account = account_for(name, operation.options)) {
    auto as_replica = login;
    as_replica.use_only(*account);
    server = co_await read_with(operation, std::move(as_replica), log_files);
  }
  if (server ? server->shows_channels : server.error().code != Errc::access_denied) {
    co_return server;
  }
  auto in_full = co_await read_with(operation, std::move(login), std::move(log_files));
  co_return in_full ? in_full : server;
}

Reading<SiteServer> read_own_server(const Operation& operation, InstanceKey member) {
  auto login = operation.options.connect_options(member);
  std::vector<std::string> no_files;
  co_return co_await read_with(operation, std::move(login), std::move(no_files));
}

}  // namespace topology::operations
