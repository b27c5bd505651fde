// The texts of recovery orders, and the port of a server that recovers nothing.
#include "api/recoveries.hpp"

namespace orchestrator::api {

std::string_view to_string(RecoveryCommand command) noexcept {
  switch (command) {
    case RecoveryCommand::recover:
      return "recover";
    case RecoveryCommand::recover_lite:
      return "recover-lite";
    case RecoveryCommand::force_master_failover:
      return "force-master-failover";
    case RecoveryCommand::force_master_takeover:
      return "force-master-takeover";
  }
  return "";
}

namespace {

class NoRecoveries final : public Recoveries {
 public:
  [[nodiscard]] std::shared_ptr<const Findings> analysis() const override {
    static const auto none = std::make_shared<const Findings>();
    return none;
  }
  [[nodiscard]] std::vector<state::RecoveryStep> live_steps() const override { return {}; }
  Outcome<RecoveryOutcome> recover(RecoveryRequest) override { co_return unsupported(); }
  Outcome<Explanation> explain(topology::ClusterId) override { co_return unsupported(); }

 private:
  static topology::Error unsupported() {
    return topology::make_error(topology::Errc::unsupported, "this server recovers nothing");
  }
};

}  // namespace

Recoveries& no_recoveries() noexcept {
  static NoRecoveries none;
  return none;
}

}  // namespace orchestrator::api
