// Makes an old master that has come back a replica of the new one.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "topology/durability.hpp"
#include "topology/mysql/change.hpp"
#include "topology/mysql/connect_options.hpp"
#include "topology/server_state.hpp"
#include "topology/views.hpp"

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

enum class RejoinMode {
  dry_run,  // changes nothing
  carry_out,
};

struct RejoinRequest {
  InstanceKey old_master{};
  InstanceKey new_master{};
  // Replicas of the new master. The old one gets their role in semi-sync, the TLS settings of their replication and, on
  // MySQL, the account that they have stored.
  std::vector<InstanceKey> siblings{};
  RejoinMode mode = RejoinMode::carry_out;
  // The TLS settings that the new master had as a replica; used when no sibling answers.
  std::optional<ReplicationTls> tls = std::nullopt;
  mysql::ChannelOptions channel_options{};  // likewise
};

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

// What braces become in a call: see topology/views.hpp. Siblings need a name.
struct RejoinRequestView {
  MemberKey old_master{};
  MemberKey new_master{};
  std::span<const InstanceKey> siblings{};
  RejoinMode mode = RejoinMode::carry_out;

  operator RejoinRequest() const { return {old_master, new_master, {siblings.begin(), siblings.end()}, mode}; }
};

struct RejoinOptionsView {
  Borrowed<std::function<mysql::ConnectOptions(const InstanceKey&)>> connect_options{};
  std::string_view credentials_query{};
  std::chrono::milliseconds connect_timeout = RejoinOptions().connect_timeout;
  std::chrono::milliseconds statement_timeout = RejoinOptions().statement_timeout;
  std::chrono::milliseconds start_timeout = RejoinOptions().start_timeout;

  operator RejoinOptions() const {
    return {connect_options.value_or({}), std::string(credentials_query), connect_timeout, statement_timeout,
            start_timeout};
  }
};

enum class RejoinEnd {
  rejoined,                // it replicates from the new master
  possible,                // of a dry run: it would
  has_extra_transactions,  // nothing was changed, but that it is read-only if it was not yet
};

struct RejoinReport {
  RejoinEnd end = RejoinEnd::rejoined;
  ExtraTransactions extra{};
  std::string message{};  // for people
};

namespace detail {
boost::asio::awaitable<Result<RejoinReport>> rejoin(RejoinRequest request, RejoinOptions options);
}

// Changes nothing unless the new master has every transaction of the old one. Then that one gets read-only, if it is
// not so yet, stops being a semi-synchronous source, and replicates from the new master. Where it gets the account for
// that from: the query, else what it has stored itself, else on MySQL what a sibling has stored
// (mysql.slave_master_info).
//
// Errors: a server that cannot be reached or asked; no account for replication (the text names the remedies); servers
// that cannot be compared, or of which the new one follows the old one or is of a later release series; replication
// that was set up and does not run. Returns within the sum of its timeouts. Runs on the caller's executor, which must
// run one handler at a time; the caller must not be cancelled meanwhile.
template <std::convertible_to<RejoinRequest> Request = RejoinRequestView,
          std::convertible_to<RejoinOptions> Options = RejoinOptionsView>
[[nodiscard]] boost::asio::awaitable<Result<RejoinReport>> rejoin(Request request, Options options) {
  return detail::rejoin(std::move(request), std::move(options));
}

}  // namespace topology::recovery
