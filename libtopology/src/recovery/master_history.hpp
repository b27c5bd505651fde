// Tells the lost master's transactions from those that a replica got elsewhere.
#pragma once

#include <cstdint>
#include <memory>
#include <span>

#include "topology/recovery/choice.hpp"

namespace topology::recovery {

// Transactions of a replica that its master never had: a local write, most often.
struct ErrantTransactions {
  TransactionSet transactions;
  std::uint64_t count = 0;  // 0 when there are some and their number is not known
  TransactionSet foreign;   // not errant, because they came from another source that it still has
};

// Refers to what it was made from, which must outlive it.
class MasterHistory {
 public:
  // The servers are all replicas whose state could be read.
  [[nodiscard]] static std::unique_ptr<const MasterHistory> make(const LostMaster& lost,
                                                                 std::span<const Contender* const> servers);
  virtual ~MasterHistory() = default;

  // What was read from the master, in the form that part_of() returns.
  [[nodiscard]] virtual TransactionSet seen() const = 0;
  // The part of a server's set that counts in a comparison with other replicas of the master.
  [[nodiscard]] virtual TransactionSet part_of(const TransactionSet& set, const Contender& server) const = 0;
  // The same without the old MariaDB domains that part_of() credits to a server that lacks them.
  [[nodiscard]] TransactionSet held_part_of(const TransactionSet& set, const Contender& server) const;

  [[nodiscard]] virtual ErrantTransactions errant(const Contender& server) const = 0;

 protected:
  MasterHistory() = default;
};

[[nodiscard]] std::unique_ptr<const MasterHistory> make_mysql_history(const LostMaster& lost,
                                                                      std::span<const Contender* const> servers);
[[nodiscard]] std::unique_ptr<const MasterHistory> make_mariadb_history(const LostMaster& lost,
                                                                        std::span<const Contender* const> servers);

}  // namespace topology::recovery
