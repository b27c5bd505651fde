// Which certificates are trusted, and which files are refused.
#include "net/tls.hpp"

#include <openssl/ssl.h>

#include <boost/asio/ssl/context.hpp>

#include "catch.hpp"
#include "certificates.hpp"

using net::CertificateCheck;
using net::make_tls_context;
using net::TlsOptions;
using Role = TlsOptions::Role;

namespace {

struct Session {
  explicit Session(boost::asio::ssl::context& context) : ssl(SSL_new(context.native_handle()), SSL_free) {}
  std::unique_ptr<SSL, decltype(&SSL_free)> ssl;
};

// A root with an issuing authority below it, as companies have them.
struct Authority {
  test::Certificate root{{.name = "root"}};
  test::Certificate issuing{{.name = "issuing", .is_authority = true}, &root};
  test::Certificate server{{.name = "server", .alternative_names = "DNS:db1.example,IP:10.0.0.1"}, &issuing};
};

TlsOptions server_of(const Authority& authority) {
  return {.role = Role::server,
          .check = CertificateCheck::none,
          .certificate_file = authority.server.certificate_file(),
          .key_file = authority.server.key_file()};
}

// Shakes hands in memory, asking for that name; empty, or why the client refuses the server's certificate.
std::string refusal(const TlsOptions& client_options, const TlsOptions& server_options, const std::string& name) {
  const auto client_context = make_tls_context(client_options);
  const auto server_context = make_tls_context(server_options);
  REQUIRE((client_context && server_context));
  const Session client(**client_context);
  const Session server(**server_context);
  REQUIRE(net::expect_server(client.ssl.get(), name, client_options.check));
  BIO* client_end = nullptr;
  BIO* server_end = nullptr;
  REQUIRE(BIO_new_bio_pair(&client_end, 0, &server_end, 0) == 1);
  SSL_set_bio(client.ssl.get(), client_end, client_end);
  SSL_set_bio(server.ssl.get(), server_end, server_end);
  SSL_set_connect_state(client.ssl.get());
  SSL_set_accept_state(server.ssl.get());
  int ended = 0;
  for (int turn = 0; turn < 10 && ended != 1; ++turn) {
    ended = SSL_do_handshake(client.ssl.get());
    if (ended != 1 && SSL_get_error(client.ssl.get(), ended) == SSL_ERROR_SSL) break;
    SSL_do_handshake(server.ssl.get());
  }
  const auto problem = net::certificate_problem(client.ssl.get());
  CHECK(problem.empty() == (ended == 1));
  return problem;
}

std::string file_problem(const TlsOptions& options) {
  const auto context = make_tls_context(options);
  return context ? "none" : context.error().path + ": " + context.error().code.message();
}

}  // namespace

TEST_CASE("a CA file may hold the issuing authority alone, or the one above it") {
  const Authority authority;
  CHECK(refusal({.ca_file = authority.issuing.certificate_file()}, server_of(authority), "db1.example").empty());
  CHECK(refusal({.ca_file = authority.root.certificate_file()}, server_of(authority), "db1.example").empty());
  const Authority other;
  CHECK_FALSE(refusal({.ca_file = other.issuing.certificate_file()}, server_of(authority), "db1.example").empty());
}

TEST_CASE("the certificate must name the server that was asked for, whose name may end with a dot") {
  const Authority authority;
  const TlsOptions client{.ca_file = authority.issuing.certificate_file()};
  CHECK(refusal(client, server_of(authority), "db1.example.").empty());
  CHECK(refusal(client, server_of(authority), "10.0.0.1").empty());
  CHECK(refusal(client, server_of(authority), "db2.example") == "hostname mismatch");
  CHECK(refusal(client, server_of(authority), "10.0.0.2") == "IP address mismatch");
  CHECK(refusal({.check = CertificateCheck::none}, server_of(authority), "db2.example").empty());
}

TEST_CASE("an encrypted key is refused with the reason, and nobody is asked for its password") {
  const Authority authority;
  auto options = server_of(authority);
  options.key_file = authority.server.encrypted_key_file();
  CHECK_THAT(file_problem(options), Catch::Matchers::StartsWith(options.key_file + ": the key is encrypted"));
  options.role = Role::client;
  CHECK_THAT(file_problem(options), Catch::Matchers::StartsWith(options.key_file + ": the key is encrypted"));
}

TEST_CASE("a file that cannot be read is named, and a member of a group needs a CA file") {
  const Authority authority;
  CHECK_THAT(file_problem({.ca_file = "/nonexistent/ca.pem"}), Catch::Matchers::StartsWith("/nonexistent/ca.pem: "));
  auto options = server_of(authority);
  options.certificate_file = "/nonexistent/server.pem";
  CHECK_THAT(file_problem(options), Catch::Matchers::StartsWith("/nonexistent/server.pem: "));
  options = server_of(authority);
  options.role = Role::both;
  options.check = CertificateCheck::required;
  CHECK_THAT(file_problem(options), Catch::Matchers::StartsWith(": "));
}
