// The real routes and middleware over a fleet made of values.
#pragma once

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "api/legacy/api.hpp"
#include "http/target.hpp"
#include "sample_fleet.hpp"
#include "state/proposal.hpp"
#include "state/sqlite/sqlite_database.hpp"
#include "state/state.hpp"

// Knows a topology, notes what is asked of it, and answers probes with what the test put in.
class FleetOfValues : public orchestrator::api::Fleet {
 public:
  std::shared_ptr<const topology::Topology> known = sample::two_clusters();
  std::optional<topology::Error> probe_error;
  std::vector<std::string> calls;
  std::vector<topology::ProbeSample> records;
  topology::InstanceKey alias_of;  // resolved() turns this one into alias_for
  topology::InstanceKey alias_for;

  boost::asio::awaitable<Probed> discover(topology::InstanceKey key) override {
    calls.push_back("discover " + key.to_string());
    co_return probed(key);
  }
  void discover_later(const topology::InstanceKey& key) override { calls.push_back("later " + key.to_string()); }
  boost::asio::awaitable<Probed> refresh(topology::InstanceKey key) override {
    calls.push_back("refresh " + key.to_string());
    co_return probed(key);
  }
  topology::Result<void> record_result;
  bool forget(const topology::InstanceKey& key) override {
    calls.push_back("forget " + key.to_string());
    return known->find(key).has_value();
  }
  std::size_t forget_cluster(const topology::ClusterId& id) override {
    calls.push_back("forget-cluster " + id);
    return 1;
  }
  boost::asio::awaitable<topology::Result<void>> recorded() override { co_return record_result; }
  boost::asio::awaitable<topology::Result<topology::InstanceKey>> resolve(topology::InstanceKey key) override {
    co_return resolved(key);
  }
  [[nodiscard]] topology::InstanceKey resolved(const topology::InstanceKey& key) const override {
    return key == alias_of ? alias_for : key;
  }
  [[nodiscard]] std::shared_ptr<const topology::Topology> topology() override { return known; }
  [[nodiscard]] std::vector<topology::ProbeSample> probes(std::chrono::seconds) const override { return records; }

 private:
  Probed probed(const topology::InstanceKey& key) const {
    if (probe_error) {
      return *probe_error;
    }
    if (const auto index = known->find(key)) {
      return known->node(*index).observation;
    }
    return sample::observed(sample::instance(key.hostname, 9));
  }
};

class SubmissionOfValues : public orchestrator::api::MasterSubmission {
 public:
  orchestrator::api::SubmittedMasters answer;
  std::vector<orchestrator::api::StoreStatus> stores;
  std::string asked = "nothing";

  boost::asio::awaitable<orchestrator::api::SubmittedMasters> submit(
      std::shared_ptr<const topology::Topology> topology, std::optional<topology::ClusterIndex> cluster) override {
    asked = cluster ? topology->cluster(*cluster).name : "all";
    co_return answer;
  }
  boost::asio::awaitable<topology::Result<std::vector<orchestrator::api::StoreStatus>>> status(
      std::shared_ptr<const topology::Topology>, std::optional<topology::ClusterIndex>) override {
    co_return stores;
  }
  boost::asio::awaitable<topology::Result<void>> retire(orchestrator::api::Retirement retirement) override {
    asked = std::move(retirement.name);
    co_return topology::Result<void>();
  }
  [[nodiscard]] std::uint64_t revision() const override { return stores.size(); }
};

class ControlOfValues : public orchestrator::api::GroupControl {
 public:
  std::optional<topology::Error> refusal;
  std::vector<std::string> calls;

  Outcome<void> yield(std::string to) override {
    calls.push_back("yield to " + to);
    if (refusal) co_return *refusal;
    co_return topology::Result<void>{};
  }
  Outcome<std::string> add(std::string address) override { co_return named("add", address); }
  Outcome<std::string> remove(std::string address) override { co_return named("remove", address); }
  Outcome<std::string> backup() override { co_return named("backup", "bytes"); }
  Outcome<void> take_snapshot() override {
    calls.push_back("snapshot");
    if (refusal) co_return *refusal;
    co_return topology::Result<void>{};
  }

 private:
  topology::Result<std::string> named(const std::string& call, const std::string& address) {
    calls.push_back(call + " " + address);
    if (refusal) return *refusal;
    return address + ":10008";
  }
};

// A state of its own, as if this were a group of one.
class StoreOfOperators : public orchestrator::api::OperatorStore {
 public:
  using Answers = std::vector<orchestrator::state::Answer>;
  std::optional<orchestrator::state::Error> refusal;
  std::function<void()> before_apply = [] {};

  StoreOfOperators() : state_(orchestrator::state::open_sqlite({.file = ":memory:"}).value()) {
    propose({orchestrator::state::RaiseVersion{static_cast<std::uint64_t>(orchestrator::state::state_version)}});
  }

  Outcome<Answers> apply(std::vector<orchestrator::state::Command> commands) override {
    if (refusal) co_return *refusal;
    before_apply();
    co_return propose(commands);
  }
  [[nodiscard]] orchestrator::state::AnnotationsPtr annotations() const override { return annotations_; }
  [[nodiscard]] std::uint64_t revision() const override { return revision_; }
  Outcome<std::vector<orchestrator::state::Audit>> audit(orchestrator::state::AuditQuery query) override {
    co_return state_.audit(query);
  }
  Outcome<bool> recoveries_disabled() override { co_return state_.recoveries_disabled(); }
  Outcome<std::optional<orchestrator::state::AccessToken>> access_token(std::string public_token) override {
    co_return state_.access_token(public_token);
  }

  Outcome<std::optional<std::string>> stored_value(std::string key) override { co_return state_.value_of(key); }
  Outcome<std::vector<orchestrator::state::KeyValue>> stored_values(std::string prefix) override {
    auto rows = state_.all<orchestrator::state::KeyValue>().value();
    std::erase_if(rows, [&prefix](const auto& row) { return !row.key.starts_with(prefix); });
    co_return rows;
  }
  Outcome<std::vector<orchestrator::state::Detection>> detections(orchestrator::state::DetectionQuery query) override {
    co_return state_.detections(query);
  }
  Outcome<std::vector<orchestrator::state::Recovery>> recoveries(orchestrator::state::RecoveryQuery query) override {
    co_return state_.recoveries(query);
  }
  Outcome<std::vector<orchestrator::state::RecoveryStep>> recovery_steps(std::string recovery_uid) override {
    co_return state_.steps(recovery_uid);
  }
  Outcome<std::vector<orchestrator::state::Operation>> operations(orchestrator::state::OperationQuery query) override {
    co_return state_.operations(query);
  }
  Outcome<orchestrator::state::EventPage> present_events() override { co_return state_.present_events(); }
  Outcome<orchestrator::state::EventPage> events_after(std::uint64_t id,
                                                       std::chrono::steady_clock::time_point) override {
    co_return state_.events_after(id);
  }
  Outcome<std::vector<orchestrator::state::BlockedRecovery>> blocked_recoveries() override {
    co_return state_.all<orchestrator::state::BlockedRecovery>();
  }
  Outcome<std::vector<orchestrator::state::TopologyEvent>> topology_events(std::string cluster_id) override {
    co_return state_.topology_events(cluster_id);
  }

  Answers propose(const std::vector<orchestrator::state::Command>& commands) {
    const auto bytes = orchestrator::state::encode_commands(commands, state_.version().value());
    const orchestrator::state::Proposal proposal{state_.applied().value() + 1, bytes.value()};
    auto answers = state_.apply(std::span(&proposal, 1), proposal.index).value();
    auto annotations = *annotations_;
    state_.annotation_changes().value().apply_to(annotations);
    annotations_ = std::make_shared<const orchestrator::state::Annotations>(std::move(annotations));
    revision_ = proposal.index;
    return answers.front();
  }
  // Types and messages of the audit, the oldest first, a line each.
  std::string audit_lines() {
    std::string lines;
    for (const auto& line : state_.audit({}).value()) {
      lines = line.type + " " + line.key.to_string() + " [" + line.cluster_name + "] " + line.message + "\n" + lines;
    }
    return lines;
  }
  orchestrator::state::State& state() { return state_; }

 private:
  orchestrator::state::State state_;
  std::uint64_t revision_ = 0;
  orchestrator::state::AnnotationsPtr annotations_ = orchestrator::state::no_annotations();
};

// Notes what is ordered and answers with what the test put in.
class RecoveriesOfValues : public orchestrator::api::Recoveries {
 public:
  Findings findings;
  std::vector<orchestrator::state::RecoveryStep> live;
  std::vector<orchestrator::api::RecoveryRequest> orders;
  std::optional<topology::Error> refusal;
  orchestrator::api::RecoveryOutcome outcome;
  orchestrator::api::Explanation explanation;
  std::string explained = "nothing";

  [[nodiscard]] std::shared_ptr<const Findings> analysis() const override {
    return std::make_shared<const Findings>(findings);
  }
  [[nodiscard]] std::vector<orchestrator::state::RecoveryStep> live_steps() const override { return live; }
  Outcome<orchestrator::api::RecoveryOutcome> recover(orchestrator::api::RecoveryRequest request) override {
    orders.push_back(std::move(request));
    if (refusal) co_return *refusal;
    co_return outcome;
  }
  Outcome<orchestrator::api::Explanation> explain(topology::ClusterId cluster) override {
    explained = std::move(cluster);
    if (refusal) co_return *refusal;
    co_return explanation;
  }
};

// Notes what is asked and answers with what the test put in.
class ReadinessOfValues : public orchestrator::api::FailoverReadiness {
 public:
  Clusters clusters;
  std::optional<topology::Error> refusal;
  std::string asked = "nothing";

  boost::asio::awaitable<topology::Result<Clusters>> readiness(std::optional<topology::ClusterId> cluster,
                                                               Settings settings) override {
    asked = (settings == Settings::fresh ? "fresh " : "recent ") + cluster.value_or("all");
    if (refusal) co_return *refusal;
    co_return clusters;
  }
};

class NoOperations : public orchestrator::api::Operations {
 public:
  boost::asio::awaitable<topology::Result<topology::supervisor::OperationResult>> run(
      topology::operations::Request, orchestrator::api::RunMode) override {
    co_return topology::make_error(topology::Errc::unsupported, "this server changes no replication");
  }
  [[nodiscard]] std::vector<topology::supervisor::RunningOperation> running() const override { return {}; }
  [[nodiscard]] topology::Result<void> abort(const std::string&, const std::string&) override {
    return topology::make_error(topology::Errc::invalid_argument, "it is not running");
  }
  [[nodiscard]] bool leads() const override { return true; }
  [[nodiscard]] bool has_background_hook(const std::string&) const override { return false; }
  boost::asio::awaitable<topology::Result<std::set<std::string>>> journaled_ids() override {
    co_return std::set<std::string>();
  }
  boost::asio::awaitable<topology::Result<topology::supervisor::DrainResult>> drain(
      topology::supervisor::DrainRequest) override {
    co_return topology::make_error(topology::Errc::unsupported, "this server changes no replication");
  }
  boost::asio::awaitable<topology::Result<std::string>> acknowledge_errant(topology::InstanceKey) override {
    co_return std::string();
  }
  boost::asio::awaitable<topology::Result<void>> add_member(topology::InstanceKey, topology::InstanceKey) override {
    co_return topology::make_error(topology::Errc::unsupported, "this server keeps no members");
  }
  [[nodiscard]] std::optional<topology::ClusterId> cluster_joined_by(const topology::InstanceKey&) const override {
    return std::nullopt;
  }
  boost::asio::awaitable<WhatIf> what_if(std::set<topology::InstanceKey>) override {
    co_return topology::make_error(topology::Errc::unsupported, "this server recovers nothing");
  }
};

struct Answer {
  unsigned status = 0;
  std::string body;
  std::string content_type;
};

class ApiFixture {
 public:
  FleetOfValues fleet;
  SubmissionOfValues submission;
  ControlOfValues control;
  StoreOfOperators operators;
  RecoveriesOfValues recoveries;
  ReadinessOfValues readiness;
  NoOperations no_operations;
  orchestrator::api::Operations* operations = &no_operations;
  topology::SystemTime now = sample::now;
  orchestrator::api::QueueHistory queue;
  orchestrator::api::ApiSettings settings;
  orchestrator::api::ApiPaths paths;
  orchestrator::api::GroupStatus group =
      orchestrator::api::group_of_one("127.0.0.1:10008", "node1:10008", "http://node1:3000");
  orchestrator::http::AuthenticationPolicy authentication;
  std::optional<uid_t> local_user = 0;  // who owns the caller's socket
  std::string trouble;
  std::string restoration;

  Answer get(std::string_view target, orchestrator::http::Headers headers = {}) {
    const auto response = whole_answer(target, std::move(headers));
    return {response.status, response.body, response.content_type};
  }
  Answer head(std::string_view target) {
    const auto response = whole_answer(target, {}, orchestrator::http::Method::head);
    return {response.status, response.body, response.content_type};
  }
  orchestrator::http::Response whole_answer(std::string_view target, orchestrator::http::Headers headers = {},
                                            orchestrator::http::Method method = orchestrator::http::Method::get) {
    auto parsed = orchestrator::http::parse_target(target);
    if (!parsed) {
      return orchestrator::http::text_response(400, "");
    }
    orchestrator::http::Request request;
    request.method = method;
    request.peer.user = local_user;
    request.path = std::move(parsed->path);
    request.query = std::move(parsed->query);
    request.headers = std::move(headers);
    orchestrator::http::Application application(router(), authentication, orchestrator::api::make_hooks(services()));
    boost::asio::io_context loop;
    auto answered = boost::asio::co_spawn(loop, application.handle(std::move(request)), boost::asio::use_future);
    loop.run();
    return answered.get();
  }
  // Uses this fleet instead of its own.
  void ask(FleetOfValues& other) { asked_ = &other; }
  orchestrator::http::ApplicationHooks hooks() { return orchestrator::api::make_hooks(services()); }
  orchestrator::http::Router router() { return orchestrator::api::make_router(services(), paths); }

  std::shared_ptr<const orchestrator::api::ApiServices> services() {
    return std::make_shared<const orchestrator::api::ApiServices>(orchestrator::api::ApiServices{
        *asked_,
        submission,
        control,
        operators,
        queue,
        {"node1", "token1", "0.1.0", "http", "memory", sample::now},
        [this] { return now; },
        [this] { return std::make_shared<const orchestrator::api::ApiSettings>(settings); },
        [this] { return group; },
        [this] { return restoration; },
        [this] { return trouble; },
        {},
        {},
        {},
        recoveries,
        readiness,
        *operations,
        protection_changes_});
  }

 private:
  FleetOfValues* asked_ = &fleet;
  using ProtectionChanges = orchestrator::api::ApiServices::ProtectionChanges;
  std::shared_ptr<ProtectionChanges> protection_changes_ = std::make_shared<ProtectionChanges>();
};

// The value of a key somewhere in a JSON text, as it is written.
inline std::string value_of(const std::string& json, const std::string& key) {
  const auto at = json.find("\"" + key + "\":");
  if (at == std::string::npos) {
    return "no " + key;
  }
  const auto begin = at + key.size() + 3;
  if (json[begin] == '"') {
    return json.substr(begin + 1, json.find('"', begin + 1) - begin - 1);
  }
  return json.substr(begin, json.find_first_of(",}]", begin) - begin);
}

// Hosts of the instances in a list, in order, separated by blanks.
inline std::string hosts_of(const std::string& json) {
  constexpr std::string_view start = R"({"Key":{"Hostname":")";
  std::string hosts;
  for (auto at = json.find(start); at != std::string::npos; at = json.find(start, at + 1)) {
    const auto begin = at + start.size();
    hosts += (hosts.empty() ? "" : " ") + json.substr(begin, json.find('"', begin) - begin);
  }
  return hosts;
}
