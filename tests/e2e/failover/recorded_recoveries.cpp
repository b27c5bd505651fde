// Reads the answers of audit-recovery, audit-recovery-steps and downtimed.
#include "failover/recorded_recoveries.hpp"

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <chrono>
#include <cstdlib>
#include <ctime>
#include <deque>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "wait_until.hpp"

namespace e2e {
namespace {

namespace json = boost::json;

constexpr std::string_view lost_in_recovery = "lost-in-recovery";

json::array list_from(const RunningServer& node, const std::string& path) {
  const auto reply = node.get(path);
  boost::system::error_code error;
  auto answer = json::parse(reply.body, error);
  if (error || !answer.is_array()) throw std::runtime_error(path + " is no list: " + reply.body);
  return std::move(answer.as_array());
}

std::string text_of(const json::value& object, std::string_view name) {
  const auto* const value = object.as_object().if_contains(name);
  return value != nullptr && value->is_string() ? std::string(value->as_string()) : std::string();
}

bool is_true(const json::value& object, std::string_view name) {
  const auto* const value = object.as_object().if_contains(name);
  return value != nullptr && value->is_bool() && value->as_bool();
}

std::string endpoint_of(const json::value* key) {
  if (key == nullptr || !key->is_object()) return {};
  return text_of(*key, "Hostname") + ":" + std::to_string(key->at("Port").to_number<int>());
}

// "2026-12-18 16:53:38" or "2026-12-18T16:53:38.25Z", in UTC.
std::optional<Time> time_of(const std::string& text) {
  std::tm parts{};
  const char* const form = text.find('T') == std::string::npos ? "%Y-%m-%d %H:%M:%S" : "%Y-%m-%dT%H:%M:%S";
  const char* const rest = ::strptime(text.c_str(), form, &parts);
  if (rest == nullptr) return std::nullopt;
  const std::chrono::duration<double> fraction(*rest == '.' ? std::strtod(rest, nullptr) : 0);
  return std::chrono::system_clock::from_time_t(::timegm(&parts)) +
         std::chrono::duration_cast<Time::duration>(fraction);
}

Recovery recovery_of(const json::value& entry) {
  Recovery recovery;
  recovery.uid = text_of(entry, "UID");
  recovery.failed = endpoint_of(entry.at("AnalysisEntry").as_object().if_contains("AnalyzedInstanceKey"));
  recovery.successor = endpoint_of(entry.as_object().if_contains("SuccessorKey"));
  recovery.started = time_of(text_of(entry, "RecoveryStartTimestamp")).value_or(Time());
  recovery.is_running = text_of(entry, "RecoveryEndTimestamp").empty();
  recovery.successful = is_true(entry, "IsSuccessful");
  const auto* const certificate = entry.as_object().if_contains("Certificate");
  if (certificate != nullptr && certificate->is_object()) {
    recovery.verdict = text_of(*certificate, "Verdict");
    recovery.survived_before = time_of(text_of(*certificate, "SurvivedBefore"));
    recovery.certificate = json::serialize(*certificate);
  }
  return recovery;
}

}  // namespace

std::vector<Recovery> recorded_recoveries(const RunningServer& node) {
  std::vector<Recovery> recoveries;
  for (int page = 0;; ++page) {
    const auto list = list_from(node, "audit-recovery/" + std::to_string(page));
    if (list.empty()) break;
    for (const auto& entry : list) recoveries.push_back(recovery_of(entry));
  }
  std::reverse(recoveries.begin(), recoveries.end());
  return recoveries;
}

bool is_leader(const RunningServer& node) {
  const sandbox::HttpRequest request{
      .host = node.host(), .port = node.port(), .target = "/api/leader-check", .timeout = std::chrono::seconds(1)};
  return sandbox::http_request(request).status == 200;
}

RecoveryWatch::RecoveryWatch(GroupOfServers& group) {
  for (std::size_t number = 0; number < group.size(); ++number) {
    threads_.emplace_back([this, &node = group[number]](const std::stop_token& stop) { follow(node, stop); });
  }
}

void RecoveryWatch::follow(const RunningServer& node, const std::stop_token& stop) {
  while (!support::wait_until([&] { return stop.stop_requested(); }, std::chrono::milliseconds(250))) {
    const auto asked = std::chrono::system_clock::now();
    try {
      for (const auto& entry : is_leader(node) ? list_from(node, "audit-recovery") : json::array()) {
        auto recovery = recovery_of(entry);
        if (recovery.verdict.empty()) continue;
        const std::lock_guard lock(mutex_);
        auto& shown = shown_[recovery.uid + recovery.certificate];
        shown = {std::move(recovery), std::max(shown.until, asked)};
      }
    } catch (const std::runtime_error&) {
      continue;  // it no longer leads
    }
  }
}

std::vector<ShownRecovery> RecoveryWatch::shown() const {
  std::vector<ShownRecovery> all;
  const std::lock_guard lock(mutex_);
  for (const auto& [key, shown] : shown_) all.push_back(shown);
  return all;
}

std::string recorded_steps(const RunningServer& node, const std::string& uid) {
  std::string steps;
  for (const auto& entry : list_from(node, "audit-recovery-steps/" + uid)) {
    steps += text_of(entry, "AuditAt") + " " + text_of(entry, "Message") + "\n";
  }
  return steps;
}

std::vector<LostServer> lost_servers(const RunningServer& node) {
  std::vector<LostServer> lost;
  for (const auto& entry : list_from(node, "downtimed")) {
    const auto reason = text_of(entry, "DowntimeReason");
    if (reason.starts_with(lost_in_recovery))
      lost.push_back({endpoint_of(entry.as_object().if_contains("Key")), reason});
  }
  return lost;
}

std::string telling_lines(const std::string& log, std::size_t count) {
  constexpr std::array<std::string_view, 7> telling = {" warning ", " error ",   "recovery",        "leads",
                                                       "published", "read-only", "replicates again"};
  std::deque<std::string> lines;
  std::istringstream stream(log);
  for (std::string line; std::getline(stream, line);) {
    const bool tells = std::any_of(telling.begin(), telling.end(),
                                   [&](std::string_view word) { return line.find(word) != std::string::npos; });
    if (tells) lines.push_back(line);
    if (lines.size() > count) lines.pop_front();
  }
  std::string text;
  for (const auto& line : lines) text += line + "\n";
  return text;
}

}  // namespace e2e
