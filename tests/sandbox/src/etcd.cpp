// A real etcd cluster.
#include "sandbox/etcd.hpp"

#include <signal.h>

#include <boost/archive/iterators/base64_from_binary.hpp>
#include <boost/archive/iterators/transform_width.hpp>
#include <chrono>
#include <stdexcept>

#include "sandbox/http.hpp"
#include "wait_until.hpp"

namespace sandbox {
namespace {

constexpr std::chrono::seconds etcd_start_timeout{30};

std::string local(const PortLease& port) {
  return "127.0.0.1:" + std::to_string(port.port());
}

std::string name_of(std::size_t member) {
  return "member" + std::to_string(member);
}

std::string in_base64(const std::string& text) {
  namespace iterators = boost::archive::iterators;
  using Encoder = iterators::base64_from_binary<iterators::transform_width<std::string::const_iterator, 6, 8>>;
  return std::string(Encoder(text.begin()), Encoder(text.end())).append((3 - text.size() % 3) % 3, '=');
}

}  // namespace

EtcdCluster::EtcdCluster(const EtcdProgram& program, EtcdOptions options)
    : program_(program.path), options_(std::move(options)), members_(options_.members) {
  for (std::size_t member = 0; member < members_.size(); ++member) start(member);
  for (std::size_t member = 0; member < members_.size(); ++member) wait_until_serving(member);
}

EtcdCluster::~EtcdCluster() = default;

std::string EtcdCluster::endpoint(std::size_t member) const {
  return (options_.certificate.empty() ? "http://" : "https://") + local(members_.at(member).client);
}

std::vector<std::string> EtcdCluster::endpoints() const {
  std::vector<std::string> all;
  for (std::size_t member = 0; member < members_.size(); ++member) all.push_back(endpoint(member));
  return all;
}

std::filesystem::path EtcdCluster::data_directory(std::size_t member) const {
  return directory_.path() / name_of(member);
}

void EtcdCluster::require_user(const std::string& name, const std::string& password,
                               const std::vector<std::string>& prefixes) const {
  const auto administer = [this](const std::string& what, const std::string& body) {
    const auto reply = http_request({.port = port(), .method = "POST", .target = "/v3/auth/" + what, .body = body});
    if (reply.status != 200) throw std::runtime_error("etcd refuses " + what + ": " + reply.body);
  };
  administer("user/add", R"({"name":"root","password":"secret-of-root"})");
  administer("user/grant", R"({"user":"root","role":"root"})");
  administer("user/add", R"({"name":")" + name + R"(","password":")" + password + R"("})");
  administer("role/add", R"({"name":"masters"})");
  for (const std::string& prefix : prefixes) {
    std::string end = prefix;
    ++end.back();
    administer("role/grant", R"({"name":"masters","perm":{"permType":"READWRITE","key":")" + in_base64(prefix) +
                                 R"(","range_end":")" + in_base64(end) + R"("}})");
  }
  administer("user/grant", R"({"user":")" + name + R"(","role":"masters"})");
  administer("enable", "{}");
}

void EtcdCluster::start(std::size_t member) {
  Member& one = members_.at(member);
  std::string everyone;
  for (std::size_t i = 0; i < members_.size(); ++i) {
    everyone += (i > 0 ? "," : "") + name_of(i) + "=http://" + local(members_[i].peer);
  }
  ProcessOptions process{.command = {program_, "--name", name_of(member), "--data-dir", name_of(member)},
                         .log = directory_.path() / (name_of(member) + ".log"),
                         .working_directory = directory_.path(),
                         .environment = {{"GOMAXPROCS", "2"}}};
  const auto add = [&process](const std::string& option, const std::string& value) {
    process.command.push_back("--" + option);
    process.command.push_back(value);
  };
  add("listen-client-urls", endpoint(member));
  add("advertise-client-urls", endpoint(member));
  add("listen-peer-urls", "http://" + local(one.peer));
  add("initial-advertise-peer-urls", "http://" + local(one.peer));
  add("initial-cluster", everyone);
  if (!options_.certificate.empty()) {
    add("cert-file", options_.certificate);
    add("key-file", options_.key);
    add("trusted-ca-file", options_.ca_certificate);
    process.command.push_back("--client-cert-auth");
  }
  one.process.emplace(process);
}

// With TLS only the log tells without a certificate.
void EtcdCluster::wait_until_serving(std::size_t member) {
  Member& one = members_.at(member);
  const auto log = directory_.path() / (name_of(member) + ".log");
  const bool serving = support::wait_until(
      [&] {
        if (one.process->ended()) throw std::runtime_error("etcd ended while starting:\n" + last_lines(log, 20));
        if (!options_.certificate.empty())
          return last_lines(log, 5).find("serving client requests") != std::string::npos;
        const auto reply = http_request({.port = one.client.port(), .target = "/health"});
        return reply.status == 200;
      },
      etcd_start_timeout);
  if (!serving) throw std::runtime_error("etcd does not serve in time:\n" + last_lines(log, 20));
}

void EtcdCluster::kill(std::size_t member) {
  members_.at(member).process->kill();
}

void EtcdCluster::freeze(std::size_t member) {
  members_.at(member).process->freeze();
}

void EtcdCluster::thaw(std::size_t member) {
  members_.at(member).process->signal(SIGCONT);
}

void EtcdCluster::restart(std::size_t member) {
  kill(member);
  start(member);
  wait_until_serving(member);
}

}  // namespace sandbox
