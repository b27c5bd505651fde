// An old master that its own site has replaced may stay writable, but cannot commit.
#include "site_judge.hpp"

#include <fmt/format.h>

#include "world/text.hpp"

namespace orchestrator::simulation {

void SiteJudge::committed(Host server, const Transaction& transaction) {
  // A replica had acknowledged it before its master was replaced. Rows are numbered in the order of writing.
  if (server != last_committer_ && transaction.row < last_row_ &&
      world_.servers[last_committer_].rows.test(transaction.row)) {
    acknowledged_.set(transaction.row);
    return;
  }
  if (world_.is_west(server) != world_.is_west(last_committer_) && world_.servers[last_committer_].is_writable() &&
      world_.now - committed_at_ < std::chrono::seconds(1)) {
    report_("two-writing-sites", fmt::format("{} commits beside {}", name_of(server), name_of(last_committer_)));
  }
  if (const auto lost = acknowledged_ & ~world_.servers[server].rows; lost.any()) {
    report_("lost-commit", fmt::format("{} commits without {} acknowledged rows", name_of(server), lost.count()));
  }
  acknowledged_.set(transaction.row);
  last_committer_ = server;
  last_row_ = transaction.row;
  committed_at_ = world_.now;
}

}  // namespace orchestrator::simulation
