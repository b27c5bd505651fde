// Closing is a step of the journal, so that whoever goes on with the recovery can undo it.
#include "operations/failover/living_master.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>

#include "control/failed_commits.hpp"
#include "control/privileges.hpp"
#include "core/server_start.hpp"
#include "topology/instance.hpp"
#include "topology/recovery/fence.hpp"
#include "topology/refusal.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using namespace std::chrono_literals;

namespace {

constexpr std::string_view fenced_process_fact = "started";
constexpr std::string_view read_only_fact = "was_read_only";

// The first fence has only added super_read_only, so its undo must not make the server writable.
bool was_read_only(std::span<const JournalEntry> journal) {
  const auto fence = std::ranges::find(journal, Step::fence, &JournalEntry::step);
  return fence != journal.end() &&
         std::ranges::any_of(fence->facts, [](const auto& fact) { return fact.first == read_only_fact; });
}

// The start of the process that an earlier leader has fenced. Release 0.5 does not journal it.
std::optional<std::chrono::sys_seconds> find_fenced_process(std::span<const JournalEntry> journal) {
  for (const auto& entry : journal) {
    for (const auto& [name, value] : entry.facts) {
      std::int64_t seconds = 0;
      if (entry.step == Step::fence && name == fenced_process_fact &&
          std::from_chars(value.data(), value.data() + value.size(), seconds).ec == std::errc()) {
        return std::chrono::sys_seconds(std::chrono::seconds(seconds));
      }
    }
  }
  return std::nullopt;
}

bool has_just_answered(const MasterPings& pings) {
  constexpr std::chrono::milliseconds recent{1500};
  return !pings.answered.empty() && std::chrono::system_clock::now() - pings.answered.back().at < recent;
}

// A fence that is bound to be refused must not end the clients' sessions. SHOW GRANTS may omit a privilege, so the
// server has the last word.
asio::awaitable<Result<void>> check_privilege(mysql::ServerControl& control, mysql::Deadline deadline) {
  const auto missing = co_await control.missing_grants(deadline);
  const auto is_for_read_only = [&](const std::string& grant) {
    return grant.find(mysql::privilege_for(mysql::Need::read_only, control.version())) != std::string::npos;
  };
  if (!missing || std::ranges::none_of(*missing, is_for_read_only)) {
    co_return Result<void>();
  }
  const auto set = co_await control.make_read_only(deadline);
  co_return set || set.error().code != Errc::access_denied ? Result<void>() : set;
}

}  // namespace

LivingMaster::LivingMaster(const MasterFailure& failure, const RecoveryOptions& options, RecoveryContext& context,
                           bool is_closed)
    : failure_(failure),
      key_(failure.lost.key),
      options_(options),
      context_(context),
      server_(context.engine.server(key_)),
      is_closed_(is_closed && !was_read_only(failure.journal)),
      answers_pings_(has_just_answered(failure.lost.pings)) {
  if (const auto& measured = failure.lost.instance; measured != nullptr && measured->server_id != 0) {
    server_.expect(identity_of(*measured));
  }
}

void LivingMaster::prepare_login() {
  const bool lives = (answers_pings_ || is_closed_) && !has_timed_out_;
  server_.login_timeout = std::max(options_.connect_timeout, lives ? slow_login_timeout : 0ms);
  server_.renew_session();
}

bool LivingMaster::tolerate(steady_clock::time_point begun, const Error& error) {
  const bool is_forced = failure_.policy.overrides().allows(Refusal::failed_fence);
  context_.failed(Step::fence, begun, key_,
                  "cannot be fenced and may go on taking writes: " + error.message() +
                      (is_forced ? "" : "; --allow failed-fence or --force replaces it all the same"));
  return is_forced;
}

asio::awaitable<bool> LivingMaster::close(std::function<asio::awaitable<bool>()> has_successor) {
  const auto begun = steady_clock::now();
  const auto running = context_.show_running(Step::fence, key_, "closing it for writes");
  prepare_login();
  const auto control = co_await server_.take_turn();
  has_timed_out_ = !control && control.error().code == Errc::timeout;
  if (!control && (is_from_server(control.error()) || control.error().code == Errc::tls_failed ||
                   (answers_pings_ && control.error().code == Errc::timeout))) {
    co_return tolerate(begun, control.error());
  }
  if (!control) {
    context_.done(Step::fence, begun, key_, "does not answer");
    co_return true;
  }
  const auto deadline = steady_clock::now() + options_.statement_timeout;
  const auto before = co_await (*control)->read_state(deadline);
  if (before) {
    server_.set_state(*before);
  }
  if (before && refuses_writes(*before)) {
    end_ = ended_master(*before, std::chrono::system_clock::now());
    context_.done(Step::fence, begun, key_, "takes no writes");
    co_return true;
  }
  if (const auto& reused = failure_.lost.pings.lost_commits; !reused.empty() && !failure_.policy.accept_any_loss) {
    context_.failed(Step::fence, begun, key_,
                    "has lost " + reused.to_string() +
                        " and is writable; what it has written since may have the same GTIDs and be on no replica; "
                        "--accept-data-loss gives that up");
    co_return false;
  }
  if (!co_await has_successor()) {
    co_return false;
  }
  JournalEntry entry{
      .step = Step::fence, .instance = key_, .message = "setting read_only and ending its clients' sessions"};
  if (before) {
    entry.facts.emplace_back(fenced_process_fact, std::to_string(before->started.time_since_epoch().count()));
  }
  const bool is_read_only = before && before->read_only;
  if (is_read_only) {
    entry.facts.emplace_back(read_only_fact, "1");
  }
  if (!co_await context_.begin(std::move(entry))) {
    co_return false;
  }
  if (!co_await context_.may_act()) {
    co_return false;
  }
  (*control)->hold_lease([&context = context_] { return context.may_act(); });
  const auto stall_deadline = steady_clock::now() + options_.statement_timeout;
  const auto permitted = co_await check_privilege(**control, stall_deadline);
  if (!permitted) {
    co_return tolerate(begun, permitted.error());
  }
  is_closed_ = is_closed_ || !is_read_only;  // also after an error: read-only may have come to it late
  const auto stalled_at = co_await mysql::find_stalled_position(**control, stall_deadline);
  auto connect = server_.connect_options();
  const auto fenced = co_await fence(**control, std::move(connect));
  if (!fenced) {
    co_return tolerate(begun, fenced.error());
  }
  end_ = ended_master(fenced->state, std::chrono::system_clock::now());
  if (stalled_at) {
    const auto scan_deadline = steady_clock::now() + 30s;
    committed_ = co_await mysql::find_committed(**control, *stalled_at, scan_deadline);
  }
  context_.done(Step::fence, begun, key_,
                "takes no more writes; " + (fenced->trouble.empty()
                                                ? std::to_string(fenced->ended_sessions) + " client sessions were ended"
                                                : fenced->trouble));
  co_return true;
}

asio::awaitable<void> LivingMaster::reopen(std::vector<InstanceKey> writers) {
  if (!is_closed_) {
    co_return;
  }
  if (!co_await context_.may_act()) {
    co_return;
  }
  const auto begun = steady_clock::now();
  if (!writers.empty()) {
    context_.failed(Step::thaw, begun, key_, "is left read-only: " + writers.front().to_string() + " may take writes");
    co_return;
  }
  prepare_login();
  auto opened = co_await server_.read_or_retry();
  const auto fenced = find_fenced_process(failure_.journal);
  const bool has_restarted = server_.has_restarted() || (fenced && !is_same_start(*fenced, server_.state.started));
  if (opened && has_restarted && server_.state.read_only) {
    context_.failed(Step::thaw, begun, key_, "is left read-only: it has restarted, and may have lost commits");
    co_return;
  }
  // Sent even if it seems writable: a SET read_only that has waited for a lock may still take effect.
  if (opened) {
    mysql::Change writable = mysql::SetWriteAccess{mysql::WriteAccess::writable};
    opened = co_await context_.engine.attempt(server_, std::move(writable));
  }
  if (opened) {
    mysql::Change persist = mysql::PersistRole();
    opened = co_await context_.engine.attempt(server_, std::move(persist));
  }
  if (opened) {
    context_.done(Step::thaw, begun, key_, "takes writes again");
  } else {
    context_.failed(Step::thaw, begun, key_, "may be left read-only: " + opened.error().message());
  }
}

}  // namespace topology::recovery
