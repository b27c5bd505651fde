// Times as the legacy interface writes them.
#include <chrono>
#include <cstdio>

#include "topology/text.hpp"

namespace topology {
namespace {

using std::chrono::days;
using std::chrono::hh_mm_ss;
using std::chrono::nanoseconds;
using std::chrono::year_month_day;

struct DateAndTime {
  year_month_day date;
  hh_mm_ss<nanoseconds> time;
};

DateAndTime date_and_time(SystemTime time) {
  const auto day = std::chrono::floor<days>(time);
  return {year_month_day(day), hh_mm_ss<nanoseconds>(std::chrono::duration_cast<nanoseconds>(time - day))};
}

std::string print(const DateAndTime& parts, const char* format) {
  char text[40];
  const int size = std::snprintf(
      text, sizeof text, format, static_cast<int>(parts.date.year()), static_cast<unsigned>(parts.date.month()),
      static_cast<unsigned>(parts.date.day()), static_cast<int>(parts.time.hours().count()),
      static_cast<int>(parts.time.minutes().count()), static_cast<int>(parts.time.seconds().count()));
  return {text, static_cast<std::size_t>(size)};
}

}  // namespace

std::string timestamp(SystemTime time) {
  return time == SystemTime{} ? std::string() : print(date_and_time(time), "%04d-%02u-%02u %02d:%02d:%02d");
}

std::string rfc3339(SystemTime time) {
  if (time == SystemTime{}) {
    return "0001-01-01T00:00:00Z";
  }
  const auto parts = date_and_time(time);
  auto text = print(parts, "%04d-%02u-%02uT%02d:%02d:%02d");
  if (const auto rest = parts.time.subseconds().count(); rest != 0) {
    auto digits = std::to_string(1'000'000'000 + rest).substr(1);
    digits.erase(digits.find_last_not_of('0') + 1);
    text += "." + digits;
  }
  return text + "Z";
}

}  // namespace topology
