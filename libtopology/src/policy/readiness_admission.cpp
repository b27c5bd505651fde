// A node cannot log in as a client, so it compares the settings that decide a login.
#include "policy/readiness_admission.hpp"

#include <algorithm>
#include <iterator>

#include "core/format.hpp"

namespace topology::supervisor {

namespace {

using Severity = ReadinessPoint::Severity;

ReadinessPoint point(Severity severity, const Instance& server, std::string problem, std::string remedy) {
  return {severity, ReadinessPoint::Kind::admission, server.key, std::move(problem), std::move(remedy)};
}

}  // namespace

ReadinessPoint why_admits_no_clients(const Instance& replica, const Instance& master) {
  if (replica.max_connections > 0 && replica.connections >= replica.max_connections) {
    return point(Severity::prevents, replica, "it has no free connection for the master's clients",
                 "end idle sessions there, or raise its max_connections");
  }
  if (replica.requires_tls && !master.requires_tls) {
    return point(Severity::prevents, replica,
                 format("it has require_secure_transport, and {} admits clients without TLS", master.key),
                 "give both the same value");
  }
  if (replica.offline_mode && !master.offline_mode) {
    return point(Severity::prevents, replica, "it has offline_mode on", "run SET GLOBAL offline_mode = OFF there");
  }
  return {};
}

std::optional<ReadinessPoint> judge_admission(const Instance& successor, const mysql::FailoverSettings* settings,
                                              const Instance& master, const mysql::FailoverSettings* master_settings) {
  if (auto refusal = why_admits_no_clients(successor, master); !refusal.problem.empty()) {
    return refusal;
  }
  if (settings != nullptr && master_settings != nullptr) {
    if (master_settings->expiries.certificate && !settings->expiries.certificate) {
      return point(Severity::weakens, successor,
                   format("it offers no TLS, as {} does, so clients that insist on TLS could not connect", master.key),
                   "give it a certificate");
    }
    std::vector<std::string> missing;
    for (const auto& [account, login] : settings->accounts.empty() ? settings->accounts : master_settings->accounts) {
      if (const auto own = settings->accounts.find(account); own == settings->accounts.end() || own->second != login) {
        missing.push_back(account);
      }
    }
    if (!missing.empty()) {
      return point(Severity::weakens, successor,
                   format("these accounts of {} are missing there, or have another password: {}", master.key,
                          join(missing, ", ")),
                   "create or alter them there, with sql_log_bin = 0");
    }
  }
  if (successor.max_connections > 0 && successor.max_connections < master.connections) {
    return point(
        Severity::weakens, successor,
        format("its max_connections is {}, fewer than the sessions of {}", successor.max_connections, master.key),
        "raise its max_connections");
  }
  return std::nullopt;
}

}  // namespace topology::supervisor
