// Passes the requests of Node::control() through the node's own HTTP application, without a connection.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <memory>
#include <string>

#include "client/exchange.hpp"
#include "configuration/configuration.hpp"
#include "http/application.hpp"

namespace orchestrator {

// Sets the exchange's outcome. A follower forwards the request like any other, so it carries credentials: the token, or
// else those of the configuration. Waits for a leader as a Client does. The references outlive the coroutine.
[[nodiscard]] boost::asio::awaitable<void> answer_own_request(http::Application& application,
                                                              const Configuration& configuration, std::string token,
                                                              std::shared_ptr<client::Exchange> exchange);

}  // namespace orchestrator
