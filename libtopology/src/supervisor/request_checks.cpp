// What only a supervisor knows about a request: maintenance, the fence list and the rules for promotion.
#include "engine/operation.hpp"
#include "supervisor/planned_operations.hpp"
#include "supervisor/rejoin_options.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using operations::refusal;

namespace {

// The rows that change where a replica replicates from.
bool moves_replicas(const operations::OperationRow& row) {
  return row.answer == operations::Answer::moved || row.scope == operations::Scope::replicas;
}

// The successor of a takeover is bound to the master's place like that of a failover.
void veto_other_places(recovery::Contender& contender, const InstanceAttributes& master,
                       const recovery::ChoicePolicy& policy) {
  const auto& own = contender.instance->attributes;
  if (policy.prevent_cross_region && !master.region.empty() && own.region != master.region) {
    contender.veto = format("it is not in region {}, and PreventCrossRegionMasterFailover is on", master.region);
  } else if (policy.prevent_cross_data_center && !master.data_center.empty() && own.data_center != master.data_center) {
    contender.veto =
        format("it is not in data center {}, and PreventCrossDataCenterMasterFailover is on", master.data_center);
  }
}

// A former master is copied from its successor, and a replica from its source.
Result<void> choose_donor(operations::Request& request, const Topology& topology, const DeposedMaster* deposed) {
  const auto index = topology.find(request.instance);
  if (deposed != nullptr && deposed->is_replaced && !deposed->is_settled) {
    auto rejoin = rejoin_request(topology, *deposed);
    request.destination = request.destination.value_or(rejoin.new_master);
    request.tls = std::move(rejoin.tls);
  } else if (!index || !topology.node(*index).master || topology.node(*index).is_co_master) {
    if (!request.force || !request.destination) {
      return refusal("{} is neither a replica nor a former master; name the donor with -d and add --force",
                     request.instance);
    }
  } else if (!request.destination) {
    request.destination = topology.node(*topology.node(*index).master).key();
  }
  request.siblings.clear();
  if (const auto donor = topology.find(*request.destination)) {
    for (const auto replica : topology.node(*donor).replicas) {
      request.siblings.push_back(topology.node(replica).key());
    }
  }
  return {};
}

}  // namespace

asio::awaitable<Result<void>> PlannedOperations::check(operations::Request& request, operations::Options& options) {
  const auto* const row = operations::find_operation(request.operation);
  if (row == nullptr) {
    co_return refusal("there is no operation '{}'", request.operation);
  }
  const auto view = tools_.parts.view();
  if (const auto* maintenance = maintenance_of(*view.annotations, request.instance, view.now);
      maintenance != nullptr && moves_replicas(*row) && !request.force) {
    co_return refusal("{} is in maintenance by {}: {}; use end-maintenance or --force", request.instance,
                      maintenance->owner, maintenance->reason);
  }
  if (const auto master = tools_.parts.discovery.observation(request.instance);
      row->kind == operations::Kind::takeover && master && master->instance) {
    options.describe = [this, instance = master->instance](recovery::Contender& contender) {
      renew(contender, tools_);
      veto_other_places(contender, instance->attributes, tools_.policy.choice);
    };
  }
  const bool opens = row->name == "set-writeable" && !request.force;
  if (row->kind != operations::Kind::rejoin && row->kind != operations::Kind::rebuild && !opens) {
    co_return Result<void>();
  }
  const auto masters = co_await tools_.parts.store.ask(read_deposed_masters);
  if (!masters) {
    co_return masters.error();
  }
  const auto found = std::ranges::find(*masters, request.instance, &DeposedMaster::key);
  if (row->kind == operations::Kind::rebuild) {
    co_return choose_donor(request, *view.topology, found == masters->end() ? nullptr : &*found);
  }
  if (opens) {
    const bool is_fenced = found != masters->end() && !found->is_settled;
    const auto successor = is_fenced ? tools_.parts.discovery.observation(found->successor) : nullptr;
    if (!is_fenced || (successor && successor->instance && successor->instance->read_only)) {
      co_return Result<void>();
    }
    co_return refusal("{} is fenced because {} is the master; use rejoin, or --force to have two writable masters",
                      request.instance, found->successor);
  }
  if (found == masters->end() || (!found->is_replaced && found->is_settled)) {
    co_return refusal("no recovery that is on record has replaced {}, or it is a master again", request.instance);
  }
  if (request.accept_data_loss) {
    co_return refusal("a server cannot rejoin with transactions that its master lacks; nothing was done");
  }
  auto rejoin = rejoin_request(*view.topology, *found);
  request.destination = rejoin.new_master;
  request.siblings = std::move(rejoin.siblings);
  request.tls = std::move(rejoin.tls);
  if (!request.force) {
    options.connect_options = expecting(options, found->identities()).connect_options;
  }
  co_return Result<void>();
}

}  // namespace topology::supervisor
