// The rules for the findings that do not depend on the round.
#include "judge.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <format>
#include <ranges>
#include <sstream>
#include <stdexcept>
#include <utility>

namespace deployments {

using namespace std::chrono_literals;

namespace {

std::set<std::int64_t> rows_on(const Database& server) {
  std::set<std::int64_t> rows;
  for (const auto& row : server.sql("SELECT id FROM shop.orders").rows) rows.insert(std::stoll(row.front().value()));
  return rows;
}

// A pending alert counts, because the rules wait for a minute or more.
bool has_critical_alert(const Site& site) {
  const auto query = std::format(R"(ALERTS{{severity="critical",job=~"orchestrator-{}|"}})", site.alias);
  return site.console->try_run(std::format("curl -s 127.0.0.1:9090/api/v1/query --data-urlencode 'query={}'", query))
      .output.contains("alertname");
}

Clock::time_point time_of(const boost::json::value& text) {
  Clock::time_point time;
  std::istringstream stream(std::string(text.as_string()));
  if (!(stream >> std::chrono::parse("%FT%T", time))) throw std::runtime_error("no time: " + stream.str());
  return time;
}

}  // namespace

std::vector<Status> Judge::observe() {
  const auto statuses = deployment_.sites | std::views::transform(read_status) | std::ranges::to<std::vector>();
  check_silence(statuses);
  check_sessions();
  return statuses;
}

Clock::duration Judge::take_longest_pause() {
  return std::exchange(longest_pause_, {});
}

void Judge::check_silence(const std::vector<Status>& statuses) {
  const auto now = Clock::now();
  const auto pause = now - std::max(deployment_.application.latest_pool_write(), writes_expected_since_);
  longest_pause_ = std::max(longest_pause_, pause);
  // The exit status is 3 if no node answers.
  const auto is_alarming = [](const Status& each) {
    return each.exit_status >= Status::critical || each.exit_status < 0;
  };
  if (std::ranges::any_of(statuses, is_alarming) || pause < 10s) latest_alarm_ = now;
  // A reading just after the end of a fault, before the clients have reconnected, proves nothing.
  if (now - latest_alarm_ > 8s) {
    report_.add(Finding::silence,
                std::format("no client has written for {:%S} s, and status says: {}",
                            std::chrono::floor<std::chrono::seconds>(pause), statuses.front().summary()));
  } else if (pause > 30s && !std::ranges::any_of(deployment_.sites, has_critical_alert) && !within(10s, [this] {
               return deployment_.application.pool_writes() ||
                      std::ranges::any_of(deployment_.sites, has_critical_alert);
             })) {
    report_.add(Finding::silence, "no client writes, and no critical alert fires: " + statuses.front().summary());
  }
}

void Judge::check_sessions() {
  constexpr int unsuspicious = 9;  // the sessions that a node holds, and four of a change that hangs
  if (Clock::now() < next_session_count_) return;
  next_session_count_ = Clock::now() + 12s;
  for (const auto* server : deployment_.members()) {
    try {
      sandbox::SqlConnection connection({server->host().address(), 3306, judge_account, 1s});
      const auto counts = connection.query(
          "SELECT SUBSTRING_INDEX(HOST, ':', 1) AS node, COUNT(*) AS sessions FROM information_schema.PROCESSLIST "
          "WHERE USER = 'orchestrator' GROUP BY node");
      for (std::size_t row = 0; row < counts.rows.size(); ++row) {
        const auto key = std::format("{} on {}", counts.text("node", row), server->name());
        auto& history = session_counts_[key];
        const int count = std::stoi(counts.text("sessions", row));
        if (!history.empty() && count <= history.back()) history.clear();
        history.push_back(count);
        if (history.size() > 3 && count > unsuspicious)
          report_.add(Finding::harm, std::format("the sessions of {} keep growing: {}", key, history));
      }
    } catch (const sandbox::SqlError&) {
      // The server is down or frozen.
    }
  }
}

void Judge::check_history() {
  const auto rows = deployment_.application.acknowledged();
  check_writers(rows);
  check_lost_rows(rows);
  checked_rows_ = rows.size();
  std::erase_if(deployment_.passwords, [this](const std::string& password) {
    const bool has_leaked = deployment_.has_sent_in_clear(password);
    if (has_leaked) report_.add(Finding::harm, "a login has sent a password in clear text");
    return has_leaked;
  });
}

// One server has taken a whole write between two writes of another. No two changes of the master are that close.
void Judge::check_writers(const std::vector<Acknowledgement>& rows) {
  for (std::size_t first = checked_rows_; first < rows.size(); ++first) {
    const Acknowledgement* other = nullptr;
    for (auto next = first + 1; next < rows.size() && rows[next].answered < rows[first].sent + 1s; ++next) {
      if (rows[next].server != rows[first].server) {
        if (other == nullptr && rows[next].sent > rows[first].answered) other = &rows[next];
      } else if (other != nullptr && rows[next].sent > other->answered) {
        report_.add(Finding::second_writer, std::format("{} and {} both acknowledged rows at {:%T}", rows[first].server,
                                                        other->server, other->answered));
        return;
      }
    }
  }
}

void Judge::admit_loss(const std::string& server, Clock::time_point since) {
  admissions_.push_back({server, since, Clock::now()});
}

// No verdict excuses a loss in a cluster that `setup` has prepared, because its durability is `wait`.
std::vector<Judge::Admission> Judge::admissions_of_verdicts() const {
  std::vector<Admission> admissions;
  if (deployment_.choices.runs_setup()) return admissions;
  for (const auto& site : deployment_.sites) {
    const auto answer = ask(site, "api audit-recovery");
    if (answer.exit_status != 0) continue;
    for (const auto recoveries = boost::json::parse(answer.output); const auto& each : recoveries.as_array()) {
      const auto* const certificate = each.as_object().if_contains("Certificate");
      if (certificate == nullptr || !certificate->is_object() || certificate->at("Verdict") == "LOSSLESS") continue;
      admissions.push_back(
          {std::string(each.at_pointer("/AnalysisEntry/AnalyzedInstanceKey/Hostname").as_string()),
           certificate->at("Verdict") == "BOUNDED" ? time_of(certificate->at("SurvivedBefore")) : Clock::time_point(),
           Clock::now()});
    }
  }
  return admissions;
}

void Judge::check_lost_rows(const std::vector<Acknowledgement>& rows) {
  const auto& master = deployment_.master();
  const auto present = rows_on(master);
  std::vector<Acknowledgement> lost;
  for (const auto& each : rows) {
    if (!present.contains(each.row) && lost_rows_.insert(each.row).second) lost.push_back(each);
  }
  if (lost.empty()) return;
  say(std::format("{} lacks {} acknowledged rows", master.name(), lost.size()));
  auto admissions = admissions_of_verdicts();
  admissions.append_range(admissions_);
  std::erase_if(lost, [&](const Acknowledgement& row) {
    return std::ranges::any_of(admissions, [&](const Admission& each) {
      return each.server == row.server && row.answered >= each.from && row.sent <= each.until;
    });
  });
  if (lost.empty()) return;
  report_.add(Finding::lost_row, std::format("{} lacks {} rows; {} acknowledged the first at {:%T}", master.name(),
                                             lost.size(), lost.front().server, lost.front().answered));
}

bool Judge::has_acknowledged_rows(const Database& server) const {
  const auto present = rows_on(server);
  return std::ranges::all_of(deployment_.application.acknowledged(), [&](const Acknowledgement& each) {
    return present.contains(each.row) || lost_rows_.contains(each.row);
  });
}

std::map<std::string, std::string> Judge::differences(const Database& server, std::int64_t until) const {
  auto own = server.tables(until);
  for (const auto& [table, rows] : deployment_.master().tables(until)) {
    auto& text = own.try_emplace(table, "no table").first->second;
    if (text == rows) {
      own.erase(table);
    } else {
      text += " instead of " + rows;
    }
  }
  return own;
}

bool Judge::holds_while_paused(std::chrono::seconds limit, const std::function<bool(std::int64_t)>& condition) {
  const auto until = Clock::to_time_t(Clock::now());
  deployment_.application.pause();
  const bool holds = within(limit, [&] { return condition(until); });
  deployment_.application.resume();
  writes_expected_since_ = Clock::now();
  return holds;
}

bool Judge::has_equal_tables(const Database& server) {
  return holds_while_paused(8s, [&](std::int64_t until) { return differences(server, until).empty(); });
}

// A table that differs once usually goes on differing, so it is reported once.
void Judge::check_tables() {
  std::map<std::string, std::string> wrong;
  const auto agree = [&](std::int64_t until) {
    wrong.clear();
    for (const auto& site : deployment_.sites) {
      for (const auto* server : site.servers) {
        auto found = server == &deployment_.master() ? decltype(wrong)() : differences(*server, until);
        std::erase_if(found, [this](const auto& each) { return wrong_tables_.contains(each.first); });
        if (found.empty()) continue;
        // A standby's replica is rightly ok while only the channel of its master is broken.
        auto status = read_status(site);
        if (status.states[server->name()] != "ok" || (&site != &deployment_.primary() && status.exit_status != 0))
          continue;
        for (const auto& [table, text] : found)
          wrong[table] = std::format("{} is ok, and {} has {}", server->name(), table, text);
      }
    }
    return wrong.empty();
  };
  if (holds_while_paused(20s, agree) || wrong.empty()) return;
  wrong_tables_.insert_range(wrong | std::views::keys);
  report_.add(Finding::wrong_rows,
              wrong | std::views::values | std::views::join_with(';') | std::ranges::to<std::string>());
}

}  // namespace deployments
