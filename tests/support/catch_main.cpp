// The entry point of every test program, compiled once.
#if __has_include(<catch2/catch_test_macros.hpp>)
#include <catch2/catch_session.hpp>
#include <catch2/internal/catch_test_failure_exception.hpp>
#else
#define CATCH_CONFIG_RUNNER
#include <catch2/catch.hpp>
#endif

#include <csignal>

#include "skip.hpp"

int main(int argc, char* argv[]) {
  std::signal(SIGPIPE, SIG_IGN);  // tests write to peers that they have killed
  static bool has_skipped = false;
  support::leave_test_case = [] {
    has_skipped = true;
    // Catch2 2 cannot skip. This is how REQUIRE leaves a case after it has counted the failure; alone it counts
    // nothing.
    throw Catch::TestFailureException{};
  };
  // Catch2 2 returns the number of failed assertions, which may be that of skipped_status.
  if (Catch::Session().run(argc, argv) != 0) return EXIT_FAILURE;
  return has_skipped ? support::skipped_status : EXIT_SUCCESS;
}
