// The contents that the copies of a MySQL GTID set share.
#pragma once

#include <mutex>
#include <string>

#include "topology/mysql_gtid_set.hpp"

namespace topology {

struct MysqlGtidSet::Contents {
  Sources sources;
  // Copies may be printed by several threads at once.
  std::once_flag is_printed{};
  std::string text{};
};

}  // namespace topology
