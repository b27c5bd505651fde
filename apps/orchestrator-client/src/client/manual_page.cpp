// Escapes texts for troff.
#include "client/manual_page.hpp"

#include <cctype>

namespace orchestrator {
namespace {

// What troff would print as a typographic sign, or take for a request at the beginning of a line. Source:
// groff_char(7).
std::string escaped(std::string_view text) {
  std::string result;
  bool begins_line = true;
  for (const char letter : text) {
    if (begins_line && (letter == '.' || letter == '\'')) result += "\\&";
    begins_line = letter == '\n';
    switch (letter) {
      case '\\':
        result += "\\e";
        break;
      case '-':
        result += "\\-";
        break;
      case '\'':
        result += "\\(aq";
        break;
      case '`':
        result += "\\(ga";
        break;
      case '^':
        result += "\\(ha";
        break;
      case '~':
        result += "\\(ti";
        break;
      default:
        result += letter;
    }
  }
  return result;
}

std::string capitals(std::string_view text) {
  std::string result(text);
  for (char& letter : result) letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  return result;
}

}  // namespace

ManualPage::ManualPage(const Title& title) {
  source_ = ".TH " + escaped(capitals(title.name)) + " " + std::to_string(title.section) + " \"\" \"orchestrator " +
            escaped(title.version) + "\"\n";
  section("Name");
  source_ += escaped(title.name) + " \\- " + escaped(title.summary) + "\n";
}

void ManualPage::section(std::string_view heading) {
  source_ += ".SH " + escaped(capitals(heading)) + "\n";
}

void ManualPage::paragraph(std::string_view text) {
  source_ += ".PP\n" + escaped(text) + "\n";
}

void ManualPage::entry(std::string_view term, std::string_view text) {
  source_ += ".TP\n\\fB" + escaped(term) + "\\fR\n" + escaped(text) + "\n";
}

void ManualPage::example(std::string_view lines) {
  source_ += ".PP\n.EX\n" + escaped(lines) + "\n.EE\n";
}

}  // namespace orchestrator
