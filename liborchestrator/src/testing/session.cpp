// Sessions, name resolution and saved transactions on simulated servers. The linker takes this file instead of those of
// the libraries (cmake/UnityBuild.cmake lists them), because ClientHost is defined here.
#include "topology/mysql/session.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <unordered_map>

#include "client_host.hpp"
#include "core/network_time.hpp"
#include "core/pause.hpp"
#include "mysql/server_error.hpp"
#include "mysql/without_throwing.hpp"
#include "net/resolve.hpp"
#include "operations/rebuild/saved_transactions.hpp"
#include "result_sets.hpp"
#include "topology/detail/host_book.hpp"
#include "world/statements.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {

thread_local ClientHost* ClientHost::current = nullptr;

void Link::close() {
  if (!session) return;
  // As discard_undelivered() does for real sessions. The host of a frozen server has received them.
  if (!session->have_arrived && world.is_cut(session->client, session->server)) session->statements.clear();
  std::exchange(session, nullptr)->has_client = false;
}

bool ClientHost::notice_lost_links() {
  std::erase_if(links, [](const auto& link) { return link->session == nullptr; });
  bool has_posted = false;
  for (const auto& link : links) {
    if (link->session->is_open || link->is_busy || world.contact(host, link->session->server) == Contact::silent)
      continue;
    boost::asio::post(link->executor, [link] {
      if (link->session == nullptr || link->is_busy) return;
      link->close();
      if (const auto tell = std::exchange(link->on_lost, nullptr)) tell();
    });
    has_posted = true;
  }
  return has_posted;
}

}  // namespace orchestrator::simulation

namespace simulation = orchestrator::simulation;

boost::asio::awaitable<net::Resolved> net::resolve(HostPort where, Deadline /*deadline*/) {
  Resolved found;
  const auto address = simulation::address_of(simulation::server_at(where.host) % simulation::host_count);
  found.endpoints.emplace_back(boost::asio::ip::make_address(address), where.port);
  co_return found;
}

namespace topology::operations {

boost::asio::awaitable<Result<std::string>> save_extra_transactions(Operation& /*operation*/, Server& server,
                                                                    const Server& /*master*/,
                                                                    mysql::Credentials /*account*/) {
  co_return format("saved/{}-{}", server.key().hostname, server.state.executed.count());
}

}  // namespace topology::operations

namespace topology::mysql {

namespace asio = boost::asio;
using namespace std::chrono_literals;

namespace {

using simulation::ClientHost;
using simulation::Host;
using simulation::Link;
using Way = simulation::Contact;

constexpr auto one_way = 1ms;

// Session::Connection belongs to the real sessions.
thread_local std::unordered_map<const Session*, std::shared_ptr<Link>> links;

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
  auto& process = *ClientHost::current;
  const auto deadline = wait.deadline + network_time(Exchange::answer, 2 * one_way);
  auto heard = process.world.now;
  asio::steady_timer timer(co_await asio::this_coro::executor);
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
  auto& world = ClientHost::current->world;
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
    if (number == simulation::not_simulated_error) {
      answer.failure->error.context += ": the simulated servers do not know this statement (error 1235)";
    }
  }
  co_return answer;
}

}  // namespace

Session::Session(std::shared_ptr<Connection> connection) noexcept : connection_(std::move(connection)) {}

Session::~Session() {
  links.extract(this).mapped()->close();
}

asio::awaitable<Result<std::unique_ptr<Session>>> Session::connect(asio::any_io_executor executor,
                                                                   ConnectOptions options, Deadline deadline) {
  const Wait wait{simulation::server_at(options.server.hostname), deadline};
  if (ClientHost::current == nullptr || wait.server >= ClientHost::current->world.servers.size()) {
    co_return make_error(Errc::name_resolution, options.server.to_string() + " is not a simulated server");
  }
  auto connecting = travel(wait);
  const auto done = co_await without_throwing(std::move(connecting));
  auto& process = *ClientHost::current;
  if (!done || !process.world.reaches(process.host, wait.server)) {
    co_return done ? link_error(Errc::connection_failed, wait.server, 2002) : done.error();
  }
  std::unique_ptr<Session> session(new Session(nullptr));
  const auto& link = links[session.get()] = process.links.emplace_back(std::make_shared<Link>(process.world, executor));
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
  const auto& world = ClientHost::current->world;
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
  return ClientHost::current->world.is_mariadb() ? "10.11.19-MariaDB-log" : "8.4.2";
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

// NOLINTNEXTLINE(performance-unnecessary-value-param): the library declares it
HostBook::HostBook(asio::any_io_executor /*executor*/) {}
HostBook::~HostBook() = default;
void HostBook::ask(const std::string& /*host*/, const LookUpTerms& /*terms*/) {}
void HostBook::expire() {}
void HostBook::expire(const std::string& /*host*/) {}

asio::awaitable<Result<HostAnswer>> HostBook::look_up(std::string host, LookUpTerms /*terms*/) {
  const auto server = simulation::server_at(host);
  if (server >= simulation::most_servers) co_return make_error(Errc::name_resolution, host);
  HostAnswer answer{simulation::full_name_of(server), {}};
  answer.addresses.push_back(simulation::address_of(server));
  co_return answer;
}

}  // namespace topology::mysql
