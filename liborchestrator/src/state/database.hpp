// The port to the database that keeps the state.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "state/error.hpp"
#include "state/tables.hpp"
#include "state/value.hpp"

namespace orchestrator::state {

// Thrown by everything that talks to a database; State turns it into a Result.
struct DatabaseFailure {
  Error error;
};

// What a SELECT gave, row by row. Valid until the next call to its database.
class Rows {
 public:
  virtual ~Rows() = default;
  // One value for each type that was asked for; nothing at the end.
  [[nodiscard]] virtual std::optional<std::vector<Value>> next() = 0;
};

// A row of a table of the present version; one cell for each field.
struct StagedRow {
  const LayoutText* table = nullptr;
  std::span<const Cell> cells;
};

// Rows that are put aside until they take the place of all that a database has. Dropped before that, they leave it as
// it was, and so does a crash. Both calls may be repeated after a failure. The database outlives this, and may be used
// meanwhile.
class Replacement {
 public:
  Replacement() = default;
  Replacement(const Replacement&) = delete;
  Replacement& operator=(const Replacement&) = delete;
  virtual ~Replacement() = default;

  // All of these or, if it fails, none.
  virtual void put(std::span<const StagedRow> rows) = 0;
  // All at once; the index is what the database then says that it has applied.
  virtual void take_place(std::uint64_t index) = 0;
};

// One connection with the present schema. Confined to one thread at a time; every call may block. A failure in a
// transaction leaves it to be rolled back, after which the object is usable again; a connection that was lost is made
// anew by the next begin() or select().
class Database {
 public:
  Database() = default;
  Database(const Database&) = delete;
  Database& operator=(const Database&) = delete;
  virtual ~Database() = default;

  [[nodiscard]] virtual Dialect dialect() const = 0;
  // Its failure may show only in the next call.
  virtual void begin() = 0;
  // When it fails the transaction may have been committed all the same.
  virtual void commit() = 0;
  // Ends a transaction, if one is open, without its changes.
  virtual void roll_back() noexcept = 0;
  // A statement that gives no rows; `?` stand for the values. Its failure may show only in the next select or commit.
  virtual void run(const std::string& text, std::span<const Value> values) = 0;
  [[nodiscard]] virtual std::unique_ptr<Rows> select(const std::string& text, std::span<const Value> values,
                                                     std::span<const ValueType> types) = 0;
  // All rows of a table in the order of its key, one value for each field; for tables of any size.
  [[nodiscard]] virtual std::unique_ptr<Rows> scan(const LayoutText& table) = 0;

  // Forgets what was put aside before. Not within a transaction.
  [[nodiscard]] virtual std::unique_ptr<Replacement> replacement() = 0;

  // Another connection, which sees the database as it is now whatever is changed later.
  [[nodiscard]] virtual std::unique_ptr<Database> view() = 0;
};

// Calls the action between begin() and commit(); when one of them throws, nothing has changed.
template <class Action>
void in_transaction(Database& database, Action action) {
  database.begin();
  try {
    action();
    database.commit();
  } catch (const DatabaseFailure&) {
    database.roll_back();
    throw;
  }
}

}  // namespace orchestrator::state
