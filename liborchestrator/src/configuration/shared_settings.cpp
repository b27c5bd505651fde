// The digests are compared between releases, so their form must not change.
#include "configuration/shared_settings.hpp"

#include <fmt/format.h>

#include <boost/crc.hpp>
#include <boost/json.hpp>

#include "configuration/key.hpp"
#include "net/json.hpp"

namespace orchestrator {
namespace {

namespace json = boost::json;

bool may_differ(std::string_view key) {
  return key.ends_with("File") || key.ends_with("Directory") || key == "ConsulAddress" || key == "EtcdAddresses" ||
         key == "ZkAddress" || key == "KubernetesAddress";
}

void leave_shared_part(std::string_view key, json::value& value) {
  if (may_differ(key)) {
    value = value != "" && value != json::array();
  } else if (value.is_array()) {
    for (auto& each : value.get_array()) leave_shared_part(key, each);
  } else if (value.is_object()) {
    if (key == "Clusters") value.get_object().stable_erase("Protect");  // it is compared as the filters that it adds
    for (auto& member : value.get_object()) leave_shared_part(member.key(), member.value());
  } else if (auto* const text = value.if_string(); text != nullptr && key.ends_with("Processes")) {
    text->resize(std::min(text->size(), text->find_first_of(" \t\n=")));
  }
}

}  // namespace

SettingDigests shared_settings(const Configuration& configuration) {
  SettingDigests digests;
  for (const auto& sections :
       {key_table::topology_sections(), key_table::recovery_sections(), key_table::integration_sections()}) {
    for (const auto& section : sections) {
      for (const auto& key :
           section.title == "Raft" || section.title == "Graphite" ? std::span<const Key>() : section.keys) {
        if (key.effect == Effect::none || !key.synonym_of.empty() || key.name == "DiscoverySeeds" ||
            key.name.ends_with("ConfigFile"))
          continue;
        std::string text;
        key.field.print(configuration, text);
        auto value = net::parse_json(text, {.allow_invalid_utf8 = true}).value();
        leave_shared_part(key.name, value);
        text = json::serialize(value);
        boost::crc_32_type sum;
        sum.process_bytes(text.data(), text.size());
        digests.emplace(key.name, fmt::format("{:08x}", sum.checksum()));
      }
    }
  }
  return digests;
}

}  // namespace orchestrator
