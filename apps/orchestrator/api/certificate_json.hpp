// Writes and reads the certificate of a master recovery.
#pragma once

#include <string>
#include <string_view>

#include "topology/recovery/certificate.hpp"

namespace orchestrator {

// One line for the log: the verdict, its reason, and what it does not cover.
[[nodiscard]] std::string certificate_text(const topology::recovery::Certificate& certificate);

// For state::Recovery::certificate, and as it stands for the key Certificate of the HTTP interface. Times are in UTC.
[[nodiscard]] std::string certificate_json(const topology::recovery::Certificate& certificate);
// What certificate_json() wrote, also with keys that a later version has added. Errors: Errc::parse_error.
[[nodiscard]] topology::Result<topology::recovery::Certificate> read_certificate(std::string_view json);

// The stored text as it must be shown at that time: see certificate_at(). Text that cannot be read is left as it is.
[[nodiscard]] std::string certificate_json_at(const std::string& stored, topology::SystemTime now);

}  // namespace orchestrator
