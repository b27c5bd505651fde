// An object that only the master has may be newer than the backup. The master's binary logs tell that.
#include "setup/contents.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <array>

#include "net/try.hpp"

namespace orchestrator::setup {
namespace {

struct Object {
  std::string kind;
  std::string owner;  // the schema, or the host of an account
  std::string name;

  [[nodiscard]] bool is_account() const { return kind == "account"; }
  friend auto operator<=>(const Object&, const Object&) = default;
};

// The installation creates accounts for the host's own name, and for the server's internal use.
constexpr auto object_queries = std::to_array<std::string_view>({
    "SELECT 'table', TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES WHERE TABLE_TYPE <> 'TEMPORARY'",
    "SELECT 'routine', ROUTINE_SCHEMA, ROUTINE_NAME FROM information_schema.ROUTINES",
    "SELECT 'trigger', TRIGGER_SCHEMA, TRIGGER_NAME FROM information_schema.TRIGGERS",
    "SELECT 'event', EVENT_SCHEMA, EVENT_NAME FROM information_schema.EVENTS",
    "SELECT 'account', Host, User FROM mysql.user WHERE User NOT IN ('', 'PUBLIC', 'mariadb.sys', 'mysql.sys', "
    "'mysql.session', 'mysql.infoschema') AND NOT (User = 'root' AND Host = @@hostname)",
});

bool is_of_installation(const Object& object) {
  constexpr auto schemas =
      std::to_array<std::string_view>({"mysql", "sys", "information_schema", "performance_schema"});
  return !object.is_account() &&
         (std::ranges::count(schemas, object.owner) > 0 || object.owner.starts_with("#mysql50#"));
}

Result<std::set<Object>> read_objects(Cluster& cluster, const InstanceKey& server) {
  std::set<Object> objects;
  for (const auto query : object_queries) {
    const auto rows = cluster.query(server, std::string(query));
    if (!rows) {
      return failure_from(rows.error(), "cannot list the tables and accounts of {}: {}", server.to_string(),
                          rows.error().message());
    }
    for (std::size_t at = 0; at < rows->size(); ++at) {
      const auto text = [row = rows->row(at)](std::size_t column) { return std::string(row.text(column)); };
      objects.insert({text(0), text(1), text(2)});
    }
  }
  std::erase_if(objects, is_of_installation);
  return objects;
}

// The name must stand where a statement creates or renames something, so that a column of that name does not count.
bool is_created_by(const Object& object, std::string_view statement) {
  const auto name = fmt::format(R"([`'"]?{}(?:[`'"]|[^\w$]|$))", re2::RE2::QuoteMeta(object.name));
  const auto in_schema = fmt::format(R"((?:[`"]?{}[`"]?\.)?{})", re2::RE2::QuoteMeta(object.owner), name);
  const auto pattern =
      object.is_account()
          ? fmt::format(
                R"((?is)\b(?:CREATE(?: OR REPLACE)?\s+(?:USER|ROLE)|RENAME\s+USER|GRANT\b.*\bTO)(?:.*[\s,])?\s*{})",
                name)
          : fmt::format(
                R"((?is)\b(?:CREATE\b[^(]*\b(?:TABLE|VIEW|SEQUENCE|PROCEDURE|FUNCTION|PACKAGE(?: BODY)?|TRIGGER|EVENT))"
                R"((?:\s+IF NOT EXISTS)?|RENAME(?:\b.*\b(?:TO|AS))?)\s*{})",
                in_schema);
  return re2::RE2::PartialMatch(re2::StringPiece(statement.data(), statement.size()),
                                re2::RE2(pattern, re2::RE2::Latin1));
}

// Reads the master's binary logs backward by file, until it has passed the position or has found all objects.
class LaterStatements {
 public:
  LaterStatements(Cluster& cluster, const topology::TransactionSet& position, std::set<Object>& missing)
      : cluster_(cluster), position_(position), missing_(missing) {}

  Result<void> remove_created_objects() {
    const auto files = cluster_.query(master_.key, "SHOW BINARY LOGS");
    Result<void> done = files ? Result<void>() : files.error();
    for (auto at = files ? files->size() : 0; done && at > 0 && !has_passed_position_ && !missing_.empty(); --at) {
      done = read_file(files->row(at - 1).text(std::size_t{0}));
    }
    return done ? done
                : failure_from(done.error(), "cannot read the binary logs of {}: {}", master_.key.to_string(),
                               done.error().message());
  }

 private:
  Result<void> read_file(std::string_view file) {
    constexpr std::size_t page = 20'000;
    for (std::uint64_t offset = 4; !missing_.empty();) {
      TRY_ASSIGN(const auto events, cluster_.query(master_.key, fmt::format("SHOW BINLOG EVENTS IN {} FROM {} LIMIT {}",
                                                                            sql_text(file), offset, page)));
      for (std::size_t at = 0; at < events.size(); ++at) {
        take(events.row(at).text("Event_type"), events.row(at).text("Info"));
      }
      const auto next = events.size() < page ? 0 : events.row(page - 1).number<std::uint64_t>("Pos").value_or(0);
      if (next <= offset) {
        break;
      }
      offset = next;
    }
    return {};
  }

  void take(std::string_view type, std::string_view text) {
    static const re2::RE2 gtid_event(R"((?:GTID |GTID_NEXT= ')([\w:-]+))");
    static const re2::RE2 creation(R"((?i)\b(?:CREATE|RENAME|GRANT)\b)", re2::RE2::Latin1);
    const re2::StringPiece info(text.data(), text.size());
    if (std::string gtid; type.starts_with("Gtid") && re2::RE2::PartialMatch(info, gtid_event, &gtid)) {
      const auto parsed = topology::TransactionSet::parse(master_.version.flavour, gtid);
      is_later_ = parsed && !position_.contains(*parsed);
      has_passed_position_ = has_passed_position_ || !is_later_;
    } else if (is_later_ && type.starts_with("Query") && re2::RE2::PartialMatch(info, creation)) {
      std::erase_if(missing_,
                    [&](const Object& each) { return text.contains(each.name) && is_created_by(each, text); });
    }
  }

  Cluster& cluster_;
  const topology::Instance& master_ = cluster_.master();
  const topology::TransactionSet& position_;
  std::set<Object>& missing_;
  bool is_later_ = false;  // the current transaction
  bool has_passed_position_ = false;
};

}  // namespace

Result<std::vector<std::string>> find_missing_objects(Cluster& cluster, const InstanceKey& server,
                                                      const topology::TransactionSet& position,
                                                      const Accounts& accounts) {
  auto missing = read_objects(cluster, cluster.master().key);
  TRY_ASSIGN(const auto present, missing ? read_objects(cluster, server) : missing);
  std::erase_if(*missing, [&](const Object& each) {
    return present.contains(each) ||
           (each.is_account() && (each.name == accounts.topology.user || each.name == accounts.replication.user));
  });
  if (const auto done =
          missing->empty() ? Result<void>() : LaterStatements(cluster, position, *missing).remove_created_objects();
      !done) {
    return done.error();
  }
  std::vector<std::string> names;
  for (const auto& each : *missing) {
    names.push_back(each.is_account() ? fmt::format("account {}@{}", sql_text(each.name), sql_text(each.owner))
                                      : fmt::format("{} {}.{}", each.kind, each.owner, each.name));
  }
  return names;
}

}  // namespace orchestrator::setup
