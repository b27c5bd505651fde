// Checks that at most one of two sites takes writes, and that no change of site loses a row.
#pragma once

#include "world/world.hpp"

namespace orchestrator::simulation {

class SiteJudge {
 public:
  using Report = std::function<void(const std::string& name, const std::string& details)>;

  SiteJudge(const World& world, Report report) : world_(world), report_(std::move(report)) {}

  void committed(Host server, const Transaction& transaction);
  [[nodiscard]] bool has_committed_since(Time time) const { return committed_at_ >= time; }

 private:
  const World& world_;
  Report report_;
  Rows acknowledged_;
  Host last_committer_ = 0;
  decltype(Transaction::row) last_row_ = 0;
  Time committed_at_{};
};

}  // namespace orchestrator::simulation
