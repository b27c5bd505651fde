// Copies whole events, and reads only their headers and GTIDs. The result was read back with mariadb-binlog 10.11 and
// mysqlbinlog.
#include "operations/rejoin/saved_transactions.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <boost/asio/this_coro.hpp>
#include <filesystem>

#include "core/log_event.hpp"
#include "mysql/blocking_calls.hpp"
#include "operations/checks.hpp"
#include "operations/rejoin/comparison.hpp"
#include "operations/rejoin/export_command.hpp"
#include "recovery/transactions.hpp"
#include "topology/mysql/session.hpp"

namespace topology::operations {
namespace {

// Used by one thread at a time. A file that was not finished is removed.
class SavedLog {
 public:
  SavedLog(std::filesystem::path file, TransactionSet shared, ServerState master)
      : file_(std::move(file)), shared_(std::move(shared)), saved_(std::move(master)) {}
  SavedLog(const SavedLog&) = delete;
  SavedLog& operator=(const SavedLog&) = delete;
  ~SavedLog() {
    if (descriptor_ >= 0) {
      ::close(descriptor_);
      ::unlink(file_.c_str());
    }
  }

  void take(std::string_view event) {
    using enum log_event::Type;
    const auto type = log_event::number(event, 4, 1);
    if (type == format_description) {
      description_ = event;
    }
    if (type == format_description || type == stop || type == rotate || type == heartbeat) {
      is_wanted_ = false;
    } else if (type == mysql_gtid || type == mariadb_gtid || type == tagged_gtid || type == anonymous_gtid) {
      is_wanted_ = type == mysql_gtid ? note_mysql_gtid(event) : type != mariadb_gtid || note_mariadb_gtid(event);
    }
    if (is_wanted_) {
      write(std::exchange(description_, {}));
      write(event);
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
  bool note_mysql_gtid(std::string_view event) {
    const auto gtid = log_event::mysql_gtid_of(event);
    const bool is_extra = !gtid || !shared_.contains(*gtid);
    if (gtid && is_extra) {
      saved_.executed = saved_.executed.united(*gtid);
    }
    return is_extra;
  }

  // The number and the domain; the server id is in the header.
  bool note_mariadb_gtid(std::string_view event) {
    using log_event::header_bytes, log_event::number;
    const MariadbGtid gtid{static_cast<std::uint32_t>(number(event, header_bytes + 8, 4)),
                           static_cast<std::uint32_t>(number(event, 5, 4)), number(event, header_bytes, 8)};
    const auto last = recovery::mariadb_position(shared_).domain(gtid.domain);
    const bool is_extra = (!last || last->sequence < gtid.sequence) &&
                          recovery::sequence_of(known_, gtid.domain, gtid.server_id) < gtid.sequence;
    if (is_extra) {
      saved_.binlog_state.add(gtid);
    }
    return is_extra;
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
  TransactionSet shared_;
  ServerState saved_;
  MariadbGtidPosition known_ = saved_.binlog_state;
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

std::vector<MariadbGtid> overtaken_errant(Operation& operation, const Server& server, const Server& master) {
  const auto errant = errant_in(operation, server, master);
  auto gtids = recovery::gtids_of(recovery::mariadb_position(errant));
  const auto extra = recovery::find_extra_transactions(server.state, master.state).count;
  std::erase_if(gtids, [&](const MariadbGtid& gtid) {
    auto with_it = master.state;
    with_it.binlog_state.add(gtid);
    return recovery::find_extra_transactions(server.state, with_it).count != extra;
  });
  return gtids;
}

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
  login.use_only(std::move(account));
  const auto executor = co_await boost::asio::this_coro::executor;
  auto deadline = Clock::now() + operation.options.statement_timeout;
  const auto session = co_await mysql::Session::connect(executor, std::move(login), deadline);
  if (!session) {
    co_return session.error();
  }
  const auto path = saved_log_path(operation.options.save_directory, server.key());
  const auto log = std::make_shared<SavedLog>(path, shared, master.state);
  const std::function<void(std::string_view)> take = [log](std::string_view event) { log->take(event); };
  auto done = co_await (*session)->read_binary_logs(first.file, take);
  if (!done) {
    co_return done.error();
  }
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
  deadline = Clock::now() + std::chrono::minutes(1);
  done = co_await mysql::run_blocking(executor, finish, deadline);
  if (!done || log->error()) {
    co_return refusal("cannot write {}: {}", path.string(), done ? log->error().message() : done.error().message());
  }
  co_return path.string();
}

}  // namespace topology::operations
