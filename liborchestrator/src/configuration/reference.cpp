// Writes the table of keys as Markdown.
#include "configuration/reference.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>
#include <vector>

#include "configuration/entry_keys.hpp"
#include "configuration/key.hpp"

namespace orchestrator {
namespace {

constexpr std::string_view introduction = R"(# Configuration

<!-- ./dev docs generates this page from liborchestrator/src/configuration. -->

A node reads one JSON object of at most 1 MiB from the file in `-config FILE` or `ORCHESTRATOR_CONFIG_FILE`. Without
either, it reads those of `/etc/orchestrator.conf.json`, `conf/orchestrator.conf.json` and `orchestrator.conf.json` that
exist; a later file overrides an earlier one. Most deployments need only the keys that
[`orchestrator setup`](../how-to/protect.md) writes.

- The general keys are not case-sensitive, but those that exist only in [entries](#entries-of-clusters) are.
- An unknown key is a warning, and an invalid value is an error. `null` selects the default. If a key is repeated, the
  last value counts.
- A key that does not begin with a letter, such as `"#"`, or that contains *comment*, is a comment.
- A secret can be `${NAME}`, an environment variable, or `${file:/path}`, a file's content without its final line break.
  Unless the key needs a restart, the file is read again every second.
- A credentials file is a MySQL option file. Its `user` and `password` in `[client]` or `[client-mariadb]` override the configuration.
- Files are UTF-8, or UTF-16 with a byte order mark. A secret in the configuration file must be valid UTF-8; `${file:/path}` keeps other bytes.
- Regular expressions have the RE2 syntax, and match anywhere in the text unless anchored.
- A reload, by SIGHUP or `orchestrator-client reload`, gives the same values as a restart, so a removed key returns to
  its default. After an error, nothing changes. **Keys marked † need a restart.**
- A reload also reads the credentials files again, and the TLS files for the database servers and Consul. The
  connections to them are reopened.
)";

std::string escape_cell(std::string_view text) {
  std::string cell;
  for (const char c : text) {
    if (c == '|') cell += '\\';
    cell += c;
  }
  return cell;
}

std::string type_of(const Key& key) {
  const bool number = key.field.type == "integer" || key.field.type == "number" || key.field.type == "port";
  const bool bounded = number && key.limits.max < key.field.limits.max;
  if (bounded) return fmt::format("{} {}…{}", key.field.type, key.limits.min, key.limits.max);
  if (number && key.limits.min != 0 && key.field.type != "port")
    return fmt::format("{} ≥ {}", key.field.type, key.limits.min);
  return std::string(key.field.type);
}

// The cells that follow the key's name.
std::string cells_of(const Key& key) {
  static const Configuration defaults;
  std::string value;
  key.field.print(defaults, value);
  return fmt::format("{} | `{}` | {}", escape_cell(type_of(key)), escape_cell(value), escape_cell(key.meaning));
}

// Consecutive keys that differ only in their names share a row.
std::string general_rows(const Section& section) {
  std::vector<std::pair<std::string, std::string>> rows;
  for (const Key& key : section.keys) {
    if (key.effect == Effect::none) continue;
    const auto name = fmt::format("{}{}", key.name, key.reload == Reload::restart ? "†" : "");
    if (auto cells = cells_of(key); rows.empty() || rows.back().second != cells) {
      rows.emplace_back(name, std::move(cells));
    } else {
      rows.back().first += ", " + name;
    }
  }
  std::string text;
  for (const auto& [names, cells] : rows) text += fmt::format("| {} | {} |\n", names, cells);
  return text;
}

std::string entry_section(std::string_view list, EntryKeys keys, std::string_view rule) {
  auto text = fmt::format("\n### Entries of {}\n\n| Key | Values | Meaning |\n|---|---|---|\n", list);
  for (const auto& key : keys.own) text += fmt::format("| {} | {} | {} |\n", key.name, key.values, key.meaning);
  return text + fmt::format("\nAn entry can also override these general keys: `{}`.\n\n{} Any other key is an error.\n",
                            fmt::join(keys.general, "`, `"), rule);
}

}  // namespace

std::string configuration_reference() {
  std::string page(introduction);
  std::vector<std::string_view> without_effect;
  for (const Section& section : configuration_sections()) {
    for (const Key& key : section.keys) {
      if (key.effect == Effect::none) without_effect.push_back(key.name);
    }
    if (const auto rows = general_rows(section); !rows.empty()) {
      page += fmt::format("\n## {}\n\n| Key | Type | Default | Meaning |\n|---|---|---|---|\n{}", section.title, rows);
    }
    if (section.title == key_table::entries_section().title) {
      page += entry_section("Clusters", keys_of_cluster_entry(),
                            "Here, `ReasonableReplicationLagSeconds` affects only the cluster's health.");
      page += entry_section("Servers", keys_of_server_entry(), "A user needs its password in the same entry.");
    }
  }
  return page + fmt::format(
                    "\n## Keys without effect\n\nThese keys of the Go program are accepted, and listed in the log at "
                    "startup: `{}`.\n\nThese older keys are ignored with a warning: `{}`.\n",
                    fmt::join(without_effect, "`, `"), fmt::join(deprecated_keys(), "`, `"));
}

}  // namespace orchestrator
