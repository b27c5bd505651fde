// Compares the abandoned sessions of each server with its process list.
#include "mysql/abandoned_statements.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <unordered_map>
#include <vector>

namespace topology::mysql {
namespace {

constexpr std::ptrdiff_t most_similar_statements = 4;
constexpr std::chrono::seconds hang_lifetime{3};

// The text is not kept, because it may contain a password.
struct AbandonedSession {
  std::uint64_t id = 0;
  std::string user;
  std::size_t text_hash = 0;
  std::size_t shape_hash = 0;
  Deadline abandoned_at;
  bool may_be_reading = true;
};

struct UnansweredRequest {
  std::shared_ptr<ClientConnection> client;
  Deadline abandoned_at;
};

struct AbandonedOnServer {
  std::vector<AbandonedSession> sessions;
  std::vector<UnansweredRequest> lists;
  std::string hang;
  Deadline listed_at;
};

struct AbandonedRegistry {
  std::mutex mutex;
  std::unordered_map<InstanceKey, AbandonedOnServer> servers;
  std::map<std::pair<InstanceKey, std::string>, std::vector<UnansweredRequest>> logins;  // by server and user
};

// Never destroyed, because another thread may send a query while the program ends.
AbandonedRegistry& abandoned_registry() {
  static auto* const registry = new AbandonedRegistry();
  return *registry;
}

// Leaves out numbers and everything in quotes.
std::size_t hash_without_literals(std::string_view text) {
  std::string shape;
  char quote = 0;
  for (const char each : text) {
    if (quote != 0) {
      quote = each == quote ? '\0' : quote;
    } else if (each == '\'' || each == '"' || each == '`') {
      quote = each;
    } else if (each < '0' || each > '9') {
      shape += each;
    }
  }
  return std::hash<std::string>()(shape);
}

// A restarted server gives the id to another session. A thread that is sending its answer waits only for the network.
std::optional<Row> find_running(const ResultSet& list, const AbandonedSession& session) {
  for (std::size_t at = 0; at < list.size(); ++at) {
    const auto row = list.row(at);
    if (row.number<std::uint64_t>("Id") == session.id && row.text("User") == session.user) {
      const auto state = row.text("State");
      const bool is_running = row.text("Command") != "Sleep" && !row.text("Command").starts_with("Binlog") &&
                              state != "Writing to net" && state != "Sending to client" &&
                              row.text("Info") != process_list_statement;
      return is_running ? std::optional(row) : std::nullopt;
    }
  }
  return std::nullopt;
}

// The thread that lacks space is usually another one, which holds a mutex. Only MariaDB has that state.
std::string describe_session(const Row& session, const ResultSet& list) {
  auto statement = session.text("Info");
  statement = statement.substr(0, statement.starts_with("SHOW ") ? statement.find(" WHERE") : statement.find(' '));
  statement = statement.substr(0, statement.find_first_of("';"));
  auto text = "it accepts logins, but " + std::string(statement.empty() ? "a statement" : statement) +
              " hangs in the state '" + std::string(session.text("State")) + "'";
  for (std::size_t at = 0; at < list.size(); ++at) {
    if (list.row(at).text("State").ends_with("free space")) {
      return text + ", and its disk is full";
    }
  }
  return text;
}

UnansweredRequest keep_open(std::shared_ptr<ClientConnection> client) {
  // A partition or a reboot ends the connection within seconds; see tcp(7).
  const auto set = [socket = client->socket()](int level, int option, int value) {
    ::setsockopt(socket, level, option, &value, sizeof value);
  };
  set(SOL_SOCKET, SO_KEEPALIVE, 1);
  set(IPPROTO_TCP, TCP_KEEPIDLE, 1);
  set(IPPROTO_TCP, TCP_KEEPINTVL, 1);
  set(IPPROTO_TCP, TCP_USER_TIMEOUT, 3000);
  return {std::move(client), std::chrono::steady_clock::now()};
}

// A proxy may keep a connection open that leads nowhere, so the backoff ends even without an answer.
bool is_in_backoff(const std::vector<UnansweredRequest>& requests, std::ptrdiff_t allowed) {
  if (std::ssize(requests) < allowed) {
    return false;
  }
  const auto last = requests.back().abandoned_at;
  return std::chrono::steady_clock::now() <= last + (last - requests.front().abandoned_at) / 2;
}

bool has_ended(const UnansweredRequest& unanswered) noexcept {
  pollfd request{.fd = unanswered.client->socket(), .events = POLLIN, .revents = 0};
  return request.fd < 0 || ::poll(&request, 1, 0) > 0;
}

}  // namespace

void note_abandoned(const ConnectOptions& login, std::uint64_t connection_id, std::string_view text) {
  AbandonedSession session{connection_id, login.credentials.user, std::hash<std::string_view>()(text),
                           hash_without_literals(text), std::chrono::steady_clock::now()};
  auto& [mutex, servers, logins] = abandoned_registry();
  const std::lock_guard lock(mutex);
  servers[login.server].sessions.push_back(std::move(session));
}

void note_unanswered_process_list(const InstanceKey& server, std::shared_ptr<ClientConnection> client) {
  auto& [mutex, servers, logins] = abandoned_registry();
  const std::lock_guard lock(mutex);
  servers[server].lists.push_back(keep_open(std::move(client)));
}

void note_process_list(const InstanceKey& server, const ResultSet& list, Deadline requested_at) {
  auto& [mutex, servers, logins] = abandoned_registry();
  const std::lock_guard lock(mutex);
  auto& known = servers[server];
  known.lists.clear();
  known.hang.clear();
  known.listed_at = std::chrono::steady_clock::now();
  for (auto& session : std::exchange(known.sessions, {})) {
    const auto row = find_running(list, session);
    if (row) {
      session.may_be_reading = row->text("Info").starts_with("SHOW ") || row->text("Info").starts_with("SELECT ");
      known.hang = known.hang.empty() ? describe_session(*row, list) : known.hang;
    }
    if (row || session.abandoned_at > requested_at) {
      known.sessions.push_back(std::move(session));
    }
  }
  if (known.sessions.empty()) {
    servers.erase(server);
  }
}

bool must_hold_back(const InstanceKey& server, std::string_view text) {
  auto& [mutex, servers, logins] = abandoned_registry();
  const std::lock_guard lock(mutex);
  const auto found = servers.find(server);
  if (found == servers.end()) {
    return false;
  }
  std::erase_if(found->second.lists, has_ended);
  const auto& sessions = found->second.sessions;
  const auto is_same_read = [hash = std::hash<std::string_view>()(text)](const AbandonedSession& each) {
    return each.text_hash == hash && each.may_be_reading;
  };
  return std::ranges::any_of(sessions, is_same_read) ||
         (std::ssize(sessions) >= most_similar_statements &&
          std::ranges::count(sessions, hash_without_literals(text), &AbandonedSession::shape_hash) >=
              most_similar_statements);
}

bool may_request_process_list(const InstanceKey& server) {
  auto& [mutex, servers, logins] = abandoned_registry();
  const std::lock_guard lock(mutex);
  const auto found = servers.find(server);
  return found == servers.end() || !is_in_backoff(found->second.lists, 2);
}

void note_unanswered_login(const ConnectOptions& login, std::shared_ptr<ClientConnection> client) {
  auto& [mutex, servers, logins] = abandoned_registry();
  const std::lock_guard lock(mutex);
  logins[{login.server, login.credentials.user}].push_back(keep_open(std::move(client)));
}

bool must_hold_back_login(const ConnectOptions& login) {
  auto& [mutex, servers, logins] = abandoned_registry();
  const std::lock_guard lock(mutex);
  const auto found = logins.find({login.server, login.credentials.user});
  if (found == logins.end()) {
    return false;
  }
  std::erase_if(found->second, has_ended);
  if (found->second.empty()) {
    logins.erase(found);
    return false;
  }
  return is_in_backoff(found->second, most_similar_statements);
}

std::string describe_hang(const InstanceKey& server) {
  auto& [mutex, servers, logins] = abandoned_registry();
  const std::lock_guard lock(mutex);
  const auto found = servers.find(server);
  const bool is_recent =
      found != servers.end() && std::chrono::steady_clock::now() < found->second.listed_at + hang_lifetime;
  return is_recent ? found->second.hang : "";
}

}  // namespace topology::mysql
