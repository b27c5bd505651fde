// The checked configuration of a node.
#pragma once

#include <boost/system/result.hpp>
#include <concepts>
#include <filesystem>
#include <memory>
#include <ostream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "orchestrator/detail/result_exception.hpp"
#include "orchestrator/diagnostic.hpp"
#include "orchestrator/log.hpp"

namespace orchestrator {

// Why a configuration cannot be used.
struct SettingsError {
  Diagnostics diagnostics{};               // at least one has Severity::error
  LogFormat log_format = LogFormat::text;  // as far as the key LogFormat could be read

  // The errors, on one line.
  [[nodiscard]] std::string message() const;
  [[nodiscard]] static std::error_code error_code() noexcept {
    return std::make_error_code(std::errc::invalid_argument);
  }
  friend bool is_retryable(const SettingsError&) noexcept { return false; }
  friend bool is_outcome_unknown(const SettingsError&) noexcept { return false; }
  friend bool operator==(const SettingsError&, const SettingsError&) = default;

  // Makes SettingsResult::value() throw std::system_error.
  [[noreturn]] friend void throw_exception_from_error(const SettingsError& error, const boost::source_location&) {
    throw detail::ResultException(error_code(), error.message());
  }
};

// Prints message(). It is a template, so that a program may keep an operator of its own.
std::ostream& operator<<(std::ostream& out, const std::same_as<SettingsError> auto& error) {
  return out << error.message();
}

class Settings;
struct SettingsData;
using SettingsResult = boost::system::result<Settings, SettingsError>;

// An immutable value with the keys of the configuration file (docs/reference/configuration.md). Cheap to copy, and
// usable from any thread.
//
// The functions that make one block while they read files and look up the names in RaftNodes. Like the server, they
// read credentials files and replace "${NAME}" from the environment.
// Errors: a file that cannot be read, malformed JSON, a value of the wrong type or range, keys that contradict.
class Settings {
 public:
  [[nodiscard]] static SettingsResult load(const std::filesystem::path& file);
  // Reads those that exist of /etc/orchestrator.conf.json, conf/orchestrator.conf.json and orchestrator.conf.json.
  [[nodiscard]] static SettingsResult load_default_files();
  // The text is one JSON object.
  [[nodiscard]] static SettingsResult parse(std::string_view json);

  // The same settings, but the node opens no port: its API is at the Unix socket api.socket beside its log, without
  // TLS. Errors: RaftEnabled is set, or the node keeps nothing on disk.
  [[nodiscard]] SettingsResult with_private_socket() const;

  // Warnings and notes, such as an unknown key. The node does not log them when it starts.
  [[nodiscard]] const Diagnostics& diagnostics() const noexcept;

  // All keys with their values, as JSON. Secrets are masked.
  [[nodiscard]] std::string dump() const;

  // The keys LogFormat, Debug and EnableSyslog. The node ignores them; they are for the owner of its LogSink.
  [[nodiscard]] LogFormat log_format() const noexcept;
  [[nodiscard]] bool logs_debug() const noexcept;
  [[nodiscard]] bool logs_to_syslog() const noexcept;

  // There is no move, so that no Settings is ever empty.
  Settings(const Settings&) = default;
  Settings& operator=(const Settings&) = default;
  ~Settings() = default;

 private:
  friend struct SettingsData;
  explicit Settings(std::shared_ptr<const SettingsData> data) : data_(std::move(data)) {}

  std::shared_ptr<const SettingsData> data_;
};

struct ConfigurationCheck {
  Diagnostics diagnostics{};  // with an error if a node could not start with it
  std::string report{};       // for people: the diagnostics, advice and the verdict
};

// Loads the file as Settings::load() does, and examines the folders and the file of the state. Changes nothing. An
// empty path stands for the default files.
[[nodiscard]] ConfigurationCheck check_configuration(const std::filesystem::path& file = {});

// The first of the default files, or ORCHESTRATOR_CONFIG_FILE.
[[nodiscard]] std::filesystem::path default_configuration_file();

// A key of the configuration. The views have static storage.
struct KeyDescription {
  std::string_view section{};
  std::string_view name{};
  std::string_view meaning{};
  std::string_view type{};
  std::string default_value{};  // JSON
  bool has_effect = true;       // false if it is accepted only for files of the Go program
  bool needs_restart = false;
};

// In the order of the reference.
[[nodiscard]] std::vector<KeyDescription> describe_configuration();

}  // namespace orchestrator
