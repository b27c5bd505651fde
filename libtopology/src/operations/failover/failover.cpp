// Answers the questions that several phases of a failover ask.
#include "operations/failover/failover.hpp"

#include <algorithm>
#include <array>

#include "engine/write_terms.hpp"
#include "recovery/assessment.hpp"
#include "recovery/doubt.hpp"
#include "recovery/durability_proof.hpp"
#include "recovery/following.hpp"
#include "recovery/master_history.hpp"
#include "recovery/transactions.hpp"

namespace topology::recovery {

bool Failover::has_stored_writer() const {
  const auto term = term_of(context.engine, context.engine.server(lost.key));
  return term && std::ranges::count(interrupted.promoted, term->writer) > 0;
}

void Failover::record_relay_logs() {
  std::vector<const ServerState*> states;
  for (const auto& replica : replicas.all()) {
    if (replica->is_usable()) {
      states.push_back(&replica->candidate().state);
      note_relay_log(lost, replica->candidate());
    }
  }
  if (options.on_servers_read) {
    options.on_servers_read(states);
  }
}

safety::Objections Failover::lasting_risks(const Contender& candidate, std::span<const Contender> all) const {
  const auto errant = errant_in(candidate, lost, all);
  auto objections =
      safety::may_succeed(candidate, {lost, {}, nullptr},
                          are_harmless(errant, candidate) ? "" : "has errant transactions: " + brief(errant));
  std::erase_if(objections, [](const safety::Objection& each) {
    constexpr std::array lasting{Refusal::errant_transactions, Refusal::outside_channel, Refusal::binlog_filters,
                                 Refusal::locked, Refusal::replica_left_behind};
    return std::ranges::count(lasting, each.refusal) == 0;
  });
  return objections;
}

TransactionSet ChosenReplica::lacks(const TransactionSet& set, const ReplicaSession& other,
                                    const Failover& failover) const {
  if (transactions.contains(set)) {
    return {};  // the history would take a pass over all replicas for each of them
  }
  const auto all = failover.replicas.candidates();
  const auto readable = readable_among(all);
  const auto history = MasterHistory::make(failover.lost, readable);
  const auto present = transactions.united(history->part_of(transactions, replica->candidate()));
  return history->held_part_of(set, other.candidate()).subtracted(present);
}

}  // namespace topology::recovery
