// A library for LD_PRELOAD that holds the server at one step of an operation, so that a test can strike there.
//
// A step is the moment before a statement that changes a database server, or after one that sets read_only. Steps are
// counted while the file $STATEMENT_GATE exists. At the step whose number it contains, the statement is written to
// $STATEMENT_GATE.reached, and the thread waits until the first file is removed. If text follows the number, only
// steps with that text count. $STATEMENT_GATE_AFTER replaces the text "read_only"; if it is empty, a step follows
// every change.
#include <dlfcn.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <mutex>
#include <string>

#include "wait_until.hpp"

namespace {

bool is_change(std::string_view statement) {
  constexpr std::array words{"SET GLOBAL ", "SET PERSIST", "STOP ", "START ", "CHANGE ",
                             "RESET ",      "FLUSH ",      "KILL ", "PURGE ", "gtid_next = "};
  return std::ranges::any_of(words, [&](const char* word) { return statement.find(word) != std::string_view::npos; });
}

void step(const std::string& gate, const std::string& description) {
  static int count = 0;
  int wanted = 0;
  std::string text;
  std::ifstream file(gate);
  std::getline(file >> wanted >> std::ws, text);
  count = wanted == 0 ? 0 : count + (description.find(text) == std::string::npos ? 0 : 1);
  if (wanted > 0 && count >= wanted) {
    count = 0;
    std::ofstream(gate + ".reached") << description << '\n';
    static_cast<void>(support::wait_until([&] { return !std::filesystem::exists(gate); }, std::chrono::minutes(1),
                                          std::chrono::milliseconds(1)));
  }
}

void pass(const void* connection, const std::string& statement) {
  static const char* const gate = std::getenv("STATEMENT_GATE");
  static const char* const after = std::getenv("STATEMENT_GATE_AFTER");
  static std::mutex mutex;
  static std::map<const void*, std::string> switched;  // connections whose last statement is followed by a step
  const std::lock_guard lock(mutex);
  if (const auto last = switched.extract(connection)) {
    step(gate, "after " + last.mapped());
  }
  if (gate != nullptr && is_change(statement)) {
    step(gate, "before " + statement);
    if (statement.contains(after != nullptr ? after : "read_only")) {
      switched[connection] = statement;
    }
  }
}

}  // namespace

// Connector/C's function, through which every statement is sent.
extern "C" [[gnu::visibility("default")]] int mysql_real_query_start(int* status, void* connection, const char* text,
                                                                     unsigned long size) {
  static auto* const real = reinterpret_cast<decltype(&mysql_real_query_start)>(dlsym(RTLD_NEXT, __func__));
  pass(connection, std::string(text, size));
  return real(status, connection, text, size);
}
