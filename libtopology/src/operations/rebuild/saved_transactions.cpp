// Copies whole events, and reads only their headers and GTIDs. The result was read back with mariadb-binlog 10.11 and
// mysqlbinlog.
#include "operations/rebuild/saved_transactions.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <boost/asio/this_coro.hpp>
#include <filesystem>

#include "binlog/tail.hpp"
#include "control/rewind_statements.hpp"
#include "engine/server_queries.hpp"
#include "mysql/blocking_calls.hpp"
#include "mysql/log_reader.hpp"
#include "net/try.hpp"
#include "operations/checks.hpp"
#include "operations/rejoin/comparison.hpp"
#include "operations/rejoin/export_command.hpp"
#include "recovery/transactions.hpp"

namespace topology::operations {
namespace {

// Used by one thread at a time. A file that was not finished is removed.
class SavedLog {
 public:
  SavedLog(std::filesystem::path file, TransactionSet shared, ServerState master)
      : file_(std::move(file)), shared_{std::move(shared), master.binlog_state}, saved_(std::move(master)) {}
  SavedLog(const SavedLog&) = delete;
  SavedLog& operator=(const SavedLog&) = delete;
  ~SavedLog() {
    if (descriptor_ >= 0) {
      ::close(descriptor_);
      ::unlink(file_.c_str());
    }
  }

  void take(std::string_view bytes) {
    const binlog::Event event{bytes};
    const bool begins_file = event.type() == binlog::Type::format_description;
    if (begins_file) {
      description_ = bytes;
    }
    if (begins_file || event.closes_file() || event.is_artificial()) {
      is_wanted_ = false;
    } else if (event.begins_transaction()) {
      begin_transaction(event);
    }
    if (is_wanted_) {
      write(std::exchange(description_, {}));
      write(bytes);
    }
  }

  void finish() {
    const int directory = error_ ? -1 : ::open(file_.parent_path().c_str(), O_RDONLY | O_CLOEXEC);
    check(error_ ||
          (::fsync(descriptor_) == 0 && ::fsync(directory) == 0 && ::close(std::exchange(descriptor_, -1)) == 0));
    ::close(directory);
  }

  [[nodiscard]] std::error_code error() const { return error_; }
  // The master, as if it had the saved transactions too. Tagged GTIDs are saved, but not recognized.
  [[nodiscard]] const ServerState& master_with_saved() const { return saved_; }

 private:
  void begin_transaction(const binlog::Event& event) {
    is_wanted_ = shared_.lacks(event) || gtid_of(event).empty();
    if (is_wanted_ && event.type() == binlog::Type::mariadb_gtid) {
      saved_.binlog_state.add(mariadb_gtid_of(event));
    } else if (is_wanted_) {
      saved_.executed = saved_.executed.united(gtid_of(event));
    }
  }

  void check(bool has_succeeded) {
    error_ = error_ || has_succeeded ? error_ : std::error_code(errno, std::generic_category());
  }

  void write(std::string_view bytes) {
    if (descriptor_ < 0 && !error_) {
      std::filesystem::create_directories(file_.parent_path(), error_);
      descriptor_ = ::open(file_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
      check(descriptor_ >= 0);
      write("\376bin");
    }
    while (!error_ && !bytes.empty()) {
      const auto count = ::write(descriptor_, bytes.data(), bytes.size());
      check(count > 0);
      bytes.remove_prefix(count > 0 ? static_cast<std::size_t>(count) : 0);
    }
  }

  std::filesystem::path file_;
  binlog::SharedHistory shared_;
  ServerState saved_;
  std::string description_;  // of the present log, until it is written
  std::error_code error_;
  int descriptor_ = -1;
  bool is_wanted_ = false;
};

std::filesystem::path saved_log_path(const std::string& directory, const InstanceKey& server) {
  auto name = server.to_string();
  std::ranges::replace_if(name, [](unsigned char letter) { return std::isalnum(letter) == 0 && letter != '.'; }, '-');
  const auto now = std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch());
  std::error_code ignored;
  return std::filesystem::absolute(directory, ignored) / format("{}-{}.binlog", name, now.count());
}

}  // namespace

boost::asio::awaitable<Result<std::string>> save_extra_transactions(Operation& operation, Server& server,
                                                                    const Server& master, mysql::Credentials account) {
  // Nothing tells where overtaken transactions begin, so all logs are read for them.
  const auto overtaken = overtaken_errant(operation, server, master);
  const auto shared = overtaken.empty() ? shared_transactions(server.state, master.state) : TransactionSet();
  const auto first = co_await find_first_log(server, shared);
  if (overtaken.empty() ? !first.is_complete : first.file.empty()) {
    co_return refusal("its binary logs cannot be read, or no longer have all of them");
  }
  auto login = server.connect_options();
  const auto question = mysql::grants_query();
  const auto grants = co_await select_rows(server, question);
  if (!grants || !mysql::may_stream_logs(*grants)) {
    login.use_only(std::move(account));
  }
  const auto path = saved_log_path(operation.options.save_directory, server.key());
  const auto log = std::make_shared<SavedLog>(path, shared, master.state);
  CO_TRY(co_await mysql::stream_binary_logs(std::move(login), first.file, log));
  auto rest = recovery::find_extra_transactions(server.state, log->master_with_saved());
  for (const auto& gtid : overtaken) {
    if (recovery::sequence_of(log->master_with_saved().binlog_state, gtid.domain, gtid.server_id) < gtid.sequence) {
      rest.ranges.push_back(gtid.to_string());
    }
  }
  if (!rest.empty()) {
    co_return refusal("{} was not found in its binary logs", join(rest.ranges, ", "));
  }
  const std::function<void()> finish = [log] { log->finish(); };
  const auto executor = co_await boost::asio::this_coro::executor;
  const auto deadline = Clock::now() + std::chrono::minutes(1);
  auto done = co_await mysql::run_blocking(executor, finish, deadline);
  if (!done || log->error()) {
    co_return refusal("cannot write {}: {}", path.string(), done ? log->error().message() : done.error().message());
  }
  co_return path.string();
}

}  // namespace topology::operations
