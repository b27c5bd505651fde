// Tests of TLS against a real server: each mode, client certificates, deadlines and loss on encrypted connections.
#include <algorithm>
#include <csignal>
#include <string>

#include "catch.hpp"
#include "certificates.hpp"
#include "event_loop.hpp"
#include "sandbox_server.hpp"
#include "topology/mysql/instance_prober.hpp"
#include "topology/mysql/session.hpp"

using namespace std::chrono_literals;
using namespace topology::mysql;
using sandbox::root_account;
using test::EventLoop;
using test::in;
using topology::Errc;
using topology::Result;

namespace {

// A server with a certificate for the name "localhost", and two accounts that demand TLS.
struct TlsServer {
  sandbox::TemporaryDirectory directory;
  test::CertificateAuthority authority{directory.path()};
  sandbox::Topology topology{layout()};

  TlsServer() {
    server().execute("CREATE USER 'tls'@'%' IDENTIFIED BY 'p' REQUIRE SSL");
    server().execute("CREATE USER 'certified'@'%' IDENTIFIED BY 'p' REQUIRE X509");
  }

  sandbox::Server& server() { return topology.master(); }

  sandbox::Layout layout() const {
    auto result = test::of_flavour(sandbox::star(1));
    const auto files = authority.issue("server", "DNS:localhost");
    result.settings = {"ssl-ca=" + authority.certificate().string(), "ssl-cert=" + files.certificate.string(),
                       "ssl-key=" + files.key.string()};
    return result;
  }
};

TlsServer& tls_server() {
  static TlsServer server;
  return server;
}

ConnectOptions tls_options(TlsMode mode) {
  auto options = test::options_for(tls_server().server(), root_account());
  options.tls.mode = mode;
  return options;
}

Result<std::unique_ptr<Session>> connect(EventLoop& loop, const ConnectOptions& options) {
  return loop.run(Session::connect(loop.executor(), options, in(10s)));
}

std::string cipher(EventLoop& loop, const ConnectOptions& options) {
  const auto session = connect(loop, options);
  INFO((session ? std::string() : session.error().message()));
  REQUIRE(session);
  return std::string((*session)->tls_cipher());
}

std::error_code error(EventLoop& loop, const ConnectOptions& options) {
  const auto session = connect(loop, options);
  REQUIRE_FALSE(session);
  return session.error().code;
}

// Makes 20 attempts that fail. Each would count toward max_connect_errors, which exempts only the loopback address.
int aborted_handshakes(EventLoop& loop, const ConnectOptions& options) {
  const auto count = [] {
    const auto status = [](const std::string& name) {
      return std::stoi(tls_server().server().query("SHOW GLOBAL STATUS LIKE '" + name + "'").text("Value"));
    };
    return status("Ssl_accepts") - status("Ssl_finished_accepts");
  };
  const int before = count();
  for (int attempt = 0; attempt < 20; ++attempt) {
    CHECK(error(loop, options) == (options.tls.mode == TlsMode::preferred ? Errc::access_denied : Errc::tls_failed));
  }
  return count() - before;
}

}  // namespace

TEST_CASE("without verification TLS is used when asked for") {
  EventLoop loop;
  CHECK(cipher(loop, tls_options(TlsMode::off)).empty());
  CHECK_FALSE(cipher(loop, tls_options(TlsOptions().mode)).empty());
  CHECK_FALSE(cipher(loop, tls_options(TlsMode::preferred)).empty());
  CHECK_FALSE(cipher(loop, tls_options(TlsMode::required)).empty());
}

TEST_CASE("the certificate's authority is verified") {
  EventLoop loop;
  auto options = tls_options(TlsMode::verify_ca);
  CHECK(error(loop, options) == Errc::tls_failed);  // none of the system's authorities signed it
  options.tls.ca_file = tls_server().authority.certificate();
  CHECK_FALSE(cipher(loop, options).empty());
  const sandbox::TemporaryDirectory directory;
  const test::CertificateAuthority other(directory.path());
  options.tls.ca_file = other.certificate();
  CHECK(error(loop, options) == Errc::tls_failed);
}

TEST_CASE("the certificate's name is verified against the name connected to") {
  EventLoop loop;
  auto options = tls_options(GENERATE(TlsMode::verify_identity, TlsMode::verify_if_offered));
  options.tls.ca_file = tls_server().authority.certificate();
  CHECK(error(loop, options) == Errc::tls_failed);  // it is not for 127.0.0.1
  options.server.hostname = "localhost";
  CHECK_FALSE(cipher(loop, options).empty());
}

TEST_CASE("an account that demands TLS gets it by default") {
  EventLoop loop;
  auto options = tls_options(TlsMode::preferred);
  options.credentials = {"tls", "p"};
  CHECK_FALSE(cipher(loop, options).empty());
  options.tls.mode = TlsMode::off;
  CHECK(error(loop, options) == Errc::access_denied);
}

TEST_CASE("an account that demands a client certificate is served with it") {
  EventLoop loop;
  auto options = tls_options(TlsMode::required);
  options.credentials = {"certified", "p"};
  CHECK(error(loop, options) == Errc::access_denied);
  const auto files = tls_server().authority.issue("client", "DNS:client");
  options.tls.certificate_file = files.certificate;
  options.tls.key_file = files.key;
  CHECK_FALSE(cipher(loop, options).empty());
}

TEST_CASE("a prober without an authority reports a new key once") {
  EventLoop loop;
  const auto options = tls_options(TlsMode::preferred);
  const auto session = connect(loop, options);
  REQUIRE(session);
  auto settings = std::make_shared<ProbeSettings>();
  settings->credentials = options.credentials;
  InstanceProber prober(loop.executor(), options.server, settings);
  const auto warnings_of_new_connection = [&] {
    prober.close();
    const auto outcome = loop.run(prober.probe(in(10s)));
    REQUIRE(outcome.instance);
    return std::ranges::count(outcome.warnings, "TLS", &topology::ProbeWarning::part);
  };
  CHECK(warnings_of_new_connection() == 0);
  CHECK(warnings_of_new_connection() == 0);
  std::ignore = tls_server().authority.issue("server", "DNS:localhost");
  const bool is_mariadb = (*session)->server_version().find("MariaDB") != std::string_view::npos;
  tls_server().server().execute(is_mariadb ? "FLUSH LOCAL SSL" : "ALTER INSTANCE RELOAD TLS");
  CHECK(warnings_of_new_connection() == 1);
  CHECK(warnings_of_new_connection() == 0);
}

TEST_CASE("a CA that is given is verified even if the name is not") {
  EventLoop loop;
  const test::Certificate other({.name = "another CA"});
  auto options = tls_options(TlsMode::required);
  options.tls.ca_file = other.certificate_file();
  CHECK(error(loop, options) == Errc::tls_failed);
}

TEST_CASE("a certificate that does not fit aborts one handshake, and its replacement is accepted at once") {
  EventLoop loop;
  auto& server = tls_server().server();
  const auto install = [&](const std::string& name, test::Validity validity) {
    std::ignore = tls_server().authority.issue("server", name, validity);
    server.execute(test::is_mysql ? "ALTER INSTANCE RELOAD TLS" : "FLUSH LOCAL SSL");
  };
  auto options = tls_options(GENERATE(TlsMode::verify_identity, TlsMode::verify_if_offered));
  options.server.hostname = "localhost";
  options.tls.ca_file = tls_server().authority.certificate();
  if (test::is_mysql) {  // which loads no expired certificate
    install("DNS:elsewhere", test::Validity::now);
  } else {
    install("DNS:localhost", test::Validity::ended_an_hour_ago);
  }
  CHECK(aborted_handshakes(loop, options) <= 1);
  install("DNS:localhost", test::Validity::now);
  CHECK_FALSE(cipher(loop, options).empty());
}

TEST_CASE("a handshake that cannot complete is not repeated at every attempt") {
  EventLoop loop;
  const sandbox::TemporaryDirectory directory;
  auto options = tls_options(GENERATE(TlsMode::required, TlsMode::preferred));
  options.credentials = {"certified", "p"};
  const auto files = test::CertificateAuthority(directory.path()).issue("client", "DNS:client");
  options.tls.certificate_file = files.certificate;
  options.tls.key_file = files.key;
  CHECK(aborted_handshakes(loop, options) <= 6);
}

TEST_CASE("a missing certificate file is an error of TLS") {
  EventLoop loop;
  auto options = tls_options(TlsMode::verify_ca);
  options.tls.ca_file = "/no/such/file.pem";
  CHECK(error(loop, options) == Errc::tls_failed);
}

// A call that blocks the loop until its deadline leaves a longer gap; a busy machine a shorter one.
constexpr auto deadline = 1s;
constexpr auto noticeable = 700ms;

TEST_CASE("an encrypted statement that outlives its deadline blocks nobody") {
  EventLoop loop;
  const auto session = connect(loop, tls_options(TlsMode::required));
  REQUIRE(session);
  const auto answer = loop.run((*session)->query("SELECT SLEEP(30)", in(deadline)));
  REQUIRE_FALSE(answer);
  CHECK(answer.error().code == Errc::timeout);
  CHECK(loop.longest_gap() < noticeable);
  CHECK_FALSE((*session)->is_alive());
}

TEST_CASE("large encrypted values arrive whole") {
  EventLoop loop;
  const auto session = connect(loop, tls_options(TlsMode::required));
  REQUIRE(session);
  const auto rows = loop.run((*session)->execute("SELECT REPEAT('x', 3000000) AS big", in(10s)));
  REQUIRE(rows);
  CHECK(rows->row(0).text("big").size() == 3'000'000);
}

TEST_CASE("the loss of an idle encrypted connection is noticed at once, and an idle one stays") {
  EventLoop loop;
  const auto session = connect(loop, tls_options(TlsMode::required));
  REQUIRE(session);
  int lost = 0;
  (*session)->set_lost_handler([&] { ++lost; });
  CHECK_FALSE(loop.wait_until([&] { return lost > 0; }, 200ms));
  REQUIRE(loop.run((*session)->ping(in(5s))));
  const auto id = std::to_string((*session)->connection_id());
  tls_server().server().execute("KILL " + id);
  CHECK(loop.wait_until([&] { return lost == 1; }, 10s));
}

TEST_CASE("a frozen server costs an encrypted connection its deadline and blocks nobody") {
  EventLoop loop;
  const auto session = connect(loop, tls_options(TlsMode::required));
  REQUIRE(session);
  tls_server().server().freeze();
  const auto connecting = loop.run(Session::connect(loop.executor(), tls_options(TlsMode::required), in(deadline)));
  const auto gap_of_connecting = loop.longest_gap();
  const auto pinged = loop.run((*session)->ping(in(deadline)));
  tls_server().server().thaw();
  REQUIRE_FALSE(connecting);
  CHECK(connecting.error().code == Errc::timeout);
  CHECK(gap_of_connecting < noticeable);
  REQUIRE_FALSE(pinged);
  CHECK(pinged.error().code == Errc::timeout);
  CHECK(loop.longest_gap() < noticeable);
}

TEST_CASE("a server without TLS is refused when TLS is required, and otherwise gets no password in clear text") {
  auto layout = test::of_flavour(sandbox::star(1));
  layout.settings = {test::is_mysql ? "tls-version=" : "skip-ssl"};
  sandbox::Topology topology(layout);
  auto& server = topology.master();
  EventLoop loop;
  // With an empty cache, MySQL asks for the password itself, and refuses it unless it is encrypted with its RSA key.
  server.execute("CREATE USER plain IDENTIFIED BY 'p'");
  auto options = test::options_for(server, {"plain", "p"});
  const auto connections = [&] { return std::stoi(server.query("SHOW STATUS LIKE 'Connections'").text("Value")); };
  for (const auto mode : {TlsMode::preferred, TlsMode::verify_if_offered}) {
    server.execute("FLUSH PRIVILEGES");
    options.tls.mode = mode;
    const int before = connections();
    CHECK(cipher(loop, options).empty());
    CHECK(connections() == before + 1);
  }
  server.execute("FLUSH PRIVILEGES");
  for (const auto mode : {TlsMode::required, TlsMode::verify_ca, TlsMode::verify_identity}) {
    options.tls.mode = mode;
    CHECK(error(loop, options) == Errc::tls_failed);
    CHECK(error(loop, options) == Errc::tls_failed);
  }
  server.kill();  // an earlier failure must not make it seem alive
  CHECK(error(loop, options) == Errc::connection_failed);
}

TEST_CASE("a program that does not ignore SIGPIPE survives a write to a closed connection") {
  EventLoop loop;
  const auto options = tls_options(TlsMode::required);
  const auto before = std::signal(SIGPIPE, SIG_DFL);
  tls_server().server().execute("SET GLOBAL max_allowed_packet = 1048576");
  auto session = connect(loop, options).value();
  // The server closes the connection while the rest of the statement is being sent.
  const auto statement = "SELECT '" + std::string(std::size_t{12} << 20U, 'x') + "'";
  CHECK_FALSE(loop.run(session->query(statement, in(10s))));
  session.reset();
  CHECK(std::signal(SIGPIPE, before) == SIG_DFL);
  tls_server().server().execute("SET GLOBAL max_allowed_packet = DEFAULT");
}

TEST_CASE("a killed server ends an encrypted connection without a signal") {
  EventLoop loop;
  const auto session = connect(loop, tls_options(TlsMode::required));
  REQUIRE(session);
  tls_server().server().kill();
  const auto answer = loop.run((*session)->query("SELECT 1", in(5s)));
  REQUIRE_FALSE(answer);
  CHECK(answer.error().code == Errc::connection_lost);
}
