// A master and its replicas on the model, where any change can be made to fail.
#pragma once

#include <sstream>

#include "catch.hpp"
#include "event_loop.hpp"
#include "topology/mysql/server_model.hpp"
#include "topology/operations/run.hpp"

namespace topology::operations::modeled {

using namespace std::chrono_literals;
using mysql::ServerModel;
using Fault = ServerModel::Fault;

template <class Value>
boost::asio::awaitable<Value> answer(Value value) {
  co_return value;
}

inline InstanceKey db(int number) {
  return {"db" + std::to_string(number), 3306};
}

struct Variation {
  bool is_mariadb = false;
  bool by_gtid = true;
  bool semi_sync = false;
  int servers = 3;
};

// db0 is the master of all others.
class Modeled {
 public:
  explicit Modeled(const Variation& variation) : variation_(variation) {
    for (int number = 0; number < variation.servers; ++number) {
      model->add(make_server(number));
    }
    discover();
    options_.connect_options = [this](const InstanceKey& key) {
      mysql::ConnectOptions connect;
      connect.server = key;
      connect.model = model;
      return connect;
    };
    options_.credentials_query = "SELECT account";
    options_.catch_up_timeout = options_.start_timeout = 1s;
    ports.save = [this](std::string text) {
      journal = std::move(text);
      return answer(Result<void>());
    };
    ports.publish = [this](InstanceKey master) {
      published = std::move(master);
      return answer(Result<void>());
    };
    model->before_change = [this](const InstanceKey& key, const mysql::Change& change) {
      CHECK(writable().size() <= 1);
      return changes++ == faulty_change ? fault(key, change) : Fault::none;
    };
  }

  void discover() {
    TopologyInputs inputs;
    for (const auto& [key, server] : model->servers) {
      Instance instance;
      instance.key = key;
      instance.version = server.state.version;
      instance.server_id = server.state.server_id;
      instance.log_bin = instance.log_replica_updates = true;
      instance.semi_sync = server.state.semi_sync;
      instance.gtid_mode = "ON";
      instance.channels = server.state.channels;
      instance.read_only = server.state.read_only;
      inputs.observations.push_back(std::make_shared<const Observation>(
          Observation{key, std::make_shared<const Instance>(std::move(instance)), {}, {}}));
    }
    topology_ = std::make_shared<const Topology>(Topology::build(inputs));
  }

  [[nodiscard]] std::shared_ptr<const Instance> measured(int number) const {
    return topology_->node(topology_->find(db(number)).value()).observation->instance;
  }
  [[nodiscard]] Options& options() { return options_; }
  [[nodiscard]] const auto& connect_options() const { return options_.connect_options; }

  Report run(const Request& request) { return loop_.run(operations::run(request, topology_, options_, ports)); }
  Report resume() {
    ports.handle = std::make_shared<Handle>();
    return loop_.run(operations::resume(journal, topology_, options_, ports));
  }
  void crash_after(int allowed) {
    ports.may_act = [allowed]() mutable { return answer(allowed-- > 0); };
  }

  [[nodiscard]] std::vector<InstanceKey> writable() const {
    std::vector<InstanceKey> keys;
    for (const auto& [key, server] : model->servers) {
      if (!server.state.read_only) {
        keys.push_back(key);
      }
    }
    return keys;
  }

  [[nodiscard]] std::string settings() const {
    std::ostringstream text;
    for (const auto& [key, server] : model->servers) {
      const auto& state = server.state;
      text << key.hostname << " read_only " << state.read_only << state.super_read_only << " locked "
           << (server.lock_holder != 0) << " semi-sync " << state.semi_sync.master_enabled
           << state.semi_sync.replica_enabled << state.semi_sync.replica_status << " wait count "
           << state.semi_sync.master_wait_for_replica_count;
      for (const auto& channel : state.channels) {
        text << " source " << channel.source.hostname << " threads " << is_started(channel.io_thread)
             << is_started(channel.sql_thread) << " gtid " << channel.uses_gtid() << " delay "
             << channel.sql_delay.count();
      }
      text << "\n";
    }
    return text.str();
  }

  const std::shared_ptr<ServerModel> model = std::make_shared<ServerModel>();
  Ports ports;
  std::string journal;
  InstanceKey published = db(0);
  int changes = 0;
  int faulty_change = -1;
  std::function<Fault(const InstanceKey&, const mysql::Change&)> fault;

 private:
  [[nodiscard]] ServerModel::Server make_server(int number) const {
    ServerModel::Server server;
    auto& state = server.state;
    state.key = db(number);
    state.version = parse_server_version(variation_.is_mariadb ? "10.11.9-MariaDB" : "8.4.2", "");
    state.server_id = static_cast<std::uint32_t>(number + 1);
    state.log_bin = state.log_replica_updates = state.semi_sync.available = true;
    state.executed = state.received =
        TransactionSet::parse(state.version.flavour,
                              variation_.is_mariadb ? "0-1-9" : "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-9")
            .value();
    state.read_only = number > 0;
    state.semi_sync.master_enabled = state.semi_sync.master_status = variation_.semi_sync && number == 0;
    state.semi_sync.replica_enabled = variation_.semi_sync && number > 0;
    state.semi_sync.master_wait_for_replica_count = 1;
    server.log_position = {"db" + std::to_string(number) + ".000001", 900};
    if (number > 0) {
      auto& channel = state.channels.emplace_back();
      channel.source = db(0);
      channel.user = "repl";
      channel.io_thread = channel.sql_thread = ThreadState::running;
      channel.auto_position = variation_.by_gtid && !variation_.is_mariadb;
      channel.mariadb_using_gtid = !variation_.is_mariadb ? "" : variation_.by_gtid ? "Slave_Pos" : "No";
    }
    auto& grants = server.answers["SHOW GRANTS"] = mysql::ResultSet({"Grants"});
    grants.add_row({"GRANT ALL PRIVILEGES ON *.* TO model"});
    auto& account = server.answers["SELECT account"] = mysql::ResultSet({"user", "password"});
    account.add_row({"repl", "secret"});
    return server;
  }

  Variation variation_;
  test::EventLoop loop_;
  std::shared_ptr<const Topology> topology_;
  Options options_;
};

}  // namespace topology::operations::modeled
