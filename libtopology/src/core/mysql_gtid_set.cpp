// Set algebra on MySQL GTID sets: one merge over the sources of both sides, then over their intervals.
#include "topology/mysql_gtid_set.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

#include "core/gtid_intervals.hpp"
#include "core/mysql_gtid_contents.hpp"

namespace topology {
namespace {

// Looks sources up in ascending order. That takes constant time as long as both sets have the same ones.
class SourceCursor {
 public:
  explicit SourceCursor(const MysqlGtidSet& set) : sources_(set.sources()), next_(sources_.begin()) {}

  // Empty if the set lacks the source.
  const MysqlGtidSet::Intervals& intervals_of(const GtidSource& source) {
    static const MysqlGtidSet::Intervals none;
    const auto found = next_ != sources_.end() && next_->first == source ? next_ : sources_.find(source);
    if (found == sources_.end()) {
      return none;
    }
    next_ = std::next(found);
    return found->second;
  }

 private:
  const MysqlGtidSet::Sources& sources_;
  MysqlGtidSet::Sources::const_iterator next_;
};

}  // namespace

MysqlGtidSet::MysqlGtidSet(Sources sources)
    : contents_(sources.empty() ? nullptr : std::make_shared<Contents>(std::move(sources))) {}

const MysqlGtidSet::Sources& MysqlGtidSet::sources() const noexcept {
  static const Sources none;
  return empty() ? none : contents_->sources;
}

bool operator==(const MysqlGtidSet& left, const MysqlGtidSet& right) {
  return left.contents_ == right.contents_ || left.sources() == right.sources();
}

std::uint64_t MysqlGtidSet::count() const noexcept {
  std::uint64_t total = 0;
  for (const auto& [source, intervals] : sources()) {
    const auto more = gtid_intervals::count(intervals);
    if (more > std::numeric_limits<std::uint64_t>::max() - total) {
      return std::numeric_limits<std::uint64_t>::max();
    }
    total += more;
  }
  return total;
}

bool MysqlGtidSet::contains(const MysqlGtidSet& other) const {
  SourceCursor own(*this);
  return contents_ == other.contents_ || std::ranges::all_of(other.sources(), [&own](const auto& wanted) {
           const auto& intervals = own.intervals_of(wanted.first);
           return intervals == wanted.second || gtid_intervals::contains(intervals, wanted.second);
         });
}

bool MysqlGtidSet::contains(const GtidSource& source, std::uint64_t sequence) const {
  const auto found = sources().find(source);
  return found != sources().end() && gtid_intervals::contains(found->second, sequence);
}

bool MysqlGtidSet::intersects(const MysqlGtidSet& other) const {
  return std::any_of(other.sources().begin(), other.sources().end(), [this](const auto& wanted) {
    const auto found = sources().find(wanted.first);
    return found != sources().end() && gtid_intervals::intersects(found->second, wanted.second);
  });
}

MysqlGtidSet MysqlGtidSet::united(const MysqlGtidSet& other) const {
  if (contains(other)) {
    return *this;
  }
  if (other.contains(*this)) {
    return other;
  }
  auto result = sources();
  for (const auto& [source, intervals] : other.sources()) {
    const auto [place, is_new] = result.try_emplace(source, intervals);
    if (!is_new) {
      place->second = gtid_intervals::unite(place->second, intervals);
    }
  }
  return MysqlGtidSet(std::move(result));
}

MysqlGtidSet MysqlGtidSet::subtracted(const MysqlGtidSet& other) const {
  if (other.empty() || contents_ == other.contents_) {
    return other.empty() ? *this : MysqlGtidSet();
  }
  Sources result;
  SourceCursor others(other);
  for (const auto& [source, intervals] : sources()) {
    const auto& removed = others.intervals_of(source);
    if (auto rest = intervals == removed ? Intervals() : gtid_intervals::subtract(intervals, removed); !rest.empty()) {
      result.emplace_hint(result.end(), source, std::move(rest));
    }
  }
  return MysqlGtidSet(std::move(result));
}

MysqlGtidSet MysqlGtidSet::intersected(const MysqlGtidSet& other) const {
  if (other.contains(*this)) {
    return *this;
  }
  Sources result;
  SourceCursor others(other);
  for (const auto& [source, intervals] : sources()) {
    if (auto common = gtid_intervals::intersect(intervals, others.intervals_of(source)); !common.empty()) {
      result.emplace_hint(result.end(), source, std::move(common));
    }
  }
  return MysqlGtidSet(std::move(result));
}

MysqlGtidSet MysqlGtidSet::without_uuids(std::span<const std::string> uuids) const {
  Sources result;
  for (const auto& entry : sources()) {
    if (std::find(uuids.begin(), uuids.end(), entry.first.uuid) == uuids.end()) {
      result.emplace_hint(result.end(), entry);
    }
  }
  return MysqlGtidSet(std::move(result));
}

void MysqlGtidSet::add(const GtidSource& source, GtidInterval interval) {
  if (interval.first <= interval.last) {
    auto changed = contents_.use_count() == 1 ? std::move(contents_->sources) : Sources(sources());
    gtid_intervals::add(changed[source], interval);
    *this = MysqlGtidSet(std::move(changed));
  }
}

}  // namespace topology
