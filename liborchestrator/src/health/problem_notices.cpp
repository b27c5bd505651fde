// A record has three lines: the id, the fingerprint that was sent last, and the alias.
#include "health/problem_notices.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <sstream>

#include "shared/json_writer.hpp"
#include "topology/text.hpp"

namespace orchestrator::api {
namespace {

constexpr std::string_view unsent_fingerprint = "-";

std::vector<HealthProblem> serious_problems(const HealthVerdict& verdict) {
  auto problems = verdict.problems;
  std::erase_if(problems, [](const HealthProblem& each) { return each.severity < topology::Severity::warning; });
  return problems;
}

// Without the texts, in which numbers such as the lag keep changing.
std::string fingerprint_of(const std::vector<HealthProblem>& problems) {
  std::set<std::string> parts;
  for (const auto& each : problems) {
    parts.insert(
        fmt::format("{} {} {}", level_name(each.severity), each.code, topology::log_text(each.instance.to_string())));
  }
  return fmt::format("{}", fmt::join(parts, ","));
}

void describe(ProblemNotice& notice, const std::vector<HealthProblem>& problems, std::string_view otherwise) {
  notice.level = level_name(problems.empty() ? topology::Severity::none : problems.front().severity);
  notice.text =
      topology::log_text(fmt::format("cluster {}: {}", notice.alias, problems.empty() ? otherwise : notice.level));
  JsonWriter out;
  out.begin_object().key("id").text(notice.id).key("state").text(notice.state()).key("level").text(notice.level);
  out.key("cluster").text(notice.alias).key("problems").begin_array();
  for (const auto& each : problems) {
    const auto instance = each.instance.is_valid() ? each.instance.to_string() : "";
    notice.text +=
        "\n" + topology::log_text(fmt::format("{}{}{}{}{}", instance, instance.empty() ? "" : ": ", each.problem,
                                              each.remedy.text.empty() ? "" : "; remedy: ", each.remedy.text));
    notice.text += each.work ? topology::log_text("; " + describe_work(*each.work)) : "";
    out.begin_object().key("code").text(each.code).key("level").text(level_name(each.severity));
    out.key("instance")
        .text(instance)
        .key("problem")
        .text(each.problem)
        .key("remedy")
        .text(each.remedy.text)
        .end_object();
  }
  notice.json = out.end_array().key("text").text(notice.text).end_object().take();
}

std::map<topology::ClusterId, ProblemNotice> read_notices(const std::vector<state::KeyValue>& rows) {
  std::map<topology::ClusterId, ProblemNotice> records;
  for (const auto& row : rows) {
    ProblemNotice record{.cluster = row.key.substr(notice_prefix.size())};
    std::istringstream lines(row.value);
    std::getline(lines, record.id);
    std::getline(lines, record.fingerprint);
    std::getline(lines, record.alias, '\0');
    records.emplace(record.cluster, record);
  }
  return records;
}

state::Command store_notice(const ProblemNotice& notice, std::string_view fingerprint) {
  return state::PutKeyValue{
      {std::string(notice_prefix) + notice.cluster, fmt::format("{}\n{}\n{}", notice.id, fingerprint, notice.alias)}};
}

}  // namespace

state::Command ProblemNotice::record_pending() const {
  return store_notice(*this, unsent_fingerprint);
}

state::Command ProblemNotice::record_sent() const {
  return fingerprint.empty() ? state::DeleteKeyValue{std::string(notice_prefix) + cluster}
                             : store_notice(*this, fingerprint);
}

// Problems that keep changing are reported, too; a recovery must last for the whole delay.
std::vector<ProblemNotice> ProblemNotices::check(const Inputs& inputs) {
  auto records = read_notices(inputs.records);
  const auto before = std::exchange(differences_, {});
  const auto is_due = [&](const ProblemNotice& notice) {
    const auto known = before.find(notice.cluster);
    const bool continues = known != before.end() && known->second.is_recovery == notice.fingerprint.empty();
    const auto& difference = differences_[notice.cluster] =
        continues ? known->second : Difference{inputs.now, notice.fingerprint.empty()};
    return inputs.now - difference.since >= inputs.delay;
  };
  std::vector<ProblemNotice> notices;
  for (const auto& verdict : inputs.verdicts) {
    const auto& cluster = verdict.readiness.cluster;
    const auto record = records.extract(cluster.id);
    const auto problems = serious_problems(verdict);
    ProblemNotice notice{.cluster = cluster.id, .alias = cluster.alias, .fingerprint = fingerprint_of(problems)};
    const bool is_probed = verdict.can_fail_over != HealthVerdict::Answer::unknown;
    if (is_probed && notice.fingerprint != (record ? record.mapped().fingerprint : "") && is_due(notice)) {
      const auto seconds = std::chrono::floor<std::chrono::seconds>(inputs.now.time_since_epoch()).count();
      notice.id = record ? record.mapped().id : fmt::format("{}-{}", cluster.id, seconds);
      describe(notice, problems, "recovered");
      notices.push_back(std::move(notice));
    }
  }
  for (auto& [cluster, record] : records) {
    record.fingerprint.clear();
    if (is_due(record)) {
      describe(record, {}, "no longer monitored");
      notices.push_back(record);
    }
  }
  return notices;
}

}  // namespace orchestrator::api
