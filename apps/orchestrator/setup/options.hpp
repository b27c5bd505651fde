// The flags of orchestrator setup, and the administrator's login.
#pragma once

#include <fmt/format.h>

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "configuration/address.hpp"
#include "topology/error.hpp"
#include "topology/mysql/connect_options.hpp"

namespace orchestrator::setup {

using topology::InstanceKey;
using topology::Result;

template <class... Values>
[[nodiscard]] topology::Error failure(fmt::format_string<Values...> text, Values&&... values) {
  return topology::make_error(topology::Errc::invalid_argument, fmt::format(text, std::forward<Values>(values)...));
}

// What a master does when no replica acknowledges a commit.
enum class SemiSync { wait, lose, off };

// Whether the rebuild command is prepared, and whether old masters are rebuilt without an operator.
enum class Rebuild { off, manual, automatic };

struct Options {
  std::string help;  // if it was asked for
  InstanceKey seed;
  bool applies = false;
  std::string user;
  std::string login_file;
  std::string ca_file;
  std::string alias;
  std::optional<SemiSync> semi_sync;
  Rebuild rebuild = Rebuild::manual;
  std::string account;
  std::string account_host;
  std::filesystem::path output;
  std::optional<HostPort> listen;
  std::vector<HostPort> nodes;  // with their Raft ports
  std::filesystem::path install_directory;
  std::filesystem::path data_directory;
};

[[nodiscard]] Result<Options> parse_options(const std::vector<std::string>& arguments);

// From the option file, or else from the terminal or standard input.
[[nodiscard]] Result<topology::mysql::Credentials> read_login(const Options& options);

}  // namespace orchestrator::setup
