// One term of leadership: the real Discovery and Supervisor, connected as in LeaderServices.
#pragma once

#include "group.hpp"
#include "leader/recording.hpp"
#include "topology/supervisor.hpp"

namespace orchestrator::simulation {

struct Status {
  bool is_read = false;
  std::optional<topology::supervisor::ClusterReadiness> cluster{};  // the one with the alias
};

// Call it only from its voter's process.
class Leader final : public topology::supervisor::OperationStore, public std::enable_shared_from_this<Leader> {
 public:
  template <class Value>
  using Answer = boost::asio::awaitable<topology::Result<Value>>;

  Leader(Group& group, Voter& voter, std::uint64_t term) : group_(group), voter_(voter), term_(term) {}

  void start();
  void stop();

  // Runs switch-site; or only closes the primary; or, with `promote-both`, then promotes both sites at the same time.
  static boost::asio::awaitable<void> change_site(std::shared_ptr<Leader> self, std::string name);
  // A command of orchestrator-client, without overrides.
  static boost::asio::awaitable<void> command(std::shared_ptr<Leader> self, std::string name,
                                              std::vector<Host> servers);
  static boost::asio::awaitable<void> read_status(std::shared_ptr<Leader> self, std::shared_ptr<Status> status);
  // Runs the commands that status names for the members.
  static boost::asio::awaitable<void> follow_remedies(std::shared_ptr<Leader> self);

  Answer<std::vector<topology::supervisor::Answer>> apply(std::vector<topology::supervisor::Command> commands) override;
  Answer<void> read(std::function<void(topology::supervisor::StoreView&)> reader) override {
    return group_.store.read(std::move(reader));
  }
  [[nodiscard]] topology::supervisor::AnnotationsPtr annotations() const override;
  [[nodiscard]] bool leads() const override { return leads_; }
  [[nodiscard]] std::uint64_t term() const override { return term_; }
  boost::asio::awaitable<bool> still_leads() override { return await_quorum(Time(2)); }
  [[nodiscard]] std::string restoration() const override { return group_.restoration; }

 private:
  boost::asio::awaitable<bool> operate(std::string name, topology::InstanceKey server, std::string value);
  // False if it is deposed first.
  boost::asio::awaitable<bool> await_quorum(Time delay);
  void observed(const topology::Observation& now, const topology::Observation* before);
  boost::asio::awaitable<void> store_topology();
  static boost::asio::awaitable<void> record(std::shared_ptr<Leader> self);
  static boost::asio::awaitable<void> check_readiness(std::shared_ptr<Leader> self);
  Answer<void> publish(topology::InstanceKey master);
  void publish_live_master();
  boost::asio::awaitable<void> change_hold(std::string command, topology::InstanceKey server);
  void log(const std::string& text) const { group_.events.on_log(voter_.process.host, text); }

  Group& group_;
  Voter& voter_;
  std::uint64_t term_;
  bool leads_ = true;
  std::map<topology::InstanceKey, orchestrator::RecordedObservation> recorded_;
  std::set<topology::InstanceKey> unrecorded_;
  std::optional<topology::Discovery> discovery_;
  std::optional<topology::Supervisor> supervisor_;
};

}  // namespace orchestrator::simulation
