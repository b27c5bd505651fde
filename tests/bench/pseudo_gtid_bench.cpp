// Prints how long a Pseudo-GTID match across a million events takes, and how long it holds up a commit.
#include <algorithm>
#include <cstdio>
#include <future>

#include "operations/supervised_cluster.hpp"

namespace {

using Milliseconds = std::chrono::duration<double, std::milli>;
using std::chrono::steady_clock;

// One marker, then transactions of ten inserts. Besides two or three events for the transaction, MariaDB logs three
// for each insert and MySQL two.
void log_million_events(e2e::SupervisedCluster& shop, sandbox::Flavour flavour) {
  constexpr int at_once = 500;  // transactions, within the connection's timeout on a busy machine
  const int transactions = flavour == sandbox::Flavour::mysql ? 43'500 : 31'500;
  auto& master = shop[0];
  for (const std::size_t number : {0U, 1U}) {
    shop[number].execute("SET GLOBAL sync_binlog = 0, innodb_flush_log_at_trx_commit = 0");
  }
  master.execute("CREATE TABLE app.events (id INT PRIMARY KEY AUTO_INCREMENT)");
  master.execute(
      "CREATE PROCEDURE app.fill(n INT) WHILE n > 0 DO IF n % 10 = 0 THEN START TRANSACTION; END IF; "
      "INSERT INTO app.events VALUES (); IF n % 10 = 1 THEN COMMIT; END IF; SET n = n - 1; END WHILE");
  master.execute("DROP VIEW IF EXISTS app.bench_marker");
  for (int done = 0; done < transactions; done += at_once) {
    master.execute("CALL app.fill(" + std::to_string(10 * at_once) + ")");
  }
  const auto has_all = [&] {
    return shop[1].query("SELECT MAX(id) FROM app.events").scalar() == std::to_string(10 * transactions);
  };
  if (!support::wait_until(has_all, std::chrono::minutes(20)))
    throw std::runtime_error("the replica does not catch up");
}

// The longest of the commits that are made, one a millisecond, while the action runs.
template <class Action>
double longest_commit(sandbox::Server& master, Action action) {
  auto running = std::async(std::launch::async, action);
  Milliseconds longest{0};
  while (running.wait_for(std::chrono::milliseconds(1)) != std::future_status::ready) {
    const auto begun = steady_clock::now();
    master.execute("INSERT INTO app.events VALUES ()");
    longest = std::max<Milliseconds>(longest, steady_clock::now() - begun);
  }
  running.get();
  return longest.count();
}

// The replica's log and the master's are each read from the marker to their end.
void measure(sandbox::Flavour flavour) {
  e2e::SupervisedCluster shop({.flavour = flavour, .servers = 2}, {{"PseudoGTIDPattern", R"("bench_marker")"}});
  log_million_events(shop, flavour);
  std::vector<double> times;
  double longest = 0;
  for (int run = 0; run < 5; ++run) {
    longest =
        std::max(longest, longest_commit(shop[0], [&] {
                   const auto begun = steady_clock::now();
                   const auto answer = shop.order("match", {1, 0}, "?report=true");
                   times.push_back(Milliseconds(steady_clock::now() - begun).count());
                   if (!answer.starts_with(R"({"Code":"OK")") || answer.find("by Pseudo-GTID") == std::string::npos)
                     throw std::runtime_error(answer);
                 }));
  }
  std::ranges::sort(times);
  std::printf("%s: match across a million events, median of 5: %.0f ms; longest commit meanwhile: %.0f ms\n",
              flavour == sandbox::Flavour::mysql ? "MySQL" : "MariaDB", times[2], longest);
}

}  // namespace

int main() {
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  try {
    measure(sandbox::Flavour::mariadb);
    measure(sandbox::Flavour::mysql);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "pseudo_gtid_bench: %s\n", error.what());
    return 1;
  }
  return 0;
}
