// Writes manual pages for man(1).
#pragma once

#include <string>
#include <string_view>

namespace orchestrator {

// Makes the source of a page part by part; all texts are plain, whatever characters they have. Source of the macros:
// man(7).
class ManualPage {
 public:
  struct Title {
    std::string_view name;
    int section = 1;
    std::string_view version;
    std::string_view summary;  // as apropos shows it
  };
  explicit ManualPage(const Title& title);

  void section(std::string_view heading);
  void paragraph(std::string_view text);
  // A term with its explanation below.
  void entry(std::string_view term, std::string_view text);
  // Lines as they are.
  void example(std::string_view lines);

  [[nodiscard]] const std::string& source() const { return source_; }

 private:
  std::string source_;
};

}  // namespace orchestrator
