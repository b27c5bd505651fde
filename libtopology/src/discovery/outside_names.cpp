// The way in which a replica names its source shows what works in its cluster (docs/develop/decisions/0003).
#include "discovery/outside_names.hpp"

#include <algorithm>
#include <tuple>

#include "topology/detail/instance_name.hpp"

namespace topology {
namespace {

// The limit was raised by MySQL WL#12571 and MariaDB MDEV-24312.
std::size_t longest_source_name(const ServerVersion& version) {
  const auto number = std::tuple(version.number.major, version.number.minor, version.number.patch);
  return number < (version.is_mariadb() ? decltype(number)(10, 6, 0) : decltype(number)(8, 0, 17)) ? 60 : 255;
}

std::string last_label(const std::string& hostname) {
  const auto plain = plain_host(hostname);
  return plain.substr(plain.rfind('.') + 1);
}

// The resolver's own completion may come from /etc/hosts, as "db1.localdomain" does, so it must resemble a name in use.
std::string choose_full_name(const Instance& instance, const NameEvidence& evidence) {
  auto names = evidence.synonyms;
  std::erase_if(names, [&](const std::string& name) { return !completes(name, instance.key); });
  if (!names.empty()) {
    return std::ranges::min(names, {}, [&](const std::string& name) {
      return std::tuple(plain_host(name) != plain_host(instance.report_host),
                        evidence.before == nullptr || name != evidence.before->full_hostname, name);
    });
  }
  const auto source = instance.master_key().hostname;
  const auto& canonical = evidence.canonical_name;
  const bool is_alike = !is_short_name(source) && last_label(source) == last_label(canonical);
  return is_alike && completes(canonical, instance.key) ? canonical : "";
}

}  // namespace

bool is_short_name(const std::string& hostname) {
  return hostname.find_first_of(".:") == std::string::npos;
}

bool completes(const std::string& name, const InstanceKey& key) {
  return match_host(name, key.hostname) == HostMatch::leading_labels;
}

OutsideNames choose_outside_names(const Instance& instance, const NameEvidence& evidence) {
  OutsideNames names{.full = choose_full_name(instance, evidence)};
  const auto* const channel = instance.primary_channel();
  const auto source = instance.master_key().reattached().hostname;
  // A master has no source to go by, and keeps the choice that was made while it had one.
  const auto earlier = evidence.before == nullptr ? "" : evidence.before->source_hostname;
  const bool uses_addresses =
      channel != nullptr ? is_ip_address(source) : evidence.is_named_by_address || is_ip_address(earlier);
  const bool verifies_short_names = channel != nullptr
                                        ? is_short_name(source) && channel->tls.verify_server_certificate == true
                                        : earlier == instance.key.hostname;
  if (verifies_short_names) {
    names.source = instance.key.hostname;
  } else if (uses_addresses && is_short_name(instance.key.hostname) &&
             std::ranges::count(evidence.synonyms, evidence.address) > 0) {
    names.source = evidence.address;
  } else if (names.full.size() <= longest_source_name(instance.version)) {
    names.source = names.full;
  }
  return names;
}

}  // namespace topology
