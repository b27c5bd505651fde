// Simulated database servers and the network between them.
#pragma once

#include <functional>
#include <stdexcept>
#include <string_view>

#include "world/server.hpp"

namespace orchestrator::simulation {

enum class Contact { answers, refused, silent };
enum class HostState { running, down, without_power, frozen };

// The product or a schedule has used something that is not simulated. The run then proves nothing.
class NotSimulated : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

inline constexpr unsigned not_simulated_error = 1235;  // ER_NOT_SUPPORTED_YET

struct WorldOptions {
  Vendor vendor = Vendor::mysql;
  std::size_t servers = 3;
  std::chrono::seconds connect_retry{60};
  bool has_role_in_option_file = false;  // rpl_semi_sync_replica_enabled, as release 0.5 advised
  bool uses_full_names = false;          // for sources, while the nodes know the servers by their short names
  bool has_timeout = false;              // semi-sync waits for World::semi_sync_timeout
  bool is_declared = true;               // the configuration has Durability: "lose" with a timeout, else "wait"
  bool rewinds = false;                  // the leader may rewind old masters, and the binary logs can be streamed
  bool has_reader = false;               // of the stream replica's binary log
  bool is_standby = false;               // of the last server, which is no member
  bool has_two_sites = false;            // the last two servers are a standby of the others
  bool waits_for_silent_master = false;  // the configuration lacks PreferConsistencyClusterFilters
  bool rejects_unknown = false;          // a statement that is not simulated gets error 1235, and does not throw
  std::chrono::sys_seconds start = start_of_run;
};

struct WorldEvents {
  // A client was told OK. The replicas are those that have acknowledged the commit.
  std::function<void(Host, const Transaction&, const std::vector<Host>& replicas)> on_commit = [](auto&&...) {};
  std::function<void(Host)> on_writable = [](Host) {};
  // After a statement that may change a server. It may cause faults.
  std::function<void(const Session&, const std::string& statement)> on_change = [](auto&&...) {};
};

// Begins with a semi-sync master, server 0, and its connected replicas. Has no clock, threads or I/O. contracts.txt
// compares it with real servers.
class World {
 public:
  static constexpr Time step{10};
  static constexpr Time semi_sync_timeout{10'000};

  explicit World(const WorldOptions& given);

  // Call it once for each `step` of `now`.
  void advance();

  [[nodiscard]] Contact contact(Host from, Host to) const;
  [[nodiscard]] bool reaches(Host from, Host to) const { return contact(from, to) == Contact::answers; }
  [[nodiscard]] HostState state(Host host) const { return states_.at(host); }
  // Crashes, starts, freezes or thaws the host's process.
  void set_state(Host host, HostState state);
  // Begins a clean shutdown of the server, which advance() completes.
  void shut_down(Host server);
  void cut(Host one, Host other) { cuts_.at(one).at(other) = cuts_.at(other).at(one) = true; }
  [[nodiscard]] bool is_cut(Host from, Host to) const { return cuts_[from][to]; }
  void heal_links() { cuts_ = {}; }

  // Begins the commit of a client's row, unless the server refuses it or holds it back.
  void write(Host server);

  // The server must answer. A session from the server's own host is an operator's.
  [[nodiscard]] std::shared_ptr<Session> connect(Host client, Host server);
  void send(Session& session, std::string_view statements) const;
  // Executes as many of its statements as can end now.
  void serve(Session& session);

  // For the statements.
  void commit(Host server, const Transaction& transaction, WaitingCommit::Owner owner);
  [[nodiscard]] Transaction next_transaction(Host server);
  [[nodiscard]] std::vector<RowChange> changes_of(const Transaction& transaction) const;
  void complete_commit(Host server, const std::vector<Host>& replicas);
  // Completes the waiting commits without a replica.
  void release_commits(Host server);
  void start_receiver(Host replica);
  void delete_relay_log(Host replica);
  // Ends the sessions of its replicas too.
  void reset_logs(Host server);
  [[nodiscard]] bool is_mariadb() const { return options.vendor == Vendor::mariadb; }
  [[nodiscard]] bool is_source(Host host) const { return options.is_standby && host + 1 == servers.size(); }

  [[nodiscard]] bool is_west(Host host) const { return options.has_two_sites && host + 2 >= servers.size(); }

  WorldOptions options;
  WorldEvents events;
  Time now{};
  std::vector<Server> servers;
  // The transactions that BINLOG statements have made, by the number that stands in the place of their row.
  std::map<std::size_t, std::vector<RowChange>> undos;
  Rows undone;  // on any server

 private:
  void crash(Host host);
  void cut_log(Host host);
  void finish_shutdown(Host host);
  void boot(Host host);
  void serve_all(Host server);
  void connect_receiver(Host replica);
  void receive(Host replica);
  void apply(Host replica);
  void collect_acknowledgements(Host source);

  std::array<HostState, host_count> states_{};
  std::array<std::array<bool, host_count>, host_count> cuts_{};
  std::uint64_t last_id_ = 0;
  std::size_t next_row_ = 0;
};

}  // namespace orchestrator::simulation
