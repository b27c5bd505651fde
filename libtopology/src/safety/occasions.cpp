// May this server take writes?
#include <algorithm>

#include "core/message_text.hpp"
#include "safety/rules.hpp"

namespace topology::safety {
namespace {

using cluster::SecondWriter;

struct Concerns {
  std::vector<SecondWriter::Kind> second_writers{};
  bool lost_history = false;
  bool abandoned_commits = false;

  [[nodiscard]] bool counts(const SecondWriter& rival) const {
    return std::ranges::count(second_writers, rival.kind) > 0 &&
           (!rival.is_upstream || std::ranges::count(second_writers, SecondWriter::Kind::source) > 0);
  }
};

// A namesake or an unread successor is enough to refuse a takeover, but not to prolong an outage. Beside a master that
// serves, a stopped replica without read_only is still a replica.
Concerns concerns_of(Occasion occasion) {
  using enum SecondWriter::Kind;
  switch (occasion) {
    case Occasion::failover:
      return {.second_writers = {promoted_replica}, .abandoned_commits = true};
    case Occasion::second_failover:
      return {.second_writers = {successor}, .abandoned_commits = true};
    case Occasion::automatic_reopening:
      return {.second_writers = {promoted_replica, co_master}, .abandoned_commits = true};
    case Occasion::reopening:
      return {.second_writers = {stopped_replica, reset_replica, promoted_replica}, .lost_history = true};
    case Occasion::continuation:
      return {.second_writers = {sibling}, .abandoned_commits = true};
    case Occasion::handover:
      return {.lost_history = true};
    case Occasion::takeover:
      return {.second_writers = {successor, unreachable_successor, reset_replica}};
    case Occasion::extra_writer:
      return {.second_writers = {successor, unreachable_successor, source, stopped_replica, reset_replica,
                                 promoted_replica, namesake}};
    case Occasion::idle_takeover:
      break;
  }
  return {.second_writers = {successor, unreachable_successor, read_only_successor, source, stopped_replica,
                             reset_replica, promoted_replica, namesake}};
}

bool is_successor(const SecondWriter& rival) {
  using enum SecondWriter::Kind;
  return rival.kind == successor || rival.kind == unreachable_successor || rival.kind == read_only_successor;
}

Objection second_writer(const std::vector<SecondWriter>& writers, Occasion occasion) {
  std::vector<InstanceKey> keys;
  std::ranges::transform(writers, std::back_inserter(keys), &SecondWriter::key);
  if (occasion == Occasion::automatic_reopening) {
    const bool is_co_master = writers.front().kind == SecondWriter::Kind::co_master;
    return {Refusal::second_writer, is_co_master ? format("{} takes the writes", keys.front())
                                                 : format("its former replica {} takes writes", keys.front())};
  }
  const auto reason = format("{} takes writes too", join(keys, ", "));
  // A namesake may be a copy for tests, or a cluster at another site.
  const bool are_namesakes =
      std::ranges::count(writers, SecondWriter::Kind::namesake, &SecondWriter::kind) == std::ssize(writers);
  return occasion == Occasion::extra_writer && are_namesakes
             ? Objection{Refusal::second_writer, reason, Weight::risk}
             : Objection{Refusal::second_writer, reason + "; use set-read-only there first"};
}

void add_loss(const cluster::WriteFacts::Finding& loss, const char* remedy, Objections& found) {
  if (!loss) {
    found.push_back({Refusal::precondition, "has not been compared with its cluster"});
  } else if (!loss->empty()) {
    found.push_back({Refusal::data_loss, *loss + remedy});
  }
}

}  // namespace

Objections may_take_writes(const cluster::WriteFacts& facts, Occasion occasion,
                           const std::optional<InstanceKey>& candidate) {
  const auto concerns = concerns_of(occasion);
  Objections found;
  if (const auto& alias = facts.contested_alias(); occasion == Occasion::automatic_reopening && alias != "") {
    found.push_back(
        {Refusal::second_writer, alias ? "another cluster is called " + *alias : "it is not known any more"});
  }
  auto second_writers = facts.second_writers();
  std::erase_if(second_writers,
                [&](const SecondWriter& each) { return each.key == candidate || !concerns.counts(each); });
  if (const auto newer = std::find_if(second_writers.rbegin(), second_writers.rend(), is_successor);
      newer != second_writers.rend()) {
    found.push_back(
        {Refusal::fenced, format("{} is fenced because {} is the master, and there would be two; use rejoin",
                                 occasion == Occasion::extra_writer ? "it" : facts.server().to_string(), newer->key)});
    std::erase_if(second_writers, [](const SecondWriter& each) {  // the fence list explains these
      return is_successor(each) || each.kind == SecondWriter::Kind::promoted_replica ||
             each.kind == SecondWriter::Kind::namesake;
    });
  }
  if (!second_writers.empty()) {
    found.push_back(second_writer(second_writers, occasion));
  }
  if (concerns.abandoned_commits) {
    add_loss(facts.abandoned_commits(), "", found);
  }
  if (occasion == Occasion::reopening && !facts.unseen_successor().empty()) {
    found.push_back({Refusal::data_loss, facts.unseen_successor()});
  }
  if (concerns.lost_history) {
    add_loss(facts.lost_history(), "; replace it with force-master-failover", found);
  }
  return found;
}

}  // namespace topology::safety
