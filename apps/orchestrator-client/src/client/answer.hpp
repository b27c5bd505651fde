// From the server's answer to what the command prints.
#pragma once

#include <boost/json/fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "client/commands.hpp"
#include "client/failure.hpp"
#include "client/options.hpp"
#include "orchestrator/http_outcome.hpp"

namespace orchestrator::client {

// What goes to standard output, each line ended by a newline; empty when the command prints nothing.
//
// Fails with the server's own message when it sent an error, and otherwise, when the answer is not what the command
// expects (not JSON, an error status, another shape), with what is wrong, to which the caller adds whom it asked.
// Null where a list is expected is an empty list. Lines keep the server's order.
Result<std::string> render(const Command& command, const Options& options, const HttpAnswer& answer);

// The server's message if a recovery succeeded and parts of it failed; "" otherwise.
std::string warning_in(const Command& command, const HttpAnswer& answer);

// What goes to standard error beside the result or the failure: that warning, and an operation's warnings and errors.
std::vector<std::string> notes_in(const Command& command, const Options& options, const HttpAnswer& answer);

// The exit status with --strict if parts of an operation or a recovery have failed.
inline constexpr int status_with_errors = 3;

// An error in the server's words, on one line.
Failure server_error(std::string_view message, std::string output = {});

// The body as JSON; null when it is none.
boost::json::value json_of(const HttpAnswer& answer);

}  // namespace orchestrator::client
