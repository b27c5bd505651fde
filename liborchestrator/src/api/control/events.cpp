// The command that waits for events.
#include <charconv>
#include <unordered_map>

#include "api/control/commands.hpp"
#include "api/objects.hpp"
#include "api/request_values.hpp"
#include "shared/long_poll.hpp"
#include "wire/write.hpp"

namespace orchestrator::api::control {
namespace {

// After a restore, the same ids stand for other events. A revision is therefore "ID" or "ID@RESTORATION".
std::string revision_text(std::uint64_t id, const std::string& restoration) {
  return std::to_string(id) + (restoration.empty() ? "" : "@" + restoration);
}

void write_other(JsonWriter& out, std::string_view name, const state::Event& event) {
  if (!wire::is_absent(event.other)) wire::write(out.key(name), event.other);
}

void write_subject(JsonWriter& out, const state::Event& event) {
  wire::write(out.key("key"), event.key);
  switch (event.kind) {
    case state::EventKind::master_changed:
      out.key("kind").text("master-changed");
      return write_other(out, "previous", event);
    case state::EventKind::member_changed:
      out.key("kind").text("member-changed").key("isMember").boolean(event.is_member);
      out.key("isReachable").boolean(event.status.reachable).key("isReadOnly").boolean(event.status.read_only);
      out.key("isReplicating").boolean(event.status.replicating);
      if (!event.outcome.empty()) out.key("role").text(event.subject).key("state").text(event.outcome);
      return write_other(out, "source", event);
    case state::EventKind::recovery_ended:
      out.key("kind").text("recovery-ended").key("uid").text(event.subject);
      out.key("isSuccessful").boolean(event.outcome == "done");
      return write_other(out, "successor", event);
    case state::EventKind::operation_ended:
      out.key("kind").text("operation-ended").key("id").text(event.subject).key("state").text(event.outcome);
  }
}

Reply events_reply(const ApiServices& services, const std::vector<state::Event>& events, std::uint64_t through) {
  const auto restoration = services.restoration();
  const auto fleet = events.empty() ? nullptr : services.fleet.topology();
  std::unordered_map<std::string_view, std::string_view> aliases;
  for (const auto& event : events) aliases.try_emplace(event.cluster_id);
  for (const auto& cluster : fleet ? fleet->clusters() : std::span<const topology::Cluster>()) {
    if (const auto found = aliases.find(cluster.id); found != aliases.end()) found->second = cluster.alias;
  }
  JsonWriter out;
  out.begin_object().key("revision").text(revision_text(through, restoration)).key("events").begin_array();
  for (const auto& event : events) {
    out.begin_object().key("revision").text(revision_text(event.id, restoration));
    out.key("atMicroseconds").number(event.at.time_since_epoch().count());
    write_subject(out.key("clusterAlias").text(aliases.at(event.cluster_id)), event);
    out.end_object();
  }
  return Reply::data(out.end_array().end_object().take());
}

}  // namespace

boost::asio::awaitable<Reply> await_events(const ApiServices& services, RequestContext context) {
  using std::chrono::steady_clock;
  std::optional<topology::ClusterId> cluster;
  if (!query_value(context, "cluster").empty()) {
    const auto named = cluster_in_query(Call(services), context);
    if (const auto* const failure = std::get_if<Reply>(&named)) co_return *failure;
    cluster = std::get<1>(named);
  }
  const auto& revision = query_value(context, "revision");
  std::uint64_t after = std::numeric_limits<std::int64_t>::max();
  const bool wants_state = revision == present_revision;
  if (!revision.empty() && !wants_state &&
      std::from_chars(revision.data(), revision.data() + revision.size(), after).ec != std::errc()) {
    co_return Reply::invalid("the revision is not one that this route has returned");
  }
  const auto wait = std::min<std::uint64_t>(id_of(query_value(context, "wait")).value_or(0), longest_wait.count());
  const auto deadline = steady_clock::now() + std::chrono::milliseconds(wait);
  while (true) {
    auto page =
        co_await (wants_state ? services.operators.present_events() : services.operators.events_after(after, deadline));
    if (!page) {
      co_return page.error().code == state::Errc::group_too_old ? Reply::unconfirmed(page.error())
                                                                : Reply::unavailable(page.error());
    }
    if (revision.empty()) co_return events_reply(services, {}, page->latest);
    auto& events = page->events;
    const auto is_of_other_cluster = [&](const state::Event& each) { return cluster && each.cluster_id != cluster; };
    if (wants_state) {
      std::erase_if(events, is_of_other_cluster);
      for (auto& each : events) each.at = topology::supervisor::stored_now();
      co_return events_reply(services, events, page->latest);
    }
    const auto mark = revision.find('@');
    if (after > page->latest || (!events.empty() && events.front().id != after + 1) ||
        (mark == std::string::npos ? "" : revision.substr(mark + 1)) != services.restoration()) {
      co_return Reply::failure(ControlErrc::not_found,
                               "The events after this revision are not kept; begin without one");
    }
    after = events.empty() ? after : events.back().id;
    std::erase_if(events, is_of_other_cluster);
    if (!events.empty() || (after == page->latest && steady_clock::now() >= deadline)) {
      co_return events_reply(services, events, after);
    }
  }
}

}  // namespace orchestrator::api::control
