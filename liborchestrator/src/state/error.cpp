// Texts and classes of the state's error codes.
#include "state/error.hpp"

#include <array>

namespace orchestrator::state {

const std::error_category& error_category() noexcept {
  static constexpr auto messages = std::to_array<std::string_view>({
      "the command cannot be applied",
      "the file cannot be opened",
      "another orchestrator is using it",
      "another process has locked it",
      "it is read-only",
      "the disk is full",
      "reading or writing failed",
      "it is damaged or not a database",
      "it belongs to another program",
      "too much is waiting for the state",
      "the state is shutting down",
      "the state does not allow it",
      "not every member of the group has a program that knows it",
      "the database server cannot be reached",
      "the database server does not allow it",
      "tables are missing",
      "the database has lost what it had committed",
      "this program is older than its group",
      "another orchestrator has taken it over",
      "the database server takes no statements of that length",
  });
  static_assert(messages.size() == static_cast<std::size_t>(Errc::statement_too_long));
  static const NamedErrorCategory category("state", messages);
  return category;
}

std::error_code make_error_code(Errc code) noexcept {
  return {static_cast<int>(code), error_category()};
}

bool is_retryable(const std::error_code& code) noexcept {
  if (code.category() != error_category()) return false;
  switch (static_cast<Errc>(code.value())) {
    case Errc::locked:
    case Errc::read_only:
    case Errc::disk_full:
    case Errc::io_error:
    case Errc::overloaded:
    case Errc::unreachable:
    case Errc::access_denied:
    case Errc::statement_too_long:
      return true;
    case Errc::invalid_argument:
    case Errc::cannot_open:
    case Errc::in_use:
    case Errc::corrupt:
    case Errc::foreign:
    case Errc::stopped:
    case Errc::refused:
    case Errc::group_too_old:
    case Errc::incomplete:
    case Errc::data_lost:
    case Errc::program_too_old:
    case Errc::taken_over:
      return false;
  }
  return false;
}

}  // namespace orchestrator::state
