// Listens on a unix socket for the server's own user, and asks there.
#include "node/local_access.hpp"

#include <unistd.h>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/beast/core/basic_stream.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>
#include <boost/json.hpp>
#include <chrono>
#include <utility>

#include "api/access_token.hpp"
#include "api/legacy/api.hpp"
#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"
#include "net/json.hpp"
#include "settings/group_settings.hpp"
#include "shared/http_encoding.hpp"

namespace orchestrator {
namespace {

namespace asio = boost::asio;
namespace beast_http = boost::beast::http;
namespace json = boost::json;
using asio::local::stream_protocol;
using boost::system::error_code;

constexpr std::chrono::seconds patience{15};  // longer than the group's own
constexpr auto as_result = asio::as_tuple(asio::use_awaitable);

void warn(const std::string& line) {
  log_warning("{}", line);
}

http::ApplicationHooks hooks_with(const std::shared_ptr<const api::ApiServices>& services) {
  auto hooks = api::make_hooks(services);
  hooks.log_failure = warn;
  return hooks;
}

struct Exchange {
  std::string target;
  std::string path;  // of the socket
  beast_http::response<beast_http::string_body> answer{};
  error_code code = asio::error::timed_out;
};

asio::awaitable<void> exchange(std::shared_ptr<Exchange> with) {
  boost::beast::basic_stream<stream_protocol> stream(co_await asio::this_coro::executor);
  const stream_protocol::endpoint endpoint(with->path);
  const auto [not_connected] = co_await stream.async_connect(endpoint, as_result);
  with->code = not_connected;
  if (not_connected) {
    co_return;
  }
  beast_http::request<beast_http::empty_body> request(beast_http::verb::post, with->target, 11);
  request.set(beast_http::field::host, "localhost");
  request.prepare_payload();
  const auto [not_sent, sent] = co_await beast_http::async_write(stream, request, as_result);
  boost::beast::flat_buffer buffer;
  const auto [not_read, read] = co_await beast_http::async_read(stream, buffer, with->answer, as_result);
  with->code = not_sent ? not_sent : not_read;
}

std::string text_of(const json::value& envelope, std::string_view name) {
  const auto* found = envelope.is_object() ? envelope.as_object().if_contains(name) : nullptr;
  return found != nullptr && found->is_string() ? std::string(found->as_string()) : std::string();
}

// The Details of the answer.
http::Result<std::string> ask_locally(const std::filesystem::path& socket, const std::string& target) {
  if (socket.string().size() >= sizeof(sockaddr_un::sun_path)) {
    return http::Error{std::make_error_code(std::errc::filename_too_long), socket.string()};
  }
  const auto with = std::make_shared<Exchange>();
  with->target = target;
  with->path = socket.string();
  asio::io_context context;
  logged_tasks(context.get_executor()).spawn("a request to the local socket", exchange(with));
  context.run_for(patience);
  if (with->code) {
    return http::Error{with->code, "no server of this configuration can be asked at " + socket.string()};
  }
  const auto envelope = net::parse_json_or_null(with->answer.body());
  if (text_of(envelope, "Code") != "OK") {
    const auto message = text_of(envelope, "Message");
    return http::Error{std::make_error_code(std::errc::operation_canceled),
                       message.empty() ? "the server's answer cannot be understood" : message};
  }
  return text_of(envelope, "Details");
}

}  // namespace

std::filesystem::path local_socket(const Configuration& configuration) {
  const auto folder = group_options(configuration).folder;
  return folder.empty() ? folder : folder / "local.socket";
}

std::filesystem::path control_socket() {
  return process_environment()("ORCHESTRATOR_CONTROL_SOCKET").value_or("");
}

LocalAccess::LocalAccess(http::Router router, const std::shared_ptr<const api::ApiServices>& services)
    : application_(std::move(router), {}, hooks_with(services)) {}

http::Result<std::unique_ptr<LocalAccess>> LocalAccess::start(asio::any_io_executor executor,
                                                              const std::filesystem::path& socket, http::Router router,
                                                              const std::shared_ptr<const api::ApiServices>& services) {
  std::unique_ptr<LocalAccess> access(new LocalAccess(std::move(router), services));
  http::ServerOptions options;
  options.unix_socket = socket.string();
  options.unix_socket_access = http::SocketAccess::owner;
  options.limits.connections = 16;
  options.log = warn;
  auto& application = access->application_;
  auto server = http::Server::start(std::move(executor), std::move(options), [&application](http::Request request) {
    request.peer.user = ::geteuid();  // the socket's mode proves it, even where a user namespace hides the caller's id
    return application.handle(std::move(request));
  });
  if (!server) {
    return server.error();
  }
  access->server_ = std::move(*server);
  return access;
}

asio::awaitable<void> LocalAccess::stop(std::chrono::milliseconds grace) {
  return server_->stop({.grace = grace});
}

http::Result<std::string> ask_for_access_token(const std::filesystem::path& socket, const std::string& owner) {
  return ask_locally(socket, "/access-token?owner=" + percent_encode(owner));
}

TemporaryToken::TemporaryToken(std::filesystem::path socket)
    : socket_(std::move(socket)),
      name_("command-" + std::to_string(::getuid()) + "-" + api::new_random_text().substr(0, 8)) {
  if (const auto token = ask_locally(socket_, "/create-api-token?role=admin&duration=1h&name=" + name_)) {
    text_ = *token;
  }
}

TemporaryToken::~TemporaryToken() {
  if (!text_.empty()) {
    [[maybe_unused]] const auto revoked = ask_locally(socket_, "/revoke-api-token?name=" + name_);
  }
}

std::string reload_running_server(const ConfigurationFiles& files) {
  auto socket = control_socket();
  if (socket.empty()) {
    const auto outcome = load_configuration(files, process_environment());
    if (!outcome.configuration) {
      return "the configuration cannot be used, so the server was not asked:\n" + to_lines(outcome.diagnostics);
    }
    socket = local_socket(*outcome.configuration);
  }
  if (socket.empty()) {
    return "a server that keeps nothing on disk has no socket; set ORCHESTRATOR_CONTROL_SOCKET for it, or send SIGHUP";
  }
  const auto answer = ask_locally(socket, "/reload");
  if (answer) {
    return {};
  }
  return answer.error().code == std::errc::operation_canceled ? answer.error().context : answer.error().message();
}

}  // namespace orchestrator
