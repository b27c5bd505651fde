// Transactions, statements and views on a MySQL or MariaDB server.
#include "state/mysql/mysql_database.hpp"

#include <fmt/format.h>

#include <charconv>

#include "state/mysql/mysql_connection.hpp"
#include "state/mysql/mysql_lease.hpp"
#include "state/mysql/mysql_schema.hpp"
#include "state/staged_tables.hpp"

namespace orchestrator::state {
namespace {

// Statements that wait are sent when there are so many bytes of them.
constexpr std::size_t most_pending = 1U << 20U;
// Servers with less (4 MiB by default up to MySQL 5.7) may not take the longest rows.
constexpr std::size_t enough_for_every_row = 16U << 20U;
constexpr int rows_in_a_page = 500;

std::string hint_for_packets() {
  return "run there SET GLOBAL max_allowed_packet = 67108864, and put it into its configuration";
}

std::vector<Value> row_of(const topology::mysql::ResultSet& rows, std::size_t index, std::span<const ValueType> types) {
  const auto row = rows.row(index);
  std::vector<Value> values;
  values.reserve(types.size());
  for (std::size_t i = 0; i < types.size(); ++i) {
    const auto text = row.text(i);
    if (types[i] == ValueType::number) {
      std::int64_t number = 0;
      std::from_chars(text.data(), text.data() + text.size(), number);
      values.emplace_back(number);
    } else {
      values.emplace_back(std::string(text));
    }
  }
  return values;
}

// A result that has come as a whole.
class MysqlRows final : public Rows {
 public:
  MysqlRows(topology::mysql::ResultSet rows, std::span<const ValueType> types)
      : rows_(std::move(rows)), types_(types.begin(), types.end()) {}
  std::optional<std::vector<Value>> next() override {
    if (next_ == rows_.size()) return std::nullopt;
    return row_of(rows_, next_++, types_);
  }

 private:
  topology::mysql::ResultSet rows_;
  std::vector<ValueType> types_;
  std::size_t next_ = 0;
};

// A table page by page, each beginning after the last key of the one before.
class MysqlScan final : public Rows {
 public:
  MysqlScan(Database& database, const LayoutText& table) : database_(database), table_(table) {
    for (std::size_t i = 0; i < table.fields.size(); ++i) {
      if (table.fields[i].in_key()) key_.push_back(i);
    }
    read_page("");
  }
  std::optional<std::vector<Value>> next() override {
    auto row = page_->next();
    if (!row && rows_ == rows_in_a_page) {
      read_page(after_last());
      row = page_->next();
    }
    if (row) {
      ++rows_;
      last_ = *row;
    }
    return row;
  }

 private:
  void read_page(const std::string& condition) {
    page_ = database_.select(fmt::format("{} {} ORDER BY {} LIMIT {}", select_text(table_), condition,
                                         key_columns_text(table_), rows_in_a_page),
                             parameters_, types_of(table_));
    rows_ = 0;
  }
  // Servers know how to look for this, other than for a comparison of tuples.
  std::string after_last() {
    std::string condition;
    parameters_.clear();
    for (std::size_t depth = 0; depth < key_.size(); ++depth) {
      condition += depth == 0 ? "WHERE (" : " OR (";
      for (std::size_t i = 0; i <= depth; ++i) {
        condition +=
            fmt::format("{}`{}` {} ?", i == 0 ? "" : " AND ", table_.fields[key_[i]].name, i == depth ? ">" : "=");
        parameters_.push_back(last_[key_[i]]);
      }
      condition += ")";
    }
    return condition;
  }

  Database& database_;
  const LayoutText& table_;
  std::vector<std::size_t> key_;
  std::unique_ptr<Rows> page_;
  int rows_ = 0;  // of the page that were read
  std::vector<Value> last_;
  std::vector<Value> parameters_;
};

class MysqlDatabase final : public Database {
 public:
  explicit MysqlDatabase(MysqlOptions options) : options_(std::move(options)) {}

  Dialect dialect() const override { return Dialect::mysql; }
  void begin() override;
  void commit() override;
  void roll_back() noexcept override;
  void run(const std::string& text, std::span<const Value> values) override;
  std::unique_ptr<Rows> select(const std::string& text, std::span<const Value> values,
                               std::span<const ValueType> types) override;
  std::unique_ptr<Rows> scan(const LayoutText& table) override { return std::make_unique<MysqlScan>(*this, table); }
  std::unique_ptr<Replacement> replacement() override { return std::make_unique<StagedTables>(*this); }
  std::unique_ptr<Database> view() override;

  void deploy();
  void set_aside(std::string_view prefix);

 private:
  void connect();
  void use(std::unique_ptr<MysqlConnection> connection);
  topology::mysql::ResultSet begin_writing(std::string_view query);
  // Sends the statements of begin() in the same round trip as the query, which may be empty, and returns its result.
  topology::mysql::ResultSet begin_with(std::string_view query);
  // Sends what waits, and these statements after it; the last result.
  topology::mysql::ResultSet send(std::string_view statements);

  MysqlOptions options_;
  std::unique_ptr<MysqlConnection> connection_;
  std::size_t longest_text_ = 0;  // that the server takes in one piece
  std::unique_ptr<MysqlLease> lease_;
  std::string pending_;
  bool in_transaction_ = false;
  bool is_begin_pending_ = false;
  bool is_view_ = false;
};

void MysqlDatabase::use(std::unique_ptr<MysqlConnection> connection) {
  longest_text_ = static_cast<std::size_t>(connection->number("SELECT @@max_allowed_packet"));
  connection_ = std::move(connection);
}

void MysqlDatabase::connect() {
  // A view that was lost cannot be had again.
  if (is_view_) throw DatabaseFailure{make_error(Errc::unreachable, "the view of a snapshot was lost")};
  auto connection = std::make_unique<MysqlConnection>(options_);
  use_mysql_database(*connection, options_.database);
  use(std::move(connection));
}

// Only the owner changes tables.
void MysqlDatabase::deploy() {
  use(std::make_unique<MysqlConnection>(options_));
  prepare_mysql(*connection_, options_.database);
  lease_ = MysqlLease::take(options_, *connection_);
  upgrade_mysql(*connection_, options_.database);
  if (longest_text_ >= enough_for_every_row) return;
  options_.on_warning(
      fmt::format("{} takes statements of up to {} KiB, and the longest rows of the state need more: {}",
                  options_.connect.server.to_string(), longest_text_ >> 10U, hint_for_packets()));
}

void MysqlDatabase::set_aside(std::string_view prefix) {
  connect();
  make_owner_table(*connection_);
  lease_ = MysqlLease::take(options_, *connection_);
  rename_state_tables(*connection_, options_.database, prefix);
}

topology::mysql::ResultSet MysqlDatabase::send(std::string_view statements) {
  std::string text = std::move(pending_);
  pending_.clear();
  text += statements;
  if (text.size() >= longest_text_) {
    connection_.reset();  // the next one may take more
    throw DatabaseFailure{make_error(
        Errc::statement_too_long,
        fmt::format("{}: {} bytes: {}", options_.connect.server.to_string(), text.size(), hint_for_packets()))};
  }
  return connection_->execute(std::move(text));
}

topology::mysql::ResultSet MysqlDatabase::begin_writing(std::string_view query) {
  auto begun = connection_->query(lease_->begin_text().append(query));
  if (!begun.failure) return std::move(begun.results.back());
  lease_->refused(begun.failure->number);
  if (!options_.lease_status->is_lost()) throw connection_->failure_of(*begun.failure);
  throw DatabaseFailure{make_error(
      Errc::taken_over, fmt::format("{}: database {}", options_.connect.server.to_string(), options_.database))};
}

topology::mysql::ResultSet MysqlDatabase::begin_with(std::string_view query) {
  is_begin_pending_ = false;
  if (connection_ && connection_->is_alive()) {
    try {
      return begin_writing(query);
    } catch (const DatabaseFailure& failure) {
      if (failure.error.code != make_error_code(Errc::unreachable)) throw;
    }
  }
  connect();
  return begin_writing(query);
}

void MysqlDatabase::begin() {
  pending_.clear();
  in_transaction_ = is_begin_pending_ = true;
}

void MysqlDatabase::commit() {
  if (is_begin_pending_) begin_with("");
  in_transaction_ = false;
  send("COMMIT");
  lease_->committed();
}

void MysqlDatabase::roll_back() noexcept {
  pending_.clear();
  in_transaction_ = is_begin_pending_ = false;
  if (!connection_ || !connection_->is_alive()) return;
  try {
    send("ROLLBACK");
  } catch (const DatabaseFailure&) {
    // The server rolls back what a lost connection had begun.
    connection_.reset();
  }
}

void MysqlDatabase::run(const std::string& text, std::span<const Value> values) {
  if (is_begin_pending_) begin_with("");
  auto statement = mysql_text(text, values);
  if (!pending_.empty() && pending_.size() + statement.size() >= longest_text_ / 2) send("DO 0");
  pending_ += statement;
  pending_ += ";\n";
  if (pending_.size() >= most_pending) send("DO 0");
}

std::unique_ptr<Rows> MysqlDatabase::select(const std::string& text, std::span<const Value> values,
                                            std::span<const ValueType> types) {
  const auto statement = mysql_text(text, values);
  if (is_begin_pending_) return std::make_unique<MysqlRows>(begin_with(statement), types);
  if (connection_ && connection_->is_alive()) {
    try {
      return std::make_unique<MysqlRows>(send(statement), types);
    } catch (const DatabaseFailure& failure) {
      if (in_transaction_ || failure.error.code != make_error_code(Errc::unreachable)) throw;
    }
  } else if (in_transaction_) {
    throw DatabaseFailure{make_error(Errc::unreachable, options_.connect.server.to_string())};
  }
  connect();
  return std::make_unique<MysqlRows>(send(statement), types);
}

std::unique_ptr<Database> MysqlDatabase::view() {
  auto view = std::make_unique<MysqlDatabase>(options_);
  view->use(std::make_unique<MysqlConnection>(view->options_));
  use_mysql_database(*view->connection_, options_.database);
  view->is_view_ = true;
  view->in_transaction_ = true;
  view->connection_->execute("START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY");
  return view;
}

}  // namespace

Result<std::unique_ptr<Database>> open_mysql(const MysqlOptions& options) {
  try {
    auto database = std::make_unique<MysqlDatabase>(options);
    database->deploy();
    return std::unique_ptr<Database>(std::move(database));
  } catch (const DatabaseFailure& failure) {
    return failure.error;
  }
}

Result<void> set_mysql_state_aside(const MysqlOptions& options, std::string_view prefix) {
  try {
    MysqlDatabase(options).set_aside(prefix);
    return {};
  } catch (const DatabaseFailure& failure) {
    return failure.error;
  }
}

}  // namespace orchestrator::state
