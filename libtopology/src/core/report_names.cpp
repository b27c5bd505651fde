// The names of steps, ends and verdicts. A program that only reads reports needs no other component.
#include <algorithm>
#include <array>

#include "topology/operations/request.hpp"
#include "topology/recovery/certificate.hpp"
#include "topology/recovery/report.hpp"

namespace topology::recovery {
namespace {

constexpr std::array<std::string_view, 3> verdict_names{"LOSSLESS", "BOUNDED", "UNKNOWN"};

}  // namespace

std::string_view to_string(Step step) noexcept {
  return enum_name(step);
}

std::optional<Step> parse_step(std::string_view text) noexcept {
  return parse_enum<Step>(text);
}

std::string_view to_string(RecoveryEnd end) noexcept {
  return enum_name(end);
}

std::string_view to_string(CertificateVerdict verdict) noexcept {
  return verdict_names.at(static_cast<std::size_t>(verdict));
}

std::optional<CertificateVerdict> parse_certificate_verdict(std::string_view text) noexcept {
  const auto* const found = std::find(verdict_names.begin(), verdict_names.end(), text);
  return found == verdict_names.end() ? std::nullopt
                                      : std::optional(static_cast<CertificateVerdict>(found - verdict_names.begin()));
}

}  // namespace topology::recovery

namespace topology::operations {

std::string_view to_string(End end) noexcept {
  return enum_name(end);
}

std::string_view to_string(RefusalKind kind) noexcept {
  return enum_name(kind);
}

std::string_view to_string(RebuildMethod method) noexcept {
  return enum_name(method);
}

}  // namespace topology::operations
