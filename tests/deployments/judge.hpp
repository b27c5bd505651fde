// Judges a deployment by its rows and clients, and compares that with what the nodes say.
#pragma once

#include <vector>

#include "console.hpp"

namespace deployments {

// Adds its findings to the report; README.md defines them. Only for the main thread.
class Judge {
 public:
  Judge(Deployment& deployment, Report& report) : deployment_(deployment), report_(report) {}

  // Reads the status of each site, and looks for silence and for growing sessions. Call it about once a second.
  std::vector<Status> observe();
  // The longest time without a write of the pool that observe() has seen since the previous call.
  [[nodiscard]] Clock::duration take_longest_pause();

  // Looks for lost rows, second writers and leaked passwords. The master must answer.
  void check_history();
  // Pauses the clients, and compares the tables of each server that is `ok` with the master's.
  void check_tables();
  // Whether a server has the master's tables, or gets them within seconds.
  [[nodiscard]] bool has_equal_tables(const Database& server);
  [[nodiscard]] bool has_acknowledged_rows(const Database& server) const;

  // The schedule has destroyed what these servers acknowledged since that time, or the operator has given it up.
  void admit_loss(const std::string& server, Clock::time_point since);

 private:
  struct Admission {
    std::string server;
    Clock::time_point from;
    Clock::time_point until;
  };

  void check_silence(const std::vector<Status>& statuses);
  void check_sessions();
  void check_lost_rows(const std::vector<Acknowledgement>& rows);
  void check_writers(const std::vector<Acknowledgement>& rows);
  [[nodiscard]] std::vector<Admission> admissions_of_verdicts() const;
  // Describes each table that differs from the master's.
  [[nodiscard]] std::map<std::string, std::string> differences(const Database& server, std::int64_t until) const;

  // The condition gets the Unix time at which the clients have paused.
  [[nodiscard]] bool holds_while_paused(std::chrono::seconds limit, const std::function<bool(std::int64_t)>& condition);

  Deployment& deployment_;
  Report& report_;
  Clock::time_point writes_expected_since_ = Clock::now();
  Clock::time_point latest_alarm_;
  Clock::time_point next_session_count_;
  Clock::duration longest_pause_{};
  std::map<std::string, std::vector<int>> session_counts_;  // by server and node
  std::vector<Admission> admissions_;
  std::set<std::int64_t> lost_rows_;
  std::size_t checked_rows_ = 0;
  std::set<std::string> wrong_tables_;  // that have been reported
};

}  // namespace deployments
