// Keeps one entry for each alias.
#include "publication_history.hpp"

#include <algorithm>
#include <tuple>

namespace kvstore {
namespace {

constexpr unsigned repairs_before_backoff = 3;
constexpr std::chrono::seconds longest_repair_backoff{60};
// Repairs are counted from zero again when none was needed for so long after the backoff.
constexpr std::chrono::seconds repair_count_lifetime{60};
constexpr std::chrono::seconds rival_check_interval{5};

std::string first_value(const ClusterMaster& master) {
  const auto pairs = master_pairs("", master);
  return pairs.empty() ? "" : pairs.front().value;
}

}  // namespace

bool has_same_pairs(const ClusterMaster& one, const ClusterMaster& other) {
  return std::tie(one.alias, one.hostname, one.port, one.ipv4, one.ipv6) ==
         std::tie(other.alias, other.hostname, other.port, other.ipv4, other.ipv6);
}

const PublicationHistory::Entry& PublicationHistory::find(const std::string& alias) const {
  static const Entry none{};
  const auto found = entries_.find(alias);
  return found == entries_.end() ? none : found->second;
}

void PublicationHistory::force(const ClusterMaster& master) {
  entries_[master.alias].forced_value = first_value(master);
}

void PublicationHistory::guard(ClusterMaster& master) const {
  const auto& entry = find(master.alias);
  master.replaces.emplace();
  if (!entry.forced_value.empty() && entry.forced_value == first_value(master)) {
    master.replaces.reset();
  } else if (!entry.latest) {
    master.replaces->emplace_back();
  } else if (!has_same_pairs(*entry.latest, master)) {
    master.replaces->push_back(first_value(*entry.latest));
  }
}

void PublicationHistory::confirm(const ClusterMaster& master) {
  auto& entry = entries_[master.alias];
  const auto value = first_value(master);
  entry.latest = master;
  entry.values.insert(value);
  if (entry.forced_value == value) {
    entry.forced_value.clear();
  }
}

bool PublicationHistory::has_published(const std::string& alias) const {
  return find(alias).latest.has_value();
}

bool PublicationHistory::has_published(const std::string& alias, const std::string& value) const {
  return find(alias).values.contains(value);
}

PublicationHistory::Instant PublicationHistory::next_repair(const std::string& alias, const std::string& value) const {
  const auto& entry = find(alias);
  const auto backoff_until = entry.repairs < repairs_before_backoff ? Instant{} : entry.backoff_until;
  return std::max(backoff_until, value == entry.kept_value ? entry.kept_until : Instant{});
}

void PublicationHistory::keep(const std::string& alias, const std::string& value, Instant now) {
  auto& entry = entries_[alias];
  entry.kept_value = value;
  entry.kept_until = now + rival_check_interval;
}

bool PublicationHistory::count_repair(const std::string& alias, Instant now) {
  auto& entry = entries_[alias];
  entry.repairs = now > entry.backoff_until + repair_count_lifetime ? 1 : entry.repairs + 1;
  entry.backoff_until = now;
  if (entry.repairs < repairs_before_backoff) {
    return false;
  }
  const unsigned doublings = std::min(entry.repairs - repairs_before_backoff, 6U);
  entry.backoff_until += std::min(std::chrono::seconds(1U << doublings), longest_repair_backoff);
  return true;
}

}  // namespace kvstore
