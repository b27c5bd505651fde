// Checks that a new group may be founded here, and founds it.
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <memory>
#include <utility>

#include "group/founding.hpp"
#include "group/group.hpp"
#include "group/node_ports.hpp"
#include "group/old_group_check.hpp"
#include "group/survivor_log.hpp"
#include "net/try.hpp"
#include "node/backend.hpp"
#include "node/settings_data.hpp"
#include "node/state_access.hpp"
#include "orchestrator/local_node.hpp"
#include "settings/group_settings.hpp"
#include "shared/backup_envelope.hpp"

namespace orchestrator {
namespace {

group::Error founding_refusal(std::string text) {
  return consensus::make_error(consensus::Errc::invalid_argument, std::move(text));
}

group::Result<group::GroupOptions> options_of_stopped_node(const Configuration& configuration) {
  const auto folder = group_options(configuration).folder;
  if (folder.empty()) {
    return founding_refusal("this server keeps no log on disk; set RaftEnabled and RaftDataDir, or SQLite3DataFile");
  }
  // The server could not open files that root has made in its directory.
  struct stat found{};
  const bool exists = ::stat(folder.c_str(), &found) == 0 || ::stat(folder.parent_path().c_str(), &found) == 0;
  if (exists && ::geteuid() == 0 && found.st_uid != 0) {
    return founding_refusal(
        fmt::format("{} belongs to user {}; run this command as that user", folder.string(), found.st_uid));
  }
  auto options = named_group_options(configuration, machine_name());
  if (!options) {
    return founding_refusal(options.error().context);
  }
  if (configuration.raft.enabled) {
    options->configured = {.nodes = configuration.raft.nodes, .join = configuration.raft.join};
  }
  return options;
}

// Of a file that is no backup, only the beginning.
group::Result<std::string> read_backup_file(const std::filesystem::path& path) {
  std::error_code code;
  const auto size = std::filesystem::file_size(path, code);
  std::ifstream file(path, std::ios::binary);
  if (code || !file) {
    return founding_refusal(
        fmt::format("{}: {}", path.string(), code ? code.message() : std::generic_category().message(errno)));
  }
  std::string bytes(group::backup_header.size(), '\0');
  file.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  if (bytes == group::backup_header) {
    bytes.resize(size);
    file.seekg(0).read(bytes.data(), static_cast<std::streamsize>(size));
  }
  return bytes;
}

group::Result<std::string> found(const Configuration& configuration, const group::GroupOptions& options,
                                 group::Founding founding) {
  const auto old_state = set_state_aside(configuration, machine_name());
  if (!old_state) {
    return founding_refusal(old_state.error().message());
  }
  std::unique_ptr<state::State> shared_state;
  if (takes_turns(configuration)) {
    auto opened = open_empty_state(configuration, machine_name());
    if (!opened) {
      return founding_refusal(opened.error().message());
    }
    shared_state = std::move(*opened);
  }
  founding.shared_state = shared_state.get();
  const auto founded = group::found_group(options, std::move(founding));
  if (!founded) {
    return founding_refusal(founded.error().message());
  }
  std::string report = fmt::format("{} is now the only voter of the new group {}.\n", options.name, founded->group_id);
  if (!founded->former_log.empty()) {
    report += fmt::format("Its previous log is kept in {}.\n", founded->former_log.string());
  }
  if (!old_state->empty()) {
    report += fmt::format("Its previous state is kept in {}.\n", *old_state);
  }
  report += "A cluster with Durability \"wait\" is not failed over automatically until its master has been read.\n";
  return report +
         (configuration.raft.enabled ? "Start it, then start the other nodes; they join it.\n" : "Start it.\n");
}

group::Result<std::string> found_from_backup(const Configuration& configuration, const std::filesystem::path& file) {
  TRY_ASSIGN(const auto bytes, read_backup_file(file));
  auto backup = group::decode_backup(bytes);
  if (!backup) {
    return founding_refusal(file.string() + " " + backup.error().context);
  }
  TRY_ASSIGN(const auto options, options_of_stopped_node(configuration));
  if (group::has_log(options.folder) || std::filesystem::exists(options.folder / "snapshots")) {
    return founding_refusal(
        fmt::format("{} is not empty. Stop the server and move the directory away, or use refound to keep "
                    "the state that is in it",
                    options.folder.string()));
  }
  group::NodeIdentity original;
  original.group = backup->group;
  original.configuration = backup->manifest.meta.configuration;
  const auto answers = group::ask_old_group(options, original.configuration);
  if (auto blocker = group::restore_blocker(original, options.configured, answers); !blocker.empty()) {
    return founding_refusal(std::move(blocker));
  }
  auto report = found(configuration, options, {std::move(*backup), original.configuration, {}});
  if (report) {
    *report +=
        "API tokens have ended, so create new ones. Browser logins and tokens of release 0.7 that were revoked after "
        "the backup are valid again; orchestrator-client api-tokens lists the tokens.\n";
  }
  return report;
}

group::Result<std::string> found_from_survivor(const Configuration& configuration) {
  if (!configuration.raft.enabled) {
    return founding_refusal("RaftEnabled is not set, so this server has no group");
  }
  TRY_ASSIGN(const auto options, options_of_stopped_node(configuration));
  const auto survivor = group::read_survivor(options);
  if (!survivor) {
    return founding_refusal(survivor.error().context +
                            ". Run refound on a stopped node that has its data, or restore a backup");
  }
  const consensus::Configuration& members = survivor->identity.configuration;
  if (auto blocker = group::refound_blocker(survivor->identity, group::ask_old_group(options, members));
      !blocker.empty()) {
    return founding_refusal(std::move(blocker));
  }
  TRY_ASSIGN(auto backup, group::decode_backup(survivor->backup));
  group::Founding founding{std::move(backup), members, {}};
  for (const consensus::Member& member : members.members()) {
    founding.former_addresses.push_back(member.address);
  }
  auto report = found(configuration, options, std::move(founding));
  if (report && !survivor->damage.empty()) {
    *report += fmt::format("Warning: the log was damaged, so recent changes may be missing: {}\n", survivor->damage);
  }
  return report;
}

NodeResult<std::string> with_node_error(const group::Result<std::string>& report) {
  if (!report) return NodeError{NodeErrc::invalid_argument, report.error().context};
  return *report;
}

}  // namespace

NodeResult<std::string> restore_backup(const Settings& settings, const std::filesystem::path& backup) {
  return with_node_error(found_from_backup(SettingsData::of(settings).configuration, backup));
}

NodeResult<std::string> refound_group(const Settings& settings) {
  return with_node_error(found_from_survivor(SettingsData::of(settings).configuration));
}

}  // namespace orchestrator
