// The standby's group is reached with the same login as the primary's, unless options give another one.
#include "client/sites.hpp"

#include "orchestrator/detail/text.hpp"
#include "orchestrator/switch_site.hpp"

namespace orchestrator::client {
namespace {

Options of_standby_group(Options options) {
  options.api = options.standby_api;
  options.socket_path.clear();
  if (!options.standby_token_file.empty()) options.token_file = options.standby_token_file;
  if (!options.standby_ca_file.empty()) options.ca_file = options.standby_ca_file;
  return options;
}

}  // namespace

std::string change_site(const Invocation& in) {
  const Options& options = in.options;
  if (options.force || options.accept_data_loss) {
    throw Stop{Failure{"switch-site loses no transaction; use --allow, or promote if the primary is lost"}};
  }
  std::optional<ApiSession> other;
  if (!options.standby_api.empty())
    other.emplace(of_standby_group(options), options.recovery_timeout, WithoutLeader::denying_node);
  SwitchSiteOptions wanted;
  wanted.source = options.source;
  wanted.dry_run = options.dry_run;
  for (const auto name : words_of(options.allow, ", ")) wanted.allow.emplace_back(name);
  const auto report = blocking(switch_site(*in.api, in.cluster(), other ? **other : *in.api, options.to, wanted));
  if (!report) throw Stop{Failure{escaped(report.error().message)}};
  std::string lines;
  for (const auto& warning : in.warn ? report->warnings : std::vector<std::string>()) in.warn(escaped(warning));
  for (const auto& step : report->steps) lines += escaped(step) + "\n";
  if (report->steps.empty()) return escaped(options.to) + " takes writes already\n";
  return report->verdict.empty() ? lines : lines + "LOSSLESS: " + escaped(report->verdict) + "\n";
}

}  // namespace orchestrator::client
