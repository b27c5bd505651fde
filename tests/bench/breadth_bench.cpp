// Prints what each command and route costs a node, for a usual input and for one that is ten times as large.
// Usage: breadth_bench [--only TEXT] [DIMENSION[:SIZE]]...
// The dimensions are servers, width, depth, gtids, tags and history. SIZE replaces the usual size. --only selects the
// requests that contain the text.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <deque>
#include <functional>
#include <future>
#include <map>
#include <ranges>
#include <regex>
#include <span>

#include "all_routes.hpp"
#include "client/commands.hpp"
#include "process_figures.hpp"
#include "replayed_fleet.hpp"
#include "running_server.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using namespace bench;

constexpr std::size_t growth_factor = 10;

const std::map<std::string, std::size_t> usual_sizes{{"servers", 99}, {"width", 10},  {"depth", 4},
                                                     {"gtids", 30},   {"tags", 1000}, {"history", 1000}};

FleetShape shape_of(const std::string& dimension, std::size_t size) {
  FleetShape shape{.flavour = sandbox::Flavour::mysql};
  if (dimension == "servers") {
    shape.clusters = size / shape.members;
  } else if (dimension == "width" || dimension == "depth") {
    shape.is_chain = dimension == "depth";
    shape.members = size + (shape.is_chain ? 2 : 1);
  } else if (dimension == "gtids") {
    shape.members = 100;
    shape.former_masters = size;
    shape.holes = size * 50 / 3;
  }
  return shape;
}

struct Cost {
  double cpu = 0;   // milliseconds
  double hold = 0;  // likewise
};

struct Request {
  std::string name;
  std::function<bool()> send;  // returns whether the node has answered it
};

// A node that knows a replayed fleet. It polls seldom, so that its CPU time is that of the requests.
class LoadedNode {
 public:
  LoadedNode(const std::string& dimension, std::size_t size)
      : shape_(shape_of(dimension, size)), fleet_(shape_, "replay"), node_(settings()) {
    node_.start();
    if (!support::wait_until([this] { return count_of(node_.log(), " is reachable: ") >= server_count(); }, 120s,
                             200ms)) {
      throw std::runtime_error("too few servers were reached:\n" + sandbox::last_lines(node_.directory() / "log", 20));
    }
    for (std::size_t number = 0; number < size && (dimension == "tags" || dimension == "history"); ++number) {
      const auto tag = dimension == "tags" ? fmt::format("name{}/value", number) : fmt::format("name/value{}", number);
      if (node_.get(fmt::format("tag/{}/{}", path_of(number % shape_.members), tag)).status != 200) {
        throw std::runtime_error("cannot set a tag");
      }
    }
    await_rest();
  }

  // The lesser of two runs, since the node's periodic work can only add to a run.
  [[nodiscard]] std::optional<Cost> cost_of(const Request& request) const {
    await_usual_load();
    auto least = measure(request);
    if (least && least->cpu > 2) {
      least = measure(request).transform(
          [&](Cost cost) { return Cost{std::min(cost.cpu, least->cpu), std::min(cost.hold, least->hold)}; });
    }
    return least;
  }

  // Everything that only reads, which includes the data of all pages, the dry runs, and one change.
  [[nodiscard]] std::vector<Request> requests() const {
    std::vector<Request> all;
    for (const auto& route : e2e::all_routes()) {
      if (route.method == "GET" && !route.acts) {
        all.emplace_back(route.pattern, [this, target = target_of(route.pattern)] {
          return sandbox::http_request({.port = node_.port(), .target = target, .timeout = 60s}).status == 200;
        });
      }
    }
    const auto add_command = [&](const std::vector<std::string>& words) {
      const auto name = words.back() == "--dry-run" ? words.front() + " --dry-run" : words.front();
      all.emplace_back(name, [this, words] { return !node_.client(words).output.empty(); });
    };
    const auto master = fleet_.server(0, 0);
    const auto last = fleet_.server(0, shape_.members - 1);
    for (const auto& command : orchestrator::client::commands()) {
      if (command.effect == orchestrator::client::Effect::reads) add_command({std::string(command.name), "-i", master});
    }
    all.emplace_back("status of all clusters", [this] { return !node_.client({"status"}).output.empty(); });
    all.emplace_back("a mistyped server", [this] { return node_.client({"topology", "-i", "db-9"}).exit_status > 0; });
    add_command({"what-if", "--kill", master});
    add_command({"switchover", "-i", master, "--dry-run"});
    add_command({"force-master-failover", "-i", master, "--dry-run"});
    add_command({"drain", "-i", last, "--dry-run"});
    add_command({"relocate", "-i", last, "-d", fleet_.server(0, 1), "--dry-run"});
    add_command({"relocate-replicas", "-i", master, "-d", fleet_.server(0, 1), "--dry-run"});
    add_command({"tag", "-i", last, "-t", "owner=bench"});
    return all;
  }

 private:
  [[nodiscard]] std::size_t server_count() const { return shape_.clusters * shape_.members; }

  [[nodiscard]] e2e::Settings settings() const {
    std::vector<std::string> seeds;
    for (std::size_t number = 0; number < server_count(); ++number) {
      seeds.push_back(fleet_.server(number / shape_.members, number % shape_.members));
    }
    return {{"MySQLTopologyUser", R"("replay")"},
            {"MySQLTopologyPassword", R"("")"},
            {"MySQLTopologyUseMixedTLS", "false"},
            {"RecoverMasterClusterFilters", R"(["*"])"},
            {"AuditToBackendDB", "true"},
            {"InstancePollSeconds", "30"},
            {"MasterPingIntervalMilliseconds", "7500"},
            {"DiscoverySeeds", fmt::format("{}", seeds)}};
  }

  [[nodiscard]] std::string path_of(std::size_t member) const {
    return std::regex_replace(fleet_.server(0, member), std::regex(":"), "/");
  }

  [[nodiscard]] std::string target_of(std::string pattern) const {
    const std::initializer_list<std::pair<const char*, std::string>> values{{":host/:port", path_of(0)},
                                                                            {R"(:\w+Host/:\w+Port)", path_of(1)},
                                                                            {R"(:cluster\w*)", fleet_.server(0, 0)},
                                                                            {R"(/:\w+)", "/1"}};
    for (const auto& [name, value] : values) pattern = std::regex_replace(pattern, std::regex(name), value);
    return pattern;
  }

  void await_rest() const {
    auto before = -1000.0;
    const auto is_at_rest = [&] {
      const auto now = cpu_milliseconds(node_.pid());
      return now - std::exchange(before, now) < 200;
    };
    if (!support::wait_until(is_at_rest, 120s, 2s)) throw std::runtime_error("the node does not come to rest");
  }

  // An overloaded node refuses the costly reads, and its clients repeat them later.
  void await_usual_load() const {
    const auto is_usual = [&] {
      const auto metrics = sandbox::http_request({.port = node_.port(), .target = "/metrics"}).body;
      return metrics.contains("\norchestrator_poll_stretch 1\n");
    };
    if (!support::wait_until(is_usual, 120s, 500ms)) throw std::runtime_error("the node stays overloaded");
  }

  // A hold is the CPU time that the node spends while a health check waits for its answer. Those checks take CPU time
  // too, so the request is sent a second time for them.
  [[nodiscard]] std::optional<Cost> measure(const Request& request) const {
    const auto before = cpu_milliseconds(node_.pid());
    if (!request.send()) return std::nullopt;
    Cost cost{.cpu = cpu_milliseconds(node_.pid()) - before};
    auto answered = std::async(std::launch::async, request.send);
    while (answered.wait_for(2ms) != std::future_status::ready) {
      const auto asked_at = cpu_milliseconds(node_.pid());
      static_cast<void>(sandbox::http_request({.port = node_.port(), .target = "/health/live", .timeout = 60s}));
      cost.hold = std::max(cost.hold, cpu_milliseconds(node_.pid()) - asked_at);
    }
    return answered.get() ? std::optional(cost) : std::nullopt;
  }

  FleetShape shape_;
  ReplayedFleet fleet_;
  e2e::RunningServer node_;
};

struct Row {
  std::string input;
  std::string request;
  Cost usual;
  Cost large;

  // Less than a millisecond is noise.
  [[nodiscard]] double growth() const { return large.cpu / std::max(1.0, usual.cpu); }
};

std::map<std::string, Cost> costs_of(const std::string& dimension, std::size_t size, const std::string& only) {
  const LoadedNode node(dimension, size);
  std::map<std::string, Cost> costs;
  std::size_t refused = 0;
  for (const auto& request : node.requests()) {
    if (!request.name.contains(only)) continue;
    if (const auto cost = node.cost_of(request)) {
      costs[request.name] = *cost;
    } else {
      ++refused;
    }
  }
  fmt::print("{} {}: {} requests; {} more were refused or had no output\n", dimension, size, costs.size(), refused);
  return costs;
}

void print_rows(const char* title, std::vector<Row> rows, const std::function<double(const Row&)>& order) {
  constexpr std::size_t shown = 20;
  std::ranges::sort(rows, std::greater(), order);
  fmt::print("\n{:<52} {:<14} {:>9} {:>9} {:>7} {:>9}\n", title, "large input", "usual ms", "large ms", "growth",
             "hold ms");
  for (const auto& row : rows | std::views::take(shown)) {
    fmt::print("{:<52.52} {:<14} {:9.1f} {:9.1f} {:7.1f} {:9.1f}\n", row.request, row.input, row.usual.cpu,
               row.large.cpu, row.growth(), row.large.hold);
  }
}

void run(std::deque<std::string> arguments) {
  std::string only;
  if (arguments.size() >= 2 && arguments.front() == "--only") {
    only = arguments[1];
    arguments.erase(arguments.begin(), arguments.begin() + 2);
  }
  if (arguments.empty()) arguments.append_range(usual_sizes | std::views::keys);
  std::vector<Row> rows;
  for (const auto& argument : arguments) {
    const auto colon = argument.find(':');
    const auto dimension = argument.substr(0, colon);
    if (!usual_sizes.contains(dimension)) throw std::invalid_argument("there is no dimension " + dimension);
    const auto size = colon == std::string::npos ? usual_sizes.at(dimension) : std::stoul(argument.substr(colon + 1));
    auto usual = costs_of(dimension, size, only);
    for (const auto& [request, cost] : costs_of(dimension, growth_factor * size, only)) {
      rows.emplace_back(fmt::format("{} {}", dimension, growth_factor * size), request, usual[request], cost);
    }
  }
  print_rows("CPU time of the node, worst growth first", rows, &Row::growth);
  print_rows("The same, longest hold first", rows, [](const Row& row) { return row.large.hold; });
}

}  // namespace

int main(int argc, char* argv[]) {
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  raise_file_limit();
  try {
    run({std::from_range, std::span(argv, static_cast<std::size_t>(argc)).subspan(1)});
  } catch (const std::exception& error) {
    std::fprintf(stderr, "breadth_bench: %s\n", error.what());
    return 1;
  }
  return 0;
}
