// The names of steps, ends and verdicts. A program that only reads reports needs no other component.
#include <algorithm>
#include <array>

#include "topology/operations/request.hpp"
#include "topology/recovery/certificate.hpp"
#include "topology/recovery/report.hpp"

namespace topology::recovery {
namespace {

// In the order of the enumeration.
constexpr std::array<std::string_view, 17> step_names{
    "claim", "save-evidence", "detection-hooks", "pre-hooks", "fence",   "freeze",  "choose",
    "apply", "catch-up",      "look-again",      "promote",   "publish", "repoint", "forget-source",
    "thaw",  "finish",        "post-hooks"};
constexpr std::array<std::string_view, 7> end_names{"recovered",    "refused",    "outdated", "master-is-alive",
                                                    "no-successor", "unfinished", "failed"};
constexpr std::array<std::string_view, 3> verdict_names{"LOSSLESS", "BOUNDED", "UNKNOWN"};

}  // namespace

std::string_view to_string(Step step) noexcept {
  return step_names.at(static_cast<std::size_t>(step));
}

std::optional<Step> parse_step(std::string_view text) noexcept {
  const auto* const found = std::find(step_names.begin(), step_names.end(), text);
  return found == step_names.end() ? std::nullopt : std::optional(static_cast<Step>(found - step_names.begin()));
}

std::string_view to_string(RecoveryEnd end) noexcept {
  return end_names.at(static_cast<std::size_t>(end));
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
  constexpr std::array<std::string_view, 5> names{"done", "refused", "undone", "partial", "unfinished"};
  return names.at(static_cast<std::size_t>(end));
}

std::string_view to_string(RefusalKind kind) noexcept {
  constexpr std::array<std::string_view, 5> names{"none", "argument", "busy", "unsafe", "unreachable"};
  return names.at(static_cast<std::size_t>(kind));
}

std::string_view to_string(RebuildMethod method) noexcept {
  constexpr std::array<std::string_view, 3> names{"any", "rewind", "copy"};
  return names.at(static_cast<std::size_t>(method));
}

}  // namespace topology::operations
