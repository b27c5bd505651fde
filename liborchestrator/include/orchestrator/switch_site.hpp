// Moves the writes from a cluster to its standby.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/control.hpp"

namespace orchestrator {

struct SwitchSiteOptions {
  SwitchSiteOptions() = default;

  // By which the old primary reaches the new one, as "host:port". The default is the standby's present master.
  std::string source;
  bool dry_run = false;
  std::vector<std::string> allow;  // refusals of closing the primary, such as "version"; see topology/refusal.hpp
};

struct SwitchSiteReport {
  topology::InstanceKey master{};    // that takes writes now, or would
  std::vector<std::string> steps{};  // for people; none if the site had been changed already
  std::vector<std::string> warnings{};
  std::string verdict{};  // why no transaction was lost; "" in a dry run
};

// Checks that the standby can take over, closes the primary, and promotes the standby. No transaction is lost, and the
// old primary becomes the standby. The two Controls may be the same object, and must exist until the call has ended.
//
// If the promotion fails, the primary is promoted again, unless the standby may take writes. After any error the call
// can be repeated, and continues where it has stopped.
//
// Errors: those of Control::run(). With `failed` and `outcome_unknown`, the message says which site takes writes.
[[nodiscard]] Control::Pending<SwitchSiteReport> switch_site(Control& primary_group, std::string primary,
                                                             Control& standby_group, std::string standby,
                                                             SwitchSiteOptions options);

}  // namespace orchestrator
