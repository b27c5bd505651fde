// Pairs a cluster with its standby, and moves the writes there.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/control.hpp"

namespace orchestrator {

struct SwitchSiteOptions {
  // By which the old primary reaches the new one, as "host:port". The default is the address that was given last,
  // or else the standby's present master.
  std::string source{};
  bool dry_run = false;
  std::vector<std::string> allow{};  // refusals of closing the primary, such as "version"; see topology/refusal.hpp
  std::string id{};                  // see Control
  Control::OnStep on_step{};
};

struct SwitchSiteReport {
  topology::InstanceKey master{};    // that takes writes now, or would
  std::vector<std::string> steps{};  // for people; none if the site had been changed already
  std::vector<std::string> warnings{};
  std::string verdict{};  // why no transaction was lost; "" in a dry run
};

// Gives each group the other's addresses and certificate authority, and a token for its cluster. Both store them. It
// needs the role admin in both groups, and each group must reach the other. `source` is as in SwitchSiteOptions.
// The Controls must exist until the call has ended. Errors: not_found, refused.
[[nodiscard]] Control::Pending<void> pair_sites(Control& primary_group, std::string primary, Control& standby_group,
                                                std::string standby, std::string source = {});

// Control::switch_site(), after pair_sites() if the two are not paired yet. The two Controls may be the same object.
// Errors: those of both calls. With `failed`, the message says which site takes writes.
[[nodiscard]] Control::Pending<SwitchSiteReport> switch_site(Control& primary_group, std::string primary,
                                                             Control& standby_group, std::string standby,
                                                             SwitchSiteOptions options);

}  // namespace orchestrator
