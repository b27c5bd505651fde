// No test says what the answer must be: the failover itself does.
#include "claims.hpp"

#include <boost/json.hpp>
#include <fstream>
#include <regex>
#include <stdexcept>

#include "sandbox/http.hpp"
#include "text.hpp"

namespace e2e::sites {

using namespace std::chrono_literals;

namespace {

constexpr auto node_token = "2f1e9a52-0000-4d6b-9a53-000000000002";

boost::json::value call_consul(Deployment& sites, const std::string& method, const std::string& path,
                               const boost::json::value& body = {}) {
  const auto reply =
      sandbox::http_request({.host = sites.consul().host(),
                             .port = sites.consul().http_port(),
                             .method = method,
                             .target = "/v1/acl/" + path,
                             .headers = "X-Consul-Token: " + std::string(consul_management_token) + "\r\n",
                             .body = body.is_null() ? "" : boost::json::serialize(body)});
  if (reply.status != 200) throw std::runtime_error("Consul refuses " + path + ": " + reply.body);
  return boost::json::parse(reply.body);
}

boost::json::object key_policy(const std::string& name, const std::string& access) {
  return {{"Name", name}, {"Rules", R"(key_prefix "mysql/" { policy = ")" + access + R"(" })"}};
}

boost::json::array policy_named(const char* name) {
  return boost::json::array(1, boost::json::object{{"Name", name}});
}

std::string text_of(const std::filesystem::path& file) {
  std::ifstream stream(file);
  return {std::istreambuf_iterator<char>(stream), {}};
}

// The column FAILOVER, once it has stayed the same for some seconds beside the symptom.
bool read_claim(Deployment& sites, const std::string& symptom, std::chrono::seconds steady) {
  using Clock = std::chrono::steady_clock;
  const std::regex pattern(symptom);
  std::string text;
  std::string claim;
  Clock::time_point since;
  const auto has_settled = [&] {
    const auto status = sites.ask("status");
    text = status.output + status.errors;
    std::smatch column;
    const bool shows_both =
        std::regex_search(text, pattern) && std::regex_search(text, column, std::regex(R"(\nshop .* (yes|no) )"));
    const auto now = shows_both ? column.str(1) : "";
    since = std::exchange(claim, now) == now ? since : Clock::now();
    return shows_both && Clock::now() > since + steady;
  };
  const bool is_settled = within(60s, has_settled);
  say(text);
  if (!is_settled) throw std::runtime_error("status gives no steady answer beside " + symptom);
  return claim == "yes";
}

}  // namespace

std::filesystem::path hook_file(const Deployment& sites, const std::string& name) {
  return sites.node_directory(0).parent_path() / name;
}

void write_hosts_file(Deployment& sites, Site site, bool has_consul) {
  std::ofstream(sites.node_directory(site) / "hosts") << "127.0.0.1 localhost\n"
                                                      << (has_consul ? sites.consul().host() + " consul.test\n" : "");
}

void set_consul_access(Deployment& sites, const std::string& access) {
  const auto policy = call_consul(sites, "GET", "policy/name/nodes");
  call_consul(sites, "PUT", "policy/" + std::string(policy.at("ID").as_string()), key_policy("nodes", access));
}

void add_site_services(Deployment& sites) {
  constexpr auto anonymous_token = "00000000-0000-0000-0000-000000000002";
  call_consul(sites, "PUT", "policy", key_policy("clients", "read"));
  call_consul(sites, "PUT", "policy", key_policy("nodes", "write"));
  call_consul(sites, "PUT", std::string("token/") + anonymous_token, {{"Policies", policy_named("clients")}});
  call_consul(sites, "PUT", "token", {{"SecretID", node_token}, {"Policies", policy_named("nodes")}});
  std::ofstream(hook_file(sites, "pre-failover")) << "#!/bin/sh\n";
  std::ofstream(hook_file(sites, "post-failover")) << "#!/bin/sh\n";
  std::ofstream(hook_file(sites, "publish")) << R"(#!/bin/sh
echo repeat-after: 2
printf %s "$ORC_MASTER_IPV4" >"$0.master"
)";
  for (const auto* name : {"pre-failover", "post-failover", "publish"}) {
    std::filesystem::permissions(hook_file(sites, name), std::filesystem::perms::owner_all);
  }
  sites.kill(all_nodes);
  for (const auto site : all_sites) {
    const auto file = sites.node_directory(site) / "orchestrator.conf.json";
    auto keys = boost::json::parse(text_of(file)).as_object();
    keys["ConsulAddress"] = "consul.test:" + std::to_string(sites.consul().http_port());
    keys["ConsulAclToken"] = node_token;
    keys["PreFailoverProcesses"] = boost::json::array{hook_file(sites, "pre-failover").string()};
    keys["PostFailoverProcesses"] = boost::json::array{hook_file(sites, "post-failover").string()};
    keys["PublishMasterProcesses"] = boost::json::array{hook_file(sites, "publish").string()};
    std::ofstream(file) << keys;
    write_hosts_file(sites, site, true);
  }
  sites.start(all_nodes);
}

void check_claim(Scene& scene, const std::string& symptom, std::chrono::seconds steady) {
  auto& sites = scene.sites;
  const bool claim = read_claim(sites, symptom, steady);
  const auto master = sites.server(scene.master).endpoint();
  for (const auto& command : {"what-if --kill " + master, std::string("failover-readiness shop")}) {
    if ((sites.order(command).exit_status == 0) != claim) throw std::runtime_error("status disagrees with " + command);
  }
  crash_master(scene);
  const auto has_failed_over = [&] {
    const auto site = sites.published();
    return site && *site != scene.master && text_of(hook_file(sites, "publish.master")) == sites.server(*site).host() &&
           sites.takes_writes(2s);
  };
  // The shorter time includes a second attempt.
  const bool outcome = within(claim ? 45s : 14s, has_failed_over);
  say(std::string("CLAIM ") + (claim ? "yes" : "no") + ", outcome " + (outcome ? "yes" : "no"));
  demand(outcome || !claim, "a false FAILOVER yes");
  demand(!outcome || claim, "a false FAILOVER no");
}

}  // namespace e2e::sites
