// Reads the role and the settings of a server of either vendor.
#include "matrix/reading.hpp"

namespace e2e::matrix {
namespace {

Reading read_channels(Node& node) {
  Reading reading;
  const auto status = sandbox::replication_status(node);
  const auto source = node.pick("Master", "Source");
  const auto replica = node.pick("Slave", "Replica");
  for (std::size_t row = 0; row < status.rows.size(); ++row) {
    const auto field = [&](const std::string& name) { return status.text(name, row); };
    const auto host = field(source + "_Host");
    const auto endpoint = (host == "localhost" ? node.host() : host) + ":" + field(source + "_Port");
    const bool receives = field(replica + "_IO_Running") != "No";
    const bool applies = field(replica + "_SQL_Running") != "No";
    reading.settings += "source=" + endpoint + (receives ? " receiver" : "") + (applies ? " applier" : "") +
                        " delay=" + field("SQL_Delay") + " gtid=" + field(node.pick("Using_Gtid", "Auto_Position")) +
                        " ";
    if (field(node.pick("Connection_name", "Channel_Name")) == "outside") continue;
    reading.source = endpoint;
    reading.delay = field("SQL_Delay");
    reading.uses_gtid = field(node.pick("Using_Gtid", "Auto_Position")) != node.pick("No", "0");
    reading.connect_retry = field("Connect_Retry");
    reading.errors = field("Last_IO_Error") + field("Last_SQL_Error");
    reading.is_started = receives && applies;
  }
  return reading;
}

Reading read_once(Node& node) {
  auto reading = read_channels(node);
  const auto variables =
      node.run("SELECT @@read_only AS read_only, @@event_scheduler AS scheduler, " +
               node.pick("@@rpl_semi_sync_master_enabled AS waits, @@rpl_semi_sync_slave_enabled AS acknowledges",
                         "@@rpl_semi_sync_source_enabled AS waits, @@rpl_semi_sync_replica_enabled AS acknowledges, "
                         "@@super_read_only AS super_read_only"));
  for (const auto& name : variables.columns) reading.settings += name + "=" + variables.text(name) + " ";
  reading.is_writable = variables.text("read_only") == "0" && (!node.is_unguarded || reading.source.empty());
  reading.waits_for_replicas = variables.text("waits") == "1";
  if (variables.text("scheduler") == "ON") {
    reading.running_events = node.column(
        "SELECT CONCAT(event_name, '/', character_set_client) FROM information_schema.events WHERE status = 'ENABLED'");
  }
  for (const auto& event : reading.running_events) reading.settings += event + " ";
  return reading;
}

}  // namespace

Reading read(Node& node) {
  Reading reading;
  await(
      node.name() + " answers",
      [&] {
        reading = read_once(node);
        return true;
      },
      5s);
  return reading;
}

}  // namespace e2e::matrix
