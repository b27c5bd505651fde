// Follows the lease on the state's database, or the server that holds it.
#include "node/state_access.hpp"

#include <boost/asio/post.hpp>
#include <utility>

#include "logging/log.hpp"
#include "net/try.hpp"
#include "node/backend.hpp"
#include "state/sqlite/sqlite_database.hpp"

namespace orchestrator {

namespace asio = boost::asio;

bool takes_turns(const Configuration& configuration) {
  return !configuration.raft.enabled && configuration.backend.kind == BackendKind::mysql;
}

StateAccess::StateAccess(asio::any_io_executor executor, StateAccessEvents events)
    : executor_(std::move(executor)), events_(std::move(events)) {
  lease_ = std::make_shared<state::LeaseStatus>([this] {
    asio::post(executor_, [this] {
      if (lease_->is_lost()) {
        events_.on_owner_changed("another server has taken the state's database over");
      } else {
        events_.on_lease_changed();
      }
    });
  });
}

state::Result<std::unique_ptr<state::State>> StateAccess::open(const Configuration& configuration,
                                                               const std::string& hostname,
                                                               const std::filesystem::path& log_folder,
                                                               Attempt attempt) {
  const StateOwner self{.hostname = hostname, .lease = lease_};
  auto opened = open_state(configuration, log_folder, self);
  const bool must_wait = !opened && (opened.error().code == state::Errc::in_use ||
                                     (attempt == Attempt::again && state::is_retryable(opened.error().code)));
  if (!must_wait || !takes_turns(configuration)) {
    return opened;
  }
  log_info("{}; this server waits for its turn, and forwards requests", opened.error().message());
  watch_ = std::make_shared<state::MysqlOwnerWatch>(database_options(configuration, self), [this] {
    asio::post(executor_, [this] { events_.on_owner_changed("the state's database is free"); });
  });
  TRY_ASSIGN(auto empty, state::open_sqlite({.file = ":memory:"}));
  return std::make_unique<state::State>(std::move(empty));
}

void StateAccess::complete(group::GroupOptions& options, const Configuration& configuration) const {
  if (!takes_turns(configuration)) {
    return;
  }
  options.state_term = lease_->term();
  options.api_key = lease_->token();  // the waiting servers read it from the database
  options.may_lead = [lease = lease_] { return lease->holds(); };
  if (watch_) {
    options.led_by = [watch = watch_] {
      const auto seen = watch->seen();
      return group::OtherServer{seen.owner.node, seen.owner.uri, seen.owner.since, seen.trouble, seen.owner.token};
    };
  }
}

}  // namespace orchestrator
