// What each of two sites stores about the other, and what their leaders tell each other.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "topology/server_identity.hpp"
#include "topology/topology.hpp"
#include "topology/transaction_set.hpp"

namespace topology {

// A site as its own leader sees it.
struct SiteState {
  // A new reading of the master, for a site that may be unable to reach that server.
  struct Master {
    std::string version{};
    ServerIdentity identity{};
    TransactionSet executed{};  // these three are as in SiteServer
    TransactionSet received{};
    TransactionSet purged{};
    bool has_gtids = false;
    bool offers_tls = false;
    std::string channel_error{};
  };

  ClusterId cluster{};
  std::string alias{};
  ClusterId partner{};  // the cluster that it is paired with
  bool reaches_partner = false;
  InstanceKey master{};
  std::vector<ServerIdentity> members{};
  bool is_available = false;  // its master answers, and no recovery is running
  bool takes_writes = false;
  bool is_in_doubt = false;  // the data of its master
  bool is_standby = false;
  bool is_promoting = false;
  std::uint64_t promotions = 0;  // see SitePair
  bool is_drill = false;
  InstanceKey source{};  // these three are about a standby's channel
  bool is_replicating = false;
  std::optional<std::chrono::seconds> lag{};
  std::optional<Master> reading{};
};

// A paired cluster that is a standby replicates from the other site, and from no third one.
struct SitePair {
  // The journal of a change of site. The states of the two sites show how far it has come.
  struct Change {
    std::string id{};
    std::string requested_by{};
    std::uint64_t promotions = 0;  // of this site, when the change began

    friend bool operator==(const Change&, const Change&) = default;
  };

  ClusterId cluster{};
  std::string link{};     // for SitePort; it contains a secret. "" if this supervisor manages both clusters
  InstanceKey address{};  // from which this site replicates as a standby; none if that was the master's own name
  std::string alias{};    // these three are from the other site's last answer
  InstanceKey master{};
  std::vector<ServerIdentity> members{};

  std::uint64_t promotions = 0;  // of this site
  bool is_drill = false;         // the last of them was made with --allow second-writer
  // The other site's count when either site was last a standby. A higher count means that it has replaced this site.
  std::uint64_t other_promotions = 0;
  std::optional<Change> change{};

  [[nodiscard]] bool is_replaced_by(const SiteState& other) const noexcept {
    return !other.is_standby && !other.is_drill && other.promotions > other_promotions;
  }
  friend bool operator==(const SitePair&, const SitePair&) = default;
};

// The outcome of the latest question to the other site.
struct SiteAnswer {
  std::chrono::system_clock::time_point asked_at{};
  Result<SiteState> state = make_error(Errc::busy, "it has not been asked yet");
  bool was_reached = false;  // even if it is not paired with this cluster
};
using SiteAnswers = std::map<ClusterId, SiteAnswer>;

}  // namespace topology
