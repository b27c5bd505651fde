// What value() throws for an error of this library.
#pragma once

#include <stdexcept>
#include <string>
#include <system_error>

namespace orchestrator::detail {

// Its what() is the printed form of the error, to which std::system_error would append the text of the code.
class ResultException : public std::system_error {
 public:
  ResultException(std::error_code code, const std::string& text) : std::system_error(code), text_(text) {}
  [[nodiscard]] const char* what() const noexcept override { return text_.what(); }

 private:
  std::runtime_error text_;  // copying it cannot throw
};

}  // namespace orchestrator::detail
