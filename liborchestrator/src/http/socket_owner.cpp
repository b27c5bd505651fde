// Looks a client's socket up by its addresses.
#include "http/socket_owner.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/nsfs.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstring>
#include <filesystem>
#include <fstream>
#include <limits>

#include "net/file_descriptor.hpp"

namespace orchestrator::http {
namespace {

namespace ip = boost::asio::ip;

template <class Body>
struct NetlinkMessage {
  nlmsghdr header;
  Body body;
};

// Returns the address family. A listener on all addresses sees IPv4 clients as mapped addresses.
int copy_address(const ip::address& address, void* to) {
  if (address.is_v6() && !address.to_v6().is_v4_mapped()) {
    const auto bytes = address.to_v6().to_bytes();
    std::memcpy(to, bytes.data(), bytes.size());
    return AF_INET6;
  }
  const auto bytes = (address.is_v4() ? address.to_v4() : make_address_v4(ip::v4_mapped, address.to_v6())).to_bytes();
  std::memcpy(to, bytes.data(), bytes.size());
  return AF_INET;
}

// The user namespace of this process. Source: user_namespaces(7).
struct UserNamespace {
  bool maps_all_users = false;   // as the initial namespace does
  uid_t unmapped = 65534;        // the id under which every user without a mapping appears
  std::optional<uid_t> creator;  // nothing if the kernel does not tell
};

UserNamespace read_user_namespace() {
  UserNamespace found;
  std::ifstream map("/proc/self/uid_map");
  uid_t inside = 0;
  uid_t outside = 0;
  uid_t count = 0;
  map >> inside >> outside >> count;
  std::error_code code;
  const bool kernel_has_none = !std::filesystem::exists("/proc/self/uid_map", code) && !code &&
                               std::filesystem::exists("/proc/self/status", code);
  found.maps_all_users = kernel_has_none || count == std::numeric_limits<uid_t>::max();
  if (uid_t id = 0; std::ifstream("/proc/sys/kernel/overflowuid") >> id) found.unmapped = id;
  const net::FileDescriptor file(::open("/proc/self/ns/user", O_RDONLY | O_CLOEXEC));
  if (uid_t id = 0; file && ::ioctl(file.get(), NS_GET_OWNER_UID, &id) == 0) found.creator = id;
  return found;
}

const UserNamespace& user_namespace() {
  static const UserNamespace own = read_user_namespace();
  return own;
}

bool is_one_user(uid_t id) {
  return user_namespace().maps_all_users || id != user_namespace().unmapped;
}

// A container's runtime publishes a port by connecting to it from inside, as the container's root or as the user who
// has created the namespace; with Podman's --userns=keep-id, that is the node's user. Sources:
// NS_GET_OWNER_UID(2const), and rootless-containers/rootlesskit#155.
bool may_be_port_forwarder(uid_t id) {
  return !user_namespace().maps_all_users && (id == 0 || id == user_namespace().creator.value_or(id));
}

}  // namespace

std::optional<uid_t> peer_user(ip::tcp::socket& socket) {
  boost::system::error_code code;
  const auto client = socket.remote_endpoint(code);
  const auto server = code ? client : socket.local_endpoint(code);
  const int netlink = code ? -1 : ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (netlink < 0) return std::nullopt;

  NetlinkMessage<inet_diag_req_v2> request{};
  request.header.nlmsg_len = sizeof request;
  request.header.nlmsg_type = SOCK_DIAG_BY_FAMILY;
  request.header.nlmsg_flags = NLM_F_REQUEST;
  request.body.sdiag_protocol = IPPROTO_TCP;
  auto& wanted = request.body.id;
  request.body.sdiag_family = static_cast<__u8>(copy_address(client.address(), wanted.idiag_src));
  copy_address(server.address(), wanted.idiag_dst);
  wanted.idiag_sport = htons(client.port());
  wanted.idiag_dport = htons(server.port());
  wanted.idiag_cookie[0] = wanted.idiag_cookie[1] = INET_DIAG_NOCOOKIE;

  NetlinkMessage<inet_diag_msg> answer{};
  const bool is_answered = ::send(netlink, &request, sizeof request, 0) == sizeof request &&
                           ::recv(netlink, &answer, sizeof answer, MSG_DONTWAIT) == sizeof answer;
  ::close(netlink);
  // If no connection matches, the kernel answers with a listener on the client's port, which has no remote port. A
  // socket that has been closed has no inode, and is reported as root's.
  const bool is_client = is_answered && answer.header.nlmsg_type == SOCK_DIAG_BY_FAMILY &&
                         answer.body.id.idiag_dport == wanted.idiag_dport && answer.body.idiag_inode != 0;
  const uid_t user = answer.body.idiag_uid;
  return is_client && is_one_user(user) && !may_be_port_forwarder(user) ? std::optional(user) : std::nullopt;
}

std::optional<uid_t> peer_user(boost::asio::local::stream_protocol::socket& socket) {
  ucred peer{};
  socklen_t size = sizeof peer;
  const bool is_known = ::getsockopt(socket.native_handle(), SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0;
  return is_known && is_one_user(peer.uid) ? std::optional(peer.uid) : std::nullopt;
}

}  // namespace orchestrator::http
