// Decides which servers must be read again, and reads them.
#include "supervisor/health/settings_cache.hpp"

#include <utility>

#include "core/error_numbers.hpp"
#include "core/pause.hpp"
#include "core/server_start.hpp"
#include "supervisor/health/server_settings.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds failed_reading_lifetime{30};
constexpr std::chrono::seconds lock_check_interval{10};

bool may_be_locked(const Topology& topology, const InstanceKey& server) {
  const auto index = topology.find(server);
  const auto* const instance = index ? topology.node(*index).instance() : nullptr;
  const auto* const channel = instance == nullptr ? nullptr : instance->primary_channel();
  return channel != nullptr && instance->lag > channel->sql_delay + lock_check_interval;
}

// Null unless the server's last probe has shown it writable.
const Instance* as_master(const Topology& topology, const InstanceKey& server) {
  const auto index = topology.find(server);
  const auto* const instance = index ? topology.node(*index).instance() : nullptr;
  return instance == nullptr || instance->read_only ? nullptr : instance;
}

bool has_committed_since_reading(const Topology& topology, const InstanceKey& server,
                                 const std::map<InstanceKey, std::shared_ptr<const Instance>>& probes) {
  const auto* const now = as_master(topology, server);
  return now != nullptr && probes.contains(server) && probes.at(server)->self_coordinates != now->self_coordinates;
}

}  // namespace

struct SettingsCache::Turn {
  explicit Turn(SettingsCache& of) : cache(of) { cache.is_reading_ = true; }
  Turn(const Turn&) = delete;
  Turn& operator=(const Turn&) = delete;
  ~Turn() {
    cache.is_reading_ = false;
    cache.turn_.cancel();  // all: the next in line may have been given up
  }
  SettingsCache& cache;
};

SettingsCache::SettingsCache(Context& context, OnForget on_forget)
    : context_(context), on_forget_(std::move(on_forget)), turn_(context.executor, steady_clock::time_point::max()) {}

std::vector<RefusedLogin> SettingsCache::refused_logins() const {
  auto all = context_.monitor.refused_logins();
  for (const auto& [server, answer] : settings_) {
    if (!answer && (answer.error().code == Errc::tls_failed || is_connection_refusal(answer.error().number))) {
      all.insert(all.begin(), {.server = server,
                               .error = answer.error().message(),
                               .has_held_session = context_.monitor.detector().held_session(server) != nullptr});
    }
  }
  std::erase_if(all, [&](const RefusedLogin& each) {
    const auto known = settings_.find(each.server);
    return !each.accepts_previous && known != settings_.end() && known->second &&
           read_at_.at(each.server) > each.tried_at;
  });
  return all;
}

std::vector<InstanceKey> SettingsCache::servers_to_read(const Topology& topology, std::vector<InstanceKey> servers,
                                                        steady_clock::duration lifetime) const {
  for (const auto& each : context_.monitor.refused_logins()) {
    if (each.is_silent) {
      std::erase(servers, each.server);  // it would only delay the answer
    }
  }
  if (lifetime > steady_clock::duration::zero()) {
    std::erase_if(servers, [&](const InstanceKey& server) {
      const auto known = settings_.find(server);
      if (known == settings_.end()) {
        return false;
      }
      const auto elapsed = steady_clock::now() - read_at_.at(server);
      const auto logins = context_.logins->find(server);
      if (lifetime != steady_clock::duration::max() && elapsed > std::chrono::seconds(1) &&
          logins != context_.logins->end() && logins->second.clients.empty() &&
          as_master(topology, server) != nullptr) {
        return false;  // its first clients may just have connected
      }
      return known->second ? elapsed < (may_be_locked(topology, server) ? lock_check_interval : lifetime)
                           : elapsed < failed_reading_lifetime;
    });
  }
  return servers;
}

asio::awaitable<bool> SettingsCache::update(std::shared_ptr<const Topology> topology, std::vector<InstanceKey> servers,
                                            steady_clock::duration lifetime,
                                            std::shared_ptr<const SupervisorPolicy> policy) {
  forget_restarted_servers();
  auto unread = servers_to_read(*topology, servers, lifetime);
  while (is_reading_ && !unread.empty()) {
    co_await wait_on(turn_);
    unread = servers_to_read(*topology, servers, lifetime);
  }
  if (unread.empty()) {
    co_return false;
  }
  const Turn turn(*this);
  if (context_.find_state_server) {
    state_server_ = co_await context_.find_state_server();
  }
  auto found = co_await read_settings(context_.tasks, *policy, std::move(unread));
  for (auto& [server, answer] : found) {
    if (answer && policy->observes_only) {
      answer->may_promote = true;  // a trial needs no privileges for changes, so missing ones are only a warning
    }
    if (answer && answer->logins) {
      if (has_committed_since_reading(*topology, server, probes_)) {
        answer->logins->clients.insert(safety::unseen_client);
      }
      keep_logins(server, *std::exchange(answer->logins, std::nullopt));
    }
    settings_.insert_or_assign(server, std::move(answer));
    read_at_[server] = steady_clock::now();
    if (const auto index = topology->find(server); index && topology->node(*index).instance() != nullptr) {
      probes_[server] = topology->node(*index).observation->instance;
    }
  }
  co_return true;
}

// A client with short sessions is not connected at every reading.
void SettingsCache::keep_logins(const InstanceKey& server, mysql::LoginRules rules) {
  auto& known = (*context_.logins)[server];
  rules.clients.merge(known.clients);
  rules.services.merge(known.services);
  known = std::move(rules);
}

void SettingsCache::forget(const InstanceKey& server) {
  settings_.erase(server);
  read_at_.erase(server);
  on_forget_(server);
}

// A restart replaces every setting with that of the option file.
void SettingsCache::forget_restarted_servers() {
  const auto topology = context_.discovery.topology();
  std::erase_if(probes_, [&](const auto& each) {
    const auto& [server, before] = each;
    const auto index = topology->find(server);
    const auto* const probe = index ? topology->node(*index).instance() : nullptr;
    const bool is_outdated = probe == nullptr || !is_same_start(probe->started, before->started) ||
                             probe->flushes_data != before->flushes_data || probe->syncs_binlog != before->syncs_binlog;
    if (probe == nullptr) {
      context_.logins->erase(server);
    }
    if (is_outdated) {
      forget(server);
    }
    return is_outdated;
  });
}

void SettingsCache::forget_changed_servers() {
  for (const auto& [server, grants_hash] : context_.monitor.take_changed_logins()) {
    const auto known = settings_.find(server);
    if (known != settings_.end() && !(known->second && known->second->grants_hash == grants_hash)) {
      forget(server);
    }
  }
  forget_restarted_servers();
}

void SettingsCache::keep_only(const std::set<InstanceKey>& servers) {
  const auto is_other = [&](const auto& each) { return !servers.contains(each.first); };
  std::erase_if(settings_, is_other);
  std::erase_if(read_at_, is_other);
}

}  // namespace topology::supervisor
