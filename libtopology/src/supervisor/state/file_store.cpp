// An OperationStore in a file, with one line of JSON for each call of apply(). An incomplete last line was never
// acknowledged, and is dropped.
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <fstream>

#include "core/message_text.hpp"
#include "core/stored_json.hpp"
#include "net/try.hpp"
#include "supervisor/state/memory_store.hpp"
#include "topology/supervisor/store.hpp"

namespace topology::supervisor {

// These names are a stored format: only add to them.
BOOST_DESCRIBE_STRUCT(Downtime, (), (key, owner, reason, begins_at, ends_at))
BOOST_DESCRIBE_STRUCT(Detection, (),
                      (id, key, cluster_id, cluster_name, cluster_alias, analysis, analysis_entry, actionable, active,
                       detected_at, ended_at, node_hostname, node_token))
BOOST_DESCRIBE_STRUCT(Acknowledgement, (), (given, at, by, comment))
BOOST_DESCRIBE_STRUCT(Recovery, (),
                      (id, uid, epoch, key, cluster_id, cluster_name, cluster_alias, analysis, analysis_entry, type,
                       recovery_type, plan, certificate, started_at, ended_at, successful, successor, successor_alias,
                       successor_coordinates, lost_replicas, participants, errors, node_hostname, node_token,
                       detection_id, related_recovery_id, acknowledgement))
BOOST_DESCRIBE_STRUCT(RecoveryStep, (), (recovery_uid, id, epoch, at, name, phase, message, record))
BOOST_DESCRIBE_STRUCT(BeginDowntime, (), (downtime))
BOOST_DESCRIBE_STRUCT(EndDowntime, (), (key))
BOOST_DESCRIBE_STRUCT(SwitchRecoveries, (), (disabled))
BOOST_DESCRIBE_STRUCT(RegisterDetection, (), (detection))
BOOST_DESCRIBE_STRUCT(ClaimRecovery, (), (recovery, blocks_since, forced))
BOOST_DESCRIBE_STRUCT(UpdateRecovery, (), (recovery))
BOOST_DESCRIBE_STRUCT(RecordRecoveryStep, (), (step))
BOOST_DESCRIBE_STRUCT(AcknowledgeRecoveries, (), (scope, id, uid, key, cluster_id, at, by, comment))
BOOST_DESCRIBE_STRUCT(SaveJournal, (), (uid, text))
BOOST_DESCRIBE_STRUCT(SaveClusterRecord, (), (cluster_id, text))
BOOST_DESCRIBE_STRUCT(SaveOutcome, (), (id, kind, message, has_errors, promoted))

namespace {

class FileStore final : public MemoryStore {
 public:
  explicit FileStore(std::filesystem::path file) : file_(std::move(file)) {}
  ~FileStore() override {
    if (descriptor_ >= 0) {
      ::close(descriptor_);
    }
  }
  FileStore(const FileStore&) = delete;
  FileStore& operator=(const FileStore&) = delete;

  Result<void> open();

 private:
  Result<void> persist(const std::vector<Command>& commands) override;
  [[nodiscard]] Error last_error() const { return {std::error_code(errno, std::generic_category()), file_.string()}; }

  std::filesystem::path file_;
  int descriptor_ = -1;
  off_t size_ = 0;  // of the whole lines
};

Result<void> FileStore::open() {
  descriptor_ = ::open(file_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR);
  if (descriptor_ < 0) {
    return last_error();
  }
  if (::flock(descriptor_, LOCK_EX | LOCK_NB) != 0) {
    return errno == EWOULDBLOCK ? make_error(Errc::unsupported, file_.string() + " is in use by another program")
                                : last_error();
  }
  std::ifstream lines(file_);
  std::size_t number = 1;
  for (std::string line; std::getline(lines, line) && !lines.eof(); ++number) {
    const auto commands = stored::from_text<std::vector<Command>>(line);
    if (!commands) {
      return make_error(Errc::parse_error, format("line {} of {} is damaged", number, file_.string()));
    }
    perform(*commands);
    size_ += std::ssize(line) + 1;
  }
  if (!lines.eof()) {
    return last_error();
  }
  // The name of a new file is durable only once its directory is.
  const int directory =
      ::open(std::filesystem::absolute(file_).parent_path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  auto synced = directory >= 0 && ::fsync(directory) == 0 ? Result<void>() : Result<void>(last_error());
  if (directory >= 0) {
    ::close(directory);
  }
  return synced;
}

Result<void> FileStore::persist(const std::vector<Command>& commands) {
  const auto line = stored::to_text(commands) + '\n';
  if (::ftruncate(descriptor_, size_) != 0) {
    return last_error();
  }
  for (std::string_view rest = line; !rest.empty();) {
    const auto written = ::pwrite(descriptor_, rest.data(), rest.size(), size_ + std::ssize(line) - std::ssize(rest));
    if (written < 0 && errno != EINTR) {
      return last_error();
    }
    rest.remove_prefix(written < 0 ? 0 : static_cast<std::size_t>(written));
  }
  if (::fdatasync(descriptor_) != 0) {
    return last_error();
  }
  size_ += std::ssize(line);
  return {};
}

}  // namespace

Result<std::unique_ptr<OperationStore>> open_file_store(const std::filesystem::path& file) {
  auto store = std::make_unique<FileStore>(file);
  TRY(store->open());
  return std::unique_ptr<OperationStore>(std::move(store));
}

}  // namespace topology::supervisor
