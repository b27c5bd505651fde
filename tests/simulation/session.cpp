// mysql::Session on simulated servers. The linker takes it instead of libtopology's session.cpp.
#include "topology/mysql/session.hpp"

#include <algorithm>
#include <unordered_map>

#include "core/network_time.hpp"
#include "core/pause.hpp"
#include "mysql/server_error.hpp"
#include "mysql/without_throwing.hpp"
#include "node_process.hpp"
#include "result_sets.hpp"
#include "world/statements.hpp"
#include "world/text.hpp"

namespace topology::mysql {

namespace asio = boost::asio;
using namespace std::chrono_literals;

namespace {

using simulation::Host;
using simulation::Link;
using simulation::NodeProcess;
using Way = simulation::Contact;

constexpr auto one_way = 1ms;

// Session::Connection belongs to the real sessions.
std::unordered_map<const Session*, std::shared_ptr<Link>> links;

Error link_error(Errc code, Host server, unsigned number = 0) {
  return {make_error_code(code), simulation::name_of(server) + ":3306", number, {}, code == Errc::connection_failed};
}

struct Wait {
  Host server = 0;
  Deadline deadline{};
  simulation::Time liveness_interval{};
  std::function<bool()> is_over = [] { return true; };
};

// At least one way through the network, and then until the server is not silent and the condition holds.
asio::awaitable<Result<void>> travel(const Wait& wait) {
  auto& process = NodeProcess::current();
  const auto deadline = wait.deadline + network_time(Exchange::answer, 2 * one_way);
  auto heard = process.world.now;
  asio::steady_timer timer(process.context);
  for (simulation::Time pause = one_way;;) {
    timer.expires_at(std::min(std::chrono::steady_clock::now() + pause, deadline));
    constexpr auto token = asio::as_tuple(asio::use_awaitable);
    const auto [canceled] = co_await timer.async_wait(token);
    if (canceled) co_return link_error(Errc::canceled, wait.server);
    const bool is_silent = process.world.contact(process.host, wait.server) == Way::silent;
    if (!is_silent && wait.is_over()) co_return Result<void>();
    heard = is_silent ? heard : process.world.now;
    if (timer.expiry() == deadline ||
        (wait.liveness_interval > 0ms && process.world.now - heard >= 2 * wait.liveness_interval)) {
      co_return link_error(Errc::timeout, wait.server);
    }
    pause = is_silent ? 200ms : simulation::World::step;  // TCP's shortest retransmission timeout
  }
}

asio::awaitable<Result<StatementResults>> exchange_with(std::shared_ptr<Link> link, std::string text,
                                                        Deadline deadline) {
  const auto session = link->session;
  if (!session) co_return make_error(Errc::connection_lost, "a closed session");
  auto& world = NodeProcess::current().world;
  link->is_busy = true;
  world.send(*session, text);
  Wait wait{session->server, deadline, link->liveness_interval};
  wait.is_over = [&] {
    world.serve(*session);
    return session->statements.empty() || !session->is_open;
  };
  auto done = co_await travel(wait);
  if (done) done = co_await travel(wait);
  if (done && !session->is_open)
    done = link_error(Errc::connection_lost, session->server, server_errno::client_server_lost);
  link->is_busy = false;
  if (done && session->error == server_errno::shutdown_in_progress)
    done = link_error(Errc::connection_lost, session->server, session->error);
  if (!done) {
    link->close();
    co_return done.error();
  }
  StatementResults answer;
  for (const auto& table : session->results) answer.results.push_back(simulation::to_result_set(table));
  if (const auto number = session->error; number != 0) {
    answer.failure = StatementError{link_error(classify_statement_error(number), session->server, number), number};
  }
  co_return answer;
}

}  // namespace

Session::Session(std::shared_ptr<Connection> connection) noexcept : connection_(std::move(connection)) {}

Session::~Session() {
  links.extract(this).mapped()->close();
}

asio::awaitable<Result<std::unique_ptr<Session>>> Session::open(asio::any_io_executor /*executor*/,
                                                                ConnectOptions options, Deadline deadline) {
  const Wait wait{simulation::server_at(options.server.hostname), deadline};
  auto connecting = travel(wait);
  const auto done = co_await without_throwing(std::move(connecting));
  auto& process = NodeProcess::current();
  if (!done || !process.world.reaches(process.host, wait.server)) {
    co_return done ? link_error(Errc::connection_failed, wait.server, 2002) : done.error();
  }
  std::unique_ptr<Session> session(new Session(nullptr));
  const auto& link = links[session.get()] = process.links.emplace_back(std::make_shared<Link>());
  link->session = process.world.connect(process.host, wait.server);
  co_return session;
}

asio::awaitable<Result<StatementResults>> Session::query(std::string statements, Deadline deadline) {
  return without_throwing(exchange_with(links.at(this), std::move(statements), deadline));
}

asio::awaitable<Result<StatementResults>> Session::poll(std::string statements, Deadline deadline) {
  return query(std::move(statements), deadline);
}

asio::awaitable<Result<ResultSet>> Session::execute(std::string statement, Deadline deadline) {
  auto answer = co_await query(std::move(statement), deadline);
  if (!answer || answer->failure) co_return answer ? answer->failure->error : answer.error();
  co_return std::move(answer->results.front());
}

// Without rewinds the log is left empty, which saves time: it would never show a bypass of semi-sync.
asio::awaitable<Result<void>> Session::read_binary_logs(std::string file, std::function<void(std::string_view)> take) {
  const auto& world = NodeProcess::current().world;
  if (!world.options.rewinds) co_return Result<void>();
  const auto deadline = std::chrono::steady_clock::now() + 30s;
  const auto answered = co_await ping(deadline);
  if (answered) std::ranges::for_each(simulation::log_events(world, links.at(this)->session->server, file), take);
  co_return answered;
}

asio::awaitable<Result<void>> Session::ping(Deadline deadline) {
  std::string statement = "DO 0";
  const auto answer = co_await query(std::move(statement), deadline);
  co_return answer ? Result<void>() : answer.error();
}

asio::awaitable<void> Session::close(Deadline /*deadline*/) {
  links.at(this)->close();
  co_return;
}

void Session::set_lost_handler(std::function<void()> handler) {
  links.at(this)->on_lost = std::move(handler);
}

void Session::set_liveness_interval(std::chrono::milliseconds interval) noexcept {
  links.at(this)->liveness_interval = interval;
}

bool Session::is_alive() const noexcept {
  return links.at(this)->session != nullptr;
}

std::string_view Session::server_version() const noexcept {
  return NodeProcess::current().world.is_mariadb() ? "10.11.19-MariaDB-log" : "8.4.2";
}

std::string Session::address() const {
  return is_alive() ? simulation::address_of(links.at(this)->session->server) : "";
}

bool Session::uses_old_address() const noexcept {
  return false;
}

std::chrono::microseconds Session::round_trip() const noexcept {
  return 2 * one_way;
}

std::uint64_t Session::connection_id() const noexcept {
  return is_alive() ? links.at(this)->session->id : 0;
}

std::string_view Session::tls_cipher() const noexcept {
  return {};
}

std::string Session::tls_key() const {
  return {};
}

}  // namespace topology::mysql
