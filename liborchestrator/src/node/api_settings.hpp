// Turns the configuration into what the HTTP server and its routes take.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <memory>
#include <string>

#include "api/services.hpp"
#include "configuration/configuration.hpp"
#include "http/application.hpp"
#include "http/authentication.hpp"
#include "http/leader_client.hpp"
#include "http/server.hpp"

namespace orchestrator {

// hostname is this machine's name.
[[nodiscard]] std::shared_ptr<const api::ApiSettings> api_settings(const Configuration& configuration,
                                                                   const std::string& hostname);
[[nodiscard]] api::ApiPaths api_paths(const Configuration& configuration);
[[nodiscard]] http::AuthenticationPolicy authentication_policy(const Configuration& configuration,
                                                               std::string node_key);
[[nodiscard]] http::ServerOptions http_options(const Configuration& configuration);
// How this node asks the one that leads.
[[nodiscard]] http::LeaderClientOptions leader_client_options(const Configuration& configuration);
// A request that reads a path below URLPrefix from a node of the group, with the account that all nodes share.
[[nodiscard]] http::Question member_question(const Configuration& configuration, const std::string& path,
                                             std::chrono::steady_clock::time_point deadline);
// Without who leads. Errors name the file of TLS at fault.
[[nodiscard]] http::Result<http::Forwarding> forwarding(boost::asio::any_io_executor executor,
                                                        const Configuration& configuration, std::string node_name);

}  // namespace orchestrator
