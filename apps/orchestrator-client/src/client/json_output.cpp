// Member names follow the legacy API.
#include "client/json_output.hpp"

#include <boost/json/serialize.hpp>

#include "client/answer.hpp"
#include "client/json_access.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::client {
namespace {

boost::json::object object_in(const std::string& text) {
  const auto value = json_of({200, "", text});
  return value.is_object() ? value.get_object() : boost::json::object();
}

boost::json::object server_json(const InstanceSummary& server) {
  using boost::json::value;
  return {{"Server", key_text(server.key)},
          {"Source", server.source ? value(key_text(*server.source)) : value()},
          {"Version", server.version},
          {"DataCenter", server.data_center},
          {"IsReachable", server.is_reachable},
          {"IsReadOnly", server.is_read_only},
          {"IsReplicating", server.is_replicating},
          {"IsDowntimed", server.is_downtimed},
          {"IsSemiSyncSource", server.is_semi_sync_source},
          {"IsSemiSyncReplica", server.is_semi_sync_replica},
          {"LagSeconds", server.lag ? value(server.lag->count()) : value()},
          {"Problems", boost::json::array(server.problems.begin(), server.problems.end())}};
}

}  // namespace

std::string lines_as_json(const std::string& text) {
  boost::json::array lines;
  for (const auto line : words_of(text, "\n")) lines.emplace_back(line);
  return boost::json::serialize(lines) + "\n";
}

std::string with_servers(const std::string& object, std::span<const InstanceSummary> servers) {
  auto answer = object_in(object);
  auto& list = answer["Servers"].emplace_array();
  for (const auto& server : servers) list.emplace_back(server_json(server));
  return serialize(answer) + "\n";
}

Failure with_json_output(Failure failure) {
  if (failure.message.empty()) return failure;
  auto error = object_in(failure.output);
  error.emplace("Code", "ERROR");
  error.emplace("Message", failure.message);
  error.emplace("Details", nullptr);
  failure.output = serialize(error) + "\n";
  failure.is_output_json = false;  // it was asked for, so a terminal gets it too
  return failure;
}

}  // namespace orchestrator::client
