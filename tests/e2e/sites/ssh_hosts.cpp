// The sudo rule is taken from the script's own help text.
#include "ssh_hosts.hpp"

#include <sys/mount.h>
#include <unistd.h>

#include <fstream>
#include <regex>

#include "program_run.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/programs.hpp"
#include "skip.hpp"

namespace e2e::sites {

namespace fs = std::filesystem;

namespace {

constexpr auto script_name = "orchestrator-rebuild-mariadb";

fs::path unpacked_sshd() {
  return sandbox::cache_directory() / "servers/sshd";
}

}  // namespace

SshHosts::SshHosts(fs::path directory) : directory_(std::move(directory)) {
  for (const auto& needed : {unpacked_sshd() / "usr/sbin/sshd", fs::path("/usr/bin/ssh"), fs::path("/usr/bin/sudo"),
                             fs::path("/usr/bin/mariadb-backup")}) {
    if (!fs::exists(needed)) support::skip_test(needed.string() + " is missing; ./dev test --full fetches it");
  }
  for (const auto* each : {"default", "sbin", "run/sshd", "run/home"}) fs::create_directories(directory_ / each);
  if (::chown((directory_ / "run/home").c_str(), 4242, 4242) != 0)
    support::skip_test("A private root cannot be made here: sshd and sudo need several user ids");
  for (const auto* key : {"host_key", "user_key"}) {
    sandbox::run_program({{"/usr/bin/ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", directory_ / key}, {}, {}, {}},
                         std::chrono::seconds(30));
  }
  fs::copy_file(directory_ / "user_key.pub", directory_ / "run/home/keys");
  fs::copy_file(program(script_name), directory_ / "sbin" / script_name);
  const auto help = run({{program(script_name), "--help"}, {}}).output;
  std::smatch rule;
  std::regex_search(help, rule, std::regex("orchestrator ALL=.*\n"));
  std::ofstream(directory_ / "sudoers")
      << "Defaults !fqdn, !pam_acct_mgmt, !pam_session, use_pty, secure_path=/usr/sbin:/usr/bin:/sbin:/bin\n"
      << rule.str();
  std::ofstream(directory_ / "passwd") << "root:*:0:0::/root:/bin/sh\nsshd:*:4241:4241::/run/sshd:/bin/"
                                          "false\norchestrator:*:4242:4242::/run/home:/bin/sh\n";
  std::ofstream(directory_ / "known_hosts") << "* " << std::ifstream(directory_ / "host_key.pub").rdbuf();
  const auto here = directory_.string();
  std::ofstream(directory_ / "ssh_config") << "User orchestrator\nKexAlgorithms curve25519-sha256\nIdentityFile "
                                           << here << "/user_key\nUserKnownHostsFile " << here << "/known_hosts\n";
  std::ofstream(directory_ / "default/orchestrator-rebuild")
      << "REBUILD_SSH='ssh -F " << here << "/ssh_config'\nserver=" << here << R"sh(/$port
REBUILD_OPTIONS=--defaults-file=$server/client.cnf
REBUILD_STALL_SECONDS=5
REBUILD_STOP='touch $server/held; pid=$(cat $server/mysqld.pid); kill $pid; while [ -e /proc/$pid/exe ]; do sleep 0.1; done'
REBUILD_START='rm $server/held'
)sh";
  replace("/etc/passwd", "passwd");
  replace("/etc/sudoers", "sudoers");
  replace("/etc/default", "default");
  replace("/usr/local/sbin", "sbin");
  replace("/run", "run");
}

// The temporary directory may forbid the execution of programs.
void SshHosts::replace(const char* target, const std::string& name) const {
  if (::mount((directory_ / name).c_str(), target, nullptr, MS_BIND, nullptr) != 0 ||
      ::mount(nullptr, target, nullptr, MS_BIND | MS_REMOUNT, nullptr) != 0) {
    support::skip_test(std::string("A private root cannot be made here: ") + target);
  }
}

void SshHosts::add(const sandbox::Server& server) {
  fs::create_directory_symlink(server.directory(), directory_ / std::to_string(server.port()));
  std::ofstream(server.directory() / "client.cnf")
      << "[client]\nuser=root\npassword=\"" << sandbox::root_account().password << "\"\nhost=" << server.host()
      << "\nport=" << server.port() << "\n";
  std::string libraries;
  for (const auto& each : fs::directory_iterator(unpacked_sshd() / "usr/lib")) libraries += each.path().string() + ":";
  libraries.pop_back();
  daemons_.emplace_back(
      sandbox::ProcessOptions{{unpacked_sshd() / "usr/sbin/sshd", "-D", "-e", "-f", "/dev/null", "-h",
                               directory_ / "host_key", "-oListenAddress=" + server.host(), "-oAuthorizedKeysFile=keys",
                               "-oPasswordAuthentication=no", "-oPidFile=none"},
                              server.directory() / "sshd.log",
                              {},
                              {{"LD_LIBRARY_PATH", libraries}}});
}

}  // namespace e2e::sites
