// Writes and reads the certificate of a master recovery.
#pragma once

#include <string>
#include <string_view>

#include "topology/recovery/certificate.hpp"

namespace topology::recovery {

// One line for the log: the verdict, its reason, and what it does not cover.
[[nodiscard]] std::string certificate_text(const Certificate& certificate);

// For supervisor::Recovery::certificate, and as it stands for the key Certificate of the HTTP interface. Times are in
// UTC.
[[nodiscard]] std::string certificate_json(const Certificate& certificate);
// What certificate_json() wrote, also with keys that a later version has added. Errors: Errc::parse_error.
[[nodiscard]] Result<Certificate> read_certificate(std::string_view json);

// The stored text as it must be shown at that time: see certificate_at(). Text that cannot be read is left as it is.
[[nodiscard]] std::string certificate_json_at(const std::string& stored, SystemTime now);

// Why each replica was or was not chosen, for the same record.
[[nodiscard]] std::string verdicts_json(const std::vector<InstanceVerdict>& verdicts);

}  // namespace topology::recovery
