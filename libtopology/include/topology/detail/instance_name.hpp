// Compares the names that people, configurations and servers give one instance.
#pragma once

#include <string>
#include <string_view>

#include "topology/instance_key.hpp"

namespace topology {

// The host in the one spelling that stands for all of them: letters in lower case, no dot at the end, an IP address in
// its shortest form, and an IPv4 address for one that is mapped into IPv6. For comparing, not for showing.
[[nodiscard]] std::string plain_host(std::string_view host);
[[nodiscard]] InstanceKey plain_name(const InstanceKey& key);

// How well a text fits the name of a host, whatever their spelling. Better matches are greater.
enum class HostMatch {
  none,
  part,            // the text is somewhere in the name
  leading_labels,  // "db1" or "db1.north" for db1.north.example, not for db10.north.example
  whole,
};

// An IP address fits only itself: 10.0.0.1 does not mean 10.0.0.12.
[[nodiscard]] HostMatch match_host(std::string_view host, std::string_view text);

}  // namespace topology
