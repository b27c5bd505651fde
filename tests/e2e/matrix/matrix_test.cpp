// Crosses states with actions on real servers; README.md says how to select cells.
#include <algorithm>
#include <cstdio>
#include <fstream>
#include <random>
#include <regex>

#include "catch.hpp"
#include "matrix/judge.hpp"
#include "matrix/states.hpp"

using namespace e2e::matrix;

namespace {

// A cell is named VENDOR/MODE/STATE@ROLE,…/ACTION,…
using Names = std::vector<std::string>;

std::string variable(const char* name, const char* otherwise) {
  const char* const value = std::getenv(name);
  return value != nullptr ? value : otherwise;
}

sandbox::Flavour flavour_of(const std::string& name) {
  return name.starts_with("mysql") ? sandbox::Flavour::mysql : sandbox::Flavour::mariadb;
}

template <class Entry>
const Entry& named(const std::vector<Entry>& table, const std::string& name) {
  const auto found = std::ranges::find(table, name, &Entry::name);
  if (found == table.end()) throw std::invalid_argument("no state or action is named " + name);
  return *found;
}

const State& state_of(const std::string& placed) {
  return named(states(), split(placed, '@').at(0));
}

void plant(Cell& cell, const Names& placed_states) {
  for (const auto step : {&State::prepare, &State::plant}) {
    if (step == &State::plant) cell.start();
    for (const auto& placed : placed_states) {
      const auto& state = state_of(placed);
      const auto role = std::ranges::find(role_names, split(placed, '@').at(1)) - role_names.begin();
      auto& node = cell[static_cast<Role>(role)];
      cell.impaired[&node] |= state.impairs;
      if (state.*step != nullptr) (state.*step)(cell, node);
    }
  }
}

// The tables say what is safe only for one state in the first tree.
void allow_refusals(Cell& cell) {
  for (auto* node : cell.nodes) cell.impaired[node] = everything;
}

// Gives the roles to the servers that now fit them best.
void assign_roles(Cell& cell, Node& writer) {
  std::map<Node*, int> ranks;
  for (auto* node : cell.living()) {
    if (cell.source_of(*node) == &writer) ranks[node] = cell.below(*node).empty() ? -3 : -2;
    ranks.emplace(node, -1);
  }
  ranks[&writer] = -4;
  std::ranges::sort(cell.roles, {}, [&](Node* node) { return std::pair(ranks[node], node->server_id()); });
}

Outcome::End act(Cell& cell, Judge& judge, const Action& action) {
  if (!action.after.empty() && act(cell, judge, named(actions(), action.after)) == Outcome::End::refused) {
    return Outcome::End::refused;
  }
  // Gives a purge something to delete, and a match something to find.
  judge.writer()->run("FLUSH LOCAL BINARY LOGS");
  judge.writer()->run_logged("DROP VIEW IF EXISTS app.matrix_marker_0" + std::to_string(cell.transcript.size()));
  cell.await_writes();
  static_cast<void>(cell.orchestrator.get("ack-all-recoveries?comment=test"));
  cell.refresh();
  if (action.name == "drain" && &cell[sibling] == judge.writer()) {  // a state has promoted it
    return judge.watch({action.name, Action::Kind::takeover, action.command, action.needs});
  }
  return judge.watch(action);
}

// Returns how the actions ended.
std::string play(Cell& cell, const Names& placed_states, const Names& action_names) {
  if (std::ranges::count(action_names, "purge") > 0) {  // before a state's lock can block the GRANT
    for (auto* node : cell.nodes) node->grant("BINLOG ADMIN", "BINLOG_ADMIN");
  }
  plant(cell, placed_states);
  if (placed_states.size() > 1) allow_refusals(cell);
  Judge judge(cell);
  std::string ends;
  for (const auto& name : action_names) {
    if (judge.writer() == nullptr) break;
    if (!ends.empty()) {
      assign_roles(cell, *judge.writer());
      allow_refusals(cell);
    }
    const auto end = act(cell, judge, named(actions(), name));
    ends += std::array{"done ", "with-errors ", "refused ", "unfinished "}.at(static_cast<std::size_t>(end));
  }
  judge.conclude();
  for (auto* node : judge.reported()) {
    if (!cell.retired.contains(node)) ends += "without " + node->name() + " ";
  }
  return ends;
}

void keep_log(const Cell& cell, std::string name, const std::string& result) {
  const std::filesystem::path directory = variable("MATRIX_LOGS", "matrix-logs");
  std::filesystem::create_directories(directory);
  std::ranges::replace(name, '/', '_');
  auto text = result + "\n" + cell.transcript + cell.orchestrator.log();
  for (const auto* node : cell.nodes) text += "\n== " + node->name() + "\n" + sandbox::last_lines(node->log_file(), 30);
  std::ofstream(directory / name) << cell.with_names(text);
}

// The tables allow a refusal wherever a state might explain it. carried_out.txt has the cells that are known to need
// none, each with the number of its first actions that are carried out. MATRIX_RECORD names a file to append more to.
void check_refusals(const std::string& name, const std::string& ends) {
  static const auto recorded = [] {
    std::map<std::string, std::ptrdiff_t> counts;
    std::ifstream file(MATRIX_SOURCES "/carried_out.txt");
    for (std::string cell; file >> cell;) file >> counts[cell];
    return counts;
  }();
  const auto words = split(ends, ' ');
  const auto count =
      std::ranges::find_if(words, [](const auto& end) { return end != "done" && end != "with-errors"; }) -
      words.begin();
  if (recorded.contains(name) && count < recorded.at(name)) {
    throw Judge::Fault("new-refusal: action " + std::to_string(count + 1) + " used to be carried out: " + ends);
  }
  if (const auto path = variable("MATRIX_RECORD", ""); !path.empty() && count > 0) {
    std::ofstream(path, std::ios::app) << name << ' ' << count << '\n';
  }
}

// Prints one line. FAULT is the judge's finding; ERROR is a cell that could not be played to its end.
bool run_cell(Cluster& cluster, const std::string& name) {
  const auto begun = std::chrono::steady_clock::now();
  const auto parts = split(name, '/');
  std::optional<Cell> cell;
  std::string verdict = "ok";
  std::string details;
  try {
    cluster.reset(parts.at(1) == "async" ? sandbox::SemiSync::off : sandbox::SemiSync::on);
    details = play(cell.emplace(cluster), split(parts.at(2), ','), split(parts.at(3), ','));
    check_refusals(name, details);
  } catch (const std::exception& error) {
    verdict = dynamic_cast<const Judge::Fault*>(&error) != nullptr ? "FAULT" : "ERROR";
    details = cell ? cell->with_names(error.what()) : error.what();
    if (cell) {
      keep_log(*cell, name, details);
      for (auto* node : cell->nodes) node->kill();  // releases the clients
    }
  }
  std::ranges::replace(details, '\n', ' ');
  const std::chrono::duration<double> time = std::chrono::steady_clock::now() - begun;
  std::printf("%-5s %s %.1f s: %.400s\n", verdict.c_str(), name.c_str(), time.count(), details.c_str());
  std::fflush(stdout);
  return verdict == "ok";
}

void run_cells(const std::string& vendor, Names names) {
  const std::regex selection(variable("MATRIX_CELLS", ""));
  std::erase_if(names,
                [&](const auto& name) { return !name.starts_with(vendor) || !std::regex_search(name, selection); });
  const auto done = std::min<std::size_t>(names.size(), std::stoul(variable("MATRIX_SKIP", "0")));
  names.erase(names.begin(), names.begin() + static_cast<std::ptrdiff_t>(done));
  if (names.empty()) return;
  const auto programs = sandbox::found_or_skip(sandbox::find_database(flavour_of(vendor)));
  const auto skipped = std::erase_if(names, [](const std::string& name) {
    return name.find("galera@") != std::string::npos && !std::filesystem::exists(galera_library);
  });
  std::optional<Cluster> cluster(programs);
  std::size_t failed = 0;
  std::size_t played = 0;
  const auto end =
      std::chrono::steady_clock::now() + std::chrono::minutes(std::stol(variable("MATRIX_MINUTES", "10000")));
  while (played < names.size() && std::chrono::steady_clock::now() < end) {
    if (run_cell(*cluster, names[played++])) continue;
    ++failed;
    cluster.emplace(programs);
  }
  std::printf("ran %zu cells on %s %s, of which %zu failed\n", played, vendor.c_str(), programs.version.c_str(),
              failed);
  CHECK(failed == 0);
  if (skipped != 0) support::skip_test("the Galera cells need the package galera-4");
}

Names placed_states_of(const std::string& vendor) {
  Names names;
  for (const auto& state : states()) {
    if (state.vendor && state.vendor != flavour_of(vendor)) continue;
    for (const auto role : state.places) names.push_back(state.name + "@" + role_names.at(role));
  }
  return names;
}

bool go_together(const std::string& first, const std::string& second) {
  const auto& one = state_of(first);
  const auto& other = state_of(second);
  // On one server, a setting goes with something that happens later.
  const auto are_in_turn = [](const State& early, const State& late) {
    return early.plant == nullptr && late.prepare == nullptr;
  };
  const bool is_elsewhere = split(first, '@').back() != split(second, '@').back();
  return one.combines && other.combines && (is_elsewhere || are_in_turn(one, other) || are_in_turn(other, one)) &&
         !one.excludes.contains(other.name) && !other.excludes.contains(one.name);
}

std::mt19937_64 seeded() {
  return std::mt19937_64(std::stoull(variable("MATRIX_SEED", "1")));
}

const Names sample{
    "mariadb/semi-sync/tidy@master/takeover",
    "mariadb/async/tidy@master/freeze-master",
    "mariadb/async/tidy@master/match",
    "mariadb/async/down@sibling/drain",
    "mariadb/async/second-channel@master/setup",
    "mariadb/semi-sync/strict-gtids@master/rejoin",
    "mariadb/async/errant-domain@candidate/relocate",
    "mariadb/async/filtered@candidate/regroup",
    "mariadb/async/filtered@sibling/relocate-below-leaf",
    "mariadb/async/binlog-filter@candidate/takeover-any",
    "mariadb/async/locked@sibling/takeover",
    "mariadb/async/stopped-and-purged@sibling/delay",
    "mariadb/async/cut-off@candidate/takeover",
    "mariadb/async/refuses-replicas@candidate/takeover",
    "mariadb/async/fenced@master/takeover",
    "mariadb/semi-sync/stale-domain@master/kill-master",
    "mariadb/async/stale-domain@master/takeover",
    "mariadb/async/second-channel@master/takeover",
    "mariadb/async/event-missing@sibling/forced-takeover",
    "mariadb/async/maintenance@sibling/take-siblings",
    "mariadb/async/full@master/takeover",
    "mariadb/async/old-password@candidate/kill-master",
    "mariadb/semi-sync/only-acknowledger@sibling/relocate",
    "mariadb/async/galera@master/kill-master",
    "mariadb/async/receiver-stopped@sibling/purge",
    "mariadb/semi-sync/stopped-and-purged@sibling/drain",
    "mariadb/async/session-defaults@candidate/move-below",
    "mariadb/async/file-position@sibling/take-master",
    "mariadb/semi-sync/refuses-replicas@candidate/kill-intermediate",
    "mariadb/async/second-channel@master/rejoin",
    "mariadb/async/refuses-replicas@candidate/make-co-master",
    "mariadb/semi-sync/refuses-replicas@sibling/regroup",
    "mariadb/async/full@master/delay",
    "mariadb/async/full@candidate/forced-takeover",
    "mariadb/semi-sync/stale-domain@master/takeover-any,takeover-any,make-co-master",
    "mariadb/async/errant-domain@candidate,cut-off@sibling/kill-master",
    "mariadb/semi-sync/delayed-and-purged@sibling/rejoin",
    "mariadb/semi-sync/filtered@sibling/rebuild,kill-intermediate",
    "mariadb/async/ignored-server-id@sibling/takeover",
    "mariadb/semi-sync/twin-server-id@leaf/kill-master",
    "mariadb/semi-sync/tidy@master/make-co-master,rejoin",
    "mariadb/async/only-domain@sibling/takeover",
    "mariadb/async/missing-grant@sibling/relocate",
    "mariadb/async/table-lock@master/takeover",
    "mariadb/semi-sync/rotated-password@master/takeover",
    "mariadb/async/filtered@sibling/setup",
    "mariadb/async/detached@candidate/setup",
    "mariadb/async/second-channel@sibling,receiver-stopped@candidate/kill-master",

    "mariadb/async/current-pos@candidate,errant@candidate/kill-master",
    "mysql/async/errant@candidate/make-co-master",
    "mysql/async/stopped-and-purged@sibling/takeover",
    "mysql/async/errant@candidate/kill-intermediate",
    "mysql/async/requires-tls@candidate/relocate",
    "mysql/async/permissive-gtids@candidate/make-co-master",
    "mysql/async/gtid-only@sibling/match",
    "mysql/semi-sync/events@master/takeover",
    "mysql/semi-sync/cloned@master/rebuild",
    "mysql/semi-sync/parallel-applier@candidate/kill-master",
};

}  // namespace

TEST_CASE("A sample of the matrix is judged clean") {
  const auto chosen = split(variable("MATRIX_SAMPLE", ""), ' ');
  run_cells(GENERATE(as<std::string>(), "mariadb", "mysql"), chosen.empty() ? sample : chosen);
}

TEST_CASE("Every action is judged clean in every state", "[.][cells]") {
  const auto vendor = GENERATE(as<std::string>(), "mariadb", "mysql");
  Names names;
  for (const auto& placed : placed_states_of(vendor)) {
    for (const auto& action : actions()) {
      for (const auto* mode : {"/async/", "/semi-sync/"}) names.push_back(vendor + mode + placed + "/" + action.name);
    }
  }
  std::ranges::shuffle(names, seeded());  // an interrupted run is a fair sample
  run_cells(vendor, names);
}

// In the other cells the replicas are usually level, so that none has to fetch anything from another.
TEST_CASE("A failover with one replica behind is judged clean in every state of the other", "[.][uneven]") {
  const auto vendor = GENERATE(as<std::string>(), "mariadb", "mysql");
  Names names;
  for (const auto& placed : placed_states_of(vendor)) {
    for (const std::string behind : {"receiver-stopped@candidate", "receiver-stopped@sibling"}) {
      if (!go_together(placed, behind) || placed.starts_with("receiver-stopped") || placed.starts_with("tidy"))
        continue;
      for (const auto* mode : {"/async/", "/semi-sync/"}) {
        names.push_back(vendor + mode + placed + "," + behind + "/kill-master");
      }
    }
  }
  std::ranges::shuffle(names, seeded());
  run_cells(vendor, names);
}

TEST_CASE("Sequences of two states and three actions are judged clean", "[.][sequences]") {
  const auto vendor = GENERATE(as<std::string>(), "mariadb", "mysql");
  auto random = seeded();
  const auto any = [&](const auto& list) { return list.at(random() % list.size()); };
  const auto placed = placed_states_of(vendor);
  Names names;
  while (names.size() < std::stoul(variable("MATRIX_SEQUENCES", "200"))) {
    const auto first = any(placed);
    const auto second = any(placed);
    if (&state_of(first) == &state_of(second) || !go_together(first, second)) continue;
    auto name = vendor + any(Names{"/async/", "/semi-sync/"}) + first + "," + second;
    // The last action, setup, changes the settings by which the others are judged.
    for (const auto* separator : {"/", ",", ","})
      name += separator + any(std::vector(actions().begin(), actions().end() - 1)).name;
    names.push_back(name);
  }
  run_cells(vendor, names);
}
