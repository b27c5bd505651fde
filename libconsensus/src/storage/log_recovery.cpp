// Recovers stored logs.
#include "storage/log_recovery.hpp"

#include <algorithm>
#include <limits>
#include <memory>
#include <random>
#include <utility>

#include "net/try.hpp"

namespace consensus {
namespace {

std::uint64_t random_number() {
  std::random_device device;
  const std::uint64_t high = device();
  return std::max<std::uint64_t>(high << 32U | device(), 1);
}

enum class Repair {
  of_end,         // records after the last good one go
  of_file,        // its structure is not sound: the good records move to a new database
  of_everything,  // not even those can be read again
};

class Recovery {
 public:
  Recovery(SqliteLogFile& file, const SqliteLogOptions& options) : file_(file), options_(options) {}

  Result<RecoveredLog> run() {
    TRY(identify());
    TRY(judge_wal());
    TRY(find_reached());
    TRY(scan());
    TRY(check_structure());
    if (repair_ == Repair::of_file || !recovered_.damage.empty()) TRY(heal());
    if (recovered_.damage.empty() && recovered_.log.marked) {
      recovered_.damage = "found when it was opened at an earlier time";
    }
    return std::move(recovered_);
  }

 private:
  Result<void> identify();
  Result<void> make_blank();
  Result<void> judge_wal();
  Result<void> find_reached();
  Result<void> scan();
  Result<void> check_structure();
  Result<void> heal();
  Result<void> repair(Repair repair);
  std::string mark_of_damage(std::uint64_t number);
  Result<void> cut_off(std::uint64_t last_good, const LogRows& rows);

  // The first reason is the one to tell.
  void damaged(std::string what) {
    if (recovered_.damage.empty()) recovered_.damage = std::move(what);
  }

  SqliteLogFile& file_;
  const SqliteLogOptions& options_;
  RecoveredLog recovered_;
  Repair repair_ = Repair::of_end;
};

Result<void> Recovery::identify() {
  const Result<std::optional<std::string>> row = file_.anchor(AnchorRow::incarnation);
  if (!row) return row.error();
  if (!*row) return make_blank();
  const Result<std::uint64_t> value = decode_number("incarnation", **row);
  if (!value) return make_error(Errc::corrupt, options_.file.string() + ": the store's identity is not readable");
  recovered_.incarnation = {*value};
  return {};
}

// A file whose making was cut off has tables without rows.
Result<void> Recovery::make_blank() {
  TRY_ASSIGN(const auto first, file_.first_record());
  TRY_ASSIGN(const auto beginning, file_.anchor(AnchorRow::beginning));
  if (first != 0 || beginning) {
    return make_error(Errc::corrupt, options_.file.string() + ": the store's identity is missing");
  }
  recovered_.incarnation = options_.incarnation.value_or(Incarnation{random_number()});
  return file_.transact([this]() -> Result<void> {
    const std::uint64_t incarnation = recovered_.incarnation.value;
    Result<void> put = file_.put(AnchorRow::incarnation, encode_number("incarnation", incarnation));
    if (put) put = file_.put(AnchorRow::beginning, encode(LogAnchor{}));
    if (put) put = file_.put(AnchorRow::reached, encode_number("reached", 0));
    return put;
  });
}

Result<void> Recovery::judge_wal() {
  const WalAudit& audit = file_.audit();
  const bool is_bad = audit.condition == WalCondition::damaged ||
                      (audit.condition == WalCondition::torn && options_.torn_tail == TornTail::is_damage);
  if (is_bad) damaged(audit.detail);
  TRY_ASSIGN(const auto is_lost, file_.has_lost_wal());
  if (is_lost) damaged("write-ahead log: it was removed");
  return {};
}

Result<void> Recovery::find_reached() {
  TRY_ASSIGN(const auto row, file_.anchor(AnchorRow::reached));
  const Result<std::uint64_t> value = decode_number("reached", row.value_or(""));
  if (!value) damaged("the mark of the last checkpoint is spoiled");
  recovered_.reached = value ? *value : 0;
  return {};
}

Result<void> Recovery::scan() {
  TRY_ASSIGN(const auto row, file_.anchor(AnchorRow::beginning));
  const Result<LogAnchor> anchor = decode_anchor(row.value_or(""));
  // Without its beginning nothing of the log is of use but the latest term and vote.
  LogScan scan(anchor ? *anchor : LogAnchor{.base = {}, .configuration = {}, .first_record = 1});
  if (!anchor) scan.give_up("the beginning of the log is spoiled");
  Result<void> read =
      file_.each_record(anchor ? anchor->first_record : 0, [&scan](std::uint64_t number, std::string bytes) {
        scan.add(number, std::make_shared<const std::string>(std::move(bytes)));
      });
  if (!read && read.error().code != Errc::corrupt) return read;
  if (!read) scan.give_up(read.error().context);
  recovered_.log = scan.finish(recovered_.reached);
  if (recovered_.log.damage.empty()) return {};
  damaged(recovered_.log.damage);
  repair_ = Repair::of_file;
  return {};
}

// Reading all in order uses neither what leads to a single record nor the list of free pages, which the next write
// will. When they are spoiled and the log is whole, nothing is lost.
Result<void> Recovery::check_structure() {
  TRY_ASSIGN(const auto problem, file_.problem());
  if (!problem.empty()) repair_ = Repair::of_file;
  return {};
}

Result<void> Recovery::heal() {
  Result<void> done = repair(repair_);
  if (!done && done.error().code == Errc::corrupt) done = repair(Repair::of_file);
  if (!done && done.error().code == Errc::corrupt) done = repair(Repair::of_everything);
  return done;
}

Result<void> Recovery::repair(Repair repair) {
  ScannedLog& log = recovered_.log;
  const LogAnchor anchor = log.index.anchor();
  if (repair == Repair::of_everything) {
    damaged("the log's records cannot be read again");
    log.last_record = anchor.first_record - 1;
    log.commit = anchor.base.index;
    log.index = LogIndex(anchor);
  }
  const std::uint64_t last_good = log.last_record;
  LogRows rows;
  if (!recovered_.damage.empty()) rows.records.emplace_back(last_good + 1, mark_of_damage(last_good + 1));
  const std::uint64_t last = last_good + rows.records.size();
  rows.anchors = {{AnchorRow::incarnation, encode_number("incarnation", recovered_.incarnation.value)},
                  {AnchorRow::beginning, encode(anchor)},
                  {AnchorRow::reached, encode_number("reached", last)}};
  Result<void> done =
      repair == Repair::of_end ? cut_off(last_good, rows) : file_.rebuild(anchor.first_record, last_good, rows);
  if (!done) return done;
  log.last_record = last;
  recovered_.reached = last;
  return done;
}

// The record that keeps the damage in mind.
std::string Recovery::mark_of_damage(std::uint64_t number) {
  ScannedLog& log = recovered_.log;
  log.marked = true;
  const Term last_term = log.index.last().term;
  if (last_term > log.hard_state.term) log.hard_state = {last_term, std::nullopt};
  const LogRecord mark{
      .hard_state = log.hard_state, .commit = log.commit, .damaged = true, .before = log.index.last(), .entries = {}};
  return encode(number, mark, nullptr, 0);
}

Result<void> Recovery::cut_off(std::uint64_t last_good, const LogRows& rows) {
  return file_.transact([&]() -> Result<void> {
    TRY(file_.remove(last_good + 1, std::numeric_limits<std::int64_t>::max()));
    for (const auto& [number, body] : rows.records) {
      TRY(file_.insert(number, body));
    }
    for (const auto& [row, body] : rows.anchors) {
      TRY(file_.put(row, body));
    }
    return Result<void>();
  });
}

}  // namespace

Result<RecoveredLog> recover_log(SqliteLogFile& file, const SqliteLogOptions& options) {
  return Recovery(file, options).run();
}

}  // namespace consensus
