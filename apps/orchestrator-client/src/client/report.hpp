// Prints the report of a planned operation.
#pragma once

#include <boost/json/value.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "client/commands.hpp"

namespace orchestrator::client {

// These stop (client/json_access.hpp) at an answer of another shape.

// Whether the Details of an answer are a report. A server that does not know report=true sends the legacy ones.
bool is_report(const boost::json::value& details);

// Standard output for an envelope with Code OK: the legacy output, or the plan of a dry run.
std::string report_lines(const topology::operations::OperationRow& row, const Options& options,
                         const boost::json::value& envelope);

// Standard output after an error: the replicas that were moved, or the transactions that refuse a rejoin.
std::string failed_report_lines(const topology::operations::OperationRow& row, const Options& options,
                                const boost::json::value& report);

// Lines for standard error: warnings, and errors of parts and of replicas.
std::vector<std::string> report_notes(const topology::operations::OperationRow& row, const Options& options,
                                      const boost::json::value& envelope);

// The Statements and the Tree of a dry run, as far as it has them.
std::string effect_lines(const boost::json::value& plan);

// "name host:port: message", without a newline.
std::string step_line(const boost::json::value& step);

// What the command prints, for help texts.
std::string_view describe_report(const topology::operations::OperationRow& row);

}  // namespace orchestrator::client
