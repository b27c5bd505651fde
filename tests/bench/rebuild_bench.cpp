// Prints the time from the return of a diverged old master until it replicates, by rewind and by copy.
// usage: rebuild_bench [MEGABYTES]
#include <cstdio>

#include "fencing/local_copy.hpp"
#include "fencing/unacknowledged_commit.hpp"
#include "topology/rewind.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::SupervisedCluster;

enum class Method { rewind, copy };

// The leader copies a server that its account may not rewind.
void prepare(SupervisedCluster& shop, Method method) {
  const auto version = topology::parse_server_version(shop[0].query("SELECT @@version").scalar(), "");
  if (method == Method::rewind) {
    for (const auto& each : topology::rewind_privileges(version))
      shop[0].execute("GRANT " + each + " ON *.* TO recovery");
  } else if (!version.is_mariadb()) {
    shop[0].execute("GRANT CLONE_ADMIN, BACKUP_ADMIN, SHOW VIEW ON *.* TO recovery");
  }
}

// The rows are logged, in files of 100 MB.
void fill(SupervisedCluster& shop, int megabytes) {
  shop[0].execute("CREATE TABLE app.large (id INT AUTO_INCREMENT PRIMARY KEY, filler VARBINARY(1000))");
  std::string insert = "INSERT INTO app.large (filler) VALUES (REPEAT('x', 1000))";
  for (int row = 1; row < 1000; ++row) insert += ", (REPEAT('x', 1000))";
  for (int done = 0; done < megabytes; ++done) {
    shop[0].execute(insert);
    e2e::await("the replica", [&] { return sandbox::caught_up(shop[1], shop[0]); });
  }
}

bool replicates(SupervisedCluster& shop) {
  e2e::start_unless_held(shop[0]);
  try {
    return sandbox::replication_runs(shop[0]);
  } catch (const sandbox::SqlError&) {
    return false;  // it is restarting
  }
}

double seconds_to_return(sandbox::Flavour flavour, Method method, int megabytes) {
  const sandbox::TemporaryDirectory directory;
  const auto shell = directory.path() / "shell";
  auto plan = e2e::durable_pair(flavour);
  auto settings = e2e::rebuild_settings(method == Method::rewind ? R"("rewind")" : "true", directory.path() / "saved");
  plan.settings.insert(plan.settings.end(), {"max-binlog-size=100M", "innodb-buffer-pool-size=128M"});
  if (flavour == sandbox::Flavour::mysql) {
    plan.settings.emplace_back("plugin-load-add=mysql_clone.so");
  } else {
    settings.emplace("RebuildProcesses", "[" + e2e::quoted(e2e::local_copy_command(shell, "copy")) + "]");
  }
  SupervisedCluster shop(plan, settings);
  e2e::write_local_shell(shop.cluster(), shell);
  prepare(shop, method);
  fill(shop, megabytes);
  e2e::crash_during_commit(shop, "UPDATE app.large SET filler = 'unacknowledged' LIMIT 34");
  shop.cluster().start(0);
  const auto begun = std::chrono::steady_clock::now();
  if (!support::wait_until([&] { return replicates(shop); }, 60s + megabytes * 200ms, 20ms)) {
    throw std::runtime_error("the old master does not replicate:\n" + shop.server().log());
  }
  const std::chrono::duration<double> time = std::chrono::steady_clock::now() - begun;
  const auto checksum = [&](std::size_t at) {
    sandbox::SqlConnection session(
        {.host = shop[at].host(), .port = shop[at].port(), .account = sandbox::root_account(), .timeout = 600s});
    return session.query("CHECKSUM TABLE app.large").text("Checksum");
  };
  if (checksum(0) != checksum(1) || !std::filesystem::exists(directory.path() / "saved")) {
    throw std::runtime_error("the old master has not been rebuilt correctly:\n" + shop.server().log());
  }
  return time.count();
}

}  // namespace

int main(int count, char** arguments) {
  try {
    const int megabytes = count > 1 ? std::stoi(arguments[1]) : 100;
    for (const auto flavour : {sandbox::Flavour::mariadb, sandbox::Flavour::mysql}) {
      const auto rewind = seconds_to_return(flavour, Method::rewind, megabytes);
      const auto copy = seconds_to_return(flavour, Method::copy, megabytes);
      std::printf("%s, %d MB, 34 extra row changes: rewind %.1f s, copy %.1f s\n",
                  flavour == sandbox::Flavour::mysql ? "MySQL" : "MariaDB", megabytes, rewind, copy);
    }
  } catch (const std::exception& error) {
    std::fprintf(stderr, "rebuild_bench: %s\n", error.what());
    return 1;
  }
  return 0;
}
