#include "policy/recovery_order.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/message_text.hpp"
#include "core/stored_json.hpp"
#include "topology/detail/shell_command.hpp"

namespace topology::supervisor {
namespace {

constexpr std::string_view order_step = "request";

struct OrderRecord {
  std::string command;
  std::string candidate;
  bool may_live = false;
  bool without_hooks = false;
  bool accept_data_loss = false;
  bool force = false;
  std::vector<std::string> allow;
};
BOOST_DESCRIBE_STRUCT(OrderRecord, (), (command, candidate, may_live, without_hooks, accept_data_loss, force, allow))

}  // namespace

RecoveryStep order_remark(const Recovery& recovery, const RecoveryOrder& order) {
  const auto candidate = order.candidate ? order.candidate->to_string() : std::string();
  const OrderRecord record{order.command,          candidate,   order.may_live, order.without_hooks,
                           order.accept_data_loss, order.force, order.allow};
  return {.recovery_uid = recovery.uid,
          .at = recovery.started_at,
          .name = std::string(order_step),
          .phase = "done",
          .message = order.command + (candidate.empty() ? "" : shell_command(" -d {}", candidate)) +
                     (order.accept_data_loss ? " --accept-data-loss" : "") + (order.force ? " --force" : "") +
                     (order.allow.empty() ? "" : shell_command(" --allow {}", join(order.allow, ","))),
          .record = stored::to_text(record)};
}

RecoveryOrder read_order(const std::vector<RecoveryStep>& steps) {
  const auto step = std::ranges::find(steps, order_step, &RecoveryStep::name);
  auto record = stored::from_text<OrderRecord>(step == steps.end() ? "" : step->record);
  if (!record) {
    return {};
  }
  const auto candidate = parse_instance_key(record->candidate);
  return {.command = std::move(record->command),
          .candidate = candidate ? std::optional(*candidate) : std::nullopt,
          .may_live = record->may_live,
          .without_hooks = record->without_hooks,
          .accept_data_loss = record->accept_data_loss,
          .force = record->force,
          .allow = std::move(record->allow)};
}

}  // namespace topology::supervisor
