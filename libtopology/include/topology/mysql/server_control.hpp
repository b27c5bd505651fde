// Changes one server's replication and role.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "topology/binlog_coordinates.hpp"
#include "topology/error.hpp"
#include "topology/mysql/connect_options.hpp"
#include "topology/mysql/failover_settings.hpp"
#include "topology/server_state.hpp"
#include "topology/views.hpp"

namespace topology::mysql {

// Where a replica finds its place in its new source's log.
enum class Positioning {
  automatic,       // by GTID, as the replica did before: MySQL SOURCE_AUTO_POSITION = 1, MariaDB slave_pos
  former_primary,  // by GTID, for a server that had transactions of its own: MariaDB MASTER_DEMOTE_TO_SLAVE where it
                   // exists
};

// Which threads run once a replica has its new source: a backup or a person may have stopped one on purpose.
enum class ThreadsAfterChange { both, receiver, applier, none };

// What a replica is told of its new source. What is not said stays as the server has it, the password included.
struct SourceChange {
  std::string channel;  // "" is the default one
  InstanceKey source;
  Positioning positioning = Positioning::automatic;
  std::optional<Credentials> credentials;  // must be there for a channel that the server does not have yet
  // How the connection is encrypted: as on a sibling, for a channel that the server does not have yet.
  std::optional<ReplicationTls> tls = std::nullopt;
  ThreadsAfterChange threads = ThreadsAfterChange::both;
};

// What braces become in a call: see topology/views.hpp.
struct SourceChangeView {
  std::string_view channel{};
  MemberKey source{};
  Positioning positioning = Positioning::automatic;
  std::optional<CredentialsView> credentials{};
  Borrowed<std::optional<ReplicationTls>> tls{};
  ThreadsAfterChange threads = ThreadsAfterChange::both;

  operator SourceChange() const {
    return {std::string(channel), source, positioning, credentials, tls.value_or(std::nullopt), threads};
  }
};

// How many acknowledgements a semi-synchronous source waits for.
struct SemiSyncSource {
  bool enabled = false;
  std::uint32_t wait_for_replica_count = 0;  // MySQL only; MariaDB always waits for one
};

// One session for changes, apart from the probe's: the limits of that one (max_statement_time, lock_wait_timeout) do
// not apply here. Statements follow the server's version; nothing is decided from the text of a server's message.
//
// Confined to one executor, one call at a time. Each call is idempotent, ends at its deadline, and is one round trip;
// those that must look first are two. When an error holds for which is_outcome_unknown() is true and the session is
// dead, the change may have happened, or may still; with a living session the server itself gave up, and it has not.
// Errors name the server and the statement, and the missing privilege where the server refuses for that reason.
class ServerControl {
 public:
  template <std::convertible_to<ConnectOptions> Options = ConnectOptionsView>
  [[nodiscard]] static boost::asio::awaitable<Result<std::unique_ptr<ServerControl>>> connect(
      boost::asio::any_io_executor executor, Options options, Deadline deadline) {
    return open(std::move(executor), std::move(options), deadline);
  }
  ~ServerControl();
  ServerControl(const ServerControl&) = delete;
  ServerControl& operator=(const ServerControl&) = delete;

  [[nodiscard]] const InstanceKey& key() const noexcept;
  [[nodiscard]] const ServerVersion& version() const noexcept;
  // The server's number for this session, by which a successor can end it.
  [[nodiscard]] std::uint64_t connection_id() const noexcept;
  [[nodiscard]] bool is_alive() const noexcept;
  // Ends calls before their deadline when the host has gone silent: see Session::set_liveness_interval().
  void set_liveness_interval(std::chrono::milliseconds interval) noexcept;

  [[nodiscard]] boost::asio::awaitable<Result<ServerState>> read_state(Deadline deadline);
  // Where the server's next transaction will be in its binary log; empty without one.
  [[nodiscard]] boost::asio::awaitable<Result<BinlogCoordinates>> read_log_position(Deadline deadline);
  // MariaDB: the position at which its oldest binary log begins, which is what ServerState::purged is on MySQL.
  [[nodiscard]] boost::asio::awaitable<Result<TransactionSet>> read_purged(Deadline deadline);
  // Whether a lock such as FLUSH TABLES WITH READ LOCK would hold up every commit. Changes nothing. On MySQL a yes
  // takes a second. The session ends unless the answer is no.
  [[nodiscard]] boost::asio::awaitable<Result<bool>> is_commit_blocked(Deadline deadline);

  // The thread that receives from the source, and the one that applies. Starting one that runs, and stopping one that
  // does not, succeeds. MariaDB deletes what is not applied yet when a thread starts while both are stopped: there a
  // stopped applier is started before the receiver is stopped.
  [[nodiscard]] boost::asio::awaitable<Result<void>> stop_receiver(const std::string& channel, Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<Result<void>> start_receiver(const std::string& channel, Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<Result<void>> stop_applier(const std::string& channel, Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<Result<void>> start_applier(const std::string& channel, Deadline deadline);
  // Comes back when the transactions are applied; Errc::timeout when they are not by the deadline, and the session
  // lives on. The wait is the server's own, not a loop of questions.
  [[nodiscard]] boost::asio::awaitable<Result<void>> wait_until_applied(TransactionSet transactions, Deadline deadline);

  // Stops the channel, changes its source and starts both threads. Does nothing where it replicates from that source
  // already. Received and not yet applied transactions are lost by this, except on MySQL while the applier runs, so
  // they must be applied before. What cannot succeed is refused first (Errc::invalid_argument); after a refusal by the
  // server the channel stays stopped.
  template <std::convertible_to<SourceChange> Change = SourceChangeView>
  [[nodiscard]] boost::asio::awaitable<Result<void>> change_source(Change change, Deadline deadline) {
    return apply_source(std::move(change), deadline);
  }
  // Stops replication of the channel; its settings stay.
  [[nodiscard]] boost::asio::awaitable<Result<void>> stop_replication(const std::string& channel, Deadline deadline);
  // Ends the applier in the middle of its transaction, which is rolled back; a stop would wait a minute for the rest of
  // it. Only for a server with one channel. MySQL 8 asks for SYSTEM_USER (Errc::access_denied).
  [[nodiscard]] boost::asio::awaitable<Result<void>> kill_applier(Deadline deadline);
  // Forgets the channel's source, threads and relay logs.
  [[nodiscard]] boost::asio::awaitable<Result<void>> forget_source(const std::string& channel, Deadline deadline);

  [[nodiscard]] boost::asio::awaitable<Result<void>> make_writable(Deadline deadline);
  // Gives up after the limit on the server's side, too, since the statement waits for commits that are under way.
  [[nodiscard]] boost::asio::awaitable<Result<void>> make_read_only(Deadline deadline);
  // MySQL 8: makes the present role outlast a restart where roles are kept with SET PERSIST, and where a read-only
  // server is known to come back writable. Does nothing elsewhere.
  [[nodiscard]] boost::asio::awaitable<Result<void>> persist_role(Deadline deadline);
  // The server's semi-sync role as a source, and as a replica; the latter counts when the receiver starts next. Does
  // nothing where semi-sync is not there.
  [[nodiscard]] boost::asio::awaitable<Result<void>> set_semi_sync_source(SemiSyncSource source, Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<Result<void>> set_semi_sync_replica(bool enabled, Deadline deadline);

  // Ends another session of the same account, such as a predecessor's. Succeeds when it is gone already. What that
  // session was executing may still take effect for a moment.
  [[nodiscard]] boost::asio::awaitable<Result<void>> end_session(std::uint64_t connection_id, Deadline deadline);

  // Ends the sessions of all clients but replicas, this account and the server's own threads, and says how many. Before
  // read-only on a primary that still lives: otherwise that waits for their commits, and they are told of success.
  [[nodiscard]] boost::asio::awaitable<Result<std::size_t>> end_client_sessions(Deadline deadline);
  // Those of them that are executing a statement, for people: "session 12 of root@localhost (Query, 30 s)".
  [[nodiscard]] boost::asio::awaitable<Result<std::vector<std::string>>> busy_client_sessions(Deadline deadline);

  // "GRANT … TO …" for each privilege that these calls need and the account lacks.
  [[nodiscard]] boost::asio::awaitable<Result<std::vector<std::string>>> missing_grants(Deadline deadline);
  // These and the settings that may spoil a failover; for a check while all is well.
  [[nodiscard]] boost::asio::awaitable<Result<FailoverSettings>> read_failover_settings(Deadline deadline);

 private:
  static boost::asio::awaitable<Result<std::unique_ptr<ServerControl>>> open(boost::asio::any_io_executor executor,
                                                                             ConnectOptions options, Deadline deadline);
  boost::asio::awaitable<Result<void>> apply_source(SourceChange change, Deadline deadline);

  class Impl;
  explicit ServerControl(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace topology::mysql
