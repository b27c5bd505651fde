// boot.sh holds the namespaces of a host, and each command enters them.
#include "host.hpp"

#include <format>
#include <fstream>
#include <sstream>
#include <stdexcept>

#include "sandbox/programs.hpp"
#include "wait_until.hpp"

namespace deployments {

namespace fs = std::filesystem;

Host::Host(const sandbox::Hosts& network, std::size_t number, std::string name, const fs::path& directory)
    : name_(std::move(name)), number_(number) {
  fs::create_directories(directory);
  const sandbox::Hosts::Visit visit(network, number);
  init_.emplace(sandbox::ProcessOptions{
      .command = {"/usr/bin/env", "unshare", "--mount", "--uts", "--pid", "--fork", "--kill-child",
                  fs::path(DEPLOYMENTS_FOLDER) / "boot.sh", name_, directory, sandbox::cache_directory() / "servers",
                  fs::canonical(e2e::program("")), fs::canonical(e2e::example_hook(""))},
      .log = directory / "boot.log",
      .working_directory = {},
      .environment = {}});
  const auto has_booted = [this] { return !init_->ended() && fs::exists(path("/run/" + name_ + ".booted")); };
  if (!support::wait_until([&] { return init_->ended() || has_booted(); }, std::chrono::seconds(60)) || init_->ended())
    support::skip_test("A private root cannot be made here: " + sandbox::last_lines(directory / "boot.log", 1));
}

e2e::ProgramRun Host::try_run(const std::string& script, std::chrono::seconds limit) const {
  const auto pid = std::to_string(init_->pid());
  return e2e::run(
      {{"nsenter", "--target", pid, "--mount", "--uts", "--net", "--pid=/proc/" + pid + "/ns/pid_for_children", "env",
        "--ignore-environment", "--chdir=/home/dba", "HOME=/home/dba",
        "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "bash", "-c", script},
       {},
       limit});
}

std::string Host::run(const std::string& script) const {
  const auto ran = try_run("set -e\n" + script);
  if (ran.exit_status != 0)
    throw std::runtime_error(std::format("{}: {} has failed: {}{}", name_, script, ran.output, ran.errors));
  return ran.output;
}

fs::path Host::path(const std::string& file) const {
  return std::format("/proc/{}/root{}", init_->pid(), file);
}

std::string Host::read(const std::string& file) const {
  const std::ifstream stream(path(file));
  if (!stream) throw std::runtime_error(std::format("{}: cannot read {}", name_, file));
  return (std::ostringstream() << stream.rdbuf()).str();
}

void Host::write(const std::string& file, const std::string& text) const {
  if (!(std::ofstream(path(file)) << text << std::flush))
    throw std::runtime_error(std::format("{}: cannot write {}", name_, file));
}

void Host::add_service(const std::string& name, const std::string& port, const std::string& script) const {
  write("/etc/services.d/" + name, std::format("port={}\nserve() {{\n{}\n}}\n", port, script));
}

void Host::add_disk(const std::string& folder, const std::string& owner) const {
  run(std::format(R"(id {1} || useradd --system --user-group --home-dir {0} --shell /usr/sbin/nologin {1}
                     mkdir -p {0}
                     mount -t tmpfs -o size=3g,mode=750 none {0}
                     chown {1}: {0})",
                  folder, owner));
}

// The file system shrinks first, so that the filler takes little memory.
void Host::fill_disk(const std::string& folder) const {
  run(std::format(R"(mount -o remount,size=$(($(df --output=used {0} | tail -n 1) + 20000))k {0}
                     ! cat /dev/zero >{0}/filler)",
                  folder));
}

void Host::free_disk(const std::string& folder) const {
  run(std::format("mount -o remount,size=3g {0}; rm -f {0}/filler", folder));
}

}  // namespace deployments
