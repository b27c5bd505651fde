// How the group of one site reaches a cluster in the group of the other.
#pragma once

#include <boost/describe/class.hpp>
#include <string>

namespace orchestrator {

// Its JSON is the invitation that pairing exchanges, and the link that the supervisor stores.
struct SiteLink {
  std::string urls{};
  std::string authority{};  // PEM; "" for the system's authorities
  std::string token{};
  std::string cluster{};
};
BOOST_DESCRIBE_STRUCT(SiteLink, (), (urls, authority, token, cluster))

}  // namespace orchestrator
