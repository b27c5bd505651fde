// Settings of one server that decide how a failover of its cluster ends, beside those that every probe measures.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "topology/binlog_coordinates.hpp"

namespace topology::mysql {

// A privilege without which a failover is still correct.
struct OptionalGrant {
  std::string statement;  // "GRANT … TO …"
  std::string gain;       // for people

  friend bool operator==(const OptionalGrant&, const OptionalGrant&) = default;
};

// Of a certificate or a password.
struct Validity {
  std::chrono::sys_seconds from{};
  std::chrono::sys_seconds until{};

  // Within 30 days. A short-lived one is usually renewed automatically, so only its last quarter counts.
  [[nodiscard]] bool ends_soon(std::chrono::system_clock::time_point now) const {
    return until - std::chrono::floor<std::chrono::seconds>(now) <
           std::min<std::chrono::seconds>(std::chrono::days(30), (until - from) / 4);
  }
  friend bool operator==(const Validity&, const Validity&) = default;
};

// What will stop working on a server unless it is renewed.
struct Expiries {
  std::optional<Validity> certificate{};
  std::chrono::days password_lifetime{0};  // of the account that asked; 0 is unlimited
  std::optional<Validity> password{};      // if the account may read when it was changed

  friend bool operator==(const Expiries&, const Expiries&) = default;
};

// What decides whether a client can log in to a server.
struct LoginRules {
  struct Account {
    std::string user{};
    std::string host{};
    std::string plugin{};
    std::string tls{};  // ssl_type
    bool is_locked = false;
    std::optional<std::uint32_t> password{};  // a checksum, if the hash is unsalted and may be read

    friend bool operator==(const Account&, const Account&) = default;
  };
  std::map<std::string, std::string> variables{};
  std::set<std::string> plugins{};   // the active ones for authentication
  std::vector<Account> accounts{};   // those of other hosts, by user and host; empty if mysql.user may not be read
  std::set<std::string> clients{};   // the users that have been seen with a session from another host
  std::set<std::string> services{};  // those of replicas and of this program, which are no clients

  friend bool operator==(const LoginRules&, const LoginRules&) = default;
};

// A plain value. Nothing stands for what the server does not tell.
struct FailoverSettings {
  // "GRANT … TO …" for each privilege that a recovery needs and the account lacks.
  std::vector<std::string> missing_grants;
  // The account may at least stop replication and open the server for writes.
  bool may_promote = false;
  // What read_only will be after a restart. Nothing when it was last set by a statement that does not outlast one: the
  // server then no longer tells what its option file says.
  std::optional<bool> read_only_after_restart;
  // A restart discards what was received and not yet applied, and asks the source for it again.
  std::optional<bool> relay_log_recovery;
  // See ServerState::semi_sync_waits_without_replicas. Nothing where semi-sync is not there.
  std::optional<bool> semi_sync_waits_without_replicas;
  std::optional<std::uint64_t> sync_binlog{};
  // read_only_after_restart comes from SET PERSIST, which overrides the option file.
  bool is_read_only_persisted = false;
  std::vector<OptionalGrant> optional_grants{};        // that the account lacks
  std::optional<std::uint64_t> flush_log_at_commit{};  // innodb_flush_log_at_trx_commit
  bool keeps_position_in_file = false;                 // MySQL: relay_log_info_repository = FILE
  std::chrono::seconds replica_net_timeout{0};
  std::vector<std::chrono::milliseconds> heartbeat_periods{};  // of its channels; 0 is none
  bool runs_events = false;                                    // MariaDB: its scheduler has an event to run
  bool lacks_markers = false;                  // its log was searched for a Pseudo-GTID marker without result
  std::vector<BinlogCoordinates> locked_at{};  // where its applier has waited for a lock for a second
  bool starts_as_semi_sync_replica = false;    // by its option file; false also if a statement has hidden that
  Expiries expiries{};
  std::optional<std::uint64_t> max_binlog_size{};

  friend bool operator==(const FailoverSettings&, const FailoverSettings&) = default;
  std::size_t grants_hash = 0;  // changes with the privileges of the account
  // MySQL 8 and later. Unlike read_only, that also keeps privileged clients from writing.
  bool starts_super_read_only = false;
  bool may_persist_fence = false;  // PersistFence is permitted, and overrides nothing that an operator has persisted
  std::optional<LoginRules> logins{};
};

}  // namespace topology::mysql
