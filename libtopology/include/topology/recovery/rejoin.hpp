// What the rejoin of an old master needs. operations::run() carries it out.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "topology/durability.hpp"
#include "topology/mysql/connect_options.hpp"
#include "topology/server_state.hpp"

namespace topology::recovery {

// Transactions that an old master has and the new one lacks.
struct ExtraTransactions {
  std::vector<std::string> ranges{};  // for people: "uuid:5-7"; of MariaDB "0-1-101 to 0-1-103"
  // Of MariaDB the distance of the sequence numbers, which is the most that there can be.
  std::uint64_t count = 0;

  [[nodiscard]] bool empty() const noexcept { return ranges.empty(); }
  friend bool operator==(const ExtraTransactions&, const ExtraTransactions&) = default;
};

// Pure. Both states are of the same vendor; the new master's is the later one. On MySQL the executed sets are compared.
// A MariaDB position is no set, so there it is the last transaction of each server in each domain: what the old master
// had from others counts as known when the new one has something later of the old one's history, since a server that
// was made from a backup does not name what was before it.
[[nodiscard]] ExtraTransactions find_extra_transactions(const ServerState& old_master, const ServerState& new_master);

// Whether a server may replicate from a source of a later release series, whose binary log it may be unable to apply.
enum class OlderReplicas { refused, allowed };

struct RejoinOptions {
  // How to reach a server; set ConnectOptions::expected_identity where it is known. Must not block or throw.
  std::function<mysql::ConnectOptions(const InstanceKey&)> connect_options{};
  // Asked of the new master: one row of user, password and optionally the files of CA, certificate and key; "" for
  // none.
  std::string credentials_query{};
  std::chrono::milliseconds connect_timeout{1000};
  std::chrono::milliseconds statement_timeout{5000};
  std::chrono::milliseconds start_timeout{10'000};  // until the old master receives from the new one
  OlderReplicas older_replicas = OlderReplicas::refused;
  // With which a former master becomes a replica; used unless credentials_query gives an account.
  std::optional<mysql::Credentials> replication_account{};
  // Gives each operation the function that it asks before every change; after a "no" it changes nothing more. A
  // Supervisor sets it, so that nothing runs with its options and without a lease. May be empty.
  using MayAct = std::function<boost::asio::awaitable<bool>()>;
  std::function<MayAct()> new_lease{};
  std::shared_ptr<WriteTerms> write_terms{};  // set by a Supervisor

  [[nodiscard]] bool has_account() const noexcept { return replication_account || !credentials_query.empty(); }
};

}  // namespace topology::recovery
