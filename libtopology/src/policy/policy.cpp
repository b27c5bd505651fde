// The default policy.
#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

SupervisorPolicy::SupervisorPolicy(std::shared_ptr<const mysql::ProbeSettings> settings) : probe(std::move(settings)) {
  analysis.include_downtimed = true;
  analysis.recovers_master = analysis.recovers_intermediate_master = [](const Cluster&) { return true; };
  recovery.connect_options = operations.connect_options = [account = probe](const InstanceKey& key) {
    auto options = account->connect_options(key);
    options.program_name = "orchestrator-recovery";
    return options;
  };
  recovery.connect_timeout = operations.connect_timeout = probe->connect_timeout;
}

}  // namespace topology::supervisor
