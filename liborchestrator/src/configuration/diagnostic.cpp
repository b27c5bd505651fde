// Formats diagnostics as text lines.
#include "orchestrator/diagnostic.hpp"

#include <algorithm>

#include "orchestrator/detail/text.hpp"

namespace orchestrator {
namespace {

const char* name_of(Severity severity) {
  switch (severity) {
    case Severity::info:
      return "info";
    case Severity::warning:
      return "warning";
    case Severity::error:
      return "error";
  }
  return "";
}

std::string line_of(const Diagnostic& diagnostic, const std::string& label) {
  std::string text;
  if (!diagnostic.file.empty()) {
    text = diagnostic.file;
    if (diagnostic.line != 0) text += ":" + std::to_string(diagnostic.line);
    if (diagnostic.line != 0 && diagnostic.column != 0) text += ":" + std::to_string(diagnostic.column);
    text += ": ";
  }
  text += label;
  if (!diagnostic.key.empty()) text += diagnostic.key + ": ";
  // Keys and values come from files; a line break or escape in one must not fake another line of output.
  return without_control_characters(text + diagnostic.message);
}

}  // namespace

std::string Diagnostic::to_string() const {
  return line_of(*this, std::string(name_of(severity)) + ": ");
}

std::string Diagnostic::to_log_message() const {
  return line_of(*this, "");
}

bool has_error(const Diagnostics& diagnostics) {
  return std::any_of(diagnostics.begin(), diagnostics.end(),
                     [](const Diagnostic& diagnostic) { return diagnostic.severity == Severity::error; });
}

std::string to_lines(const Diagnostics& diagnostics) {
  std::string text;
  for (const Severity severity : {Severity::error, Severity::warning, Severity::info}) {
    for (const Diagnostic& diagnostic : diagnostics) {
      if (diagnostic.severity == severity) text += diagnostic.to_string() + "\n";
    }
  }
  return text;
}

}  // namespace orchestrator
