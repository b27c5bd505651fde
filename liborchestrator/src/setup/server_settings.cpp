// Turns the remedies of readiness, and the choice of semi-sync, into statements and lines for the option files.
#include <algorithm>
#include <limits>

#include "net/try.hpp"
#include "setup/plan.hpp"
#include "topology/detail/recommendations.hpp"
#include "topology/durability.hpp"
#include "topology/rewind.hpp"
#include "topology/text.hpp"

namespace orchestrator::setup {
namespace {

using topology::Instance;
using topology::supervisor::ServerSetting;

using topology::supervisor::should_acknowledge;

constexpr auto endless_timeout = topology::endless_semi_sync_timeout;
constexpr std::chrono::milliseconds usual_timeout{10'000};
constexpr std::string_view loose_prefix = "loose_";

// The variables that have been set by an option or by a statement.
constexpr auto mariadb_origins_query =
    "SELECT LOWER(VARIABLE_NAME) AS name, GLOBAL_VALUE AS value, GLOBAL_VALUE_ORIGIN AS origin "
    "FROM information_schema.SYSTEM_VARIABLES WHERE GLOBAL_VALUE_ORIGIN IN ('CONFIG', 'COMMAND-LINE', 'SQL')";
constexpr auto mysql_origins_query =
    "SELECT VARIABLE_NAME AS name, VARIABLE_VALUE AS value, VARIABLE_SOURCE AS origin "
    "FROM performance_schema.variables_info JOIN performance_schema.global_variables USING (VARIABLE_NAME) "
    "WHERE VARIABLE_SOURCE <> 'COMPILED'";

bool is_acker(const Instance& server, const Instance& master) {
  return server.master_key() == master.key && should_acknowledge(server, master) &&
         server.primary_channel()->is_replicating();
}

std::ptrdiff_t count_ackers(const Cluster& cluster) {
  return std::ranges::count_if(cluster.servers(),
                               [&](const Instance& each) { return is_acker(each, cluster.master()); });
}

// Without one, the master would stop committing as soon as it waits for acknowledgements.
Result<void> check_acker(Cluster& cluster, const topology::InstanceKey& master) {
  TRY_ASSIGN(const auto rows, cluster.query(master, "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_%_clients'"));
  if (rows.empty() || rows.row(0).text("Value") == "0") {
    return failure("no semi-sync replica has connected to {}; see the replicas' error logs", master.to_string());
  }
  return {};
}

class SettingsPlanner {
 public:
  SettingsPlanner(Cluster& cluster, const Options& options) : cluster_(cluster), options_(options) {
    const auto& present = cluster.master().semi_sync;
    if (!options.semi_sync && present.master_enabled) {
      timeout_ = present.master_timeout;
    } else if (options.semi_sync != SemiSync::off) {
      timeout_ = options.semi_sync == SemiSync::lose ? usual_timeout : endless_timeout;
    }
  }

  Result<SettingsPlan> run() {
    if (const auto alone = options_.write_alone_after;
        !topology::is_write_alone_delay(alone) || (alone.count() > 0 && !waits())) {
      return failure("--write-alone-after takes 0 (never) to 86400 seconds, and needs --semi-sync wait");
    }
    if (timeout_ && count_ackers(cluster_) == 0) {
      return failure("no replica of {} is replicating without a delay or filters; start one, or use --semi-sync off",
                     cluster_.master().key.to_string());
    }
    for (const auto& server : cluster_.servers()) {
      TRY(add_server(server));
    }
    plan_.semi_sync = describe_choice();
    if (restarts_would_stop_writes()) {
      plan_.semi_sync += cluster_.master().semi_sync.master_enabled
                             ? ".\nA restarted replica does not acknowledge until orchestrator runs. Repeat setup "
                               "--apply after each restart, or writes will stop"
                             : ".\nThe replicas need a restart first. orchestrator, or the next setup --apply, then "
                               "turns semi-sync on";
    }
    if (timeout_ && (!restarts_would_stop_writes() || cluster_.master().semi_sync.master_enabled)) {
      add_roles();
    }
    plan_.durability = !timeout_ ? "" : waits() ? "wait" : "lose";
    return std::move(plan_);
  }

  // A sole survivor has semi-sync off until it has a replica, but still has the timeout.
  Result<SettingsPlan> run_for(const Instance& server) {
    const auto& role = cluster_.master().semi_sync;
    const bool uses_semi_sync = role.master_enabled || role.replica_enabled || role.master_timeout >= endless_timeout;
    timeout_ = uses_semi_sync ? std::optional(role.master_timeout) : std::nullopt;
    TRY(add_server(server));
    auto& lines = plan_.option_lines[server.key];
    if (const auto mode = std::ranges::find(lines, "gtid_mode", &ServerSetting::name);
        mode != lines.end() && !server.supports_mysql_gtid()) {
      mode->effect = ServerSetting::Effect::at_restart;
    }
    return std::move(plan_);
  }

 private:
  [[nodiscard]] bool waits() const { return timeout_ >= topology::shortest_endless_timeout; }

  // Under `wait` a replica starts without its role, and there may be no leader yet to enable it.
  [[nodiscard]] bool restarts_would_stop_writes() const {
    return waits() && std::ranges::none_of(cluster_.servers(), [this](const Instance& each) {
             return is_acker(each, cluster_.master()) && !needs_restart(plan_.option_lines.at(each.key));
           });
  }

  [[nodiscard]] std::string describe_choice() const {
    if (!timeout_) {
      return "unchanged; without it, a failover may lose the last commits";
    }
    const std::string release =
        cluster_.master().version.is_mariadb()
            ? "MariaDB acknowledges a waiting commit that is killed, as by a driver's query timeout"
            : "MySQL acknowledges waiting commits when it is shut down";
    const auto alone = options_.write_alone_after.count();
    const auto limit =
        alone > 0 ? fmt::format(", for at most {} s; the master then commits alone, and is not replaced", alone)
        : count_ackers(cluster_) < 2 ? ", unless you add --write-alone-after SECONDS"
                                     : "";
    return waits() ? "wait. orchestrator promotes a replica only with proof that it has every acknowledged commit; "
                     "otherwise the cluster waits for the missing servers or for --accept-data-loss. Writes also stop "
                     "while no replica acknowledges" +
                         limit + ". A sole survivor of a failover runs without semi-sync until it has a replica. " +
                         release +
                         "; on a master that is cut off, such commits can be lost. The alternative is --semi-sync lose"
                   : fmt::format(
                         "lose. After {} ms without a replica the master goes on, and a failover may then lose "
                         "commits. The alternative is --semi-sync wait, which needs a spare replica, or for a pair "
                         "--write-alone-after SECONDS",
                         timeout_->count());
  }

  void add_setting(const Instance& server, const ServerSetting& setting) {
    plan_.option_lines[server.key].push_back(setting);
    if (setting.effect == ServerSetting::Effect::at_once) {
      plan_.steps.push_back(variable_step(cluster_, server, setting.name, setting.value));
    }
  }

  [[nodiscard]] Step install_step(const Instance& server, const topology::mysql::InstallPlugin& plugin) const {
    return {fmt::format("{}: INSTALL PLUGIN {} SONAME '{}'", server.key.to_string(), plugin.name, plugin.library),
            [&cluster = cluster_, &server, plugin] { return cluster.change(server.key, plugin); }};
  }

  // A running value may come from an earlier run, and be in no option file yet.
  void add_lines_in_effect(Instance server, topology::mysql::FailoverSettings settings) {
    settings.sync_binlog = settings.flush_log_at_commit = 0;
    settings.semi_sync_waits_without_replicas = false;
    if (settings.max_binlog_size == topology::supervisor::advised_binlog_size) {
      settings.max_binlog_size = std::numeric_limits<std::uint64_t>::max();
    }
    server.semi_sync.wait_point = "AFTER_COMMIT";
    auto& lines = plan_.option_lines[server.key];
    for (const auto& setting : topology::supervisor::recommended_settings(server, settings)) {
      lines.insert(lines.end(), std::ranges::count(lines, setting) == 0 ? 1 : 0, setting);
    }
    if (std::ranges::count(lines, "read_only", &ServerSetting::name) == 0) {
      lines.push_back({"read_only", "ON", ServerSetting::Effect::at_next_start});
    }
  }

  // MariaDB has semi-sync built in.
  Result<void> add_plugins(const Instance& server, topology::SemiSync& role) {
    TRY_ASSIGN(const auto rows,
               cluster_.query(
                   server.key,
                   "SELECT GROUP_CONCAT(PLUGIN_NAME) AS names FROM information_schema.PLUGINS WHERE PLUGIN_NAME LIKE "
                   "'rpl_semi_sync%'"));
    const auto has = [&](std::string_view word) { return rows.row(0).text("names").find(word) != std::string::npos; };
    const bool has_new_words =
        server.version.number >= topology::VersionNumber{8, 0, 26} && !has("_master") && !has("_slave");
    role.master_plugin_new_words = role.replica_plugin_new_words = has_new_words;
    for (const auto* word : {has_new_words ? "source" : "master", has_new_words ? "replica" : "slave"}) {
      if (!has(fmt::format("_{}", word))) {
        plan_.steps.push_back(
            install_step(server, {fmt::format("rpl_semi_sync_{}", word), fmt::format("semisync_{}.so", word)}));
      }
    }
    return {};
  }

  // Some builds lack the plugin. Their clusters can still be protected, and rebuild says what is missing.
  void add_clone_plugin(const Instance& server) {
    if (cluster_.query(server.key, "SELECT @@clone_max_concurrency")) {
      return;
    }
    auto& step = plan_.steps.emplace_back(install_step(server, {"clone", "mysql_clone.so"}));
    step.run = [install = step.run, is_optional = options_.rebuild != Rebuild::automatic] {
      constexpr unsigned no_such_library = 1126;
      const auto done = install();
      return !done && is_optional && done.error().number == no_such_library ? Result<void>() : done;
    };
  }

  // A replica with the format STATEMENT cannot follow a source that logs rows, and MySQL keeps its format while an
  // applier runs (MySQL Reference Manual, "Setting The Binary Log Format"). Those servers get only the line.
  void add_rewind_settings(const Instance& server) {
    using enum ServerSetting::Effect;
    const bool is_mariadb = server.version.is_mariadb();
    const bool is_new = std::ranges::count(cluster_.servers(), server.key, &Instance::key) == 0;
    if (options_.rebuild == Rebuild::off || topology::rewind_privileges(server.version).empty()) {
      return;
    }
    const bool is_needed = is_new ? cluster_.master().binlog_format == "ROW" : options_.rebuild != Rebuild::manual;
    const bool can_change =
        is_mariadb && std::ranges::count(cluster_.servers(), "STATEMENT", &Instance::binlog_format) == 0;
    if (is_mariadb || server.binlog_format != "ROW") {
      add_setting(server, {"binlog_format", "ROW",
                           is_needed && can_change && server.binlog_format != "ROW" ? at_once : at_next_start});
    }
    if (server.binlog_row_image != "FULL") {
      add_setting(server, {"binlog_row_image", "FULL", at_next_start});
    }
  }

  Result<void> add_server(const Instance& server) {
    const auto settings = cluster_.settings(server.key);
    auto future = server;
    future.semi_sync.master_enabled = timeout_.has_value() || cluster_.master().semi_sync.master_enabled;
    auto done = settings ? Result<void>() : settings.error();
    if (done && timeout_ && !server.version.is_mariadb()) {
      done = add_plugins(server, future.semi_sync);
    }
    if (!done) {
      return failure_from(done.error(), "cannot read the settings: {}", done.error().message());
    }
    if (uses_clone(cluster_, options_)) {
      add_clone_plugin(server);
    }
    for (const auto& setting : topology::supervisor::recommended_settings(future, *settings)) {
      add_setting(server, setting);
    }
    auto& lines = plan_.option_lines[server.key];
    add_lines_in_effect(future, *settings);
    if (!server.version.is_mariadb()) {
      lines.insert(lines.end(), {{"gtid_mode", "ON"}, {"enforce_gtid_consistency", "ON"}});
      // The default name contains the host name, and a renamed server would not find its relay log (MySQL Reference
      // Manual, "The Relay Log").
      const auto name = server.hostname.substr(0, server.hostname.find('.')) + "-relay-bin";
      if (const auto path = cluster_.text(server.key, "SELECT @@relay_log_basename");
          path && *path == server.data_directory + name) {
        lines.push_back({"relay_log", name, ServerSetting::Effect::at_next_start});
      }
    } else {
      // Without it, a replica that crashes twice while its source is down cannot start its replication (error 1201,
      // seen on 10.11.19). With GTIDs, a start deletes the relay log in any case.
      lines.push_back({"relay_log_recovery", "ON", ServerSetting::Effect::at_next_start});
    }
    add_rewind_settings(server);
    if (&server != &cluster_.master() && !server.read_only) {
      plan_.steps.push_back(operation_step(cluster_, server.key, "set-read-only"));
    }
    if (timeout_) {
      add_semi_sync_lines(server, future.semi_sync);
    }
    drop_lines_from_start(server);
    // A new MySQL server with the same file has no plugins yet, and would not start with their variables.
    for (auto& line : lines) {
      line.name.insert(0, !server.version.is_mariadb() && line.name.starts_with("rpl_semi_sync_") ? loose_prefix : "");
    }
    return {};
  }

  // MySQL 5.7 does not tell where a value comes from, so it keeps all its lines.
  void drop_lines_from_start(const Instance& server) {
    auto& lines = plan_.option_lines[server.key];
    auto& set_at_runtime = plan_.set_at_runtime[server.key];
    const auto rows =
        cluster_.query(server.key, server.version.is_mariadb() ? mariadb_origins_query : mysql_origins_query);
    for (std::size_t at = 0; rows && at < rows->size(); ++at) {
      const auto row = rows->row(at);
      if (row.text("origin") == "SQL" || row.text("origin") == "DYNAMIC") {
        set_at_runtime.emplace(row.text("name"));
      } else {
        std::erase_if(
            lines, [&](const auto& line) { return line.name == row.text("name") && line.value == row.text("value"); });
      }
    }
  }

  // Under `wait` the leader enables a replica's role after storing it. Before 10.6.19, 10.11.9 and 11.4.3, MariaDB also
  // truncates the binary log of a crashed master that starts with that role (MDEV-33465).
  void add_semi_sync_lines(const Instance& server, const topology::SemiSync& role) {
    const auto effect = [](bool is_in_effect) {
      return is_in_effect ? ServerSetting::Effect::at_next_start : ServerSetting::Effect::at_once;
    };
    const auto source = fmt::format("rpl_semi_sync_{}", role.master_plugin_new_words ? "source" : "master");
    const auto replica = fmt::format("rpl_semi_sync_{}", role.replica_plugin_new_words ? "replica" : "slave");
    add_setting(server,
                {source + "_timeout", std::to_string(timeout_->count()), effect(role.master_timeout == *timeout_)});
    if (waits()) {
      add_setting(server, {source + "_enabled", "OFF", ServerSetting::Effect::at_next_start});
      add_setting(server, {replica + "_enabled", "OFF", ServerSetting::Effect::at_next_start});
    } else if (should_acknowledge(server, cluster_.master())) {
      add_setting(server, {replica + "_enabled", "ON", effect(role.replica_enabled)});
    }
  }

  // The source role is in no option file: it would stall the applier of a replica. orchestrator moves and restores it.
  void add_roles() {
    const auto& master = cluster_.master();
    for (const auto& server : cluster_.servers()) {
      if (is_acker(server, master) && !server.semi_sync.replica_status) {
        plan_.steps.push_back(operation_step(cluster_, server.key, "enable-semi-sync-replica"));
      }
    }
    if (!master.semi_sync.master_enabled && !options_.standby) {
      auto step = operation_step(cluster_, master.key, "enable-semi-sync-master");
      step.run = [&cluster = cluster_, key = master.key, enable = step.run] {
        const auto connected = cluster.await([&] { return check_acker(cluster, key); }, std::chrono::seconds(10));
        return connected ? enable() : connected;
      };
      plan_.steps.push_back(std::move(step));
    }
  }

  Cluster& cluster_;
  const Options& options_;
  std::optional<std::chrono::milliseconds> timeout_;  // nothing leaves semi-sync as it is
  SettingsPlan plan_;
};

}  // namespace

bool uses_clone(const Cluster& cluster, const Options& options) {
  return options.rebuild != Rebuild::off && std::ranges::all_of(cluster.servers(), [](const Instance& each) {
           return !each.version.is_mariadb() && each.version.number >= topology::VersionNumber{8, 0, 17};
         });
}

void choose_semi_sync(const Cluster& cluster, topology::Durability declared, Options& options) {
  const auto& present = cluster.master().semi_sync;
  const bool has_chosen = options.semi_sync || options.write_alone_after.count() > 0;
  if (has_chosen) {
    options.semi_sync = options.semi_sync.value_or(SemiSync::wait);
  } else if (declared == topology::Durability::lose) {
    options.semi_sync = present.master_enabled ? std::nullopt : std::optional(SemiSync::lose);
  } else if (!present.master_enabled || present.master_timeout < topology::shortest_endless_timeout) {
    options.semi_sync = SemiSync::wait;
    if (declared != topology::Durability::wait && (present.master_enabled || count_ackers(cluster) < 2)) {
      const auto former = present.master_enabled ? present.master_timeout : usual_timeout;
      options.write_alone_after = std::max(std::chrono::ceil<std::chrono::seconds>(former), std::chrono::seconds(1));
    }
  }
}

Result<SettingsPlan> plan_settings(Cluster& cluster, const Options& options) {
  return SettingsPlanner(cluster, options).run();
}

Result<SettingsPlan> plan_replica_settings(Cluster& cluster, const Options& options, const Instance& server) {
  return SettingsPlanner(cluster, options).run_for(server);
}

bool needs_restart(const OptionLines::mapped_type& lines) {
  return std::ranges::count(lines, ServerSetting::Effect::at_restart, &ServerSetting::effect) > 0;
}

std::string describe_option_lines(const SettingsPlan& plan, const InstanceKey& server, std::string_view restart) {
  const auto& lines = plan.option_lines.at(server);
  auto text = fmt::format("\nAdd to the option file of {} ({}):\n  [mysqld]\n", topology::log_text(server.to_string()),
                          restart);
  for (const auto& line : lines) {
    const auto variable = line.name.substr(line.name.starts_with(loose_prefix) ? loose_prefix.size() : 0);
    const auto* const note = line.effect == ServerSetting::Effect::at_restart ? "  # needs a restart"
                             : plan.set_at_runtime.at(server).contains(variable)
                                 ? "  # unless the file has it; SET GLOBAL hides that"
                             : variable == "binlog_format" || variable == "binlog_row_image"
                                 ? "  # optional; rewinds need it from the next start"
                                 : "";
    text += fmt::format("  {}={}{}\n", line.name, line.value, note);
  }
  return lines.empty() ? "" : text;
}

std::string find_clone_obstacle(Cluster& cluster) {
  const auto tables = cluster.query(cluster.master().key, topology::supervisor::unclonable_tables_query());
  return topology::log_text(tables ? topology::supervisor::describe_unclonable(*tables)
                                   : "the storage engines cannot be checked: " + tables.error().message());
}

}  // namespace orchestrator::setup
