// Sources: MySQL Reference Manual, "CHANGE REPLICATION FILTER Statement"; MariaDB Knowledge Base, "Replication
// Filters".
#include "control/channel_filters.hpp"

#include <boost/algorithm/string.hpp>

#include "core/message_text.hpp"

namespace topology::mysql {

namespace {

using Filter = std::pair<std::string, std::string>;  // the name of an option, and its list

// The filters of GTID domains are options of CHANGE MASTER.
std::vector<Filter> parse_filters(std::string_view filters) {
  std::vector<std::string> parts;
  boost::iter_split(parts, filters, boost::first_finder("; "));
  std::vector<Filter> parsed;
  for (const auto& part : parts) {
    const auto equals = part.find('=');
    if (part.starts_with("replicate_") && equals != std::string::npos) {
      parsed.emplace_back(part.substr(0, equals), part.substr(equals + 1));
    }
  }
  return parsed;
}

std::string mysql_filter(const Filter& filter) {
  const auto& [name, list] = filter;
  std::vector<std::string> entries;
  boost::split(entries, list, boost::is_any_of(","));
  for (auto& entry : entries) {
    const auto dot = name.ends_with("_table") ? entry.find('.') : std::string::npos;
    entry = name.starts_with("replicate_wild_") ? mysql::quoted(entry)
            : dot == std::string::npos ? identifier(entry)
                                       : identifier(entry.substr(0, dot)) + "." + identifier(entry.substr(dot + 1));
  }
  return format("{} = ({})", boost::to_upper_copy(name), join(entries, ", "));
}

bool can_set(const ServerVersion& version, const std::string& name) {
  if (name == "replicate_rewrite_db") {
    return version.is_mariadb() && version.number >= VersionNumber{10, 11, 0};
  }
  const bool is_word = name.find_first_not_of("abcdefghijklmnopqrstuvwxyz_") == std::string::npos;
  return is_word && name != "replicate_events_marked_for_skip" && (version.is_mariadb() || version.number.major >= 8);
}

}  // namespace

std::string immovable_filter(const ServerVersion& version, std::string_view filters) {
  for (const auto& [name, list] : parse_filters(filters)) {
    if (!can_set(version, name)) {
      return name;
    }
  }
  return {};
}

ControlStatements filter_statements(const ServerVersion& version, const std::string& channel,
                                    std::string_view filters) {
  ControlStatements statements;
  for (const auto& filter : parse_filters(filters)) {
    if (can_set(version, filter.first)) {
      statements.push_back(
          {.text = version.is_mariadb()
                       ? format("SET GLOBAL {} = {}", filter.first, mysql::quoted(filter.second))
                       : format("CHANGE REPLICATION FILTER {}{}", mysql_filter(filter), mysql_channel(channel)),
           .need = Need::replication_threads});
    }
  }
  if (version.is_mariadb() && !statements.empty()) {
    const std::string select = "SET SESSION default_master_connection = ";
    statements.insert(statements.begin(), {.text = select + mysql::quoted(channel), .purpose = Purpose::prepare});
    statements.push_back({.text = select + "''", .purpose = Purpose::restore});
  }
  return statements;
}

}  // namespace topology::mysql
