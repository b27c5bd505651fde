// Fills a state by commands.
#include "large_state.hpp"

#include <fmt/format.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <random>
#include <stdexcept>

#include "state/proposal.hpp"
#include "state/replicated_state.hpp"

namespace bench {

namespace asio = boost::asio;
namespace group = orchestrator::group;
namespace state = orchestrator::state;

namespace {

constexpr std::size_t commands_at_once = 500;
constexpr int instances = 1000;

state::Time now() {
  return std::chrono::time_point_cast<std::chrono::microseconds>(std::chrono::system_clock::now());
}

// Commands of all kinds, always the same ones.
class Commands {
 public:
  // About a megabyte of the backend's file.
  std::vector<state::Command> next_megabyte() {
    std::vector<state::Command> commands;
    for (int i = 0; i < 2000; ++i) commands.emplace_back(state::RecordAudit{audit()});
    for (int i = 0; i < 100; ++i) commands.emplace_back(state::RecordRecoveryStep{step()});
    for (int i = 0; i < 50; ++i) commands.emplace_back(state::PutTag{tag()});
    for (int i = 0; i < 10; ++i)
      commands.emplace_back(state::PutKeyValue{{fmt::format("mysql/master/{}", serial_++), host()}});
    return commands;
  }
  std::vector<state::Command> all_instances() {
    std::vector<state::Command> commands;
    for (int i = 0; i < instances; ++i) {
      commands.emplace_back(
          state::RecordInstance{{.key = key(i), .cluster_id = cluster(i), .master_key = key(i / 20)}});
    }
    return commands;
  }
  std::vector<state::Command> no_instances() {
    std::vector<state::Command> commands;
    for (int i = 0; i < instances; ++i) commands.emplace_back(state::ForgetInstance{key(i)});
    return commands;
  }
  state::Command picture(int number) { return state::TakeTopologyPicture{now() - std::chrono::hours(number), {}}; }
  // One ended recovery whose old master has rejoined, and the audit entries until the next.
  std::vector<state::Command> recovery_at(state::Time at, std::uint64_t epoch) {
    const int i = number();
    const std::string text(800, 'x');
    state::Recovery recovery{.uid = hexadecimal() + hexadecimal(),
                             .epoch = epoch,
                             .key = key(i),
                             .cluster_id = cluster(i),
                             .cluster_name = cluster(i),
                             .analysis = "DeadMaster",
                             .analysis_entry = text,
                             .type = "MasterRecovery",
                             .started_at = at};
    std::vector<state::Command> commands;
    commands.emplace_back(state::RegisterDetection{
        {.key = key(i), .cluster_id = cluster(i), .analysis_entry = text, .actionable = true, .detected_at = at}});
    commands.emplace_back(state::ClaimRecovery{.recovery = recovery, .forced = true});
    for (int count = 0; count < 15; ++count) {
      commands.emplace_back(state::RecordRecoveryStep{{.recovery_uid = recovery.uid,
                                                       .at = at,
                                                       .name = "repoint",
                                                       .phase = "done",
                                                       .message = host() + ": follows " + host()}});
    }
    commands.emplace_back(state::RecordRecoveryStep{
        {.recovery_uid = recovery.uid, .at = at, .phase = "rejoined", .record = key(i).to_string()}});
    recovery.ended_at = at;
    recovery.successful = true;
    recovery.successor = key(i ^ 1);
    commands.emplace_back(state::UpdateRecovery{recovery});
    commands.emplace_back(
        state::AcknowledgeRecoveries{.scope = state::AckScope::cluster, .cluster_id = cluster(i), .at = at});
    for (int count = 0; count < 100; ++count) {
      auto entry = audit();
      entry.at = at;
      commands.emplace_back(state::RecordAudit{std::move(entry)});
    }
    return commands;
  }

 private:
  int number() { return static_cast<int>(random_() % instances); }
  std::string hexadecimal() { return fmt::format("{:016x}", random_()); }
  static state::InstanceKey key(int i) { return {fmt::format("db-{:04}.prod.example.com", i), 3306}; }
  static std::string cluster(int i) { return fmt::format("db-{:04}.prod.example.com:3306", i / 20); }
  std::string host() { return key(number()).hostname; }

  state::Audit audit() {
    const int i = number();
    return {.at = now(),
            .type = i % 3 == 0 ? "begin-downtime" : "end-downtime",
            .key = key(i),
            .cluster_name = cluster(i),
            .message = fmt::format("downtimed for maintenance by deploy-{}, ticket OPS-{}: rolling restart of rack {}",
                                   hexadecimal(), random_() % 100000, random_() % 64)};
  }
  state::RecoveryStep step() {
    std::string record;
    for (int i = 0; i < 24; ++i) {
      record += fmt::format(R"({{"instance":"{}:3306","gtid":"{}-{}:1-{}"}},)", host(), hexadecimal(), hexadecimal(),
                            random_() % 100000000);
    }
    return {.recovery_uid = fmt::format("{}:{}", cluster(number()), serial_++ / 40),
            .at = now(),
            .name = "point_replicas",
            .phase = "done",
            .message = "replicas follow the new master " + host(),
            .record = std::move(record)};
  }
  state::Tag tag() { return {.key = key(number()), .name = fmt::format("tag-{}", serial_++), .value = hexadecimal()}; }

  std::mt19937_64 random_{1};
  int serial_ = 0;
};

class GroupOfOne {
 public:
  GroupOfOne(group::GroupOptions options, std::unique_ptr<state::Database> backend)
      : state_(std::move(backend)),
        machine_(state_),
        group_(context_.get_executor(), std::move(options), machine_, group::GroupEvents()) {
    check(run(group_.start()));
    version_ = state_.version().value();
  }
  ~GroupOfOne() { run(group_.stop()); }
  GroupOfOne(const GroupOfOne&) = delete;
  GroupOfOne& operator=(const GroupOfOne&) = delete;

  void propose(std::span<const state::Command> commands) {
    for (; !commands.empty(); commands = commands.subspan(std::min(commands_at_once, commands.size()))) {
      const auto bytes = state::encode_commands(commands.first(std::min(commands_at_once, commands.size())), version_);
      if (!bytes) throw std::runtime_error(bytes.error().message());
      check(run(group_.propose(*bytes, group::Repetition::harmless, std::chrono::seconds(30))));
    }
  }
  // The epoch of a recovery that is claimed by the next proposal.
  std::uint64_t next_index() { return state_.applied().value() + 1; }
  void take_snapshot() { check(run(group_.take_snapshot())); }

 private:
  template <class T>
  static void check(const group::Result<T>& result) {
    if (!result) throw std::runtime_error(result.error().message());
  }
  template <class T>
  T run(asio::awaitable<T> work) {
    std::optional<T> result;
    asio::co_spawn(context_, std::move(work), [&](const std::exception_ptr&, T value) { result = std::move(value); });
    while (!result.has_value()) {
      context_.restart();
      context_.run_one_for(std::chrono::seconds(1));
    }
    return std::move(*result);
  }
  void run(asio::awaitable<void> work) {
    bool done = false;
    asio::co_spawn(context_, std::move(work), [&](std::exception_ptr) { done = true; });
    while (!done) {
      context_.restart();
      context_.run_one_for(std::chrono::seconds(1));
    }
  }

  asio::io_context context_;
  state::State state_;
  state::ReplicatedState machine_;
  group::Group group_;
  int version_ = 0;
};

}  // namespace

void fill(group::GroupOptions options, std::unique_ptr<state::Database> backend, std::size_t megabytes) {
  GroupOfOne one(std::move(options), std::move(backend));
  Commands commands;
  one.propose(commands.all_instances());
  for (std::size_t i = 0; i < megabytes; ++i) {
    one.propose(commands.next_megabyte());
    // A fifth of it is pictures of the topologies: a thousand rows each.
    const auto picture = commands.picture(static_cast<int>(i));
    one.propose(std::span(&picture, 1));
  }
  one.propose(commands.no_instances());
  one.take_snapshot();
}

void fill_with_history(group::GroupOptions options, std::unique_ptr<state::Database> backend) {
  constexpr int recoveries = 10'000;
  constexpr auto interval = std::chrono::minutes(std::chrono::days(365)) / recoveries;
  GroupOfOne one(std::move(options), std::move(backend));
  Commands commands;
  for (int left = recoveries; left > 0; --left) {
    one.propose(commands.recovery_at(now() - left * interval, one.next_index()));
  }
  one.take_snapshot();
}

}  // namespace bench
