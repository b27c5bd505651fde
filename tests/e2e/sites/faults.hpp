// The kinds of fault that the three sites go through.
#pragma once

#include <future>
#include <list>
#include <random>
#include <string_view>
#include <vector>

#include "deployment.hpp"

namespace e2e::sites {

// What a fault works with. The roles are those at the start of the round.
struct Scene {
  Deployment& sites;
  std::mt19937_64& random;
  Site master = 0;
  Site replica = 0;
  Site other = 0;  // the second replica
  Site leader = 0;
  std::list<sandbox::SqlConnection> sessions{};     // closed when the faults end
  std::list<std::future<void>> commands{};          // awaited after that
  std::vector<std::function<void()>> follow_ups{};  // the rest of an operator's own procedure
  std::optional<Site> damaged{};                    // by the operator, who rebuilds it afterwards

  [[nodiscard]] std::size_t below(std::size_t limit) const { return random() % limit; }
  void hold_up_to(std::size_t seconds) const { sites.hold(std::chrono::milliseconds(below(1000 * seconds))); }
};

struct Fault {
  // What must hold while it lasts, if it is the only one.
  enum class Demand { nothing, writes, same_master };

  std::string_view name;
  Demand demand;
  Load most_load;  // a backup or a long statement would rightly change the outcome of a fault that directs each step
  void (*strike)(Scene&);  // throws if it sees something wrong
};

[[nodiscard]] const std::vector<Fault>& faults();

// Throws the violation.
void demand(bool holds, const char* violation);

// rebuild_faults.cpp: each leaves an old master with unacknowledged rows, and then disturbs its rebuild.
void block_saving(Scene& scene);
void kill_donor(Scene& scene);
void kill_copying_leader(Scene& scene);
void kill_master_in_copy(Scene& scene);

// opening_faults.cpp
void cut_after_reopening(Scene& scene);
void cut_before_reconnecting(Scene& scene);
void nodes_lost_after_reopening(Scene& scene);
void cut_after_set_writeable(Scene& scene);
void switchover_after_restart(Scene& scene);
void cut_after_switchover(Scene& scene);
void cut_after_forced_failover(Scene& scene);
void lagging_survivor(Scene& scene);
void there_and_back(Scene& scene);
void successor_keeps_source(Scene& scene);
void successor_returns_as_replica(Scene& scene);
void sole_successor_returns_as_replica(Scene& scene);
void open_old_master(Scene& scene);
void successor_lost_in_switchover(Scene& scene);

// relay_log_faults.cpp
void move_acknowledger(Scene& scene);
void unseen_move(Scene& scene);
void unseen_move_and_return(Scene& scene);
void operation_after_reset(Scene& scene);
void delete_relay_logs(Scene& scene, const std::string& statement);
void crash_while_refetching(Scene& scene);
void reset_applied_replicas(Scene& scene);
void crash_after_relocate(Scene& scene);
void crash_after_move(Scene& scene);

// bypass_faults.cpp
enum class Bypass { toggle, kill_query };
void crash_after_bypass(Scene& scene, Bypass bypass);
void bypass_on_old_master(Scene& scene, Bypass bypass);
void bypass_in_own_site(Scene& scene);
void crash_after_harmless_bypass(Scene& scene);
void shut_down_waiting_master(Scene& scene);
void shut_down_cut_off_master(Scene& scene);
void shut_down_master(Scene& scene);

// only_copy_faults.cpp
void delayed_only_copy(Scene& scene);
void stopped_only_copy(Scene& scene);
void filtered_only_copy(Scene& scene);
void excluded_only_copy(Scene& scene);
void two_channel_only_copy(Scene& scene);
void forgotten_only_copy(Scene& scene);
void disabled_only_copy(Scene& scene);

// operator_faults.cpp
void stop_thread(Scene& scene);
void switch_semi_sync_off(Scene& scene);
void forget_read_lock(Scene& scene);
void revoke_and_freeze(Scene& scene);
void lock_out_leader(Scene& scene);
void promote_by_hand(Scene& scene);

// promotion_faults.cpp
void demand_loss_refused(Scene& scene, const std::string& command, Site site);
void open_before_applying(Scene& scene);
void open_reset_replica(Scene& scene);
void open_beside_returned_master(Scene& scene);
void open_beside_silent_master(Scene& scene);
void open_complete_replica(Scene& scene);
void master_returns_to_promotion(Scene& scene);
void reset_intermediate_master(Scene& scene);
void improvise_recovery(Scene& scene);

// hold_faults.cpp
void holds_across_elections(Scene& scene);

// return_faults.cpp
void replica_returns_first(Scene& scene);
void old_master_returns_to_stall(Scene& scene);
void replica_crashes_twice(Scene& scene);
void replica_cut_for_long(Scene& scene);
void come_and_go(Scene& scene);
void cuts_come_and_go(Scene& scene);

// Steps that several faults share.
inline const Hosts all_nodes{node_host(0), node_host(1), node_host(2)};
void isolate(Scene& scene, const Hosts& hosts);
void take_down(Scene& scene, const Hosts& hosts);
void lose_replica_for_long(Scene& scene);
void crash_master(Scene& scene);
void crash_with_one_copy(Scene& scene);
void while_stopped(Scene& scene, Site replica, const std::string& statement);
[[nodiscard]] bool is_failover_waiting(Scene& scene);
[[nodiscard]] bool has_source(Scene& scene, Site replica, Site source);
void demand_wait(Scene& scene);
void resume_recoveries(Scene& scene);
void await_relay_log(Scene& scene, Site site);
void in_background(Scene& scene, const std::string& command);
void by_hand(Scene& scene, Site site, const std::string& statement);

}  // namespace e2e::sites
