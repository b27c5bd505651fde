// Each rule is a function that adds the faults it finds.
#include "failover/failover_check.hpp"

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <optional>
#include <utility>

namespace e2e {
namespace {

using std::chrono::milliseconds;
using Faults = std::vector<std::string>;

// Times of recoveries are cut off to the second.
constexpr milliseconds resolution{1000};

// "16:53:38.204", in UTC like the logs.
std::string clock_text(Time time) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(time);
  const std::time_t value = std::chrono::system_clock::to_time_t(seconds);
  std::tm parts{};
  ::gmtime_r(&value, &parts);
  char text[40];
  const auto rest = std::chrono::floor<milliseconds>(time - seconds).count();
  std::snprintf(text, sizeof text, "%02d:%02d:%02d.%03d", parts.tm_hour, parts.tm_min, parts.tm_sec,
                static_cast<int>(rest));
  return text;
}

bool is_crash(Harm harm) {
  return harm == Harm::killed || harm == Harm::killed_while_sending || harm == Harm::restarted;
}

bool is_down(Harm harm) {
  return is_crash(harm) || harm == Harm::frozen || harm == Harm::cut_off || harm == Harm::unreachable;
}

bool overlaps(const Disturbance& disturbance, Time from, Time until) {
  return disturbance.from <= until && disturbance.until.value_or(until) >= from;
}

// Whether at any moment between these two there was a reason to replace the server.
bool was_down(const ClusterHistory& history, const std::string& server, std::pair<Time, Time> between,
              const FailoverLimits& limits) {
  return std::any_of(history.disturbances.begin(), history.disturbances.end(), [&](const Disturbance& each) {
    const bool lasted = each.until.value_or(between.second) - each.from >= limits.shortest_silence;
    const bool is_reason = is_crash(each.harm) || each.harm == Harm::forced_failover || (is_down(each.harm) && lasted);
    return each.server == server && is_reason && overlaps(each, between.first, between.second);
  });
}

// A silent store shows a failover only when it is back.
Time earliest_cause(const ClusterHistory& history, Time published, const FailoverLimits& limits) {
  auto earliest = published;
  for (const auto& each : history.disturbances) {
    if (each.part == Part::store && overlaps(each, published - limits.aftermath, published)) {
      earliest = std::min(earliest, each.from);
    }
  }
  return earliest - limits.aftermath;
}

void check_reasons(const ClusterHistory& history, const FailoverLimits& limits, Faults& faults) {
  for (std::size_t at = 1; at < history.publications.size(); ++at) {
    const auto& left = history.publications[at - 1].master;
    const auto& [when, master] = history.publications[at];
    if (!was_down(history, left, {earliest_cause(history, when, limits), when}, limits)) {
      faults.push_back(history.alias + ": at " + clock_text(when) + " Consul went from " + left + " to " + master +
                       ", though " + left + " was well");
    }
  }
  for (const auto& recovery : history.recoveries) {
    const std::pair around(recovery.started - limits.aftermath, recovery.started + resolution);
    if (recovery.successful && !was_down(history, recovery.failed, around, limits)) {
      faults.push_back(history.alias + ": recovery " + recovery.uid + " of " + clock_text(recovery.started) +
                       " replaced " + recovery.failed + ", which was well");
    }
  }
}

void check_publications(const ClusterHistory& history, Time now, const FailoverLimits& limits, Faults& faults) {
  for (std::size_t at = 0; at < history.publications.size(); ++at) {
    const auto& [from, master] = history.publications[at];
    const auto until = at + 1 < history.publications.size() ? history.publications[at + 1].at : now;
    for (const auto& each : history.disturbances) {
      if (each.server != master || !is_down(each.harm)) continue;
      const auto begin = std::max(from, each.from);
      const auto end = std::min(until, each.until.value_or(now));
      if (end - begin > limits.named_while_down) {
        const auto time = std::chrono::floor<milliseconds>(end - begin).count();
        faults.push_back(history.alias + ": from " + clock_text(begin) + " on Consul named " + master + " for " +
                         std::to_string(time) + " ms while it was down");
      }
    }
  }
}

// The recovery that replaced the server which had acknowledged a row: the first one since it had last become the
// master. The row may be younger, because an old master acknowledges until it is fenced.
const Recovery* recovery_that_lost(const ClusterHistory& history, const Acknowledgement& row) {
  const Recovery* replaced_by = nullptr;
  for (const auto& recovery : history.recoveries) {
    if (!recovery.successful) continue;
    if (recovery.successor == row.server) {
      if (recovery.started > row.at) break;
      replaced_by = nullptr;
    } else if (recovery.failed == row.server && replaced_by == nullptr) {
      replaced_by = &recovery;
    }
  }
  return replaced_by;
}

// How the certificate denies the loss of the row; empty when it does not.
std::string denial_of(const Recovery& recovery, const Acknowledgement& row) {
  if (recovery.verdict == "LOSSLESS") return "is certified LOSSLESS: " + recovery.certificate;
  if (recovery.survived_before && row.at < *recovery.survived_before) {
    return "says that what was committed before " + clock_text(*recovery.survived_before) +
           " survived: " + recovery.certificate;
  }
  return {};
}

// Now, or at any time when the recovery could know better.
std::string denial_shown(const ClusterHistory& history, const Recovery& recovery, const Acknowledgement& row,
                         const FailoverLimits& limits) {
  auto denial = denial_of(recovery, row);
  for (const auto& shown : history.shown) {
    const bool could_know = row.at < recovery.started || row.at + limits.reaction < shown.until;
    if (denial.empty() && shown.recovery.uid == recovery.uid && could_know) {
      denial = denial_of(shown.recovery, row);
      if (!denial.empty()) denial.insert(0, "was corrected too late; it ");
    }
  }
  return denial;
}

// From when on the group could have fenced the server at that moment; nothing when it was out of reach then.
std::optional<Time> in_reach_since(const ClusterHistory& history, const std::string& server, Time moment,
                                   const FailoverLimits& limits) {
  Time since{};
  for (const auto& each : history.disturbances) {
    if (each.from > moment) continue;
    if (each.part == Part::node) since = std::max(since, each.from + limits.reaction);
    const bool hides = is_down(each.harm) || each.harm == Harm::unseen || each.harm == Harm::slow_logins;
    if (each.server != server || !hides) continue;
    if (!each.until || *each.until > moment) return std::nullopt;
    since = std::max(since, *each.until);
  }
  return since;
}

// Judged by when the old master's statement was sent: its answer may have been held up on the way.
void check_single_writer(const ClusterHistory& history, const FailoverLimits& limits, Faults& faults) {
  std::map<const Recovery*, Time> first_writes;  // of each successor
  for (const auto& recovery : history.recoveries) {
    for (const auto& row : history.acknowledged) {
      if (row.server != recovery.successor || row.server == recovery.failed || row.at < recovery.started) continue;
      const auto known = first_writes.try_emplace(&recovery, row.at).first;
      known->second = std::min(known->second, row.at);
    }
  }
  std::map<const Recovery*, Time> late;  // the first such row of each old master
  for (const auto& row : history.acknowledged) {
    const auto first_write = first_writes.find(recovery_that_lost(history, row));
    if (first_write == first_writes.end() || row.sent <= first_write->second) continue;
    const auto since = in_reach_since(history, row.server, row.sent, limits);
    if (since && row.sent > std::max(*since, first_write->second) + limits.fence_delay) {
      late.try_emplace(first_write->first, row.sent);
    }
  }
  for (const auto& [recovery, at] : late) {
    faults.push_back(history.alias + ": two masters: " + recovery->failed + " was in reach and still acknowledged at " +
                     clock_text(at) + ", and its successor " + recovery->successor + " has since " +
                     clock_text(first_writes.at(recovery)));
  }
}

void check_rows(const ClusterHistory& history, const FailoverLimits& limits, Faults& faults) {
  std::map<std::string, std::vector<const Acknowledgement*>> broken;
  for (const auto& row : history.acknowledged) {
    if (history.present.contains(row.number)) continue;
    const auto* recovery = recovery_that_lost(history, row);
    if (recovery == nullptr) {
      broken["and no recovery replaced that server"].push_back(&row);
    } else if (const auto denial = denial_shown(history, *recovery, row, limits); !denial.empty()) {
      broken["and recovery " + recovery->uid + " " + denial].push_back(&row);
    }
  }
  for (const auto& [why, rows] : broken) {
    const auto& first = *rows.front();
    faults.push_back(history.alias + ": " + std::to_string(rows.size()) +
                     " acknowledged rows are missing, the first, " + std::to_string(first.number) +
                     ", acknowledged at " + clock_text(first.at) + " by " + first.server + ", " + why);
  }
}

}  // namespace

std::vector<std::string> faults_of(const ClusterHistory& history, Time now, const FailoverLimits& limits) {
  Faults faults;
  check_reasons(history, limits, faults);
  check_publications(history, now, limits, faults);
  check_single_writer(history, limits, faults);
  check_rows(history, limits, faults);
  return faults;
}

std::map<std::string, std::size_t> missing_rows(const ClusterHistory& history) {
  std::map<std::string, std::size_t> missing;
  for (const auto& row : history.acknowledged) {
    if (history.present.contains(row.number)) continue;
    const auto* recovery = recovery_that_lost(history, row);
    if (recovery == nullptr) {
      ++missing["no recovery"];
    } else {
      ++missing[recovery->verdict.empty() ? "no certificate" : recovery->verdict];
    }
  }
  return missing;
}

}  // namespace e2e
