// Manual pages: what stands in the tables is what man shows.
#include "client/manual_page.hpp"

#include "catch.hpp"
#include "server/manual.hpp"

using namespace orchestrator;

TEST_CASE("Texts stay texts in a manual page") {
  ManualPage page({.name = "a-b", .section = 1, .version = "1.0", .summary = "says 'a'"});
  page.section("See also");
  page.entry("--flag", ".begins with a dot\n'and a quote; C:\\n, `x`, ^, ~");
  page.example("a\n  b");
  CHECK(page.source() ==
        ".TH A\\-B 1 \"\" \"orchestrator 1.0\"\n.SH NAME\na\\-b \\- says \\(aqa\\(aq\n.SH SEE ALSO\n"
        ".TP\n\\fB\\-\\-flag\\fR\n\\&.begins with a dot\n\\&\\(aqand a quote; C:\\en, \\(gax\\(ga, \\(ha, \\(ti\n"
        ".PP\n.EX\na\n  b\n.EE\n");
}

TEST_CASE("The server has a page for its commands and one for its configuration") {
  CHECK_THAT(manual_page("orchestrator", "1.0").value(), Catch::Contains("\\fBcheck\\-config\\fR"));
  CHECK_THAT(manual_page("orchestrator.conf.json", "1.0").value(), Catch::Contains("\\fBSQLite3DataFile\\fR"));
  CHECK_FALSE(manual_page("orchestrator-client", "1.0").has_value());
  CHECK_THAT(completion_script(), Catch::Contains("check-config"));
}
