// Opens and changes the database of a SQLite log.
#include "storage/sqlite_log_file.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "net/try.hpp"
#include "storage/log_record.hpp"

namespace consensus {
namespace {

constexpr std::uint64_t schema_version = 1;
constexpr std::uint64_t page_bytes = 4096;
constexpr std::uint64_t frame_bytes = page_bytes + 24;
constexpr std::uint64_t wal_header_bytes = 32;
constexpr std::uint64_t least_reserve = 256U << 10U;
constexpr int most_milliseconds_for_lock = 1000;

constexpr const char* schema =
    "BEGIN IMMEDIATE;"
    "CREATE TABLE anchor(id INTEGER PRIMARY KEY, body BLOB NOT NULL);"
    "CREATE TABLE record(number INTEGER PRIMARY KEY, body BLOB NOT NULL);"
    "PRAGMA user_version=1;"
    "COMMIT";
constexpr const char* put_sql = "INSERT OR REPLACE INTO anchor(id, body) VALUES(?1, ?2)";

// Whether PRAGMA quick_check found a page that it could not read, and not one that is spoiled: SQLite has two
// texts for that (btree.c, checkList() and checkTreePage()).
bool is_failed_read(std::string_view found) {
  return found.contains("failed to get page") || found.contains("unable to get the page");
}

}  // namespace

Result<void> SqliteLogFile::lock() {
  std::filesystem::path path = options_.file;
  path += "-lock";
  lock_ = FileDescriptor(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!lock_) return system_error(path, "opening");
  if (::flock(lock_.get(), LOCK_EX | LOCK_NB) == 0) return {};
  if (errno != EWOULDBLOCK) return system_error(path, "locking");
  return make_error(Errc::storage_failed, options_.file.string() + ": another process (or node) uses this log");
}

// The folder, the lock, and a file that can be written; a new one is empty, and only its owner may read it.
Result<void> SqliteLogFile::prepare_place() {
  const std::filesystem::path folder = std::filesystem::absolute(options_.file).parent_path();
  TRY(make_folder(folder));
  TRY(lock());
  const FileDescriptor file(::open(options_.file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (!file) return system_error(options_.file, "opening");
  return {};
}

Result<void> SqliteLogFile::open() {
  sqlite3_initialize();
  const std::string file = options_.file.string();
  if (options_.vfs.empty()) {
    TRY(prepare_place());
  }
  sqlite3_vfs* vfs = sqlite3_vfs_find(options_.vfs.empty() ? nullptr : options_.vfs.c_str());
  if (vfs == nullptr) return make_error(Errc::invalid_argument, "there is no SQLite file system " + options_.vfs);
  marker_.emplace(*vfs, file, options_.boot);
  TRY_ASSIGN(const auto mark, marker_->load());
  TRY_ASSIGN(auto audit, audit_wal(*vfs, file, mark));
  audit_ = std::move(audit);
  TRY(make_durable(*vfs, file, audit_));
  vfs_.emplace(*vfs);
  TRY(database_.open(file, vfs_->name()));
  TRY(configure());
  // The last of the files that belong together. A former process may have made some, and ended before it synced their
  // names.
  TRY(marker_->open());
  return prepare_statements();
}

Result<void> SqliteLogFile::configure() {
  sqlite3_db_config(database_.connection(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
  sqlite3_db_config(database_.connection(), SQLITE_DBCONFIG_DEFENSIVE, 1, nullptr);
  sqlite3_limit(database_.connection(), SQLITE_LIMIT_LENGTH, 1'000'000'000);
  // The copier takes the writer's lock for a moment when it has read the index of the log while that was changed.
  sqlite3_busy_timeout(database_.connection(), most_milliseconds_for_lock);
  for (const char* pragma :
       {"PRAGMA page_size=4096", "PRAGMA synchronous=FULL", "PRAGMA mmap_size=0", "PRAGMA wal_autocheckpoint=0",
        "PRAGMA cache_spill=OFF", "PRAGMA cache_size=-4096", "PRAGMA temp_store=MEMORY", "PRAGMA trusted_schema=OFF"}) {
    TRY(database_.execute(pragma));
  }
  TRY_ASSIGN(const auto mode, database_.ask("PRAGMA journal_mode=WAL"));
  // The mode is what SQLite means to do when it reads the database next, which may fail.
  TRY_ASSIGN(const auto tables, database_.ask("SELECT count(*) FROM sqlite_schema"));
  if (mode != "wal" || wal() == nullptr) {
    return make_error(Errc::storage_failed, options_.file.string() + ": no write-ahead log here");
  }
  sqlite3_wal_hook(
      database_.connection(),
      [](void* self, sqlite3*, const char*, int frames) {
        static_cast<SqliteLogFile*>(self)->wal_frames_ = frames;
        return SQLITE_OK;
      },
      this);
  return check_version(tables == "0");
}

// A later version will also have its number in application_id. One that stands alone has a bit that flipped: everything
// else has checksums of its own, so the number is put right.
Result<void> SqliteLogFile::check_version(bool is_empty) {
  TRY_ASSIGN(const auto version, database_.ask("PRAGMA user_version"));
  if (version == std::to_string(schema_version)) return {};
  // A store whose making was cut off has no tables; nobody has relied on it yet.
  if (version == "0" && is_empty) return database_.execute(schema);
  TRY_ASSIGN(const auto confirmed, database_.ask("PRAGMA application_id"));
  if (version != "0" && confirmed == version) {
    return make_error(Errc::incompatible, options_.file.string() + ": a log of version " + version);
  }
  return database_.execute(("PRAGMA user_version=" + std::to_string(schema_version)).c_str());
}

Result<void> SqliteLogFile::prepare_statements() {
  struct Preparation {
    SqliteStatement& statement;
    const char* sql;
  };
  for (const Preparation& preparation : {
           Preparation{begin_, "BEGIN IMMEDIATE"},
           Preparation{commit_, "COMMIT"},
           Preparation{put_, put_sql},
           Preparation{insert_, "INSERT INTO record(number, body) VALUES(?1, ?2)"},
           Preparation{remove_, "DELETE FROM record WHERE number >= ?1 AND number < ?2"},
           Preparation{find_anchor_, "SELECT body FROM anchor WHERE id = ?1"},
           Preparation{find_record_, "SELECT body FROM record WHERE number = ?1"},
           Preparation{count_free_pages_, "PRAGMA freelist_count"},
       }) {
    TRY_ASSIGN(auto prepared, database_.prepare(preparation.sql));
    preparation.statement = std::move(prepared);
  }
  return {};
}

Result<std::optional<std::string>> SqliteLogFile::anchor(AnchorRow row) {
  return database_.find(find_anchor_.bind(1, static_cast<std::uint64_t>(row)));
}

Result<std::optional<std::string>> SqliteLogFile::record(std::uint64_t number) {
  return database_.find(find_record_.bind(1, number));
}

// A read that fails is told in the same way as a page that is spoiled.
Result<std::string> SqliteLogFile::problem() {
  const Result<std::string> found = database_.ask("PRAGMA quick_check(1)");
  if (!found) return found.error().code == Errc::corrupt ? Result<std::string>(found.error().context) : found;
  if (is_failed_read(*found)) {
    return make_error(Errc::storage_failed, options_.file.string() + ": " + *found);
  }
  return *found == "ok" ? std::string() : *found;
}

Result<std::uint64_t> SqliteLogFile::first_record() {
  TRY_ASSIGN(auto statement, database_.prepare("SELECT coalesce(min(number), 0) FROM record"));
  const int code = statement.step();
  if (code != SQLITE_ROW) return database_.error(code);
  return statement.number(0);
}

Result<void> SqliteLogFile::each_record(std::uint64_t first,
                                        const std::function<void(std::uint64_t, std::string)>& visit) {
  TRY_ASSIGN(auto statement, database_.prepare("SELECT number, body FROM record WHERE number >= ?1 ORDER BY number"));
  statement.bind(1, first);
  int code = SQLITE_ROW;
  while ((code = statement.step()) == SQLITE_ROW) visit(statement.number(0), statement.bytes(1));
  if (code != SQLITE_DONE) return database_.error(code);
  return {};
}

Result<void> SqliteLogFile::transact(const std::function<Result<void>()>& changes) {
  if (has_loose_frames_) {
    TRY(empty_wal());
  }
  return change(changes);
}

Result<void> SqliteLogFile::change(const std::function<Result<void>()>& changes) {
  reserve_wal();
  Result<void> done = database_.run(begin_);
  if (done) done = changes();
  if (done) done = database_.run(commit_);
  if (done && may_restart_) {
    const std::lock_guard lock(copying_mutex_);
    may_restart_.reset();
  }
  if (done) return acknowledge();
  has_loose_frames_ = true;
  if (sqlite3_get_autocommit(database_.connection()) == 0) {
    Result<void> undone = database_.execute("ROLLBACK");
    if (!undone) return make_error(Errc::storage_failed, undone.error().context);
  }
  return done;
}

Result<void> SqliteLogFile::put(AnchorRow row, const std::string& body) {
  return database_.run(put_.bind(1, static_cast<std::uint64_t>(row)).bind(2, std::string_view(body)));
}

Result<void> SqliteLogFile::insert(std::uint64_t number, const std::string& body) {
  return database_.run(insert_.bind(1, number).bind(2, std::string_view(body)));
}

Result<void> SqliteLogFile::remove(std::uint64_t first, std::uint64_t end) {
  return database_.run(remove_.bind(1, first).bind(2, end));
}

Result<void> SqliteLogFile::rebuild(std::uint64_t first, std::uint64_t last, const LogRows& rows) {
  SqliteDatabase fresh;
  TRY(fresh.open(":memory:", ""));
  TRY(fresh.execute(schema));
  TRY(copy_rows(fresh, first, last, rows));
  sqlite3_backup* backup = sqlite3_backup_init(database_.connection(), "main", fresh.connection(), "main");
  if (backup == nullptr) return database_.error(sqlite3_extended_errcode(database_.connection()));
  const int stepped = sqlite3_backup_step(backup, -1);
  const int finished = sqlite3_backup_finish(backup);
  if (stepped == SQLITE_DONE && finished == SQLITE_OK) return {};
  has_loose_frames_ = true;
  return database_.error(stepped == SQLITE_DONE ? finished : stepped);
}

Result<void> SqliteLogFile::copy_rows(SqliteDatabase& fresh, std::uint64_t first, std::uint64_t last,
                                      const LogRows& rows) {
  TRY_ASSIGN(auto put, fresh.prepare(put_sql));
  // Pages that are reached twice have the same rows twice.
  TRY_ASSIGN(auto insert, fresh.prepare("INSERT OR IGNORE INTO record(number, body) VALUES(?1, ?2)"));
  // The sign keeps SQLite from looking the numbers up, which may lead astray; it reads the table from end to end.
  TRY_ASSIGN(auto read, database_.prepare("SELECT number, body FROM record WHERE +number BETWEEN ?1 AND ?2"));
  TRY(fresh.execute("BEGIN"));
  const auto keep = [&](std::uint64_t number, std::string_view body) {
    return fresh.run(insert.bind(1, number).bind(2, body));
  };
  int code = first > last ? SQLITE_DONE : read.bind(1, first).bind(2, last).step();
  for (; code == SQLITE_ROW; code = read.step()) TRY(keep(read.number(0), read.bytes(1)));
  if (code != SQLITE_DONE) return database_.error(code);
  TRY_ASSIGN(const auto copied, fresh.ask("SELECT count(*) FROM record"));
  if (first <= last && copied != std::to_string(last - first + 1)) {
    return make_error(Errc::corrupt, options_.file.string() + ": records are missing");
  }
  for (const auto& [number, body] : rows.records) TRY(keep(number, body));
  const auto put_anchor = [&](AnchorRow row, std::string_view body) {
    return fresh.run(put.bind(1, static_cast<std::uint64_t>(row)).bind(2, body));
  };
  for (const auto& [row, body] : rows.anchors) TRY(put_anchor(row, body));
  TRY(put_anchor(AnchorRow::wal_kept, encode_number("wal kept", is_wal_kept_ ? 1 : 0)));
  return fresh.execute("COMMIT");
}

Result<std::uint64_t> SqliteLogFile::free_pages() {
  const int code = count_free_pages_.step();
  if (code != SQLITE_ROW) return database_.error(code);
  const std::uint64_t pages = count_free_pages_.number(0);
  count_free_pages_.reset();
  return pages;
}

std::uint64_t SqliteLogFile::wal_bytes() const noexcept {
  return wal_header_bytes + static_cast<std::uint64_t>(wal_frames_) * frame_bytes;
}

std::uint64_t SqliteLogFile::wal_growth(std::uint64_t bytes) const noexcept {
  const std::uint64_t wanted = wal_bytes() + bytes;
  return wanted - std::min(wanted, reserved_);
}

Result<std::uint64_t> SqliteLogFile::reusable_bytes() {
  TRY_ASSIGN(const auto pages, free_pages());
  return pages * page_bytes;
}

sqlite3_file* SqliteLogFile::wal() const {
  sqlite3_file* file = nullptr;
  sqlite3_file_control(database_.connection(), "main", SQLITE_FCNTL_JOURNAL_POINTER, static_cast<void*>(&file));
  return file != nullptr && file->pMethods != nullptr ? file : nullptr;
}

// A sync costs nearly twice as much when it makes the file longer, so zeros are written ahead in growing steps. They
// are synced together with the next transaction; when there is no room for them, nothing is lost.
void SqliteLogFile::reserve_wal() {
  const bool has_enough = wal_bytes() + least_reserve / 2 <= reserved_ || reserved_ >= options_.wal_limit_bytes;
  if (saves_room_ || has_enough) return;
  sqlite3_file* file = wal();
  if (file == nullptr) return;
  sqlite3_int64 size = 0;
  if (file->pMethods->xFileSize(file, &size) != SQLITE_OK) return;
  reserved_ = static_cast<std::uint64_t>(size);
  if (wal_bytes() + least_reserve / 2 <= reserved_ || wal_frames_ == 0) return;
  const std::uint64_t step = std::clamp(reserved_, least_reserve, most_written_ahead);
  const std::uint64_t begin = std::max(reserved_, wal_bytes());
  // In small pieces: SQLite's own file system writes the lower 17 bits of a size and takes the rest for a full disk.
  static constexpr std::array<char, 64U << 10U> zeros{};
  int code = SQLITE_OK;
  for (std::uint64_t at = begin; at < begin + step && code == SQLITE_OK; at += zeros.size()) {
    code = file->pMethods->xWrite(file, zeros.data(), static_cast<int>(zeros.size()), static_cast<sqlite3_int64>(at));
  }
  // Asking for the size also writes what the file has kept back, which must not fail with the next transaction.
  code = file->pMethods->xFileSize(file, &size);
  reserved_ = code == SQLITE_OK ? static_cast<std::uint64_t>(size) : begin;
}

Result<void> SqliteLogFile::acknowledge() {
  const auto frames = static_cast<std::uint32_t>(wal_frames_);
  if (mark_.frames == 0 || frames < mark_.frames) {
    // The first transaction since the log began anew: it has other salts.
    sqlite3_file* file = wal();
    std::array<unsigned char, 8> salts{};
    const int code = file == nullptr ? SQLITE_NOTFOUND : file->pMethods->xRead(file, salts.data(), salts.size(), 16);
    if (code != SQLITE_OK) return database_.error(code);
    const auto number = [&salts](std::size_t at) {
      return static_cast<std::uint32_t>(salts[at]) << 24U | static_cast<std::uint32_t>(salts[at + 1]) << 16U |
             static_cast<std::uint32_t>(salts[at + 2]) << 8U | static_cast<std::uint32_t>(salts[at + 3]);
    };
    mark_.salt_1 = number(0);
    mark_.salt_2 = number(4);
  }
  mark_.frames = frames;
  return marker_->put(mark_);
}

Result<void> SqliteLogFile::checkpoint() {
  const bool must_empty = has_loose_frames_ || audit_.condition == WalCondition::unfinished ||
                          audit_.condition == WalCondition::torn || audit_.condition == WalCondition::damaged;
  TRY(must_empty ? empty_wal() : restart_wal());
  return keep_wal();
}

// The file stays as long as it is; the next transaction begins at its start.
Result<void> SqliteLogFile::restart_wal() {
  return run_checkpoint(SQLITE_CHECKPOINT_RESTART);
}

// Nothing is left of what was not committed, which a later audit would take for something else.
Result<void> SqliteLogFile::empty_wal() {
  if (is_wal_kept_) {
    Result<void> told = change([this] { return put(AnchorRow::wal_kept, encode_number("wal kept", 0)); });
    if (!told) return told;
    is_wal_kept_ = false;
  }
  TRY(marker_->forget());
  TRY(run_checkpoint(SQLITE_CHECKPOINT_TRUNCATE));
  reserved_ = 0;
  has_loose_frames_ = false;
  audit_.condition = WalCondition::clean;
  return {};
}

// Says in the database itself that there is a write-ahead log.
Result<void> SqliteLogFile::keep_wal() {
  if (is_wal_kept_) return {};
  TRY(change([this] { return put(AnchorRow::wal_kept, encode_number("wal kept", 1)); }));
  TRY(restart_wal());
  is_wal_kept_ = true;
  return Result<void>();
}

Result<bool> SqliteLogFile::has_lost_wal() {
  TRY_ASSIGN(const auto row, anchor(AnchorRow::wal_kept));
  const Result<std::uint64_t> kept = decode_number("wal kept", row.value_or(""));
  is_wal_kept_ = kept && *kept == 1;
  return is_wal_kept_ && audit_.condition == WalCondition::absent;
}

// A connection of its own: one that writes cannot copy meanwhile.
Result<void> SqliteLogFile::open_copier() {
  if (copier_.connection() != nullptr) return {};
  Result<void> done = copier_.open(options_.file.string(), vfs_->name());
  if (!done) return done;
  sqlite3_db_config(copier_.connection(), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
  sqlite3_busy_timeout(copier_.connection(), most_milliseconds_for_lock);
  for (const char* pragma : {"PRAGMA synchronous=FULL", "PRAGMA mmap_size=0", "PRAGMA wal_autocheckpoint=0"}) {
    done = copier_.execute(pragma);
    if (!done) return done;
  }
  const Result<std::string> mode = copier_.ask("PRAGMA journal_mode");  // this finds the write-ahead log
  return mode ? Result<void>() : Result<void>(mode.error());
}

// Not while the write-ahead log may begin anew, when there is nothing to copy anyway: SQLite up to 3.51.2 loses frames
// when a copy begins at that moment (https://www.sqlite.org/wal.html#walresetbug).
Result<std::uint64_t> SqliteLogFile::copy_wal() {
  const std::lock_guard lock(copying_mutex_);
  if (may_restart_) return std::uint64_t{0};
  Result<std::uint64_t> copied = copy_frames();
  if (!copied && copied.error().code != Errc::no_space) copying_failed_ = copied.error();
  return copied;
}

Result<std::uint64_t> SqliteLogFile::copy_frames() {
  TRY(open_copier());
  int frames = 0;
  int copied = 0;
  const int code = sqlite3_wal_checkpoint_v2(copier_.connection(), "main", SQLITE_CHECKPOINT_PASSIVE, &frames, &copied);
  // It does not wait for the lock of a writer whose change of the index it has seen half of.
  if ((code & 0xff) == SQLITE_BUSY) return std::uint64_t{0};
  if (code != SQLITE_OK) return copier_.error(code);
  // SQLite does that only when nothing was written meanwhile; the checkpoint would have to.
  sqlite3_file* file = nullptr;
  sqlite3_file_control(copier_.connection(), "main", SQLITE_FCNTL_FILE_POINTER, static_cast<void*>(&file));
  const int synced = file == nullptr ? SQLITE_NOTFOUND : file->pMethods->xSync(file, SQLITE_SYNC_NORMAL);
  if (synced != SQLITE_OK) return copier_.error(synced);
  return static_cast<std::uint64_t>(std::max(copied, 0));
}

Result<void> SqliteLogFile::run_checkpoint(int mode) {
  const std::lock_guard lock(copying_mutex_);
  // SQLite takes for copied what a failed sync has kept from the disk, and would begin the log anew over it.
  if (copying_failed_) return *copying_failed_;
  may_restart_.emplace(*vfs_);
  int frames = 0;
  int moved = 0;
  const int code = sqlite3_wal_checkpoint_v2(database_.connection(), "main", mode, &frames, &moved);
  if (code != SQLITE_OK) return database_.error(code);
  if (frames != moved) return make_error(Errc::storage_failed, options_.file.string() + ": incomplete checkpoint");
  wal_frames_ = 0;
  mark_.frames = 0;
  return {};
}

}  // namespace consensus
