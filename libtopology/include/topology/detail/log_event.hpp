// An event of a binary log or relay log, as SHOW BINLOG EVENTS lists it.
#pragma once

#include <cstdint>
#include <string>

#include "topology/binlog_coordinates.hpp"

namespace topology::mysql {

struct LogEvent {
  std::uint64_t position = 0;
  std::uint64_t end = 0;  // in a relay log: the end in the source's binary log
  std::uint32_t server_id = 0;
  std::string type;
  std::string info;
};

struct LogRange {
  BinlogCoordinates from;  // its type says which log
  std::string channel;     // of a relay log
  std::size_t events = 0;
};

}  // namespace topology::mysql
