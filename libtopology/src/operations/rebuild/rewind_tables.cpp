// Compares the changed tables with information_schema.
#include "operations/rebuild/rewind_tables.hpp"

#include <boost/algorithm/string/predicate.hpp>

#include "control/rewind_statements.hpp"
#include "engine/server_queries.hpp"
#include "net/try.hpp"

namespace topology::operations {
namespace {

using ChangedTable = std::pair<const binlog::TableName, binlog::TableChanges>;

bool may_have_actions(const ChangedTable& table) {
  return table.second.has_deletes || !table.second.updated_columns.empty();
}

// Case is ignored, as lower_case_table_names may do.
bool is_named(const binlog::TableName& name, std::string_view schema, std::string_view table) {
  return boost::iequals(schema, name.schema) && boost::iequals(table, name.table);
}

// Even a parent that the tail has inserted may have had children, since orphans are possible. With hidden columns, a
// place in information_schema need not be the place in a row image.
boost::asio::awaitable<Result<bool>> may_have_acted(Server& server, mysql::Row foreign_key,
                                                    const binlog::TableChanges& changes, std::size_t shown_columns) {
  if (changes.has_deletes && foreign_key.flag("acts_on_delete")) {
    co_return true;
  }
  if (changes.updated_columns.empty() || !foreign_key.flag("acts_on_update")) {
    co_return false;
  }
  const auto question = mysql::referenced_columns_query(foreign_key);
  CO_TRY_ASSIGN(const auto columns, co_await select_rows(server, question));
  bool is_updated = columns.empty() || shown_columns != changes.column_count;
  for (std::size_t at = 0; at < columns.size(); ++at) {
    const auto place = columns.row(at).number<std::size_t>("place");
    is_updated = is_updated || !place || changes.updated_columns.contains(*place);
  }
  co_return is_updated;
}

Done check_table(Server& server, const ChangedTable& table, const mysql::ResultSet& foreign_keys) {
  const auto& name = table.first;
  const auto question = mysql::table_kind_query(name);
  CO_TRY_ASSIGN(const auto kind, co_await select_rows(server, question));
  if (name.schema == "mysql" || kind.empty() || !kind.row(0).flag("is_plain")) {
    co_return refusal("{} is not an ordinary InnoDB table", name);
  }
  const auto shown_columns = kind.row(0).number<std::size_t>("column_count").value_or(0);
  for (std::size_t at = 0; at < foreign_keys.size(); ++at) {
    const auto key = foreign_keys.row(at);
    if (!may_have_actions(table) || !is_named(name, key.text("parent_schema"), key.text("parent_table"))) {
      continue;
    }
    CO_TRY_ASSIGN(const auto has_acted, co_await may_have_acted(server, key, table.second, shown_columns));
    if (has_acted) {
      co_return refusal("the foreign key {} may have changed rows of {}.{}, which is not logged", key.text("name"),
                        key.text("child_schema"), key.text("child_table"));
    }
  }
  co_return Result<void>();
}

}  // namespace

Done leave_out_virtual_columns(Server& server, binlog::Tail& tail) {
  for (auto each = tail.tables.begin(); !tail.balance.empty() && each != tail.tables.end(); ++each) {
    const auto question = mysql::virtual_columns_query(each->first);
    CO_TRY_ASSIGN(const auto found, co_await select_rows(server, question));
    if (found.empty() || found.row(0).number<std::size_t>("column_count") != each->second.column_count) {
      continue;
    }
    std::set<std::size_t> places;
    for (std::size_t at = 0; at < found.size(); ++at) {
      places.insert(found.row(at).number<std::size_t>("place").value_or(each->second.column_count));
    }
    leave_out_of_balance(tail, each->first, places);
  }
  co_return Result<void>();
}

Done check_tables(Server& server, const binlog::Tail& tail) {
  Result<mysql::ResultSet> foreign_keys = mysql::ResultSet();
  if (std::ranges::any_of(tail.tables, may_have_actions)) {
    const auto question = mysql::foreign_key_actions_query();
    foreign_keys = co_await select_rows(server, question);
  }
  if (!foreign_keys && foreign_keys.error().code == Errc::timeout) {  // MariaDB opens every table for it
    co_return refusal("its foreign keys cannot be listed in time");
  }
  CO_TRY(foreign_keys);
  for (auto each = tail.tables.begin(); each != tail.tables.end(); ++each) {
    CO_TRY(co_await check_table(server, *each, *foreign_keys));
  }
  co_return Result<void>();
}

}  // namespace topology::operations
