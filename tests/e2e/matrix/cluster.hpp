// The database servers that the cells of the matrix share.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sandbox/layout.hpp"
#include "sandbox/server.hpp"
#include "sandbox/temporary_directory.hpp"

namespace e2e::matrix {

using namespace std::chrono_literals;

// The candidate and the sibling replicate from the master, and the leaf from the sibling.
enum Role : std::size_t { master, candidate, sibling, leaf };
inline const std::vector<std::string> role_names{"master", "candidate", "sibling", "leaf"};

[[nodiscard]] std::vector<std::string> split(const std::string& text, char separator);
// Whether the condition comes true in time. An SQL error counts as "not yet".
[[nodiscard]] bool eventually(const std::function<bool()>& condition, std::chrono::milliseconds limit = 15s);
// Throws if it does not.
void await(const std::string& what, const std::function<bool()>& condition, std::chrono::milliseconds limit = 30s);

// A server that can be returned to its first state by SQL, which is much cheaper than a new one.
class Node : public sandbox::Server {
 public:
  using Server::Server;

  [[nodiscard]] bool is_mysql() const { return flavour() == sandbox::Flavour::mysql; }
  [[nodiscard]] std::string pick(const std::string& mariadb, const std::string& mysql) const {
    return is_mysql() ? mysql : mariadb;
  }

  // Runs statements that are separated by semicolons as root, without the binary log; returns the last result.
  sandbox::ResultSet run(const std::string& statements);
  void run_logged(const std::string& statements) { run("SET sql_log_bin = 1;" + statements); }
  // The same as run(), also under super_read_only.
  void override_read_only(const std::string& statements);
  void run_while_stopped(const std::string& statements);
  [[nodiscard]] std::set<std::string> column(const std::string& question);

  void end_sessions(const std::string& condition);
  void replicate_from(Node& source, const std::string& channel = {});
  // Sets an option of the default channel, named without MASTER_ or SOURCE_.
  void change_channel(const std::string& option);
  void purge_logs();
  // The account has the privileges that setup grants. This adds optional ones of docs/how-to/prepare.md.
  void grant(const std::string& on_mariadb, const std::string& on_mysql) {
    override_read_only("GRANT " + pick(on_mariadb, on_mysql) + " ON *.* TO recovery");
  }
  // For its next start.
  void add_options(const std::string& lines);
  // Keeps its role, except that read_only is on for a moment.
  enum class End { shutdown, crash };
  void restart_with(const std::string& option_lines, End end = End::shutdown);
  // Kills it and replaces its data with a snapshot of the donor's files.
  void restore_from(Node& donor);

  void detach();
  void erase();

  bool is_reusable = true;
  bool is_frozen = false;
  // A replica without read_only. The clients avoid it, and it is no writer until it has lost its source.
  std::atomic<bool> is_unguarded = false;

 private:
  std::map<std::string, std::string> first_variables_;
};

class Cluster {
 public:
  explicit Cluster(sandbox::DatabasePrograms programs) : programs_(std::move(programs)) {}

  // Leaves four servers in their roles, with empty tables and binary logs.
  void reset(sandbox::SemiSync semi_sync);
  // The first four by their roles. Further ones are started on demand, without a source.
  [[nodiscard]] Node& operator[](std::size_t number);

 private:
  void launch(std::size_t number);

  sandbox::DatabasePrograms programs_;
  sandbox::TemporaryDirectory directory_;
  std::map<std::size_t, Node> nodes_;
};

}  // namespace e2e::matrix
