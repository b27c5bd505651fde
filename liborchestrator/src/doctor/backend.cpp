// Examines the server that is to keep the state, if it is not a file.
#include <fmt/format.h>

#include "doctor/examination.hpp"
#include "state/command.hpp"
#include "state/mysql/mysql_examination.hpp"
#include "state/mysql/mysql_settings.hpp"
#include "state/sqlite/sqlite_database.hpp"
#include "state/state.hpp"

namespace orchestrator::doctor {
namespace {

const std::string subject = "backend";

Finding unusable(const state::Error& error) {
  const bool denied = error.code == state::Errc::access_denied;
  return {Grade::bad, subject, error.message(),
          denied ? "correct MySQLOrchestratorUser and MySQLOrchestratorPassword, or make the account"
                 : "start that server, or correct MySQLOrchestratorHost and MySQLOrchestratorPort"};
}

Finding privileges(const state::MysqlExamination& examination) {
  if (examination.missing_grant.empty()) {
    return {Grade::good, "backend privileges", "the account may do all that it must", ""};
  }
  return {Grade::bad, "backend privileges", "the account may not do all that it must",
          "run there: " + examination.missing_grant};
}

Finding schema_of_version(std::int64_t version) {
  const std::int64_t known = state::state_version;
  if (version > known) {
    return {
        Grade::doubtful, "backend schema",
        fmt::format("is of version {}, and this program knows them up to {}; it takes it back if the group does not "
                    "use that version yet",
                    version, known),
        "start the newer program that made it"};
  }
  const auto text = version == known ? fmt::format("is of version {}, as it must be", version)
                                     : fmt::format("is of version {}; the next start brings it to {}", version, known);
  return {Grade::good, "backend schema", text, ""};
}

Finding schema(const state::MysqlExamination& examination, const std::string& database) {
  switch (examination.contents) {
    case state::MysqlExamination::Contents::none:
      return {Grade::good, "backend schema", fmt::format("the next start makes it in database {}", database), ""};
    case state::MysqlExamination::Contents::foreign:
      return {Grade::bad, "backend schema", fmt::format("database {} has the tables of another program", database),
              "name another MySQLOrchestratorDatabase"};
    case state::MysqlExamination::Contents::ours:
      break;
  }
  if (!examination.schema_version) {
    return {Grade::doubtful, "backend schema", "its version cannot be read without the privileges", ""};
  }
  return schema_of_version(*examination.schema_version);
}

}  // namespace

void examine_backend(const Configuration& configuration, Findings& findings) {
  if (configuration.backend.kind == BackendKind::sqlite) {
    const auto examined = state::examine_sqlite(configuration.backend.sqlite_file);
    if (!examined) {
      findings.push_back({Grade::bad, subject, examined.error().message(), "name another file in SQLite3DataFile"});
    }
    return;
  }
  const auto examination = state::examine_mysql(state::mysql_options(configuration.backend));
  if (!examination) {
    findings.push_back(unusable(examination.error()));
    return;
  }
  findings.push_back({Grade::good, subject, fmt::format("{} answers", examination->server_version), ""});
  findings.push_back(privileges(*examination));
  findings.push_back(schema(*examination, configuration.backend.database));
}

}  // namespace orchestrator::doctor
