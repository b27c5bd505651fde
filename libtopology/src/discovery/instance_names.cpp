// One table for all spellings and names.
#include "discovery/instance_names.hpp"

#include <utility>

#include "topology/detail/instance_name.hpp"

namespace topology {

bool InstanceNames::is_own(const InstanceKey& plain, const Meaning& meaning) {
  return plain == plain_name(meaning.instance);
}

InstanceKey InstanceNames::resolved(const InstanceKey& name) const {
  const auto found = meanings_.find(plain_name(name));
  return found == meanings_.end() ? name : found->second.instance;
}

bool InstanceNames::is_other_name(const InstanceKey& name) const {
  const auto found = meanings_.find(plain_name(name));
  return found != meanings_.end() && !is_own(found->first, found->second);
}

void InstanceNames::set(const InstanceKey& plain, Meaning meaning) {
  erase(plain);
  names_of_[meaning.instance].push_back(plain);
  meanings_[plain] = std::move(meaning);
}

void InstanceNames::erase(const InstanceKey& plain) {
  const auto found = meanings_.find(plain);
  if (found == meanings_.end()) {
    return;
  }
  const auto names = names_of_.find(found->second.instance);
  std::erase(names->second, plain);
  if (names->second.empty()) {
    names_of_.erase(names);
  }
  meanings_.erase(found);
}

void InstanceNames::add_instance(const InstanceKey& key) {
  set(plain_name(key), {key, key, {}});
}

void InstanceNames::learn(const InstanceKey& name, const InstanceKey& instance, Instant now) {
  const auto plain = plain_name(name);
  if (plain != plain_name(instance)) {
    set(plain, {name, instance, now});
  }
}

void InstanceNames::unlearn(const InstanceKey& name) {
  if (is_other_name(name)) {
    erase(plain_name(name));
  }
}

void InstanceNames::rename(const InstanceKey& from, const InstanceKey& to, Instant now) {
  const auto found = names_of_.find(from);
  const auto names = found == names_of_.end() ? std::vector<InstanceKey>() : found->second;
  for (const auto& plain : names) {
    auto meaning = meanings_.at(plain);
    meaning.instance = to;
    set(plain, std::move(meaning));
  }
  learn(from, to, now);
}

void InstanceNames::remove_instance(const InstanceKey& key) {
  const auto found = names_of_.find(key);
  const auto names = found == names_of_.end() ? std::vector<InstanceKey>() : found->second;
  for (const auto& plain : names) {
    erase(plain);
  }
}

std::vector<InstanceKey> InstanceNames::seen_before(Instant time) const {
  std::vector<InstanceKey> names;
  for (const auto& [plain, meaning] : meanings_) {
    if (meaning.seen < time && !is_own(plain, meaning)) {
      names.push_back(meaning.name);
    }
  }
  return names;
}

std::vector<InstanceKey> InstanceNames::seen_before(Instant time, const InstanceKey& instance) const {
  std::vector<InstanceKey> names;
  const auto found = names_of_.find(instance);
  for (const auto& plain : found == names_of_.end() ? std::vector<InstanceKey>() : found->second) {
    const auto& meaning = meanings_.at(plain);
    if (meaning.seen < time && !is_own(plain, meaning)) {
      names.push_back(meaning.name);
    }
  }
  return names;
}

}  // namespace topology
