// The remark's record is a JSON object.
#include "policy/recovery_order.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <string_view>
#include <utility>

#include "core/message_text.hpp"
#include "net/json.hpp"
#include "topology/detail/shell_command.hpp"

namespace topology::supervisor {
namespace {

constexpr std::string_view order_step = "request";

}  // namespace

RecoveryStep order_remark(const Recovery& recovery, const RecoveryOrder& order) {
  const auto candidate = order.candidate ? order.candidate->to_string() : std::string();
  boost::json::object record;
  record["command"] = order.command;
  record["candidate"] = candidate;
  record["may_live"] = order.may_live;
  record["without_hooks"] = order.without_hooks;
  record["accept_data_loss"] = order.accept_data_loss;
  record["force"] = order.force;
  record["allow"] = boost::json::array(order.allow.begin(), order.allow.end());
  return {.recovery_uid = recovery.uid,
          .at = recovery.started_at,
          .name = std::string(order_step),
          .phase = "done",
          .message = order.command + (candidate.empty() ? "" : shell_command(" -d {}", candidate)) +
                     (order.accept_data_loss ? " --accept-data-loss" : "") + (order.force ? " --force" : "") +
                     (order.allow.empty() ? "" : shell_command(" --allow {}", join(order.allow, ","))),
          .record = boost::json::serialize(record)};
}

RecoveryOrder read_order(const std::vector<RecoveryStep>& steps) {
  const auto step = std::ranges::find(steps, order_step, &RecoveryStep::name);
  auto value = step == steps.end() ? boost::json::value() : net::parse_json_or_null(step->record);
  if (!value.is_object()) {
    return {};
  }
  auto& record = value.get_object();
  const auto text = [&](const char* name) {
    return record[name].is_string() ? std::string(record[name].get_string()) : std::string();
  };
  const auto flag = [&](const char* name) { return record[name].is_bool() && record[name].get_bool(); };
  const auto candidate = parse_instance_key(text("candidate"));
  std::vector<std::string> allow;
  for (const auto& name : record["allow"].is_array() ? record["allow"].get_array() : boost::json::array()) {
    allow.emplace_back(name.is_string() ? name.get_string().c_str() : "");
  }
  return {.command = text("command"),
          .candidate = candidate ? std::optional(*candidate) : std::nullopt,
          .may_live = flag("may_live"),
          .without_hooks = flag("without_hooks"),
          .accept_data_loss = flag("accept_data_loss"),
          .force = flag("force"),
          .allow = std::move(allow)};
}

}  // namespace topology::supervisor
