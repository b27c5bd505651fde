// The record is written before the operation begins, so a later leader knows every id that may have had an effect.
#include "api/control/operation_record.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "api/access_token.hpp"
#include "api/audit_line.hpp"
#include "api/owning_cluster.hpp"
#include "api/request_values.hpp"
#include "api/token_scope.hpp"
#include "orchestrator/operation_types.hpp"
#include "shared/http_encoding.hpp"
#include "state/operation_end.hpp"
#include "topology/text.hpp"

namespace orchestrator::api {
namespace {

namespace asio = boost::asio;

bool is_valid_id(std::string_view id) {
  constexpr std::string_view allowed = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz._:-";
  return id.size() <= 100 && id.find_first_not_of(allowed) == std::string_view::npos && !id.starts_with('.');
}

// Without what a caller may change when it repeats a request.
std::string arguments_of(const RequestContext& context) {
  auto text = percent_encode(context.request.path);
  for (const auto& [name, value] : context.request.query) {
    if (name != "id" && name != "tag" && name != "expectedTopology") {
      text += " " + percent_encode(name) + "=" + percent_encode(value);
    }
  }
  return text;
}

Reply reply_of(const state::Operation& ended) {
  const auto* const error = std::ranges::find(control_error_names, ended.error);
  return {.error = error == control_error_names.end()
                       ? std::nullopt
                       : std::optional(static_cast<ControlErrc>(error - control_error_names.begin())),
          .message = ended.message,
          .details = ended.report.empty() ? "null" : ended.report,
          .has_errors = ended.has_errors,
          .refusal = ended.refusal,
          .report = ended.report};
}

}  // namespace

OperationRecord::OperationRecord(const ApiServices& services, const RequestContext& context, Kind kind)
    : services_(services), context_(context), kind_(kind), id_(query_value(context, "id")) {
  const auto is_dry_run = is_set(context.request.query, "dry-run");
  is_chosen_ = !id_.empty() && is_dry_run && !*is_dry_run;
  if (!is_chosen_) id_ = new_random_text().substr(0, 16);
}

OperationRecord::~OperationRecord() {
  if (is_locked_ || has_begun_) {
    ids_->locked.erase(id_);
    ids_->aborted.erase(id_);
  }
}

asio::awaitable<std::optional<Reply>> OperationRecord::join() {
  if (!is_chosen_) co_return std::nullopt;
  if (!is_valid_id(id_)) {
    co_return Reply::invalid("an id has up to 100 letters, digits and ._:- and no point in front; nothing was done");
  }
  for (asio::steady_timer timer(co_await asio::this_coro::executor);;) {
    is_locked_ = is_locked_ || ids_->locked.insert(id_).second;
    const auto found = co_await services_.operators.operations({.id = id_});
    if (!found) {
      const bool is_too_old = found.error().code == state::Errc::group_too_old;
      co_return is_too_old ? Reply::unconfirmed(found.error()) : Reply::unavailable(found.error());
    }
    if (found->empty() || found->front().outcome == to_string(OperationState::refused)) {
      if (is_locked_) co_return std::nullopt;
    } else if (found->front().request != arguments_of(context_) ||
               !may_see_cluster(Call(services_), context_, found->front().cluster_id)) {
      co_return Reply::invalid("the id " + id_ + " belongs to another request; nothing was done");
    } else if (kind_ == Kind::drain && found->front().outcome == to_string(OperationState::unknown)) {
      continues_ = true;
      if (is_locked_) co_return std::nullopt;
    } else if (found->front().has_ended()) {
      co_return reply_of(found->front());
    }
    const auto& is_there = context_.request.peer.is_there;
    if (services_.group().role != GroupRole::leader || (is_there && !is_there())) {
      co_return Reply::failure(ControlErrc::outcome_unknown,
                               "the operation " + id_ + " is running; repeat the request");
    }
    timer.expires_after(std::chrono::milliseconds(100));
    co_await timer.async_wait(asio::use_awaitable);
  }
}

asio::awaitable<topology::Result<void>> OperationRecord::begin(const Call& call, std::string name,
                                                               topology::InstanceKey instance) {
  state::Operation operation{.id = id_,
                             .name = std::move(name),
                             .key = std::move(instance),
                             .requested_by = topology::log_text(context_.user),
                             .request = arguments_of(context_),
                             .begun_at = request_time(call),
                             .error = std::string(kind_ == Kind::drain ? "" : name_of(ControlErrc::unavailable))};
  if (const auto index = call.topology->find(operation.key)) {
    operation.cluster_id = call.topology->cluster(owning_cluster(call, call.topology->node(*index).cluster)).id;
  }
  const auto stored = co_await services_.operators.apply({state::RecordOperation{std::move(operation)}});
  has_begun_ = stored || stored.error().code != state::Errc::group_too_old;  // the write may yet take effect
  if (stored || !is_chosen_) co_return topology::Result<void>();
  co_await end(Reply::unavailable(stored.error()), {});
  co_return stored.error();
}

asio::awaitable<void> OperationRecord::end(Reply reply, std::vector<state::Command> audit) {
  bool has_ended = has_begun_;
  if (has_ended && reply.error == ControlErrc::outcome_unknown && kind_ == Kind::operation) {
    const auto journaled = co_await services_.operations.journaled_ids();
    has_ended = journaled && !journaled->contains(id_);
    reply.error = ControlErrc::failed;
  }
  auto ended = state::ended_operation(id_, reply.error, reply.message.value_or(""));
  if (reply.error && reply.error != ControlErrc::outcome_unknown && ids_->aborted.contains(id_)) {
    ended.outcome = to_string(OperationState::aborted);
  }
  // The earlier steps of an interrupted drain remain, so a refusal of its repetition is not its end.
  if (!has_ended || (continues_ && ended.outcome == to_string(OperationState::refused))) {
    if (!audit.empty()) std::ignore = co_await services_.operators.apply(std::move(audit));
    co_return;
  }
  ended.refusal = std::move(reply.refusal);
  ended.has_errors = reply.has_errors;
  ended.report = std::move(reply.report);
  audit.append_range(commands_to_end(ended));
  const auto stored = co_await services_.operators.apply(audit);
  if (!stored && stored.error().code == state::Errc::invalid_argument) {  // a text is too long, or not UTF-8
    ended.message = topology::log_text(ended.message);
    ended.report.clear();
    audit.back() = state::RecordOperation{std::move(ended)};
    std::ignore = co_await services_.operators.apply(std::move(audit));
  }
}

bool may_see_cluster(const Call& call, const RequestContext& context, const std::string& cluster_id) {
  if (context.clusters.empty()) return true;
  const auto clusters = call.topology->clusters();
  const auto found = std::ranges::find(clusters, cluster_id, &topology::Cluster::id);
  return found != clusters.end() &&
         covers_cluster(call, static_cast<topology::ClusterIndex>(found - clusters.begin()), context.clusters);
}

}  // namespace orchestrator::api
