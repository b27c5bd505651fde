// Applies proposals in transactions.
#include "state/state.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <type_traits>
#include <utility>

#include "net/try.hpp"
#include "state/applier.hpp"
#include "state/audit_actor.hpp"
#include "state/cluster_commands.hpp"
#include "state/downgrade.hpp"
#include "state/numbers.hpp"
#include "state/proposal.hpp"

namespace orchestrator::state {

std::uint64_t State::read_applied() {
  const auto row = store_.find<AppliedIndex>(values(std::uint64_t{1}));
  return row ? row->index : 0;
}

Result<std::uint64_t> State::applied() {
  return guarded([this] {
    read_restoration();
    return read_applied();
  });
}

void State::read_restoration() {
  auto value = store_.find<KeyValue>(values(std::string(restoration_key))).transform([](const KeyValue& row) {
    return row.value;
  });
  const std::lock_guard lock(restoration_mutex_);
  restoration_ = std::move(value);
}

std::optional<std::string> State::restoration() const {
  const std::lock_guard lock(restoration_mutex_);
  return restoration_;
}

Result<int> State::version() {
  return guarded([this] { return version_of(store_); });
}

Error State::too_old(int group_version) {
  return too_old_for(group_version, store_.text(fitting_program_text(group_version), {}).value_or(""));
}

Result<Answers> State::apply(const Proposal& proposal) {
  if (group_version_ > state_version) {
    return too_old(group_version_);
  }
  const auto decoded = decode_commands(proposal.bytes);
  if (!decoded) return Answers{{.outcome = Outcome::invalid, .problem = decoded.error().context}};
  if (decoded->version > group_version_) return Answers{{.outcome = Outcome::too_new}};
  Applier applier(store_, proposal.index);
  if (!std::ranges::all_of(decoded->commands, [&](const Command& each) { return applier.meets_condition(each); })) {
    return Answers(decoded->commands.size(), Answer{.outcome = Outcome::refused});
  }
  Answers answers;
  answers.reserve(decoded->commands.size());
  for (const auto& command : decoded->commands) {
    answers.push_back(applier.apply(command));
    if (const auto* const put = std::get_if<PutTag>(&command)) tagged_.insert(put->tag.key);
    if (const auto* const put = std::get_if<PutKeyValue>(&command);
        put != nullptr && put->pair.key == restoration_key) {
      read_restoration();
    }
    if (std::holds_alternative<DeleteTag>(command)) tagged_.insert_range(answers.back().keys);
    if (std::holds_alternative<RaiseVersion>(command)) group_version_ = version_of(store_);
  }
  return answers;
}

Result<std::vector<Answers>> State::apply_in_transaction(std::span<const Proposal> proposals, std::uint64_t through) {
  database_->begin();
  const auto before = read_applied();
  // A commit whose outcome was unknown may have taken effect since the last read, or the database has lost commits.
  if (unconfirmed_ || before != committed_) knows_changes_ = false;
  if (unconfirmed_ && unconfirmed_->through == through && before >= through) {
    database_->roll_back();
    committed_ = through;
    return std::exchange(unconfirmed_, std::nullopt)->answers;
  }
  if (before < committed_) {
    database_->roll_back();
    return make_error(Errc::data_lost,
                      fmt::format("applied up to {}, and now {}", std::exchange(committed_, 0), before));
  }
  // The version is read again unless the last transaction was committed, and the database has not changed since.
  if (!std::exchange(is_version_known_, false) || before != committed_) group_version_ = version_of(store_);
  std::vector<Answers> answers;
  for (const auto& proposal : proposals) {
    if (proposal.index <= before) {
      answers.emplace_back();
      continue;
    }
    auto applied = apply(proposal);
    if (!applied) {
      database_->roll_back();
      return applied.error();
    }
    answers.push_back(std::move(*applied));
  }
  // A group that was raised above this program must not be followed a step further.
  if (group_version_ > state_version) {
    auto error = too_old(group_version_);
    database_->roll_back();
    return error;
  }
  if (through > before) store_.put(AppliedIndex{1, through});
  unconfirmed_ = {through, answers};
  database_->commit();
  unconfirmed_.reset();
  committed_ = std::max(before, through);
  is_version_known_ = true;
  return answers;
}

Result<std::vector<Answers>> State::apply(std::span<const Proposal> proposals, std::uint64_t through) {
  const std::lock_guard lock(mutex_);
  try {
    return apply_in_transaction(proposals, through);
  } catch (const DatabaseFailure& failure) {
    database_->roll_back();
    return failure.error;
  }
}

// --- Snapshots --------------------------------------------------------------------------------------------------

Result<std::unique_ptr<SnapshotReader>> State::snapshot() {
  return guarded([this] { return std::make_unique<SnapshotReader>(database_->view()); });
}

Result<void> State::begin_restore() {
  return attempted([this] {
    replacement_.reset();
    replacement_ = database_->replacement();
  });
}

Result<void> State::put_aside(std::span<const StagedRow> rows) {
  return attempted([&] { replacement_->put(rows); });
}

Result<void> State::finish_restore(std::uint64_t index) {
  return attempted([&] {
    committed_ = 0;
    is_version_known_ = false;
    unconfirmed_.reset();
    knows_changes_ = false;
    if (replacement_) replacement_->take_place(index);
    replacement_.reset();
    read_restoration();
  });
}

// --- Queries ----------------------------------------------------------------------------------------------------

namespace {

template <class Row>
constexpr std::type_identity<Row> rows_of{};

}  // namespace

Result<std::optional<std::string>> State::value_of(const std::string& key) {
  return guarded([&]() -> std::optional<std::string> {
    auto pair = store_.find<KeyValue>(values(key));
    if (!pair) return std::nullopt;
    return std::move(pair->value);
  });
}

Result<std::optional<AccessToken>> State::access_token(const std::string& public_token) {
  return guarded([&] { return store_.find<AccessToken>(values(public_token)); });
}

Result<AnnotationChanges> State::annotation_changes() {
  return guarded([this] {
    // After a failed read, the next call reads every table.
    const bool reads_all = !std::exchange(knows_changes_, false);
    AnnotationChanges changes;
    // Has the maps emptied, and each row of the table added, if it has changed.
    const auto reread = [&]<class Row>(std::type_identity<Row>, auto add, auto... maps) {
      if (!store_.take_change<Row>() && !reads_all) return;
      const std::string first(cluster_command_prefix);
      auto rows = std::is_same_v<Row, KeyValue>
                      ? store_.select<Row>("WHERE `key` > ? AND `key` < ?", values(first, first + "z"))
                      : store_.all<Row>();
      changes.steps.push_back([rows = std::move(rows), add, maps...](Annotations& to) {
        ((to.*maps).clear(), ...);
        for (const auto& row : rows) add(to, row);
      });
    };
    using All = Annotations;
    reread(rows_of<Downtime>, [](All& to, const auto& row) { to.downtimes[row.key] = row; }, &All::downtimes);
    reread(rows_of<Candidate>, [](All& to, const auto& row) { to.candidates[row.key] = row; }, &All::candidates);
    const auto add_maintenance = [](All& to, const auto& row) {
      if (row.active) to.maintenances[row.key] = row;
    };
    reread(rows_of<Maintenance>, add_maintenance, &All::maintenances);
    const auto add_name = [](All& to, const auto& row) { to.unresolved_hostnames[row.hostname] = row; };
    reread(rows_of<HostnameUnresolve>, add_name, &All::unresolved_hostnames);
    const auto add_to_pool = [](All& to, const auto& row) { to.pools[row.pool][row.key] = row.registered_at; };
    reread(rows_of<PoolInstance>, add_to_pool, &All::pools);
    const auto add_alias = [](All& to, const auto& row) { to.cluster_aliases[row.cluster_id] = row.alias; };
    reread(rows_of<ClusterAlias>, add_alias, &All::cluster_aliases);
    reread(rows_of<KeyValue>, add_cluster_command, &All::protections, &All::unprotected_by, &All::pauses);

    const auto add_tag = [](All& to, const Tag& row) { to.tags[row.key][row.name] = row.value; };
    const auto tagged = std::exchange(tagged_, {});
    if (reads_all) reread(rows_of<Tag>, add_tag, &All::tags);
    for (const auto& key : reads_all ? std::set<InstanceKey>() : tagged) {
      auto rows = store_.select<Tag>("WHERE `hostname` = ? AND `port` = ?", values(key));
      changes.steps.emplace_back([key, rows = std::move(rows), add_tag](All& to) {
        to.tags.erase(key);
        for (const auto& row : rows) add_tag(to, row);
      });
    }
    knows_changes_ = true;
    return changes;
  });
}

Result<bool> State::recoveries_disabled() {
  return guarded([&] {
    const auto number = store_.find<Number>(values(numbers::recoveries_disabled));
    return number && number->value == 1;
  });
}

// --- Lists with conditions --------------------------------------------------------------------------------------

namespace {

// Collects "column = ?" and the rest of a statement.
class Conditions {
 public:
  template <class T>
  void equal(std::string_view column, const std::optional<T>& wanted) {
    if (wanted) add(fmt::format("`{}` = ?", column), *wanted);
  }
  void equal(std::string_view hostname, std::string_view port, const std::optional<InstanceKey>& wanted) {
    if (!wanted) return;
    add(fmt::format("`{}` = ?", hostname), wanted->hostname);
    add(fmt::format("`{}` = ?", port), wanted->port);
  }
  // INSTR is the same in SQLite and MySQL, and unlike LIKE knows no wildcards.
  void any_contains(std::initializer_list<std::string_view> columns, const std::string& text) {
    if (text.empty()) return;
    add(fmt::format("(INSTR(`{}`, ?) > 0)", fmt::join(columns.begin(), columns.end(), "`, ?) > 0 OR INSTR(`")), text);
    parameters_.insert(parameters_.end(), columns.size() - 1, Storage<std::string>::to(text));
  }
  template <class... T>
  void add(std::string_view condition, const T&... parameters) {
    text_ += fmt::format("{} {}", text_.empty() ? "WHERE" : " AND", condition);
    (parameters_.push_back(Storage<T>::to(parameters)), ...);
  }

  template <class Row>
  std::vector<Row> newest_first(RecordStore& store, const Page& page, std::string_view column = "id") {
    parameters_.push_back(Storage<std::uint64_t>::to(page.size));
    parameters_.push_back(Storage<std::uint64_t>::to(page.skipped));
    return store.select<Row>(fmt::format("{} ORDER BY `{}` DESC LIMIT ? OFFSET ?", text_, column), parameters_);
  }

 private:
  std::string text_;
  std::vector<Value> parameters_;
};

}  // namespace

Result<std::vector<Audit>> State::audit(const AuditQuery& query) {
  Conditions conditions;
  conditions.equal("hostname", "port", query.instance);
  if (query.since) conditions.add("`at` >= ?", *query.since);
  if (query.until) conditions.add("`at` < ?", *query.until);
  conditions.any_contains({"type", "hostname", "cluster_name", "message", "actor"}, query.text);
  if (query.actor == automatic_actor) {
    conditions.add(fmt::format("(`actor` = ? OR (`actor` = '' AND (`type` LIKE '{}%')))",
                               fmt::join(automatic_audit_types, "%' OR `type` LIKE '")),
                   *query.actor);
  } else {
    conditions.equal("actor", query.actor);
  }
  if (query.cluster) {
    conditions.add("((`cluster_name` = ? AND `cluster_name` <> '') OR (`cluster_id` = ? AND `cluster_id` <> ''))",
                   query.cluster->name, query.cluster->id);
  }
  return guarded([&] { return conditions.newest_first<Audit>(store_, query.page); });
}

Result<std::vector<Detection>> State::detections(const DetectionQuery& query) {
  Conditions conditions;
  conditions.equal("id", query.id);
  conditions.equal("cluster_alias", query.cluster_alias);
  return guarded([&] { return conditions.newest_first<Detection>(store_, query.page); });
}

Result<std::vector<Recovery>> State::recoveries(const RecoveryQuery& query) {
  Conditions conditions;
  conditions.equal("id", query.id);
  conditions.equal("uid", query.uid);
  conditions.equal("cluster_id", query.cluster_id);
  conditions.equal("cluster_name", query.cluster_name);
  conditions.equal("cluster_alias", query.cluster_alias);
  conditions.equal("successor_hostname", "successor_port", query.successor);
  if (query.ended_since) conditions.add("`ended_at` >= ?", *query.ended_since);
  if (query.stage == RecoveryStage::running) conditions.add("`ended_at` = ?", Time{});
  if (query.stage == RecoveryStage::ended) conditions.add("`ended_at` <> ?", Time{});
  if (query.notice == RecoveryNotice::unacknowledged) conditions.add("`acknowledged` = ?", false);
  return guarded([&] { return conditions.newest_first<Recovery>(store_, query.page); });
}

Result<std::vector<RecoveryStep>> State::steps(const std::string& recovery_uid) {
  return guarded(
      [&] { return store_.select<RecoveryStep>("WHERE `recovery_uid` = ? ORDER BY `id`", values(recovery_uid)); });
}

Result<std::vector<TopologyEvent>> State::topology_events(const std::string& cluster_id) {
  return guarded([&] {
    return store_.select<TopologyEvent>(
        "WHERE (`hostname`, `port`) IN (SELECT `hostname`, `port` FROM `topology_event` WHERE `cluster_id` = ?) "
        "ORDER BY `at`, `hostname`, `port`",
        values(cluster_id));
  });
}

Result<void> State::check_group_has(const LayoutText& table) {
  TRY_ASSIGN(const auto group, version());
  if (group >= table.since) return {};
  return make_error(Errc::group_too_old, fmt::format("{}s are kept once all nodes have been upgraded", table.name));
}

Result<std::vector<Operation>> State::operations(const OperationQuery& query) {
  TRY(check_group_has(layout_of<Operation>().text()));
  Conditions conditions;
  conditions.equal("id", query.id);
  conditions.equal("cluster_id", query.cluster_id);
  if (query.is_running) conditions.add("`ended_at` = ?", Time{});
  return guarded([&] { return conditions.newest_first<Operation>(store_, query.page, "begun_at"); });
}

Result<EventPage> State::events_after(std::uint64_t id) {
  TRY(check_group_has(layout_of<Event>().text()));
  return guarded([&] {
    EventPage page{store_.find<Number>(values(numbers::latest_id("event"))).value_or(Number()).value};
    if (id < page.latest) page.events = store_.select<Event>("WHERE `id` > ? ORDER BY `id` LIMIT 1000", values(id));
    return page;
  });
}

Result<EventPage> State::present_events() {
  TRY(check_group_has(layout_of<Member>().text()));
  return guarded([&] {
    EventPage page{store_.find<Number>(values(numbers::latest_id("event"))).value_or(Number()).value};
    for (const auto& member : store_.select<Member>("ORDER BY `cluster_id`, `hostname`, `port`"))
      page.events.push_back(event_of(member, {}));
    for (const auto& [cluster_id, master] :
         store_.select<ClusterMaster>("WHERE `cluster_id` IN (SELECT `cluster_id` FROM `cluster_member`)")) {
      page.events.push_back({.cluster_id = cluster_id, .key = master});
    }
    for (auto& event : page.events) event.id = page.latest;
    return page;
  });
}

Result<std::vector<InstanceRecord>> State::instances_without_events() {
  TRY(check_group_has(layout_of<TopologyEvent>().text()));
  return guarded([&] {
    return store_.select<InstanceRecord>(
        "WHERE NOT EXISTS (SELECT 1 FROM `topology_event` e "
        "WHERE e.`hostname` = `instance`.`hostname` AND e.`port` = `instance`.`port`)");
  });
}

}  // namespace orchestrator::state
