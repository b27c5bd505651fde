// Finds the master of the site from which a cluster replicates.
#pragma once

#include "core/site_pair.hpp"
#include "operations/sites/site_server.hpp"

namespace topology::operations {

// The cluster of the operation, as far as the other site can see it.
struct OwnSite {
  std::vector<const Instance*> members{};      // by their last probes
  std::vector<SiteServer::Replica> readers{};  // that are connected to a member now, and are no members
  bool allows_named_channels = true;           // on every member that answers
};

struct OtherSite {
  std::vector<SiteServer> path{};  // from the source upward; never empty
  std::string doubt{};             // why the last of them may not be the site's master; "" if it is
  // By which that master replicates from this cluster, as it does once its site is a standby.
  std::optional<ReplicationChannel> reverse_channel{};

  [[nodiscard]] const SiteServer& source() const { return path.front(); }
  [[nodiscard]] const SiteServer& master() const { return path.back(); }
  [[nodiscard]] bool has_one_of(std::span<const ServerIdentity> servers) const;
};

[[nodiscard]] boost::asio::awaitable<OwnSite> read_own_site(const Operation& operation, const Server& master);
// Errors: those of reading the source itself.
[[nodiscard]] boost::asio::awaitable<Result<OtherSite>> read_other_site(const Operation& operation, const OwnSite& own,
                                                                        InstanceKey source);

// A standby as its own group has read it. It has SiteState::reading.
[[nodiscard]] OtherSite as_other_site(const SiteState& standby);

// The servers of the path, and their replicas outside this cluster, that can be read.
[[nodiscard]] boost::asio::awaitable<std::vector<InstanceKey>> list_site(const Operation& operation, const OwnSite& own,
                                                                         const OtherSite& other);
// For a cluster that is not paired: the only standby that is connected to it.
[[nodiscard]] boost::asio::awaitable<std::optional<InstanceKey>> find_own_standby(const Operation& operation,
                                                                                  const OwnSite& own);

}  // namespace topology::operations
