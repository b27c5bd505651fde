// Reads only the forms that orchestrator writes.
#include "world/text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <cmath>

namespace orchestrator::simulation {

std::vector<std::string_view> split(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    auto end = text.find(separator);
    while (end != std::string_view::npos && has(text.substr(0, end), "'") &&
           std::ranges::count(text.substr(0, end), '\'') % 2 == 1) {
      end = text.find(separator, end + 1);
    }
    const auto part = text.substr(0, end);
    if (const auto first = part.find_first_not_of(" \n"); first != std::string_view::npos) {
      parts.push_back(part.substr(first, part.find_last_not_of(" \n") + 1 - first));
    }
    text.remove_prefix(std::min(part.size() + 1, text.size()));
  }
  return parts;
}

std::vector<std::string_view> literals(std::string_view text) {
  std::vector<std::string_view> found;
  for (text = after(text, "'"); !text.empty(); text = after(after(text, "'"), "'")) {
    found.push_back(text.substr(0, text.find('\'')));
  }
  return found;
}

std::string_view after(std::string_view text, std::string_view part) {
  const auto at = text.find(part);
  return at == std::string_view::npos ? std::string_view() : text.substr(at + part.size());
}

std::int64_t leading_number(std::string_view text) {
  std::int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

Time leading_seconds(std::string_view text) {
  return Time(std::llround(1000 * std::stod(std::string(text))));
}

std::string name_of(Host host) {
  return host < first_node ? fmt::format("db{}", host + 1) : fmt::format("node{}", host - first_node + 1);
}

std::string address_of(Host server) {
  return "192.0.2." + std::to_string(server + 1);
}

std::string full_name_of(Host server) {
  return name_of(server) + ".example.test";
}

Host server_at(std::string_view name) {
  return static_cast<Host>(leading_number(after(name, has(name, "db") ? "db" : "192.0.2.")) - 1);
}

std::string uuid_of(Host server) {
  return "00000000-0000-0000-0000-00000000000" + std::to_string(server + 1);
}

std::string mysql_gtids(const Gtids& last, const Gtids& first) {
  std::vector<std::string> parts;
  for (Host origin = 0; origin < last.size(); ++origin) {
    if (last[origin] > 0) parts.push_back(fmt::format("{}:{}-{}", uuid_of(origin), first[origin], last[origin]));
  }
  return fmt::format("{}", fmt::join(parts, ","));
}

std::string mariadb_gtid(const Transaction& transaction) {
  return transaction.sequence == 0 ? "" : fmt::format("0-{}-{}", transaction.origin + 1, transaction.sequence);
}

std::string mariadb_gtids(const Gtids& last) {
  std::vector<std::string> parts;
  for (Host origin = 0; origin < last.size(); ++origin) {
    if (last[origin] > 0) parts.push_back(mariadb_gtid({origin, last[origin]}));
  }
  return fmt::format("{}", fmt::join(parts, ","));
}

std::vector<Transaction> parse_gtids(Vendor vendor, std::string_view set) {
  std::vector<Transaction> found;
  for (const auto part : split(set, ',')) {
    const auto origin = vendor == Vendor::mariadb ? after(part, "-") : part.substr(part.find(':') - 1);
    found.push_back(
        {static_cast<Host>(leading_number(origin) - 1), leading_number(part.substr(part.find_last_of(":-") + 1))});
  }
  return found;
}

bool covers(Vendor vendor, std::string_view set, const Transaction& transaction) {
  return std::ranges::any_of(parse_gtids(vendor, set), [&](const Transaction& last) {
    return last.sequence >= transaction.sequence && (vendor == Vendor::mariadb || last.origin == transaction.origin);
  });
}

std::string file_name(std::size_t file) {
  return file == 0 ? "" : fmt::format("log.{:06}", file);
}

std::size_t offset_after(std::size_t transactions) {
  return 200 + 100 * transactions;
}

Coordinates coordinates_after(const Server& server, std::size_t log_size) {
  auto file = server.file_starts.size();
  while (server.file_starts[file - 1] > log_size) --file;
  return {file, offset_after(log_size - server.file_starts[file - 1])};
}

}  // namespace orchestrator::simulation
