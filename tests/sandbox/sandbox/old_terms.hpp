// Lets tests speak to MySQL 5.7 and 8.0 in the terms of MySQL 8.4.
#pragma once

#include <string>
#include <string_view>

#include "sandbox/sql.hpp"

namespace sandbox {

// A statement or a line of an option file, with SLAVE for REPLICA and so on where a server of this version
// ("5.7.20-log") needs that.
[[nodiscard]] std::string in_terms_of(std::string_view version, std::string text);

// The result with the column names of MySQL 8.4, if it comes from an older MySQL.
[[nodiscard]] ResultSet in_current_terms(std::string_view version, ResultSet result);

}  // namespace sandbox
