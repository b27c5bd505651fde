// The standby's group is reached with the same login as the primary's, unless options give another one.
#include "client/sites.hpp"

#include "client/request_id.hpp"
#include "orchestrator/detail/text.hpp"
#include "orchestrator/switch_site.hpp"

namespace orchestrator::client {
namespace {

// Null if the standby has the same group.
std::unique_ptr<ApiSession> standby_group(Options options) {
  if (options.standby_api.empty()) return nullptr;
  options.api = options.standby_api;
  options.socket_path.clear();
  if (!options.standby_token_file.empty()) options.token_file = options.standby_token_file;
  if (!options.standby_ca_file.empty()) options.ca_file = options.standby_ca_file;
  return std::make_unique<ApiSession>(options, options.recovery_timeout, WithoutLeader::denying_node);
}

}  // namespace

std::string pair_with_standby(const Invocation& in) {
  const auto other = standby_group(in.options);
  const auto paired =
      blocking(pair_sites(*in.api, in.cluster(), other ? **other : *in.api, in.options.to, in.options.source));
  if (!paired) throw Stop{Failure{escaped(paired.error().message)}};
  return escaped(in.cluster() + " and " + in.options.to + " are paired") + "\n";
}

std::string change_site(const Invocation& in) {
  const Options& options = in.options;
  if (options.force || options.accept_data_loss) {
    throw Stop{Failure{"switch-site loses no transaction; use --allow, or promote if the primary is lost"}};
  }
  const auto other = standby_group(options);
  SwitchSiteOptions wanted;
  wanted.source = options.source;
  wanted.dry_run = options.dry_run;
  wanted.on_step = [&in](const auto& step) {
    if (in.warn && step.failed) in.warn(escaped(step.message));
  };
  for (const auto name : words_of(options.allow, ", ")) wanted.allow.emplace_back(name);
  const auto report = call_with_id([&](const std::string& id) {
    wanted.id = options.dry_run ? "" : id;
    return blocking(switch_site(*in.api, in.cluster(), other ? **other : *in.api, options.to, wanted));
  });
  if (!report) throw Stop{Failure{escaped(report.error().message)}};
  std::string lines;
  for (const auto& warning : in.warn ? report->warnings : std::vector<std::string>()) in.warn(escaped(warning));
  for (const auto& step : report->steps) lines += escaped(step) + "\n";
  if (report->steps.empty()) return escaped(options.to) + " takes writes already\n";
  return report->verdict.empty() ? lines : lines + "LOSSLESS: " + escaped(report->verdict) + "\n";
}

}  // namespace orchestrator::client
