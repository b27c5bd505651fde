// Prints the report of a planned operation.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "client/commands.hpp"
#include "topology/operations/request.hpp"

namespace orchestrator::client {

// Standard output after a success: the legacy output, or the plan of a dry run.
std::string report_lines(const Command& command, const Options& options, const topology::operations::Report& report);

// Standard output after an error: the replicas that were moved, or the transactions that refuse a rejoin.
std::string failed_report_lines(const topology::operations::OperationRow& row, const Options& options,
                                const topology::operations::Report& report);

// Lines for standard error: warnings, and errors of parts and of replicas.
std::vector<std::string> report_notes(const topology::operations::OperationRow& row, const Options& options,
                                      const topology::operations::Report& report);

// Of a dry run. Either may be empty.
std::string effect_lines(const std::vector<topology::operations::Statement>& statements, std::string_view tree);

// "name host:port: message", without a newline.
std::string step_line(const topology::recovery::StepReport& step);

// What the command prints, for help texts.
std::string_view describe_report(const topology::operations::OperationRow& row);

// A line with the message, followed by the name unless the message has it.
std::string with_name(const std::string& message, const std::string& name);

}  // namespace orchestrator::client
