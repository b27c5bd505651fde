// The legacy JSON forms of keys, coordinates and clusters.
#include "views/key_json.hpp"

#include "wire/write.hpp"

namespace orchestrator::api {

std::string key_json(const topology::InstanceKey& key) {
  return wire::json_of(key);
}

void write_key(JsonWriter& out, const topology::InstanceKey& key) {
  wire::write(out, key);
}

void write_optional_key(JsonWriter& out, const topology::InstanceKey& key) {
  if (key == topology::InstanceKey{}) {
    out.null();
  } else {
    write_key(out, key);
  }
}

void write_keys(JsonWriter& out, const std::vector<topology::InstanceKey>& keys) {
  wire::write(out, keys);
}

void write_coordinates(JsonWriter& out, const topology::BinlogCoordinates& coordinates) {
  out.begin_object().key("LogFile").text(coordinates.file).key("LogPos").number(coordinates.position);
  out.key("Type").number(static_cast<int>(coordinates.type)).end_object();
}

void write_cluster_info(JsonWriter& out, const topology::ClusterInfo& info) {
  wire::write(out, info);
}

}  // namespace orchestrator::api
