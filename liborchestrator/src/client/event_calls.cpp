// Reads the log of events.
#include "client/calls.hpp"
#include "client/fields.hpp"

namespace orchestrator {
namespace client {
namespace {

// Nothing for a kind of a later release.
std::optional<decltype(Event::what)> subject_of(const boost::json::value& from) {
  const auto kind = text_at(from, "kind");
  const auto key = key_at(from, "key").value_or(topology::InstanceKey());
  if (kind == "master-changed") return MasterChanged{key, key_at(from, "previous")};
  if (kind == "member-changed") {
    MemberChanged member{.server = key,
                         .is_member = flag_at(from, "isMember"),
                         .source = key_at(from, "source"),
                         .is_reachable = flag_at(from, "isReachable"),
                         .is_read_only = flag_at(from, "isReadOnly"),
                         .is_replicating = flag_at(from, "isReplicating")};
    member.role = topology::parse_enum<MemberChanged::Role>(text_at(from, "role")).value_or(member.role);
    member.state = topology::parse_enum<MemberChanged::State>(text_at(from, "state")).value_or(member.state);
    return member;
  }
  if (kind == "recovery-ended") {
    return RecoveryEnded{text_at(from, "uid"), key, key_at(from, "successor"), flag_at(from, "isSuccessful")};
  }
  if (kind != "operation-ended") return std::nullopt;
  OperationEnded ended{text_at(from, "id"), key};
  wire::read(from.at("state"), ended.state);
  return ended;
}

Control::Pending<Events> await_events(Control& control, std::string revision, std::chrono::milliseconds timeout,
                                      std::string cluster) {
  for (calls::Countdown countdown(timeout);;) {
    auto found = co_await countdown.poll<Events>(
        control, "event-log?revision=" + percent_encode(revision) + "&cluster=" + percent_encode(cluster));
    const bool is_start = revision.empty() || revision == present_revision;
    if (!found || !found->events.empty() || is_start || !countdown.goes_on()) co_return found;
    revision = found->revision;
  }
}

}  // namespace

void decode(const boost::json::value& from, Events& events) {
  events.revision = text_at(from, "revision");
  for (const auto& each : from.at("events").as_array()) {
    if (auto what = subject_of(each)) {
      const decltype(Event::at) at(std::chrono::microseconds(each.at("atMicroseconds").as_int64()));
      events.events.push_back({text_at(each, "revision"), at, text_at(each, "clusterAlias"), std::move(*what)});
    }
  }
}

}  // namespace client

Control::Pending<Events> Control::events(std::string_view revision, std::chrono::milliseconds timeout,
                                         std::string_view cluster) {
  return client::await_events(*this, std::string(revision), timeout, std::string(cluster));
}

Control::Pending<Events> Subscription::next(std::chrono::milliseconds timeout) {
  ControlResult<Events> found = ControlError{ControlErrc::not_found};
  if (!revision_.empty()) found = co_await control_.events(revision_, timeout, cluster_);
  if (!found && found.error().code == ControlErrc::not_found) {
    found = co_await control_.events(present_revision, timeout, cluster_);
    if (found) found->replaces_state = true;
  }
  if (found) revision_ = found->revision;
  co_return found;
}

}  // namespace orchestrator
