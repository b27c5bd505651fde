// Keeps the generated parts of a page of docs/reference equal to the tables in the code.
#pragma once

#include <cstdlib>
#include <fstream>
#include <map>
#include <sstream>
#include <string>

#include "catch.hpp"

// Each part stands between the lines "<!-- ./dev docs: NAME -->" and "<!-- end -->". With ORCHESTRATOR_WRITE_DOCS in
// the environment, the page is written instead of compared.
inline void check_generated_parts(const std::string& name, const std::map<std::string, std::string>& parts) {
  const auto path = std::string(REFERENCE_FOLDER) + "/" + name;
  std::ostringstream written;
  written << std::ifstream(path).rdbuf();
  auto page = written.str();
  for (const auto& [part, text] : parts) {
    CAPTURE(name, part);
    const auto marker = "<!-- ./dev docs: " + part + " -->\n";
    const auto found = page.find(marker);
    REQUIRE(found != std::string::npos);
    const auto begin = found + marker.size();
    const auto end = page.find("<!-- end -->", begin);
    REQUIRE(end != std::string::npos);
    page.replace(begin, end - begin, "\n" + text + "\n");
  }
  if (std::getenv("ORCHESTRATOR_WRITE_DOCS") != nullptr) {
    std::ofstream(path) << page;
  } else if (written.str() != page) {
    FAIL(name << " differs from the tables in the code; run ./dev docs");
  }
}
