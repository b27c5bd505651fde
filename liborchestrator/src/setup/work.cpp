// Runs the steps of a plan in order, and stops at the first error.
#include "setup/work.hpp"

#include <re2/re2.h>

#include <algorithm>

#include "topology/text.hpp"

namespace orchestrator::setup {

topology::Error for_caller(topology::Error error, const Options& options) {
  using Member = std::pair<const char*, const char*>;
  constexpr auto members = std::to_array<Member>({{"accept-differences", "accepts_differences"},
                                                  {"account", "account"},
                                                  {"account-host", "account_host"},
                                                  {"accounts-from", "accounts_from"},
                                                  {"alias", "alias"},
                                                  {"config", "configuration"},
                                                  {"ignore", "ignored"},
                                                  {"nodes", "nodes"},
                                                  {"observe", "observation"},
                                                  {"output", "output"},
                                                  {"position", "position"},
                                                  {"rebuild", "rebuild"},
                                                  {"replication-host", "replication_host"},
                                                  {"semi-sync", "semi_sync"},
                                                  {"source", "source"},
                                                  {"standby", "standby"},
                                                  {"user", "user"},
                                                  {"write-alone-after", "write_alone_after"}});
  if (options.names_flags) {
    return error;
  }
  for (const auto& [flag, member] : members) {
    re2::RE2::GlobalReplace(&error.context, fmt::format(R"(\B--{}($|[^\w-]))", flag),
                            fmt::format(R"(the option {}\1)", member));
  }
  return error;
}

std::vector<std::string> Plan::Work::shown_steps() const {
  std::vector<std::string> lines;
  std::ranges::transform(steps, std::back_inserter(lines),
                         [](const Step& step) { return topology::log_text(step.shown); });
  return lines;
}

Result<void> Plan::Work::carry_out(const Steps& some) const {
  for (const auto& step : some) {
    print("  " + topology::log_text(step.shown) + "\n");
    if (const auto done = step.run(); !done) {
      return failure_from(done.error(), "{}: {}; then run {} again, which continues here",
                          topology::log_text(step.shown), topology::log_text(done.error().context), command);
    }
  }
  return {};
}

Result<void> apply(const Plan& plan, const Print& print) {
  if (!plan.work || plan.work->print) {
    return failure("this plan has been applied, or does not come from plan()");
  }
  plan.work->print = print ? print : [](const std::string&) {};
  auto done = plan.work->carry_out(plan.work->steps);
  done = done ? plan.work->finish() : done;
  return done ? done : for_caller(done.error(), plan.work->options);
}

}  // namespace orchestrator::setup
