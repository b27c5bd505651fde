// The clients of a deployment, which remember every acknowledged row.
#pragma once

#include <atomic>
#include <list>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "database.hpp"
#include "report.hpp"

namespace deployments {

struct Acknowledgement {
  std::int64_t row = 0;  // of shop.orders
  std::string server;
  Clock::time_point sent;
  Clock::time_point answered;
};

// A pool writes through each proxy. One more client on each database host writes to its own server whenever it can,
// as an application with a stale address would. Thread-safe, except for the functions that add clients.
class Application {
 public:
  Application(const sandbox::Hosts& network, const Choices& choices) : network_(network), choices_(choices) {}

  // The data that is older than the binary logs. Every server of the first site has it.
  static void load_archive(const Database& server);
  void create_schema(const Database& master) const;

  void add_pool(const Host& proxy);
  void add_local_client(const Host& server);

  [[nodiscard]] std::vector<Acknowledgement> acknowledged() const;
  // The server that acknowledged the latest row, and the time of the pools' latest row.
  [[nodiscard]] std::string latest_server() const;
  [[nodiscard]] Clock::time_point latest_pool_write() const { return latest_pool_write_; }
  [[nodiscard]] bool pool_writes() const { return Clock::now() - latest_pool_write() < std::chrono::seconds(1); }

  // Lets the clients read the MEMORY table, if there is one, also on the replicas.
  void read_sessions() { reads_sessions_ = choices_.has("memory-table"); }
  void pause() { is_paused_ = true; }
  void resume() { is_paused_ = false; }

 private:
  enum class Client { pooled, local };

  void add_client(const Host& host, Client client);
  void write_row(sandbox::SqlConnection& connection, const std::string& server, Client client);

  const sandbox::Hosts& network_;
  const Choices& choices_;
  std::atomic<std::int64_t> next_row_ = 1;
  std::atomic<bool> is_paused_ = false;
  std::atomic<bool> reads_sessions_ = false;
  std::atomic<Clock::time_point> latest_pool_write_;
  mutable std::mutex mutex_;
  std::vector<Acknowledgement> acknowledged_;
  std::list<std::jthread> threads_;
};

}  // namespace deployments
