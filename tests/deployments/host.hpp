// A Debian host with its own name, network, processes and files.
#pragma once

#include <filesystem>
#include <optional>
#include <stdexcept>
#include <string>

#include "program_run.hpp"
#include "sandbox/hosts.hpp"
#include "sandbox/process.hpp"

namespace deployments {

// Its files are a private copy of the machine's, so the guides' paths and commands work as printed. Needs root. Create
// it on the main thread; the functions are thread-safe, and throw std::runtime_error.
class Host {
 public:
  // The host keeps its files and logs in `directory`. All of its processes end with this object.
  Host(const sandbox::Hosts& network, std::size_t number, std::string name, const std::filesystem::path& directory);

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] std::size_t number() const { return number_; }
  [[nodiscard]] std::string address() const { return sandbox::Hosts::address(number_); }

  // Runs a bash script as root, in /home/dba.
  [[nodiscard]] e2e::ProgramRun try_run(const std::string& script,
                                        std::chrono::seconds limit = std::chrono::seconds(150)) const;
  // Like try_run(), but returns the output, and throws if any command fails.
  std::string run(const std::string& script) const;

  // The path by which the test reaches a file of the host.
  [[nodiscard]] std::filesystem::path path(const std::string& file) const;
  [[nodiscard]] std::string read(const std::string& file) const;
  void write(const std::string& file, const std::string& text) const;
  void append(const std::string& file, const std::string& text) const { write(file, read(file) + text); }

  // Defines a service for `systemctl`. Starting it waits until the port, if any, is open.
  void add_service(const std::string& name, const std::string& port, const std::string& script) const;
  // Mounts a new, empty file system that belongs to a system user.
  void add_disk(const std::string& folder, const std::string& owner) const;
  void fill_disk(const std::string& folder) const;
  void free_disk(const std::string& folder) const;

 private:
  std::string name_;
  std::size_t number_;
  std::optional<sandbox::Process> init_;
};

}  // namespace deployments
