// Journals of planned operations and cluster records are rows of the key-value table, which earlier releases replicate
// and ignore.
#include "recovery/replicated_store.hpp"

#include "net/try.hpp"
#include "state/operation_end.hpp"

namespace orchestrator {

namespace asio = boost::asio;
namespace supervisor = topology::supervisor;

namespace {

constexpr std::string_view journal_prefix = "operation/";
constexpr std::string_view cluster_prefix = "cluster-settings/";

state::Command row_command(std::string key, std::string text) {
  if (text.empty()) {
    return state::DeleteKeyValue{std::move(key)};
  }
  return state::PutKeyValue{{std::move(key), std::move(text)}};
}

class StateView final : public supervisor::StoreView {
 public:
  explicit StateView(state::State& state) : state_(state) {}

  state::Result<std::vector<state::Recovery>> recoveries(const state::RecoveryQuery& query) override {
    return state_.recoveries(query);
  }
  state::Result<std::vector<state::RecoveryStep>> steps(const std::string& recovery_uid) override {
    return state_.steps(recovery_uid);
  }
  state::Result<bool> recoveries_disabled() override { return state_.recoveries_disabled(); }
  state::Result<std::map<std::string, std::string>> journals() override { return rows_below(journal_prefix); }
  state::Result<std::map<std::string, std::string>> cluster_records() override { return rows_below(cluster_prefix); }

 private:
  state::Result<std::map<std::string, std::string>> rows_below(std::string_view prefix) {
    TRY_ASSIGN(const auto rows, state_.all<state::KeyValue>());
    std::map<std::string, std::string> found;
    for (const auto& row : rows) {
      if (row.key.starts_with(prefix)) {
        found.emplace(row.key.substr(prefix.size()), row.value);
      }
    }
    return found;
  }

  state::State& state_;
};

struct StateCommand {
  state::Command operator()(supervisor::SaveJournal& save) const {
    return row_command(std::string(journal_prefix) + save.uid, std::move(save.text));
  }
  state::Command operator()(supervisor::SaveClusterRecord& save) const {
    return row_command(std::string(cluster_prefix) + save.cluster_id, std::move(save.text));
  }
  state::Command operator()(supervisor::SaveOutcome& save) const {
    return state::PutKeyValue{state::outcome_row(save)};
  }
  template <class Command>
  state::Command operator()(Command& command) const {
    return std::move(command);
  }
};

}  // namespace

state::Command state_command(supervisor::Command command) {
  return std::visit(StateCommand(), command);
}

asio::awaitable<state::Result<state::Answers>> ReplicatedStore::apply(std::vector<supervisor::Command> commands) {
  std::vector<state::Command> converted;
  bool changes_annotations = false;
  for (auto& command : commands) {
    changes_annotations = changes_annotations || std::holds_alternative<state::BeginDowntime>(command) ||
                          std::holds_alternative<state::EndDowntime>(command);
    converted.push_back(state_command(std::move(command)));
  }
  return changes_annotations ? operators_.apply(std::move(converted))
                             : state_.apply(std::move(converted), group::Repetition::harmless, group::Proposer::leader);
}

asio::awaitable<state::Result<void>> ReplicatedStore::read(std::function<void(supervisor::StoreView&)> reader) {
  return state_.ask([reader = std::move(reader)](state::State& state) {
    StateView view(state);
    reader(view);
    return state::Result<void>();
  });
}

}  // namespace orchestrator
