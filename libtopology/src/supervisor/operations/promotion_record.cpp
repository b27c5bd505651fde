// It is recorded like a master that was made writable again: no server is replaced, and no recovery is blocked.
#include "supervisor/operations/promotion_record.hpp"

#include "net/try.hpp"
#include "supervisor/recovery/history.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "topology/cluster_info.hpp"

namespace topology::supervisor {

namespace {

constexpr std::chrono::days search_time{30};

void watch_former_primary(ClusterRecord& record, const InstanceKey& source) {
  std::erase_if(record.guests, [&](const Guest& each) { return each.server == source; });
  record.guests.push_back({.server = source,
                           .role = Guest::Role::former_primary,
                           .sought_until = std::chrono::floor<std::chrono::seconds>(stored_now()) + search_time});
}

recovery::RecoveryReport as_recovery(const operations::Report& report, const InstanceKey& source) {
  using enum recovery::CertificateVerdict;
  const auto& master = report.successor.value();
  recovery::RecoveryReport result{
      .failed = master, .end = recovery::RecoveryEnd::recovered, .successor = master, .steps = report.steps};
  result.certificate = {.verdict = report.loses_data ? unknown : lossless,
                        .reason = report.lines.front(),
                        .master = source,
                        .successor = master};
  return result;
}

}  // namespace

boost::asio::awaitable<Result<void>> record_promotion(Context& context, const operations::Request& request,
                                                      const operations::Report& report, InstanceKey source) {
  const auto view = context.view();
  const auto* const master = view.find(request.instance);
  if (master == nullptr) {
    co_return make_error(Errc::busy, format("{} has been forgotten", request.instance));
  }
  Finding finding;
  finding.key = request.instance;
  finding.code = AnalysisCode::non_writeable_master;
  finding.recovery = info(finding.code).recovery;
  finding.cluster = cluster_info(*view.topology, view.topology->cluster_of(*master));
  finding.evidence = {"an operator has asked for the promotion of the standby"};
  if (report.loses_data) {
    watch_former_primary(context.keeper->records()[finding.cluster.id], context.discovery.resolved(source));
  }
  const RecoveryRun run{.order = {.command = request.operation,
                                  .accept_data_loss = request.accept_data_loss,
                                  .force = request.force,
                                  .allow = request.allow,
                                  .requested_by = request.requested_by}};
  auto options = journal_options(finding, run, context);
  options.has_post_hooks = false;
  options.acknowledgement = "promotion of a standby";
  StoredJournal journal(context.store, std::move(options));
  CO_TRY(co_await journal.claim());
  const auto result = as_recovery(report, source);
  co_return co_await journal.finish(result);
}

}  // namespace topology::supervisor
