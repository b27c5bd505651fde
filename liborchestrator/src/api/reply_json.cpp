// A success and a problem share their optional members.
#include "api/reply_json.hpp"

#include "api/envelope.hpp"
#include "shared/json_writer.hpp"

namespace orchestrator::api {
namespace {

std::string finish_reply(JsonWriter& out, const Reply& reply) {
  if (reply.has_errors) out.key("hasErrors").boolean(true);
  if (!reply.refusal.empty()) out.key("refusal").text(reply.refusal);
  if (reply.error) out.key("kind").text(name_of(*reply.error));
  if (!reply.report.empty()) out.key("report").raw(reply.report);
  if (!reply.topology_version.empty()) out.key("topology").text(reply.topology_version);
  return out.end_object().take();
}

}  // namespace

http::Response problem_of(unsigned status, const Reply& reply) {
  JsonWriter out;
  out.begin_object().key("title").text(reply.message.value_or("")).key("status").number(status);
  auto response = json_response(finish_reply(out, reply), status);
  response.content_type = "application/problem+json";
  return response;
}

http::Response success_of(const Reply& reply) {
  JsonWriter out;
  out.begin_object().key("message").text(reply.message.value_or("Done"));
  auto response = json_response(finish_reply(out, reply));
  if (reply.is_secret) response.headers.add("Cache-Control", "no-store");
  return response;
}

}  // namespace orchestrator::api
