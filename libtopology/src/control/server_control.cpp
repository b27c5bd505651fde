// Opens a server or its model, and changes it.
#include "topology/mysql/server_control.hpp"

#include <utility>

#include "control/change_statements.hpp"
#include "control/control_session.hpp"
#include "model/model_session.hpp"
#include "mysql/without_throwing.hpp"
#include "net/try.hpp"

namespace topology::mysql {

namespace asio = boost::asio;

namespace {

ControlStatements statements_of(const ReadAhead& questions, const ConnectedServer& server) {
  auto statements = questions.state ? state_statements(server) : ControlStatements();
  if (questions.log_position) {
    statements.insert(statements.begin(), log_position_statement(server));
  }
  if (!questions.query.empty()) {
    statements.push_back({.text = questions.query});
  }
  return statements;
}

asio::awaitable<Result<void>> confirm_lease(ControlBackend& backend) {
  constexpr std::chrono::milliseconds lifetime{100};
  const auto renew = backend.renew_lease;
  if (renew && std::chrono::steady_clock::now() - backend.lease_confirmed_at > lifetime) {
    if (!co_await renew()) {
      co_return make_error(Errc::canceled, "this program may no longer change " + backend.server.key.to_string());
    }
    backend.lease_confirmed_at = std::chrono::steady_clock::now();
  }
  co_return Result<void>();
}

asio::awaitable<Result<void>> apply_change(ControlBackend& backend, Change change, ControlStatements questions,
                                           Deadline deadline) {
  if (backend.refuses_changes) {
    co_return refused_change(backend);
  }
  if (std::holds_alternative<EndClientSessions>(change)) {
    const auto ended = co_await end_clients(backend, deadline);
    co_return ended ? Result<void>() : Result<void>(ended.error());
  }
  auto statements = co_await statements_for(backend, change, deadline);
  if (!statements || statements->empty()) {
    co_return statements ? Result<void>() : Result<void>(statements.error());
  }
  CO_TRY(co_await confirm_lease(backend));
  for (const auto& statement : *statements) {
    if (statement.purpose == Purpose::change) {
      backend.announce(shown(statement));
    }
  }
  backend.read_ahead(std::move(questions));
  co_return co_await backend.execute(change, std::move(*statements), deadline);
}

}  // namespace

ServerControl::ServerControl(std::unique_ptr<ControlBackend> backend) : backend_(std::move(backend)) {}
ServerControl::~ServerControl() = default;

asio::awaitable<Result<std::unique_ptr<ServerControl>>> ServerControl::connect(asio::any_io_executor executor,
                                                                               ConnectOptions options,
                                                                               Deadline deadline) {
  auto on_statement = std::exchange(options.on_statement, nullptr);
  const bool only_observes = options.refuses_changes;
  const bool is_model = options.model != nullptr;
  const auto connect = is_model ? ModelSession::connect : ControlSession::connect;
  auto connecting = connect(executor, options, deadline);
  CO_TRY_ASSIGN(auto backend, co_await without_throwing(std::move(connecting)));
  backend->server.is_outside = options.is_outside;
  backend->own_executor = std::move(executor);
  backend->own_options = std::move(options);
  backend->refuses_changes = only_observes && !is_model;
  backend->assumes_privileges = only_observes && is_model;
  backend->on_statement = std::move(on_statement);
  co_return std::unique_ptr<ServerControl>(new ServerControl(std::move(backend)));
}

asio::awaitable<Result<std::unique_ptr<ServerControl>>> ServerControl::connect_again(Deadline deadline) const {
  return connect(backend_->own_executor, backend_->own_options, deadline);
}

const InstanceKey& ServerControl::key() const noexcept {
  return backend_->server.key;
}
const ServerVersion& ServerControl::version() const noexcept {
  return backend_->server.version;
}
std::uint64_t ServerControl::connection_id() const noexcept {
  return backend_->server.connection_id;
}
bool ServerControl::is_alive() const noexcept {
  return backend_->is_alive();
}
void ServerControl::set_liveness_interval(std::chrono::milliseconds interval) noexcept {
  backend_->set_liveness_interval(interval);
}
std::chrono::steady_clock::duration ServerControl::round_trip() const noexcept {
  return backend_->round_trip;
}
void ServerControl::hold_lease(std::function<asio::awaitable<bool>()> renew) {
  backend_->renew_lease = std::move(renew);
  backend_->lease_confirmed_at = std::chrono::steady_clock::now();
}
asio::awaitable<Result<void>> ServerControl::check_lease() {
  return confirm_lease(*backend_);
}
void ServerControl::read_ahead(const ReadAhead& questions) {
  backend_->read_ahead(statements_of(questions, backend_->server));
}

asio::awaitable<Result<void>> ServerControl::apply(Change change, Deadline deadline) {
  return apply_and_read(std::move(change), {}, deadline);
}
asio::awaitable<Result<void>> ServerControl::apply_and_read(Change change, const ReadAhead& questions,
                                                            Deadline deadline) {
  return without_throwing(
      apply_change(*backend_, std::move(change), statements_of(questions, backend_->server), deadline));
}
asio::awaitable<Result<std::size_t>> ServerControl::end_client_sessions(Deadline deadline) {
  return without_throwing(end_clients(*backend_, deadline));
}

asio::awaitable<Result<void>> ServerControl::make_read_only(Deadline deadline) {
  return apply(SetWriteAccess{WriteAccess::super_read_only}, deadline);
}
asio::awaitable<Result<void>> ServerControl::persist_role(Deadline deadline) {
  return apply(PersistRole(), deadline);
}
asio::awaitable<Result<void>> ServerControl::set_semi_sync_source(SemiSyncSource source, Deadline deadline) {
  return apply(source, deadline);
}
asio::awaitable<Result<void>> ServerControl::end_session(std::uint64_t connection_id, Deadline deadline) {
  return apply(EndSession{connection_id}, deadline);
}

}  // namespace topology::mysql
