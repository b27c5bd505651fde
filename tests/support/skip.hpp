// Skips a test case that cannot run on this machine.
#pragma once

#include <cstdio>
#include <cstdlib>
#include <string>

namespace support {

// The exit status that ctest shows as skipped.
inline constexpr int skipped_status = 77;

// Throws to end the running test case. Set by the main function of test programs; a benchmark has none.
inline void (*leave_test_case)() = nullptr;

// Prints "SKIPPED: <reason>" and ends the test case, or the current section or generated value. The other cases still
// run. The program ends with skipped_status only if none of them has failed. Call it on the test's own thread and
// outside of assertions.
[[noreturn]] inline void skip_test(const std::string& reason) {
  std::printf("\nSKIPPED: %s\n", reason.c_str());
  std::fflush(nullptr);
  if (leave_test_case != nullptr) leave_test_case();
  std::_Exit(skipped_status);
}

}  // namespace support
