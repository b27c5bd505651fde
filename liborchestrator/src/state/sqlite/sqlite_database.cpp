// Opens, checks, migrates and uses an SQLite database.
#include "state/sqlite/sqlite_database.hpp"

#include <SQLiteCpp/Backup.h>
#include <SQLiteCpp/Database.h>
#include <SQLiteCpp/Exception.h>
#include <SQLiteCpp/Statement.h>
#include <fmt/format.h>
#include <sqlite3.h>

#include <algorithm>
#include <optional>
#include <unordered_map>

#include "net/try.hpp"
#include "state/downgrade.hpp"
#include "state/owned_file.hpp"
#include "state/record_store.hpp"
#include "state/sqlite/sqlite_replacement.hpp"
#include "state/staged_tables.hpp"

namespace orchestrator::state {
namespace {

constexpr std::string_view in_memory = ":memory:";
// The "OrCh" that tells our files from those of other programs.
constexpr int sqlite_application_id = 0x4f724368;

Errc code_of(int primary) {
  switch (primary) {
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
      return Errc::locked;
    case SQLITE_FULL:
      return Errc::disk_full;
    case SQLITE_READONLY:
      return Errc::read_only;
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
      return Errc::corrupt;
    case SQLITE_CANTOPEN:
    case SQLITE_PERM:
    case SQLITE_AUTH:
      return Errc::cannot_open;
    default:
      return Errc::io_error;
  }
}

Error error_from(const std::string& file, const SQLite::Exception& exception) {
  const auto code = code_of(exception.getErrorCode());
  const bool says_all = code == Errc::disk_full || code == Errc::locked || code == Errc::read_only;
  return make_error(code, says_all ? file : fmt::format("{}: {}", file, exception.what()));
}

int number_of(SQLite::Database& connection, const char* question) {
  return connection.execAndGet(question).getInt();
}

Result<void> check_owner(SQLite::Database& connection, const std::string& file) {
  const int id = number_of(connection, "PRAGMA application_id");
  const bool is_new = id == 0 && number_of(connection, "PRAGMA user_version") == 0 &&
                      number_of(connection, "SELECT count(*) FROM sqlite_master") == 0;
  if (id == sqlite_application_id || is_new) return {};
  return make_error(Errc::foreign, file + ": name another file");
}

void bind(SQLite::Statement& statement, std::span<const Value> values) {
  int index = 0;
  for (const auto& value : values) {
    ++index;
    std::visit([&](const auto& one) { statement.bind(index, one); }, value);
  }
}

// A statement in use; reset when it ends, so that it can be used again.
class SqliteRows final : public Rows {
 public:
  SqliteRows(SQLite::Statement& statement, std::span<const ValueType> types, const std::string& file)
      : statement_(statement), types_(types.begin(), types.end()), file_(file) {}
  ~SqliteRows() override {
    statement_.tryReset();
    statement_.clearBindings();
  }
  SqliteRows(const SqliteRows&) = delete;
  SqliteRows& operator=(const SqliteRows&) = delete;

  std::optional<std::vector<Value>> next() override {
    try {
      if (!statement_.executeStep()) return std::nullopt;
      std::vector<Value> row;
      row.reserve(types_.size());
      for (std::size_t i = 0; i < types_.size(); ++i) {
        const auto column = statement_.getColumn(static_cast<int>(i));
        row.push_back(types_[i] == ValueType::number ? Value(std::int64_t{column.getInt64()})
                                                     : Value(column.getString()));
      }
      return row;
    } catch (const SQLite::Exception& exception) {
      throw DatabaseFailure{error_from(file_, exception)};
    }
  }

 private:
  SQLite::Statement& statement_;
  std::vector<ValueType> types_;
  const std::string& file_;
};

class SqliteDatabase final : public Database {
 public:
  SqliteDatabase(SqliteOptions options, std::string name, std::optional<OwnedFile> owned, SQLite::Database connection)
      : file_(std::move(options.file)),
        lock_wait_(options.lock_wait),
        name_(std::move(name)),
        owned_(std::move(owned)),
        connection_(std::move(connection)) {}

  Dialect dialect() const override { return Dialect::sqlite; }
  void begin() override { execute("BEGIN IMMEDIATE"); }
  void commit() override { execute("COMMIT"); }
  void roll_back() noexcept override {
    // Some errors end the transaction by themselves.
    if (sqlite3_get_autocommit(connection_.getHandle()) == 0) connection_.tryExec("ROLLBACK");
  }
  void run(const std::string& text, std::span<const Value> values) override {
    const auto rows = select(text, values, {});
    while (rows->next()) {
    }
  }
  std::unique_ptr<Rows> select(const std::string& text, std::span<const Value> values,
                               std::span<const ValueType> types) override;
  std::unique_ptr<Rows> scan(const LayoutText& table) override {
    return select(select_text(table) + " ORDER BY " + key_columns_text(table), {}, types_of(table));
  }
  std::unique_ptr<Replacement> replacement() override;
  std::unique_ptr<Database> view() override;

  [[nodiscard]] Result<void> prepare();
  // Makes the tables of a file that is thrown away if the program dies.
  void fill_new();

 private:
  [[nodiscard]] Result<void> check_group_version();
  void migrate(int version);
  void run_schema_steps(const std::vector<std::string>& steps);
  [[nodiscard]] std::vector<std::string> drops_of_unknown_tables();
  void execute(const std::string& text);
  void set_modes();
  void connect_anew();

  std::string file_;  // as the user named it
  std::chrono::milliseconds lock_wait_;
  std::string name_;                // as SQLite is told
  std::optional<OwnedFile> owned_;  // let go after the connection is closed
  SQLite::Database connection_;
  std::unordered_map<std::string, SQLite::Statement> statements_;
};

Result<void> SqliteDatabase::prepare() {
  if (sqlite3_db_readonly(connection_.getHandle(), "main") == 1) return make_error(Errc::read_only, file_);
  const int version = number_of(connection_, "PRAGMA user_version");
  TRY(check_owner(connection_, file_));
  set_modes();
  if (version > state_version) {
    TRY(check_group_version());
    auto steps = downgrade_steps(Dialect::sqlite);
    for (auto& drop : drops_of_unknown_tables()) steps.push_back(std::move(drop));
    run_schema_steps(steps);
  }
  if (version < state_version) migrate(version);
  for (const auto& step : sqlite_index_steps()) connection_.tryExec(step);  // a full disk must not prevent the start
  return {};
}

void SqliteDatabase::set_modes() {
  connection_.exec("PRAGMA journal_mode = WAL");
  connection_.exec("PRAGMA synchronous = NORMAL");
  connection_.exec("PRAGMA journal_size_limit = 16777216");
}

void SqliteDatabase::fill_new() {
  for (const char* mode : {"locking_mode = EXCLUSIVE", "journal_mode = MEMORY", "synchronous = OFF"}) {
    connection_.exec(fmt::format("PRAGMA {}", mode));
  }
  std::vector<std::string> steps;
  for (const auto* table : table_layouts()) steps.push_back(create_text(*table, table->name, Dialect::sqlite));
  for (auto& step : sqlite_index_steps()) steps.push_back(std::move(step));
  run_schema_steps(steps);
}

// Whether this program can go on with what a newer one has used.
Result<void> SqliteDatabase::check_group_version() {
  try {
    RecordStore store(*this);
    const auto group = static_cast<std::int64_t>(store.number(group_version_text(), {}).value_or(0));
    if (group <= state_version) return {};
    auto error = too_old_for(group, store.text(fitting_program_text(group), {}).value_or(""));
    error.context = file_ + ": " + error.context;
    return error;
  } catch (const DatabaseFailure& failure) {
    return failure.error;
  }
}

std::vector<std::string> SqliteDatabase::drops_of_unknown_tables() {
  std::vector<std::string> drops;
  SQLite::Statement tables(connection_, "SELECT name FROM sqlite_master WHERE type = 'table'");
  while (tables.executeStep()) {
    const auto name = tables.getColumn(0).getString();
    const auto& known = table_layouts();
    const auto is_known = [&](const LayoutText* table) { return table->name == name; };
    if (std::none_of(known.begin(), known.end(), is_known))
      drops.push_back(fmt::format("DROP TABLE IF EXISTS `{}`", name));
  }
  return drops;
}

void SqliteDatabase::migrate(int version) {
  std::vector<std::string> steps;
  for (int next = version + 1; next <= state_version; ++next) {
    for (auto& step : migration_steps(next, Dialect::sqlite)) steps.push_back(std::move(step));
  }
  run_schema_steps(steps);
}

void SqliteDatabase::run_schema_steps(const std::vector<std::string>& steps) {
  connection_.exec("BEGIN IMMEDIATE");
  try {
    for (const auto& step : steps) connection_.exec(step);
    connection_.exec(fmt::format("PRAGMA application_id = {}", sqlite_application_id));
    connection_.exec(fmt::format("PRAGMA user_version = {}", state_version));
    connection_.exec("COMMIT");
  } catch (const SQLite::Exception&) {
    roll_back();
    throw;
  }
}

void SqliteDatabase::execute(const std::string& text) {
  try {
    connection_.exec(text);
  } catch (const SQLite::Exception& exception) {
    throw DatabaseFailure{error_from(file_, exception)};
  }
}

std::unique_ptr<Rows> SqliteDatabase::select(const std::string& text, std::span<const Value> values,
                                             std::span<const ValueType> types) {
  try {
    auto found = statements_.find(text);
    if (found == statements_.end()) found = statements_.emplace(text, SQLite::Statement(connection_, text)).first;
    bind(found->second, values);
    return std::make_unique<SqliteRows>(found->second, types, file_);
  } catch (const SQLite::Exception& exception) {
    throw DatabaseFailure{error_from(file_, exception)};
  }
}

std::unique_ptr<Replacement> SqliteDatabase::replacement() {
  if (name_ == in_memory) return std::make_unique<StagedTables>(*this);
  const auto open_new = [](const std::string& file) -> std::unique_ptr<Database> {
    try {
      auto made = std::make_unique<SqliteDatabase>(SqliteOptions{.file = file}, file, std::nullopt,
                                                   SQLite::Database(file, SQLite::OPEN_READWRITE));
      made->fill_new();
      return made;
    } catch (const SQLite::Exception& exception) {
      throw DatabaseFailure{error_from(file, exception)};
    }
  };
  return std::make_unique<SqliteReplacement>(
      name_, SqliteReplacement::Connections{.open_new = open_new, .connect_anew = [this] { connect_anew(); }});
}

// The file is another one.
void SqliteDatabase::connect_anew() {
  try {
    SQLite::Database other(name_, SQLite::OPEN_READWRITE, static_cast<int>(lock_wait_.count()));
    statements_.clear();
    connection_ = std::move(other);
    set_modes();
  } catch (const SQLite::Exception& exception) {
    throw DatabaseFailure{error_from(file_, exception)};
  }
}

std::unique_ptr<Database> SqliteDatabase::view() {
  try {
    SQLite::Database other(name_, SQLite::OPEN_READWRITE);
    if (name_ == in_memory) {
      SQLite::Backup(other, connection_).executeStep();
      return std::make_unique<SqliteDatabase>(SqliteOptions{file_, lock_wait_}, name_, std::nullopt, std::move(other));
    }
    other.exec("BEGIN");
    // The view is that of the first read.
    SQLite::Statement(other, "SELECT 1 FROM sqlite_master").executeStep();
    return std::make_unique<SqliteDatabase>(SqliteOptions{file_, lock_wait_}, name_, std::nullopt, std::move(other));
  } catch (const SQLite::Exception& exception) {
    throw DatabaseFailure{error_from(file_, exception)};
  }
}

}  // namespace

Result<void> examine_sqlite(const std::string& file) {
  std::error_code ignored;
  if (file == in_memory || !std::filesystem::exists(file, ignored)) return {};
  try {
    SQLite::Database connection(std::filesystem::canonical(file).string(), SQLite::OPEN_READONLY);
    return check_owner(connection, file);
  } catch (const SQLite::Exception& exception) {
    return error_from(file, exception);
  } catch (const std::filesystem::filesystem_error& error) {
    return make_error(Errc::cannot_open, file + ": " + error.code().message());
  }
}

Result<std::unique_ptr<Database>> open_sqlite(const SqliteOptions& options) {
  std::optional<OwnedFile> owned;
  std::string name = options.file;
  if (options.file.empty()) return make_error(Errc::cannot_open, "no file is named");
  if (options.file != in_memory) {
    TRY_ASSIGN(auto taken, OwnedFile::take(options.file));
    owned.emplace(std::move(taken));
    // An absolute name is never taken for ":memory:" or a "file:" URI.
    name = std::filesystem::canonical(options.file).string();
  }
  try {
    if (owned) finish_sqlite_replacement(name);
    SQLite::Database connection(name, SQLite::OPEN_READWRITE, static_cast<int>(options.lock_wait.count()));
    auto database = std::make_unique<SqliteDatabase>(options, name, std::move(owned), std::move(connection));
    TRY(database->prepare());
    return std::unique_ptr<Database>(std::move(database));
  } catch (const SQLite::Exception& exception) {
    return error_from(options.file, exception);
  } catch (const DatabaseFailure& failure) {
    return failure.error;
  }
}

}  // namespace orchestrator::state
