// One new connection to a server that may be dead, and what its end says.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <memory>
#include <optional>

#include "topology/failure_judgement.hpp"
#include "topology/mysql/instance_prober.hpp"
#include "topology/mysql/session.hpp"

namespace topology {

struct ContactOutcome {
  ContactAttempt attempt;
  std::unique_ptr<mysql::Session> session;  // of an answered one
};

// Connects and logs in; ends at the deadline. Never throws. A server that answers with any error number runs, and so
// does one with which only TLS or the way to authenticate cannot be agreed on. With an expected identity, a server at
// the old address of a name that no longer resolves counts only if it is the expected one.
[[nodiscard]] boost::asio::awaitable<ContactOutcome> try_contact(boost::asio::any_io_executor executor,
                                                                 mysql::ConnectOptions options,
                                                                 mysql::Deadline deadline);

// Nothing when the server does not answer; the session is dead then.
[[nodiscard]] boost::asio::awaitable<std::optional<ServerIdentity>> read_identity(mysql::Session& session,
                                                                                  mysql::Deadline deadline);

// Connects the socket and waits for the server's handshake packet, without logging in. False at the deadline, and when
// the socket is closed.
[[nodiscard]] boost::asio::awaitable<bool> await_greeting(std::shared_ptr<boost::asio::ip::tcp::socket> socket,
                                                          InstanceKey server, mysql::Deadline deadline);

// What connecting to the server needs by the settings.
[[nodiscard]] mysql::ConnectOptions connect_options(const InstanceKey& server, const mysql::ProbeSettings& settings);

}  // namespace topology
