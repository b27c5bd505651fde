// Ends the client sessions of a server on which sessions begin and end all the time.
#include <algorithm>
#include <iterator>

#include "control/change_statements.hpp"
#include "control/control_backend.hpp"
#include "mysql/server_error.hpp"

namespace topology::mysql {

namespace {

using SessionIds = std::vector<std::uint64_t>;

constexpr std::ptrdiff_t kills_per_batch = 500;

// In the order of the new list; see client_sessions_statement().
SessionIds still_listed(SessionIds wanted, const ResultSet& sessions) {
  std::ranges::sort(wanted);
  auto listed = session_ids(sessions);
  std::erase_if(listed, [&](std::uint64_t id) { return !std::ranges::binary_search(wanted, id); });
  return listed;
}

}  // namespace

// A session that has ended by itself stops its batch. Trying each in turn would take a round trip for it, during which
// more of them end; a new list drops them all. Later sessions are left out, so the work only shrinks.
ControlBackend::Answer<std::size_t> end_clients(ControlBackend& backend, Deadline deadline) {
  using Clock = std::chrono::steady_clock;
  if (backend.refuses_changes) {
    co_return refused_change(backend);
  }
  const auto timeout = deadline - Clock::now();
  const Change change = EndClientSessions();
  backend.surviving_sessions.reset();
  auto sessions = co_await read_client_sessions(backend, deadline);
  if (!sessions) {
    co_return sessions.error();
  }
  backend.announce("KILL /* each client session */");
  auto pending = session_ids(*sessions);
  SessionIds denied;
  Result<std::size_t> outcome = pending.size();
  auto progressed_at = Clock::now();
  while (!pending.empty() && (outcome || Clock::now() < progressed_at + timeout)) {
    const SessionIds batch(pending.begin(), pending.begin() + std::min(std::ssize(pending), kills_per_batch));
    auto statements = kill_statements(batch);
    deadline = Clock::now() + timeout;
    const auto executed = co_await backend.execute_until_refused(change, std::move(statements), deadline);
    if (!executed) {
      outcome = executed.error();
      break;
    }
    const auto& refusal = executed->refusal;
    pending.erase(pending.begin(), pending.begin() + static_cast<std::ptrdiff_t>(executed->count + (refusal ? 1 : 0)));
    progressed_at = executed->count > 0 ? Clock::now() : progressed_at;
    if (refusal && refusal->number != server_errno::no_such_thread) {
      denied.push_back(batch[executed->count]);
      outcome = outcome ? *refusal : outcome.error();
    } else if (refusal && !pending.empty()) {
      deadline = Clock::now() + timeout;
      sessions = co_await read_client_sessions(backend, deadline);
      pending = sessions ? still_listed(pending, *sessions) : pending;
    }
  }
  pending.insert(pending.end(), denied.begin(), denied.end());
  backend.surviving_sessions = std::move(pending);
  co_return outcome;
}

}  // namespace topology::mysql
