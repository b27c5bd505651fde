// The programs come from the user's cache, where ./dev setup --all unpacks them.
#include "packages.hpp"

#include <format>
#include <regex>

#include "installation.hpp"
#include "sandbox/programs.hpp"

namespace deployments {

namespace fs = std::filesystem;

namespace {

// The command that runs a program of an unpacked package.
std::string unpacked(const std::string& package, const std::string& program) {
  const auto tree = sandbox::cache_directory() / "servers" / package;
  if (!fs::exists(tree / program)) support::skip_test(package + " is missing; ./dev setup --" + package);
  return std::format("env LD_LIBRARY_PATH=\"$(echo {0}/usr/lib/*-linux-gnu)\" {0}/{1}", tree.string(), program);
}

void copy_source_file(const std::string& file, const Host& host, const std::string& target) {
  fs::copy(fs::path(DEPLOYMENTS_FOLDER) / "../.." / file, host.path(target), fs::copy_options::overwrite_existing);
}

}  // namespace

void install_programs(const Host& host) {
  host.run(std::format(R"(ln -sf {0}/orchestrator {0}/orchestrator-client /usr/local/bin/
                          mkdir -p /usr/share/orchestrator/hooks
                          mount --bind {1} /usr/share/orchestrator/hooks
                          install -m 0600 /dev/null .my.cnf)",
                       fs::canonical(e2e::program("")).string(), fs::canonical(e2e::example_hook("")).string()));
  host.write("/home/dba/.my.cnf",
             std::format("[client]\nuser={}\npassword={}\n", dba_account.name, dba_account.password));
}

void install_node(const Host& host) {
  host.add_disk(state_folder, "orchestrator");
  copy_source_file("apps/orchestrator/systemd/orchestrator.conf.json", host, configuration_file);
  host.add_service("orchestrator", "3000",
                   std::format("cd {0} && exec setpriv --reuid orchestrator --regid orchestrator --clear-groups "
                               "env HOME={0} orchestrator -config {1} http",
                               state_folder, configuration_file));
  host.run("systemctl start orchestrator");
}

void start_haproxy(const Site& site) {
  site.proxy->write("/etc/haproxy.cfg",
                    "global\n  maxconn 200\n" +
                        e2e::manual_block("route.md", "stats socket", {{"192.0.2.5", site.proxy->address()}}));
  site.proxy->add_service("haproxy", "3306",
                          "exec " + unpacked("haproxy", "usr/sbin/haproxy") + " -f /etc/haproxy.cfg");
  site.proxy->run("systemctl start haproxy");
}

void start_prometheus(const std::deque<Site>& sites, const Site& site) {
  std::string text =
      "global: {scrape_interval: 4s, evaluation_interval: 4s}\nrule_files: [alerts.yml]\nscrape_configs:\n";
  for (const auto& each : sites) {
    if (each.console != site.console) continue;
    const auto keys = configuration_of(*each.nodes.front());
    text += std::format("- job_name: orchestrator-{}\n  static_configs:\n", each.alias);
    for (const auto* node : each.nodes)
      text += std::format("  - targets: ['{}:3000']\n", node == site.console ? "localhost" : node->name());
    if (keys.contains("HTTPAuthPassword")) {
      text += std::format(
          "  scheme: https\n  tls_config: {{ca_file: {}/ca.pem}}\n  basic_auth: {{username: admin, password: '{}'}}\n",
          each.folder(), std::string_view(keys.at("HTTPAuthPassword").as_string()));
    }
  }
  site.console->write("/etc/prometheus.yml", text);
  copy_source_file("docs/monitoring/alerts.yml", *site.console, "/etc/alerts.yml");
  site.console->add_service("prometheus", "9090",
                            "exec " + unpacked("promtool", "usr/bin/prometheus") +
                                " --config.file /etc/prometheus.yml --storage.tsdb.path /run/prometheus");
  site.console->run("systemctl start prometheus");
}

void start_sshd(const Host& host) {
  host.add_service("sshd", "22",
                   "exec " + unpacked("sshd", "usr/sbin/sshd") + " -D -e -f /dev/null -h /run/sshd/key -oUsePAM=yes");
  host.run(R"(id sshd || useradd --system sshd
              mkdir -p /run/sshd
              [[ -e /run/sshd/key ]] || ssh-keygen -q -t ed25519 -N '' -f /run/sshd/key
              systemctl start sshd)");
}

void start_log_reader(const Site& site, const Choices& choices) {
  site.proxy->add_service(
      "reader", "",
      std::format(R"sh(login=(--no-defaults -h $HOSTNAME -u {} -p{} {})
                       while sleep 2; do
                         file=$({} "${{login[@]}}" -Ne 'SHOW BINARY LOGS' | tail -n 1 | cut -f 1) || continue
                         {} "${{login[@]}}" --read-from-remote-server --stop-never {}=99 --raw --result-file=/run/ "$file" || true
                       done)sh",
                  judge_account.name, judge_account.password, choices.is_mariadb() ? "" : "--get-server-public-key",
                  choices.is_mariadb() ? "mariadb" : mysql_program("mysql"),
                  choices.is_mariadb() ? "mariadb-binlog" : mysql_program("mysqlbinlog"),
                  choices.is_mariadb() ? "--stop-never-slave-server-id" : "--connection-server-id"));
  site.proxy->run("systemctl start reader");
}

}  // namespace deployments
