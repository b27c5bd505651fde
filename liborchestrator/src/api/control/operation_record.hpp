// Records an operation under its id, so that a request with that id is carried out at most once.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "api/route_table.hpp"

namespace orchestrator::api {

// Belongs to one request; call its functions in their order. The services outlive it.
class OperationRecord {
 public:
  // A drain has no journal: if the leader is lost, a repetition of the request continues it.
  enum class Kind { operation, drain };

  // Takes the id from the query, or makes one. A dry run has no record.
  OperationRecord(const ApiServices& services, const RequestContext& context, Kind kind = Kind::operation);
  OperationRecord(const OperationRecord&) = delete;
  OperationRecord& operator=(const OperationRecord&) = delete;
  ~OperationRecord();

  // The reply if the request must not be carried out: that of an earlier request with the id, once it has ended, or an
  // error. Call it before the arguments are checked against a topology that the earlier request may have changed.
  [[nodiscard]] boost::asio::awaitable<std::optional<Reply>> join();

  // An error only if the caller has chosen the id. Otherwise the operation runs without a record, as it does while the
  // group has nodes of release 0.7.
  [[nodiscard]] boost::asio::awaitable<topology::Result<void>> begin(const Call& call, std::string name,
                                                                     topology::InstanceKey instance);
  // "" without a record.
  [[nodiscard]] std::string id() const { return has_begun_ ? id_ : ""; }

  // The request repeats an interrupted drain, which may have changed the topology.
  [[nodiscard]] bool continues() const { return continues_; }

  // For Request::is_wanted. A request with an id of its own does not end with its caller.
  [[nodiscard]] std::function<bool()> is_wanted() const {
    return is_chosen_ ? nullptr : context_.request.peer.is_there;
  }

  // Stores the reply with the audit entries. An operation that the leader resumes stays open.
  [[nodiscard]] boost::asio::awaitable<void> end(Reply reply, std::vector<state::Command> audit);

 private:
  const ApiServices& services_;
  const RequestContext& context_;
  const Kind kind_;
  const std::shared_ptr<ApiServices::OperationIds> ids_ = services_.operation_ids;
  std::string id_;
  bool is_chosen_ = false;
  bool is_locked_ = false;
  bool has_begun_ = false;
  bool continues_ = false;
};

// Whether the caller's token covers the cluster. A limited token covers none that is no longer known.
[[nodiscard]] bool may_see_cluster(const Call& call, const RequestContext& context, const std::string& cluster_id);

}  // namespace orchestrator::api
