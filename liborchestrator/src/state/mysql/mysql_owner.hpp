// The row of a database that says which orchestrator may write there.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "state/mysql/mysql_connection.hpp"

namespace orchestrator::state {

// A lock of the server (GET_LOCK) would be known to one server only, and Galera and InnoDB Cluster have several. A row
// is the same on all of them: every transaction that writes begins with replacing it, so one of an owner that has been
// replaced fails, on the same server by the key and on another one by certification. Times are those of the server.
struct MysqlOwner {
  std::string token;  // of one ownership; "": nobody's
  std::uint64_t term = 0;
  std::string node;     // name of the machine
  std::string uri;      // where its server is reached
  std::string process;  // see process_mark.hpp
  Time since{};
  std::uint64_t renewals = 0;
  std::chrono::microseconds overdue{};  // since when the lease has run out; negative while it has not

  // Whether it is the same ownership, not renewed since.
  [[nodiscard]] bool is_as(const MysqlOwner& other) const;
  // For people: "vm (http://vm:3000) since …".
  [[nodiscard]] std::string description() const;
};

// Judges by what one connection sees of an owner whether another may take over.
class OwnerSilence {
 public:
  // With a grace the owner has as long as a lease lasts to renew it, whatever the server's clock says: servers that
  // were away come back to all orchestrators at the same time.
  enum class Grace { none, lease };
  explicit OwnerSilence(std::chrono::milliseconds lease, Grace grace = Grace::none);
  [[nodiscard]] bool is_gone(const std::optional<MysqlOwner>& owner);

 private:
  std::chrono::milliseconds lease_;
  Grace grace_;
  std::optional<MysqlOwner> seen_;
  LeaseStatus::Time since_;  // it is as it was seen
};

void make_owner_table(MysqlConnection& connection);

// Nothing when there has never been an owner. Throws DatabaseFailure, as all of these.
[[nodiscard]] std::optional<MysqlOwner> read_owner(MysqlConnection& connection);

// Puts the new owner into the place of the one that was read; false when somebody else was faster, or that one is not
// gone after all.
[[nodiscard]] bool replace_owner(MysqlConnection& connection, const std::optional<MysqlOwner>& present,
                                 const MysqlOwner& next, std::chrono::milliseconds lease);

// Statements, each with its ";", that renew the lease within a transaction. For an owner that has been replaced they
// fail with this number.
inline constexpr unsigned duplicate_key = 1062;
[[nodiscard]] std::string renewal_text(const MysqlOwner& owner, std::chrono::milliseconds lease);
// The same, and nobody is the owner then.
[[nodiscard]] std::string release_text(const MysqlOwner& owner);

}  // namespace orchestrator::state
