// Puts an instance together from the decoded parts, operators' queries and host names.
#include "mysql/decode.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <iterator>
#include <string_view>
#include <utility>

#include "mysql/replica_list.hpp"
#include "topology/mariadb_gtid.hpp"

namespace topology::mysql {
namespace {

// The text of a query of one row and one column; "" when there is none. It ends at a NUL byte, with which a BINARY
// column is padded.
std::string_view single_text(const PartResults& results, Part part) noexcept {
  const auto& rows = results.get(part);
  const auto text = rows.empty() ? std::string_view() : rows.row(0).text(std::size_t{0});
  return text.substr(0, text.find('\0'));
}

std::optional<double> to_double(std::string_view text) noexcept {
  double value = 0;
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), value);
  return code == std::errc{} && end == text.data() + text.size() && std::isfinite(value) ? std::optional(value)
                                                                                         : std::nullopt;
}

ProbeWarning not_understood(Part part, std::string_view text, std::string_view expected) {
  return {std::string(name_of(part)), "the answer '" + std::string(text) + "' is not " + std::string(expected)};
}

class Decoder {
 public:
  Decoder(const PartResults& results, const DecodeContext& context) : results_(results), context_(context) {}

  Decoded run() && {
    const auto& variables = results_.get(Part::variables);
    if (!variables.empty()) {
      decoded_.instance = decode_server(variables.row(0));
      read_group(variables.row(0));
    }
    if (context_.version.is_binlog_server()) {
      decoded_.instance = binlog_server();
    }
    instance().version = context_.version;
    instance().key = context_.key;
    instance().channels = decode_channels(results_.get(Part::channels));
    if (results_.has(Part::global_filters)) {
      instance().replication_filters = decode_filters(results_.get(Part::global_filters));
    }
    instance().semi_sync = decode_semi_sync(variables, results_.get(Part::status));
    if (!variables.empty()) {
      read_received_position(variables.row(0));
      add_skip_filter(variables.row(0), instance().channels);
    }
    read_status();
    read_replicas();
    read_credentials();
    read_attributes();
    read_lag();
    return std::move(decoded_);
  }

 private:
  Instance& instance() noexcept { return decoded_.instance; }

  // What is so of each MaxScale binlog server, which does not say it itself.
  static Instance binlog_server() {
    Instance instance;
    instance.read_only = true;
    instance.log_bin = true;
    instance.log_replica_updates = true;
    instance.binlog_format = "INHERIT";
    return instance;
  }

  void read_group(const Row& variables) {
    instance().group = decode_group(variables, results_.get(Part::group_members), instance().server_uuid);
  }

  // MariaDB's gtid_current_pos counts what a replica wrote itself as if its source had come that far, and one with
  // errant writes would look most advanced. On a replica own writes count only in domains that it never received,
  // unless it follows from that position. Source: MariaDB Knowledge Base, "Global Transaction ID".
  void read_received_position(const Row& variables) {
    const auto slave_pos = variables.text("gtid_slave_pos");
    auto& executed = instance().executed_gtid_set;
    const bool owns_all = std::ranges::all_of(instance().channels, [](const ReplicationChannel& channel) {
      return channel.mariadb_using_gtid == "Current_Pos";
    });
    auto received = MariadbGtidPosition::parse(slave_pos);
    if (slave_pos.empty() || slave_pos == executed || owns_all || !received) {
      return;
    }
    for (std::string_view rest = executed; !rest.empty();) {
      const auto comma = std::min(rest.find(','), rest.size());
      const auto gtid = MariadbGtidPosition::parse(rest.substr(0, comma));
      if (gtid && gtid->intersected(*received).empty()) {
        received = received->united(*gtid);
      }
      rest.remove_prefix(std::min(comma + 1, rest.size()));
    }
    executed = received->to_string();
  }

  void read_status() {
    const auto& status = results_.get(Part::status);
    for (std::size_t i = 0; i < status.size(); ++i) {
      if (status.row(i).text(std::size_t{0}) == "Uptime") {
        instance().uptime = std::chrono::seconds(status.row(i).number<std::int64_t>("Value").value_or(0));
        instance().started = decode_start(results_.get(Part::variables), instance().uptime);
      } else if (status.row(i).text(std::size_t{0}) == "Bytes_received") {
        instance().bytes_received = status.row(i).number<std::uint64_t>("Value").value_or(0);
      } else if (status.row(i).text(std::size_t{0}) == "Threads_connected") {
        instance().connections = status.row(i).number<std::uint32_t>("Value").value_or(0);
      } else if (status.row(i).text(std::size_t{0}) == "Rpl_status") {
        instance().has_recovery_role = status.row(i).text("Value").ends_with("_SLAVE");
      }
    }
    if (const auto& position = results_.get(Part::binlog_position); !position.empty()) {
      instance().self_coordinates = decode_log_position(position.row(0));
      instance().binlog_filters = decode_filters(position.row(0));
    }
  }

  void read_replicas() {
    auto list = merge_replicas(results_.get(Part::replicas), results_.get(Part::dump_threads), context_.key);
    instance().dump_hosts = dump_hosts_of(results_.get(Part::dump_threads), context_.key);
    auto& replicas = instance().replicas;
    replicas = std::move(list.replicas);
    std::ranges::move(decode_ndb_sql_nodes(results_.get(Part::ndb_sql_nodes), results_.get(Part::status)),
                      std::back_inserter(replicas));
    std::ranges::sort(replicas);
    const auto repeated = std::ranges::unique(replicas);
    replicas.erase(repeated.begin(), repeated.end());
    if (!list.doubt.empty()) {
      decoded_.warnings.push_back({std::string(name_of(Part::dump_threads)), std::move(list.doubt)});
    }
  }

  void read_credentials() {
    for (const auto& channel : instance().channels) {
      instance().has_replication_credentials |= !channel.user.empty();
    }
    const auto stored = single_text(results_, Part::stored_credentials);
    instance().replication_credentials_available =
        context_.settings->replication_credentials == ReplicationCredentials::by_query ||
        (!stored.empty() && stored != "0");
  }

  void read_attributes() {
    auto& attributes = instance().attributes;
    const auto& of_host = context_.settings->attributes_of_host;
    attributes.data_center = by_query_or_host(Part::data_center, of_host.data_center);
    attributes.region = by_query_or_host(Part::region, of_host.region);
    attributes.physical_environment = by_query_or_host(Part::physical_environment, of_host.physical_environment);
    attributes.instance_alias = single_text(results_, Part::instance_alias);
    attributes.cluster_alias = single_text(results_, Part::cluster_alias);
    attributes.cluster_domain = single_text(results_, Part::cluster_domain);
    attributes.has_pseudo_gtid = single_text(results_, Part::pseudo_gtid) == "1";
    if (const auto rule = single_text(results_, Part::promotion_rule); !rule.empty()) {
      attributes.promotion_rule = parse_promotion_rule(rule);
      if (!attributes.promotion_rule) {
        decoded_.warnings.push_back(not_understood(Part::promotion_rule, rule, "a promotion rule"));
      }
    }
    if (const auto& rule_of = context_.settings->promotion_rule_of) {
      const auto rule = rule_of(instance().key);
      attributes.promotion_rule = rule ? rule : attributes.promotion_rule;
    }
    if (const auto priority = single_text(results_, Part::semi_sync_priority); !priority.empty()) {
      const auto value = to_double(priority);
      if (value && *value >= 0 && *value <= 1'000'000) {
        instance().semi_sync.priority = static_cast<std::uint32_t>(*value);
      } else {
        decoded_.warnings.push_back(not_understood(Part::semi_sync_priority, priority, "a small number"));
      }
    }
  }

  std::string by_query_or_host(Part part, const AttributeOfHost& of_host) {
    return results_.has(part) ? std::string(single_text(results_, part)) : of_host(instance().key.hostname);
  }

  // A query that gives no number must not hide what the server itself says.
  void read_lag() {
    const auto by_query = lag_by_query();
    const auto* channel = instance().primary_channel();
    instance().lag = by_query || channel == nullptr ? by_query : channel->behind_source;
    if (channel != nullptr && results_.has(Part::lag) && single_text(results_, Part::lag).empty()) {
      decoded_.warnings.push_back(
          {std::string(name_of(Part::lag)), "the answer is NULL or empty; the lag is the server's own"});
    }
  }

  std::optional<std::chrono::seconds> lag_by_query() {
    constexpr double most_seconds = 1e12;
    const auto text = single_text(results_, Part::lag);
    const auto seconds = to_double(text);
    if (seconds && *seconds < most_seconds) {
      return std::chrono::seconds(static_cast<std::int64_t>(std::max(*seconds, 0.0)));
    }
    if (!text.empty()) {
      decoded_.warnings.push_back(not_understood(Part::lag, text, "a number of seconds"));
    }
    return std::nullopt;
  }

  const PartResults& results_;
  const DecodeContext& context_;
  Decoded decoded_;
};

}  // namespace

Decoded decode(const PartResults& results, const DecodeContext& context) {
  return Decoder(results, context).run();
}

ServerIdentity decode_identity(const ResultSet& variables) {
  ServerIdentity identity;
  const auto server_id = value_of(variables, "server_id");
  std::from_chars(server_id.data(), server_id.data() + server_id.size(), identity.server_id);
  identity.server_uuid = value_of(variables, "server_uuid");
  identity.hostname = value_of(variables, "hostname");
  identity.report_host = value_of(variables, "report_host");
  identity.data_directory = value_of(variables, "datadir");
  return identity;
}

}  // namespace topology::mysql
