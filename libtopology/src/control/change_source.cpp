// The options that a replica's source is changed with. Sources: MySQL Reference Manual, "CHANGE REPLICATION SOURCE TO
// Statement"; MariaDB Knowledge Base, "CHANGE MASTER TO".
#include "control/change_source.hpp"

#include <initializer_list>
#include <optional>
#include <utility>

#include "core/message_text.hpp"

namespace topology::mysql {
namespace {

// The options of CHANGE MASTER TO, whose names begin with MASTER_ or SOURCE_.
class ChangeOptions {
 public:
  explicit ChangeOptions(std::string_view prefix) : prefix_(prefix) {}

  void add(std::string_view name, const std::string& value) { add_with(name, value, value); }
  void add_secret(std::string_view name, const std::string& value) {
    add_with(name, value, "'…'");
    has_secret_ = true;
  }
  void add_bare(const std::string& option) {
    text_ += ", " + option;
    shown_ += ", " + option;
  }

  ControlStatement statement(const std::string& start, const std::string& end) && {
    return {.text = start + text_ + end,
            .need = Need::replication_threads,
            .shown = has_secret_ ? start + shown_ + end : std::string()};
  }

 private:
  void add_with(std::string_view name, const std::string& value, std::string_view shown) {
    const auto option = std::string(text_.empty() ? "" : ", ") + std::string(prefix_) + std::string(name) + " = ";
    text_.append(option).append(value);
    shown_.append(option).append(shown);
  }

  std::string_view prefix_;
  std::string text_;
  std::string shown_;
  bool has_secret_ = false;
};

using TlsText = std::pair<std::string_view, std::string ReplicationTls::*>;

// Empty ones are left out, except to remove what the channel has kept from before.
void add_tls_texts(ChangeOptions& options, std::initializer_list<TlsText> texts, const ReplicationTls& tls,
                   const ReplicationChannel* before) {
  for (const auto& [name, text] : texts) {
    if (!(tls.*text).empty() || (tls.allowed && before != nullptr && !(before->tls.*text).empty())) {
      options.add(name, quoted(tls.*text));
    }
  }
}

// Options that both vendors have.
void add_tls(ChangeOptions& options, const ReplicationTls& tls, const ReplicationChannel* before) {
  options.add("SSL", tls.allowed ? "1" : "0");
  add_tls_texts(options,
                {{"SSL_CA", &ReplicationTls::ca_file},
                 {"SSL_CAPATH", &ReplicationTls::ca_path},
                 {"SSL_CERT", &ReplicationTls::certificate},
                 {"SSL_CIPHER", &ReplicationTls::cipher},
                 {"SSL_CRL", &ReplicationTls::crl_file},
                 {"SSL_CRLPATH", &ReplicationTls::crl_path},
                 {"SSL_KEY", &ReplicationTls::key}},
                tls, before);
  if (tls.verify_server_certificate) {
    options.add("SSL_VERIFY_SERVER_CERT", *tls.verify_server_certificate ? "1" : "0");
  }
}

void add_ids(ChangeOptions& options, std::string_view name, const std::vector<std::uint32_t>& ids) {
  if (!ids.empty()) {
    options.add_bare(format("{} = ({})", name, join(ids, ", ")));
  }
}

// A new host resets the heartbeat period to its default (tried on MySQL 8.4.2), unlike the other options.
void add_source(ChangeOptions& options, const SourceChange& change, const ReplicationChannel* before,
                std::string_view heartbeat) {
  options.add("HOST", quoted(change.source.hostname));
  options.add("PORT", std::to_string(change.source.port));
  if (const auto& period = change.options.heartbeat_period; period || !heartbeat.empty()) {
    options.add("HEARTBEAT_PERIOD", period ? seconds_text(*period) : std::string(heartbeat));
  }
  if (change.options.connect_retry) {
    options.add("CONNECT_RETRY", std::to_string(change.options.connect_retry->count()));
  }
  if (change.options.delay.count() > 0) {
    options.add("DELAY", std::to_string(change.options.delay.count()));
  }
  add_ids(options, "IGNORE_SERVER_IDS", change.options.ignored_server_ids);
  add_ids(options, "DO_DOMAIN_IDS", change.options.do_domain_ids);
  add_ids(options, "IGNORE_DOMAIN_IDS", change.options.ignored_domain_ids);
  if (change.positioning == Positioning::coordinates) {
    options.add("LOG_FILE", quoted(change.coordinates.file));
    options.add("LOG_POS", std::to_string(change.coordinates.position));
  }
  if (change.credentials) {
    options.add("USER", quoted(change.credentials->user));
    options.add_secret("PASSWORD", quoted(change.credentials->password));
  }
  if (change.tls) {
    add_tls(options, *change.tls, before);
  }
}

// Accounts with caching_sha2_password are refused over a plain connection unless the replica has the source's public
// key or asks for it.
bool must_ask_for_public_key(const SourceChange& change, const ReplicationChannel* before) noexcept {
  if (change.tls) {
    return !change.tls->allowed && change.tls->source_public_key_path.empty();
  }
  return before == nullptr || (!before->tls.allowed && before->tls.source_public_key_path.empty());
}

ControlStatement mariadb_change(const ServerVersion& version, const SourceChange& change,
                                const ReplicationChannel* before, std::string_view heartbeat) {
  constexpr VersionNumber first_with_demotion{10, 10, 0};
  ChangeOptions options("MASTER_");
  add_source(options, change, before, heartbeat);
  const bool demoted = change.positioning == Positioning::former_primary;
  if (change.positioning == Positioning::coordinates) {
    options.add("USE_GTID", "no");
  } else if (demoted && version.number < first_with_demotion) {
    options.add("USE_GTID", "current_pos");
  } else if (demoted) {
    options.add("USE_GTID", "slave_pos");
    options.add("DEMOTE_TO_SLAVE", "1");
  } else if (before == nullptr || before->mariadb_using_gtid != "Current_Pos") {
    // A replica with Current_Pos keeps it: its slave_pos may be older than what it wrote as a primary.
    options.add("USE_GTID", "slave_pos");
  }
  return std::move(options).statement("CHANGE MASTER" + mariadb_connection(change.channel) + " TO ", "");
}

void add_mysql_options(ChangeOptions& options, const ChannelOptions& wanted, const ServerVersion& version) {
  if (wanted.retry_count) {
    options.add("RETRY_COUNT", std::to_string(*wanted.retry_count));
  }
  if (version.number < VersionNumber{8, 0, 19}) {
    return;
  }
  if (!wanted.compression_algorithms.empty()) {
    options.add("COMPRESSION_ALGORITHMS", mysql::quoted(wanted.compression_algorithms));
  }
  if (wanted.zstd_compression_level) {
    options.add("ZSTD_COMPRESSION_LEVEL", std::to_string(*wanted.zstd_compression_level));
  }
  if (!wanted.privilege_checks_user.empty()) {
    options.add_bare("PRIVILEGE_CHECKS_USER = " + account_name(wanted.privilege_checks_user));
  }
  if (wanted.requires_row_format) {
    options.add_bare("REQUIRE_ROW_FORMAT = 1");
  }
  for (const std::string_view check : {"ON", "OFF", "GENERATE"}) {
    if (wanted.primary_key_check == check) {
      options.add_bare(format("REQUIRE_TABLE_PRIMARY_KEY_CHECK = {}", check));
    }
  }
  if (!wanted.tls_ciphersuites.empty()) {
    options.add("TLS_CIPHERSUITES", mysql::quoted(wanted.tls_ciphersuites));
  }
}

ControlStatement mysql_change(const ServerVersion& version, const SourceChange& change,
                              const ReplicationChannel* before, std::string_view heartbeat) {
  constexpr VersionNumber first_with_public_key{8, 0, 4};
  const bool new_words = version.has_replica_words();
  ChangeOptions options(new_words ? "SOURCE_" : "MASTER_");
  add_source(options, change, before, heartbeat);
  add_mysql_options(options, change.options, version);
  if (change.positioning == Positioning::coordinates) {
    options.add("AUTO_POSITION", "0");
  } else if (before == nullptr || !keeps_applier(version, *before, change)) {
    options.add("AUTO_POSITION", "1");  // not accepted, even unchanged, while the applier runs
  }
  if (change.tls) {
    // Those that a server of 5.7 does not know are empty there.
    add_tls_texts(
        options,
        {{"TLS_VERSION", &ReplicationTls::tls_version}, {"PUBLIC_KEY_PATH", &ReplicationTls::source_public_key_path}},
        *change.tls, before);
    // The status does not show them, so a replica that is moved keeps its own. An empty list enables none.
    if (!change.tls->ciphersuites.empty()) {
      options.add("TLS_CIPHERSUITES", mysql::quoted(change.tls->ciphersuites));
    } else if (change.tls->allowed && before != nullptr && change.positioning == Positioning::former_primary &&
               before->source != change.source && change.options.tls_ciphersuites.empty() &&
               version.number >= VersionNumber{8, 0, 19}) {
      options.add("TLS_CIPHERSUITES", "NULL");
    }
  }
  const auto asks_for_key = must_ask_for_public_key(change, before) ? std::optional(true)
                            : change.tls                            ? change.tls->get_source_public_key
                                                                    : std::nullopt;
  if (version.number >= first_with_public_key && asks_for_key) {
    options.add_bare(std::string(new_words ? "GET_SOURCE" : "GET_MASTER") +
                     "_PUBLIC_KEY = " + (*asks_for_key ? "1" : "0"));
  }
  return std::move(options).statement(new_words ? "CHANGE REPLICATION SOURCE TO " : "CHANGE MASTER TO ",
                                      mysql_channel(change.channel));
}

}  // namespace

bool keeps_applier(const ServerVersion& version, const ReplicationChannel& before,
                   const SourceChange& change) noexcept {
  return !version.is_mariadb() && change.positioning != Positioning::coordinates && before.auto_position &&
         before.sql_thread == ThreadState::running;
}

ControlStatement change_source_statement(const ServerVersion& version, const SourceChange& change,
                                         const ReplicationChannel* before, std::string_view heartbeat) {
  return version.is_mariadb() ? mariadb_change(version, change, before, heartbeat)
                              : mysql_change(version, change, before, heartbeat);
}

}  // namespace topology::mysql
