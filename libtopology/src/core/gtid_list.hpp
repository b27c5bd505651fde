// Lists the GTIDs of a MariaDB position, by domain, then server id.
#pragma once

#include <charconv>
#include <vector>

#include "topology/mariadb_gtid.hpp"

namespace topology {

// MariadbGtidPosition shows its GTIDs only as text, in a form that it guarantees.
[[nodiscard]] inline std::vector<MariadbGtid> gtids_of(const MariadbGtidPosition& position) {
  const auto text = position.to_string();
  std::vector<MariadbGtid> result;
  const auto* next = text.data();
  const auto* const end = next + text.size();
  const auto read = [&next, end](auto& number) {
    next = std::from_chars(next, end, number).ptr;
    next += next == end ? 0 : 1;
  };
  while (next != end) {
    auto& gtid = result.emplace_back();
    read(gtid.domain);
    read(gtid.server_id);
    read(gtid.sequence);
  }
  return result;
}

}  // namespace topology
