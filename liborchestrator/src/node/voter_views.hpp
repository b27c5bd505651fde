// Asks the other voters of the group what they see of a master.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "configuration/configuration.hpp"
#include "group/group.hpp"
#include "http/leader_client.hpp"
#include "node/node_registry.hpp"
#include "topology/failure_judgement.hpp"
#include "topology/mysql/connect_options.hpp"

namespace orchestrator {

// Confined to one executor; what it refers to outlives it. Keeps a connection to each of the others.
class VoterViews {
 public:
  VoterViews(boost::asio::any_io_executor executor, const Configuration& configuration, const group::Group& group,
             const NodeRegistry& nodes)
      : executor_(std::move(executor)), configuration_(configuration), group_(group), nodes_(nodes) {}

  // One view for each other voter; unknown for who does not answer by the deadline.
  [[nodiscard]] boost::asio::awaitable<std::vector<topology::VoterView>> ask(topology::InstanceKey master,
                                                                             topology::mysql::Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<topology::VoterView> ask_one(std::string voter, topology::InstanceKey server,
                                                                    topology::mysql::Deadline deadline);
  // The body of one voter's answer, whatever its status; nothing if it does not answer.
  [[nodiscard]] boost::asio::awaitable<std::optional<std::string>> get(std::string voter, std::string target,
                                                                       topology::mysql::Deadline deadline);

  // Nothing if it does not answer.
  [[nodiscard]] boost::asio::awaitable<std::optional<http::Response>> send(std::string voter, http::Question question);

 private:
  [[nodiscard]] std::shared_ptr<http::LeaderClient> client_of(const std::string& voter);

  boost::asio::any_io_executor executor_;
  const Configuration& configuration_;
  const group::Group& group_;
  const NodeRegistry& nodes_;
  std::map<std::string, std::shared_ptr<http::LeaderClient>> clients_;  // by the voter's name
};

}  // namespace orchestrator
