// Reads, runs and audits a planned operation, for both APIs.
#pragma once

#include "api/control/operation_record.hpp"
#include "api/route_table.hpp"
#include "topology/operations/table.hpp"

namespace orchestrator::api {

// The discovered instance that the path variables of these names mean. Errors: it is malformed or unknown.
[[nodiscard]] topology::Result<topology::InstanceKey> known_instance(const Call& call,
                                                                     const http::RequestContext& context,
                                                                     std::string_view host, std::string_view port);

struct OperationOrder {
  const topology::operations::OperationRow* row = nullptr;
  topology::operations::Request request;
  RunMode mode = RunMode::carry_out;
};

// From :host/:port or :clusterHint, :designatedHost/:designatedPort and :value (or :logFile/:logPos), and from the
// query. Errors: an unknown instance, or an option that the operation does not have.
[[nodiscard]] topology::Result<OperationOrder> read_order(const Call& call,
                                                          const topology::operations::OperationRow& row,
                                                          const http::RequestContext& context);

struct OperationAnswer {
  topology::supervisor::OperationResult result;
  bool is_ok = false;  // also of a takeover that has promoted with errors
  std::string message;

  std::string report{};  // report_json() with the instance's present source

  [[nodiscard]] Reply reply() const;
  // With the report, and with its details in the message of a failure.
  [[nodiscard]] Reply full_reply() const;
};

// The names in the parameter "allow", which are separated by commas.
[[nodiscard]] topology::Result<std::vector<std::string>> allowed_refusals(const http::RequestContext& context);

[[nodiscard]] boost::asio::awaitable<topology::Result<OperationAnswer>> perform(const ApiServices& services,
                                                                                OperationOrder order,
                                                                                OperationRecord& record);

// The operation "rejoin", which /api/v3/ also offers as an action of an instance.
AsyncCommand rejoin_command;

}  // namespace orchestrator::api
