// Writes tables as a stream, and reads it.
#include "state/snapshot.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "net/try.hpp"
#include "state/applier.hpp"
#include "state/downgrade.hpp"

namespace orchestrator::state {
namespace {

constexpr std::uint64_t snapshot_form = 1;
constexpr std::size_t piece_size = 256U << 10U;
// Texts are bounded, and so are rows; more is no snapshot.
constexpr std::uint64_t longest_row = 128U << 20U;
constexpr std::size_t least_completion = 1024;

Error malformed_snapshot(std::string_view what) {
  return make_error(Errc::corrupt, fmt::format("snapshot: {}", what));
}

}  // namespace

// --- Writing ----------------------------------------------------------------------------------------------------

void SnapshotReader::begin(std::string& piece) {
  RecordStore store(*view_);
  version_ = version_of(store);
  append_number(piece, snapshot_form);
  append_number(piece, static_cast<std::uint64_t>(version_));
}

void SnapshotReader::next_table(std::string& piece) {
  if (has_rows_) append_number(piece, 0);
  has_rows_ = false;
  rows_.reset();
  if (next_table_ == replicated_layouts().size()) {
    append_number(piece, 0);
    ended_ = true;
    view_.reset();
    return;
  }
  table_ = replicated_layouts()[next_table_++];
  rows_ = view_->scan(*table_);
}

void SnapshotReader::add_row(std::string& piece) {
  const auto row = rows_->next();
  if (!row) return next_table(piece);
  if (!has_rows_) append_number(piece, table_->number);
  has_rows_ = true;
  append_text(piece, encode_values(*table_, *row, version_));
}

Result<std::string> SnapshotReader::read() {
  std::string piece;
  try {
    if (version_ == 0) {
      begin(piece);
      next_table(piece);
    }
    while (!ended_ && piece.size() < piece_size) add_row(piece);
    return piece;
  } catch (const DatabaseFailure& failure) {
    return failure.error;
  }
}

// --- Reading ----------------------------------------------------------------------------------------------------

Result<void> SnapshotParser::begin(std::uint64_t number) {
  if (number == 0) {
    stage_ = Stage::ended;
    return {};
  }
  const auto& layouts = replicated_layouts();
  const auto found = std::find_if(layouts.begin(), layouts.end(), [&](const LayoutText* layout) {
    return layout->number == number && layout->since <= version_;
  });
  if (found == layouts.end()) return malformed_snapshot(fmt::format("no table {} in version {}", number, version_));
  table_ = *found;
  stage_ = Stage::row;
  return {};
}

Result<void> SnapshotParser::end_table_or_take_row(ByteReader& reader, std::uint64_t size) {
  if (size == 0) {
    stage_ = Stage::table;
    return {};
  }
  if (size > longest_row) return malformed_snapshot("a row is too long");
  const auto fields = reader.raw(size);
  if (!reader.ok()) return {};
  const auto read = cells_.read(*table_, fields, version_);
  if (!read) return malformed_snapshot(read.error().context);
  rows_.push_back({table_, {}});
  return {};
}

Result<bool> SnapshotParser::step(ByteReader& reader) {
  const auto number = reader.number();
  if (!reader.ok()) return reader.ran_out() ? Result<bool>(false) : malformed_snapshot("not a number");
  Result<void> taken;
  switch (stage_) {
    case Stage::form:
      if (number != snapshot_form) return malformed_snapshot(fmt::format("form {}", number));
      stage_ = Stage::version;
      break;
    case Stage::version:
      if (number > static_cast<std::uint64_t>(state_version)) {
        return too_old_for(static_cast<std::int64_t>(std::min<std::uint64_t>(number, 1'000'000)), "");
      }
      version_ = static_cast<int>(number);
      stage_ = Stage::table;
      break;
    case Stage::table:
      taken = begin(number);
      break;
    case Stage::row:
      taken = end_table_or_take_row(reader, number);
      break;
    case Stage::ended:
      return malformed_snapshot("goes on after its end");
  }
  if (!taken) return taken.error();
  return reader.ok();
}

// How much of the bytes was taken, as far as whole things are there.
Result<std::size_t> SnapshotParser::take_all(std::string_view bytes) {
  std::size_t done = 0;
  while (done < bytes.size()) {
    ByteReader reader(bytes.substr(done));
    TRY_ASSIGN(const auto stepped, step(reader));
    if (!stepped) break;
    done = bytes.size() - reader.left();
  }
  return done;
}

// What the last piece ended in the middle of is completed by as little as possible; the rest is not copied.
Result<std::size_t> SnapshotParser::complete_begun(std::string_view piece) {
  std::size_t used = 0;
  for (std::size_t more = least_completion; used < piece.size(); more *= 2) {
    const auto part = piece.substr(used, more);
    begun_.append(part);
    used += part.size();
    TRY_ASSIGN(const auto done, take_all(begun_));
    if (done > 0) return used - (begun_.size() - done);
  }
  std::swap(begun_, rest_);
  return used;
}

Result<std::span<const StagedRow>> SnapshotParser::take(std::string_view piece) {
  std::swap(begun_, rest_);
  rest_.clear();
  rows_.clear();
  cells_.clear();
  if (!begun_.empty()) {
    TRY_ASSIGN(const auto used, complete_begun(piece));
    piece.remove_prefix(used);
  }
  TRY_ASSIGN(const auto done, take_all(piece));
  rest_.append(piece.substr(done));
  auto cells = cells_.cells();
  for (auto& row : rows_) {
    row.cells = cells.first(row.table->fields.size());
    cells = cells.subspan(row.cells.size());
  }
  return std::span<const StagedRow>(rows_);
}

}  // namespace orchestrator::state
