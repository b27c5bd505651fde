// Examines whether the other nodes can be reached, and whether this node and they accept each other.
#include <fmt/format.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <set>

#include "configuration/address.hpp"
#include "consensus/asio_runtime.hpp"
#include "consensus/tcp_transport.hpp"
#include "doctor/examination.hpp"
#include "group/group.hpp"
#include "settings/group_settings.hpp"
#include "settings/raft_addresses.hpp"

namespace orchestrator::doctor {
namespace {

namespace asio = boost::asio;
using consensus::Errc;
using consensus::TcpTransportOptions;

constexpr std::chrono::seconds peer_timeout{2};

consensus::Result<void> try_peer(const TcpTransportOptions& options, const std::string& address) {
  asio::io_context context;
  consensus::AsioRuntime runtime(context.get_executor(), "doctor");
  auto outcome = consensus::Result<void>(consensus::make_error(Errc::timeout, address));
  asio::co_spawn(context, consensus::try_tcp_peer(runtime, options, consensus::NodeId("doctor"), address),
                 [&](const std::exception_ptr& thrown, consensus::Result<void> result) {
                   if (!thrown) outcome = std::move(result);
                 });
  context.run();
  return outcome;
}

// What can be done about it here, or there.
std::string remedy_for(const consensus::Error& error) {
  const auto says = [&](std::string_view part) { return error.context.contains(part); };
  if (error.code == Errc::tls_failed && says("permitted names")) {
    return says("'doctor'") ? "add a name of this node's certificate to RaftSSLValidNames on that node, and restart it"
                            : "if that node belongs to the group, add a name of its certificate to RaftSSLValidNames "
                              "here, and restart this node";
  }
  if (error.code == Errc::tls_failed && says("certificate refused")) {
    return "give that node a certificate that an authority of RaftSSLCAFile has signed and that is valid now";
  }
  if (error.code == Errc::tls_failed && says("alert")) {
    return "that node refuses this one: look at RaftSSLCertFile here and RaftSSLCAFile there";
  }
  if (error.code == Errc::tls_failed)
    return "set the RaftSSL... keys on all nodes or on none, with files that can be read";
  if (error.code == Errc::incompatible || error.code == Errc::malformed) {
    return "see that it is a node of this group that listens there, and of a version that fits";
  }
  if (says("closed by the other side")) return "see its log: it may be no node, or demand TLS (the RaftSSL... keys)";
  return "start that node, or open the port from here to there; the group needs a majority";
}

Finding examine_peer(const TcpTransportOptions& options, const std::string& peer, const std::string& host,
                     const Membership& membership) {
  Finding finding{Grade::good, "peer " + peer, {}, {}};
  const auto reached = try_peer(options, peer);
  if (!reached) {
    finding.grade = Grade::bad;
    finding.message = reached.error().message();
    finding.remedy = remedy_for(reached.error());
    return finding;
  }
  finding.message = membership.voters.contains(peer) ? "a node of the group answers" : "an orchestrator node answers";
  if (options.tls) finding.message += ", and accepts this node's certificate";
  if (!options.tls || !options.tls->permitted_names.empty()) return finding;
  // The group does not ask for it; but another name may mean that the address leads to another machine.
  auto strict = options;
  strict.tls->certificate_name = [&host](const consensus::NodeId&) { return host; };
  const auto named = try_peer(strict, peer);
  if (!named && named.error().code == Errc::tls_failed) {
    finding.grade = Grade::doubtful;
    finding.message = named.error().message();
    finding.remedy =
        "see that the address is that node's; without RaftSSLValidNames, any certificate of RaftSSLCAFile is accepted";
  }
  return finding;
}

}  // namespace

void examine_raft_bind(const Configuration& configuration, Findings& findings) {
  if (!configuration.raft.enabled) {
    return;
  }
  if (const auto problem = listening_problem(configuration.raft, system_network())) {
    findings.push_back({Grade::bad, "RaftBind", problem->cause, problem->remedy});
  }
}

void examine_peers(const Configuration& configuration, Findings& findings, const Membership& membership) {
  const auto& raft = configuration.raft;
  if (!raft.enabled) {
    return;
  }
  examine_raft_bind(configuration, findings);
  const auto group = group_options(configuration);
  TcpTransportOptions options;
  options.group = group::transport_group;
  options.address = group.address;
  options.tls = group.tls;
  options.connect_timeout = peer_timeout;
  std::set<std::string> peers(raft.nodes.begin(), raft.nodes.end());
  peers.insert(raft.join.begin(), raft.join.end());
  peers.insert(membership.voters.begin(), membership.voters.end());
  std::erase_if(peers,
                [&](const std::string& peer) { return peer == raft.advertise || membership.foreign.contains(peer); });
  for (const auto& peer : peers) {
    // The configuration was refused for one that is no address.
    if (const auto address = parse_host_port(peer, raft.default_port)) {
      findings.push_back(examine_peer(options, peer, address->host, membership));
    }
  }
}

}  // namespace orchestrator::doctor
