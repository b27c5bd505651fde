// Names, GTIDs and coordinates as the simulated servers show and read them.
#pragma once

#include <string_view>

#include "world/server.hpp"

namespace orchestrator::simulation {

// Outside single quotes; the parts have no blanks at their ends, and none is empty.
[[nodiscard]] std::vector<std::string_view> split(std::string_view text, char separator);
// The texts in single quotes.
[[nodiscard]] std::vector<std::string_view> literals(std::string_view text);
[[nodiscard]] inline bool has(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}
// What follows the first occurrence of the part; "" without one.
[[nodiscard]] std::string_view after(std::string_view text, std::string_view part);
// Of the number at the start of the text; 0 without one.
[[nodiscard]] std::int64_t leading_number(std::string_view text);
[[nodiscard]] Time leading_seconds(std::string_view text);

// "db1", "node1".
[[nodiscard]] std::string name_of(Host host);
// The range is reserved for documentation (RFC 5737).
[[nodiscard]] std::string address_of(Host server);
[[nodiscard]] std::string full_name_of(Host server);
// Takes either name, or the address.
[[nodiscard]] Host server_at(std::string_view name);
[[nodiscard]] std::string uuid_of(Host server);

[[nodiscard]] std::string mysql_gtids(const Gtids& last, const Gtids& first = {1, 1, 1, 1, 1});
[[nodiscard]] std::string mariadb_gtid(const Transaction& transaction);
[[nodiscard]] std::string mariadb_gtids(const Gtids& last);
// Whether a set in either vendor's form has the transaction, or a later one that implies it.
[[nodiscard]] bool covers(Vendor vendor, std::string_view set, const Transaction& transaction);
// The last transaction of each element of such a set.
[[nodiscard]] std::vector<Transaction> parse_gtids(Vendor vendor, std::string_view set);

[[nodiscard]] std::string file_name(std::size_t file);
[[nodiscard]] std::size_t offset_after(std::size_t transactions);
[[nodiscard]] Coordinates coordinates_after(const Server& server, std::size_t log_size);

}  // namespace orchestrator::simulation
