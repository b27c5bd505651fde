// The hosts of a whole installation, and the cuts between them.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "sandbox/hosts.hpp"

namespace e2e {

// Hosts 0 to `programs` - 1 are for programs that may be cut off. One more is for everybody else; the calling thread is
// there from the constructor on, and with it every thread and process that it starts. Where this machine does not allow
// networks of its own, all are on loopback, and nothing can be cut. One for each test program, made before it has other
// threads; not thread-safe.
class Network {
 public:
  enum class Use { if_allowed, loopback };

  explicit Network(std::size_t programs, Use use = Use::if_allowed);

  [[nodiscard]] bool can_cut() const { return hosts_.has_value(); }
  // Why nothing can be cut; empty when it can.
  [[nodiscard]] const std::string& obstacle() const { return obstacle_; }

  // For programs that look for their host themselves.
  [[nodiscard]] const sandbox::Hosts* hosts() const { return hosts_ ? &*hosts_ : nullptr; }
  // On loopback each host has an address of its own, too.
  [[nodiscard]] std::string address(std::size_t host) const;
  [[nodiscard]] std::string outside_address() const;

  // No packet goes from one side to the other, in either direction.
  struct Cut {
    sandbox::Hosts::Side side;
    sandbox::Hosts::Side other_side;
  };
  [[nodiscard]] Cut isolation_of(std::size_t host) const;
  void cut(const Cut& which);
  // Other cuts stay as they are.
  void mend(const Cut& which);

  // Every other host gets "no route to host" for its address, until restore_routes().
  void reject_routes(std::size_t host);
  void restore_routes(std::size_t host);

 private:
  void change_routes(std::size_t host, unsigned long request);
  [[nodiscard]] bool is_lost(std::size_t from, std::size_t to) const;

  std::size_t programs_;
  std::string obstacle_;
  std::optional<sandbox::Hosts> hosts_;
  std::optional<sandbox::Hosts::Visit> outside_;
  std::vector<Cut> cuts_;
};

}  // namespace e2e
