// The statement by which a master is pinged, and what its answer says.
#pragma once

#include <optional>
#include <string>

#include "topology/master_watch.hpp"
#include "topology/mysql/result_set.hpp"
#include "topology/mysql/session.hpp"

namespace topology {

// One round trip that reads position, role and semi-sync settings. Status variables are the dear part of it, because
// the server sums them up over all connections: they are asked only where semi-sync is on.
class MasterPing {
 public:
  // Asks which of the variables exist; its answer makes the ping.
  [[nodiscard]] static std::string first_statement();
  void learn(const mysql::ResultSet& variable_names);

  [[nodiscard]] const std::string& statement() const noexcept {
    return semi_sync_enabled_.value_or(true) ? with_status_ : without_status_;
  }
  // Results of the statement; at is when it was asked. Returns nothing if the ping must be repeated, because semi-sync
  // has just been enabled and its status was not read after that.
  [[nodiscard]] std::optional<MasterLastSeen> decode(const mysql::StatementResults& answer, SystemTime at);

 private:
  std::string without_status_;
  std::string with_status_;
  std::optional<bool> semi_sync_enabled_;  // in the previous answer
};

}  // namespace topology
