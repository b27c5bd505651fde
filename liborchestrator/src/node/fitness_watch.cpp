// Both nodes measure in the same way, and a server counts only if one of them is seen to reach it.
#include "node/fitness_watch.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "api/addressing.hpp"
#include "configuration/address.hpp"
#include "leader/configured_stores.hpp"
#include "logging/log.hpp"
#include "net/connect.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using namespace std::chrono_literals;

namespace {

// Without one, a node can neither log in to a server nor run a hook, although its open connections keep it the leader.
bool has_free_descriptor() {
  const int descriptor = ::open("/", O_PATH | O_CLOEXEC);
  if (descriptor < 0) return errno != EMFILE && errno != ENFILE;
  ::close(descriptor);
  return true;
}

}  // namespace

FitnessWatch::FitnessWatch(const asio::any_io_executor& executor, const Parts& parts)
    : parts_(parts),
      comparison_(logged_tasks(executor), "the check of the leader's fitness", 500ms, [this] { return check(); }),
      store_trial_(logged_tasks(executor), "a trial of the stores", 1s, [this] { return try_stores(); }) {}

void FitnessWatch::start() {
  comparison_.start();
  store_trial_.start();
}

void FitnessWatch::stop() {
  comparison_.stop();
  store_trial_.stop();
}

void FitnessWatch::add_routes(http::Router& router) {
  for (const std::string_view suffix : {"", "/stores"}) {
    const auto answer = [this, suffix](const http::RequestContext&) {
      return http::text_response(200, fitness_json(suffix.empty() ? own_fitness() : with_stores()));
    };
    router.add({parts_.configuration.http.url_prefix + std::string(fitness_path).append(suffix), http::Access::anyone,
                http::Effect::reads, http::SyncHandler(answer), http::Answers::here});
  }
  const auto answer = [this](const http::RequestContext& context) {
    const auto server = api::raw_key(context.parameters);
    return http::text_response(200, server && parts_.monitor.confirm_login(*server) ? "accepted" : "unknown");
  };
  router.add({parts_.configuration.http.url_prefix + std::string(fitness_path) + "/login/:host/:port",
              http::Access::anyone, http::Effect::reads, http::SyncHandler(answer), http::Answers::here});
}

Fitness FitnessWatch::with_stores() {
  stores_wanted_until_ = Clock::now() + 5s;
  return own_fitness();
}

bool FitnessWatch::is_low_on_space(const std::string& member) const {
  return std::ranges::any_of(parts_.group.status().members,
                             [&](const auto& each) { return each.name == member && each.is_low_on_space; });
}

Fitness FitnessWatch::own_fitness() const {
  const auto lost = parts_.monitor.detector().lost_servers();
  Fitness own{parts_.health.can_write_state() && has_free_descriptor() && !is_low_on_space(parts_.group.status().name),
              {lost.begin(), lost.end()},
              lost_stores_};
  for (const auto& refused : parts_.monitor.refused_logins()) {
    if (!refused.accepts_previous && !refused.is_full) own.refusing_servers.insert(refused.server);
  }
  return own;
}

asio::awaitable<void> FitnessWatch::try_stores() {
  if (Clock::now() >= stores_wanted_until_) {
    lost_stores_.reset();
    co_return;
  }
  const auto kv = parts_.configuration.kv;
  const auto proxysql = parts_.configuration.proxysql;
  const auto stores = configured_stores(kv);
  const auto folder = kv.cluster_master_prefix.substr(
      std::min(kv.cluster_master_prefix.find_first_not_of('/'), kv.cluster_master_prefix.size()));
  std::size_t lost = 0;
  for (std::size_t at = 0; stores && at < stores->size(); ++at) {
    const auto deadline = Clock::now() + 2s;
    auto& store = *(*stores)[at].store;
    const auto listed = co_await store.list(folder, deadline);
    lost += listed ? 0U : 1U;
  }
  for (const auto& address : proxysql.admin.addresses) {
    const auto deadline = Clock::now() + 2s;
    const auto parsed = parse_host_port(address, proxysql.port).value_or(HostPort());
    net::HostPort admin{parsed.host, parsed.port};
    const auto connected = co_await net::connect(std::move(admin), deadline);
    lost += connected.error ? 1U : 0U;
  }
  lost_stores_ = stores ? std::optional(lost) : std::nullopt;
}

asio::awaitable<std::string> FitnessWatch::compare(std::string voter, Fitness own) {
  constexpr auto answers = topology::VoterView::Word::master_answers;
  const auto deadline = Clock::now() + 2s;
  auto target = std::string(fitness_path) + (own.lost_stores > 0U ? "/stores" : "");
  const auto answer = co_await parts_.voters.get(voter, std::move(target), deadline);
  // An earlier release reports nothing, but tells which masters it reaches.
  auto other = parse_fitness(answer.value_or("")).value_or(Fitness());
  other.can_write = other.can_write && !is_low_on_space(voter);
  // Without a descriptor, the question may not even be sent. The transfer uses a connection that is open.
  if (other.can_write && !own.can_write && !has_free_descriptor()) {
    co_return std::string("this node has reached its limit on open files");
  }
  if (!answer) co_return std::string();
  const auto lost_here = std::exchange(own.lost_servers, {});
  const auto lost_there = other.lost_servers;
  std::erase_if(other.lost_servers,
                [&](const auto& server) { return parts_.monitor.detector().sees(server) != answers; });
  for (const auto& server : lost_here) {
    if (lost_there.contains(server) || own.lost_servers.size() > other.lost_servers.size() || Clock::now() >= deadline)
      continue;
    const auto view = co_await parts_.voters.ask_one(voter, server, deadline);
    if (view.word == answers) own.lost_servers.insert(server);
  }
  // A voter may only not have tried the server yet, and a transfer would cost the connections that are still open.
  if (own.refusing_servers.size() > other.refusing_servers.size()) {
    const auto server = *std::ranges::find_if(own.refusing_servers,
                                              [&](const auto& each) { return !other.refusing_servers.contains(each); });
    if (!co_await logs_in(voter, server, deadline)) own.refusing_servers = other.refusing_servers;
  }
  co_return why_fitter(other, own);
}

asio::awaitable<bool> FitnessWatch::logs_in(std::string voter, topology::InstanceKey server,
                                            Clock::time_point deadline) {
  auto target = std::string(fitness_path) + "/login/" + server.hostname + "/" + std::to_string(server.port);
  const auto answer = co_await parts_.voters.get(std::move(voter), std::move(target), deadline);
  co_return answer.value_or("").starts_with("accepted");
}

asio::awaitable<void> FitnessWatch::check() {
  const auto earlier = std::exchange(fitter_voter_, {});
  if (!parts_.group.leads()) co_return;
  bool lacks_store = false;
  if (const auto services = parts_.controller.leader_services()) {
    lacks_store =
        !std::ranges::all_of(services->publishing().health(), [](const auto& each) { return each.is_reachable; });
  }
  const auto own = lacks_store ? with_stores() : own_fitness();
  const bool is_fit =
      own.can_write && own.lost_servers.empty() && own.refusing_servers.empty() && own.lost_stores.value_or(0) == 0;
  if (is_fit) handed_over_with_.reset();
  // Three nodes with different views could otherwise pass leadership around.
  const bool has_come_back = own.can_write && own == handed_over_with_ && Clock::now() < handed_over_at_ + 30s;
  if (is_fit || has_come_back) co_return;

  const auto status = parts_.group.status();
  for (const auto& member : status.members) {
    if (member.name == status.name || member.kind != group::GroupMember::Kind::voter || !member.heard) continue;
    auto reason = co_await compare(member.name, own);
    if (reason.empty()) continue;
    // The nodes notice a failure, and its end, at slightly different times.
    fitter_since_ = earlier.empty() ? Clock::now() : fitter_since_;
    fitter_voter_ = member.name;
    if (!own.can_write || Clock::now() >= fitter_since_ + 2s) {
      co_await hand_over(member.name, std::move(reason));
    }
    break;
  }
}

asio::awaitable<void> FitnessWatch::hand_over(std::string voter, std::string reason) {
  if (!parts_.group.leads() || comparison_.is_stopped()) co_return;
  log_warning("{}; transferring leadership to {}", reason, voter);
  auto own = own_fitness();
  const auto yielded = co_await parts_.group.yield(voter, 3s);
  fitter_voter_.clear();
  if (!yielded) {
    log_warning("cannot transfer leadership to {}: {}; retrying", voter, yielded.error().message());
    co_return;
  }
  handed_over_with_ = std::move(own);
  handed_over_at_ = Clock::now();
}

}  // namespace orchestrator
