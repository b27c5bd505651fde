// Proves that semi-sync kept what was acknowledged after the last ping of a lost master.
#pragma once

#include <string>

#include "topology/recovery/certificate.hpp"

namespace topology::recovery {

struct SemiSyncProof {
  std::string gap;           // what is missing for a proof; "" when there is one
  SystemTime holds_until{};  // before that the master cannot have given up waiting for acknowledgements
};

// Precondition: there is an answered ping.
[[nodiscard]] SemiSyncProof prove_semi_sync(const CertificateEvidence& evidence);

// Where a proof is needed, the cluster's record proves the same without recent pings.
[[nodiscard]] bool is_proven_by_record(const CertificateEvidence& evidence);

// The replica was connected to the master and acknowledged what it received. Its own status goes on saying so when it
// has lost the master, and also while it has none to connect to (tried on MariaDB 10.11 and MySQL 9.7).
[[nodiscard]] bool acknowledged(const Contender& replica, const LostMaster& lost);

// The one with the key; null when there is none, or when its state could not be read.
[[nodiscard]] const Contender* find_readable(const std::vector<Contender>& replicas, const InstanceKey& key);

}  // namespace topology::recovery
