// TLS contexts for clients and servers, and whose certificate is expected.
#pragma once

#include <boost/system/error_code.hpp>
#include <boost/system/result.hpp>
#include <memory>
#include <stdexcept>
#include <string>

#include "net/namespace.hpp"

namespace boost::asio::ssl {
class context;
}
struct ssl_st;  // OpenSSL's SSL

namespace orchestrator::net {

// How the other side's certificate is looked at.
enum class CertificateCheck {
  none,      // any or no certificate: the connection is encrypted, the other side is not known
  if_shown,  // a client may come without one
  required,
};

struct TlsOptions {
  enum class Role { client, server, both } role = Role::client;
  CertificateCheck check = CertificateCheck::required;
  std::string ca_file{};           // PEM; a client that has none trusts the authorities that the system trusts
  std::string certificate_file{};  // PEM, with the chain; empty: none is shown
  std::string key_file{};          // PEM, not encrypted; empty: in certificate_file
  std::string ca_text{};           // PEM; replaces ca_file
};

// A file that cannot be used.
struct TlsFileError {
  enum class File { authorities, certificate, key } file;
  std::string path;  // empty: the system's own
  boost::system::error_code code;
};

// Boost.System calls it when the value of a failed result is read.
[[noreturn]] inline void throw_exception_from_error(const TlsFileError& error, const boost::source_location&) {
  throw std::runtime_error(error.path + ": " + error.code.message());
}

// TLS 1.2 or later. A certificate is trusted when one above it, or itself, is in the CA file, which may hold the
// issuing authority alone. Never asks for the password of an encrypted key: that is an error which says so.
[[nodiscard]] boost::system::result<std::shared_ptr<boost::asio::ssl::context>, TlsFileError> make_tls_context(
    const TlsOptions& options);

// Makes a client's handshake ask for the server of that name or IP address and, if the certificate is checked, insist
// on it. False when it cannot be the name of a server.
[[nodiscard]] bool expect_server(ssl_st* connection, std::string name, CertificateCheck check);

// Why the other side's certificate was refused; empty if it was not.
[[nodiscard]] std::string certificate_problem(ssl_st* connection);

// True for an alert by which the other side refuses our certificate or its absence. With TLS 1.3 it comes after the
// handshake, instead of an answer.
[[nodiscard]] bool is_certificate_refusal(const boost::system::error_code& error);

}  // namespace orchestrator::net
