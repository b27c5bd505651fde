// Sources: MySQL Server and Client Error Message Reference, MariaDB Error Codes.
#include "core/error_numbers.hpp"

#include <algorithm>
#include <array>

namespace topology {
namespace {

// Numbers of the client library: CR_MIN_ERROR to CR_MAX_ERROR, and Connector/C's own.
bool is_client_error(std::uint32_t number) noexcept {
  return (number >= 2000 && number < 3000) || (number >= 5000 && number < 6000);
}

template <std::size_t Count>
bool contains(const std::array<std::uint32_t, Count>& numbers, std::uint32_t number) noexcept {
  return std::ranges::contains(numbers, number);
}

// Sent to open connections when a server shuts down, or left in the socket by one that is gone.
constexpr std::array<std::uint32_t, 4> farewells{
    1053,  // ER_SERVER_SHUTDOWN
    1927,  // ER_CONNECTION_KILLED, MariaDB
    3169,  // ER_SESSION_WAS_KILLED, MySQL
    4031,  // ER_CLIENT_INTERACTION_TIMEOUT, MySQL
};

constexpr std::array<std::uint32_t, 14> login_refusals{
    1040,  // ER_CON_COUNT_ERROR: too many connections
    1044,  // ER_DBACCESS_DENIED_ERROR
    1045,  // ER_ACCESS_DENIED_ERROR
    1129,  // ER_HOST_IS_BLOCKED
    1130,  // ER_HOST_NOT_PRIVILEGED
    1203,  // ER_TOO_MANY_USER_CONNECTIONS
    1226,  // ER_USER_LIMIT_REACHED
    1698,  // ER_ACCESS_DENIED_NO_PASSWORD_ERROR
    1820,  // ER_MUST_CHANGE_PASSWORD
    1862,  // ER_MUST_CHANGE_PASSWORD_LOGIN
    3032,  // ER_SERVER_OFFLINE_MODE
    3118,  // ER_ACCOUNT_HAS_BEEN_LOCKED, MySQL
    3159,  // ER_SECURE_TRANSPORT_REQUIRED
    4151,  // ER_ACCOUNT_HAS_BEEN_LOCKED, MariaDB
};

}  // namespace

bool proves_alive(std::uint32_t error_number) noexcept {
  return error_number != 0 && !is_client_error(error_number) && !contains(farewells, error_number);
}

bool is_connection_limit(std::uint32_t error_number) noexcept {
  constexpr std::array<std::uint32_t, 3> limits{1040, 1203, 1226};
  return contains(limits, error_number);
}

bool is_connection_failure(std::uint32_t io_errno) noexcept {
  return is_client_error(io_errno) || io_errno == 1053;
}

bool is_connection_refusal(std::uint32_t io_errno) noexcept {
  return contains(login_refusals, io_errno);
}

// ER_SOURCE_FATAL_ERROR_READING_BINLOG, which the replica status of MySQL 8 shows as 13114.
bool is_position_refusal(std::uint32_t io_errno) noexcept {
  return io_errno == 1236 || io_errno == 13114;
}

}  // namespace topology
