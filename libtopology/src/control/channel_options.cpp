// Reads the settings of a channel that a ServerState does not have. Sources: MySQL Reference Manual, "The
// replication_connection_configuration Table" and "The replication_applier_configuration Table".
#include <cmath>

#include "control/control_backend.hpp"
#include "mysql/dialect.hpp"
#include "mysql/without_throwing.hpp"

namespace topology::mysql {

namespace {

// 'user'@'host' becomes user@host.
std::string unquoted_account(std::string_view text) {
  const auto at = text.rfind("'@'");
  return at == std::string_view::npos
             ? ""
             : std::string(text.substr(1, at - 1)).append("@").append(text.substr(at + 3, text.size() - at - 4));
}

void add_channel_options(const Row& row, ChannelOptions& options) {
  if (const auto seconds = row.number<std::uint32_t>("Connect_Retry")) {
    options.connect_retry = std::chrono::seconds(*seconds);
  }
  for (const auto* column : {"Slave_heartbeat_period", "HEARTBEAT_INTERVAL"}) {
    if (const auto period = row.get(column)) {
      options.heartbeat_period =
          std::chrono::milliseconds(std::llround(std::strtod(std::string(*period).c_str(), nullptr) * 1000));
    }
  }
  if (const auto check = row.get("REQUIRE_TABLE_PRIMARY_KEY_CHECK").value_or("STREAM"); check != "STREAM") {
    options.primary_key_check = check;
  }
  options.tls_ciphersuites = row.get("TLS_CIPHERSUITES").value_or(options.tls_ciphersuites);
  for (const auto* column : {"Source_Retry_Count", "Master_Retry_Count"}) {
    options.retry_count = options.retry_count ? options.retry_count : row.number<std::uint64_t>(column);
  }
  for (const auto& [algorithms, level] : {std::pair("COMPRESSION_ALGORITHM", "ZSTD_COMPRESSION_LEVEL"),
                                          std::pair("Master_compression_algorithm", "Master_zstd_compression_level")}) {
    if (row.get(algorithms).value_or("uncompressed") != "uncompressed") {
      options.compression_algorithms = row.text(algorithms);
      options.zstd_compression_level = row.number<std::uint32_t>(level);
    }
  }
  if (const auto account = row.get("PRIVILEGE_CHECKS_USER")) {
    options.privilege_checks_user = unquoted_account(*account);
  }
  options.requires_row_format = options.requires_row_format || row.text("REQUIRE_ROW_FORMAT") == "YES";
}

ControlBackend::Answer<ChannelOptions> channel_options(ControlBackend& backend, std::string channel,
                                                       Deadline deadline) {
  const auto& version = backend.server.version;
  auto questions = heartbeat_statements(version);
  if (!version.is_mariadb()) {
    questions.push_back({.text = std::string(dialect_for(version).channels)});
    questions.push_back({.text = "SELECT * FROM performance_schema.replication_connection_configuration"});
    questions.push_back({.text = "SELECT * FROM performance_schema.replication_applier_configuration"});
    questions.push_back({.text = "SELECT Channel_name AS CHANNEL_NAME, Master_compression_algorithm, "
                                 "Master_zstd_compression_level FROM mysql.slave_master_info"});
  }
  backend.read_ahead({questions.begin() + 1, questions.end()});
  ChannelOptions options;
  for (auto& question : questions) {
    const bool is_needed = question.text.starts_with("SELECT * FROM") && version.number.major >= 8;
    const auto rows = co_await ask_one(backend, std::move(question), deadline);
    options.is_complete = options.is_complete && (rows || !is_needed);
    if (!rows && !backend.is_alive()) {
      co_return rows.error();
    }
    for (std::size_t i = 0; rows && i < rows->size(); ++i) {
      const auto row = rows->row(i);
      if (row.get("Connection_name") == channel || row.get("Channel_Name") == channel ||
          row.get("CHANNEL_NAME") == channel) {
        add_channel_options(row, options);
      }
    }
  }
  co_return options;
}

}  // namespace

ControlBackend::Answer<ChannelOptions> ServerControl::read_channel_options(std::string channel, Deadline deadline) {
  return without_throwing(channel_options(*backend_, std::move(channel), deadline));
}

}  // namespace topology::mysql
