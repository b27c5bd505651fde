// The annotations, labels and endpoints of a slice (Kubernetes API reference, EndpointSlice, discovery.k8s.io/v1).
#include "kubernetes/slice.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "kubernetes/api_client.hpp"
#include "kvstore/master_layout.hpp"
#include "kvstore/replica_layout.hpp"
#include "net/host_port.hpp"
#include "net/try.hpp"
#include "one_line.hpp"

namespace kvstore::kubernetes {
namespace {

namespace json = boost::json;
using Layout = KubernetesOptions::Layout;

constexpr std::string_view port_name = "mysql";

std::uint64_t number_in(std::string_view text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() ? number : 0;
}

std::string annotation_of(const json::value& slice, const std::string& name) {
  return text_at(slice, "/metadata/annotations/orchestrator~1" + name);
}

json::object& object_in(json::value& parent, std::string_view name) {
  json::value& member = parent.as_object()[name];
  return member.is_object() ? member.get_object() : member.emplace_object();
}

json::object& metadata_map(json::value& slice, std::string_view name) {
  object_in(slice, "metadata");
  return object_in(slice.at("metadata"), name);
}

std::vector<net::HostPort> addresses_in(std::string_view list) {
  std::vector<net::HostPort> addresses;
  while (!list.empty()) {
    const auto item = list.substr(0, list.find(','));
    if (auto address = net::parse_host_port(item)) addresses.push_back(std::move(*address));
    list.remove_prefix(std::min(item.size() + 1, list.size()));
  }
  return addresses;
}

std::uint16_t most_common_port(const std::vector<net::HostPort>& addresses) {
  const auto count = [&](const auto& each) { return std::ranges::count(addresses, each.port, &net::HostPort::port); };
  return std::ranges::max_element(addresses, {}, count)->port;
}

}  // namespace

Slice::Slice(const KubernetesOptions& options, const std::string& alias)
    : kubectl_("kubectl -n " + options.name_space),
      service_(options.services.at(alias)),
      family_(options.address_type == KubernetesOptions::AddressType::ipv4 ? "ipv4" : "ipv6"),
      name_(service_ + "-" + family_),
      layout_(options.layout) {
  const auto pairs = layout_ == Layout::masters ? master_pairs(options.prefix, {.alias = alias})
                                                : replica_pairs(options.prefix, {.alias = alias});
  fields_.push_back({pairs.front().key, layout_ == Layout::masters ? "master" : "replicas"});
  for (std::size_t at = 1; at < pairs.size(); ++at) {
    fields_.push_back({pairs[at].key, pairs[at].key.substr(pairs.front().key.size() + 1)});
  }
}

bool Slice::has_key(const std::string& key) const {
  return std::ranges::count(fields_, key, &Field::key) > 0;
}

// The API server writes an empty list as null, and adds nothing to the fields that are set here.
Result<void> Slice::render(json::value& slice) const {
  std::string list = annotation_of(slice, family_);
  if (layout_ == Layout::masters) {
    list = (family_ == "ipv6" ? "[" + list + "]" : list) + ":" + annotation_of(slice, "port");
  }
  const auto addresses = addresses_in(list);
  if (layout_ == Layout::masters && addresses.size() != 1) {
    return make_error(Errc::invalid_argument, "the master has no " + family_ + " address that others can use");
  }
  json::value endpoints;
  json::value ports;
  std::string left_out;
  if (!addresses.empty()) {
    const std::uint16_t port = most_common_port(addresses);
    ports.emplace_array().emplace_back(json::object{{"name", port_name}, {"protocol", "TCP"}, {"port", port}});
    json::array& ready = endpoints.emplace_array();
    for (const auto& address : addresses) {
      if (address.port != port) {
        left_out += (left_out.empty() ? "" : ",") + address.text();
        continue;
      }
      json::object& endpoint = ready.emplace_back(json::object()).get_object();
      endpoint["addresses"].emplace_array().emplace_back(address.host);
      endpoint["conditions"].emplace_object()["ready"] = true;
    }
  }
  slice.as_object()["endpoints"] = std::move(endpoints);
  slice.as_object()["ports"] = std::move(ports);
  metadata_map(slice, "labels")["kubernetes.io/service-name"] = service_;
  metadata_map(slice, "labels")["endpointslice.kubernetes.io/managed-by"] = "orchestrator";
  json::object& annotations = metadata_map(slice, "annotations");
  annotations.erase("orchestrator/left-out-for-another-port");
  if (!left_out.empty()) annotations["orchestrator/left-out-for-another-port"] = left_out;
  return {};
}

Result<std::vector<Entry>> Slice::entries(const json::value& slice) const {
  const Version version{number_in(text_at(slice, "/metadata/resourceVersion"))};
  if (version == Version::absent) return make_error(Errc::protocol_error, name_ + " has no numeric resourceVersion");
  std::vector<Entry> found;
  for (const Field& field : fields_) found.push_back({field.key, annotation_of(slice, field.annotation), version});
  found.front().flags = number_in(annotation_of(slice, "epoch"));
  json::value rendered = slice;
  if (!render(rendered) || rendered != slice) found.resize(1);
  return found;
}

Result<json::value> Slice::empty_slice(const json::value& service) const {
  boost::system::error_code error;
  if (service.find_pointer("/spec/selector", error) != nullptr) {
    // Kubernetes keeps what its controllers wrote for a selector, and mirrors the Endpoints object into a new slice.
    return make_error(Errc::invalid_argument,
                      "Service " + service_ + " has a selector; remove it and its endpoints: " + kubectl_ +
                          " patch service " + service_ + R"( -p '{"spec":{"selector":null}}' && )" + kubectl_ +
                          " delete --ignore-not-found endpoints/" + service_ + " && " + kubectl_ +
                          " delete endpointslices -l 'kubernetes.io/service-name=" + service_ +
                          ",endpointslice.kubernetes.io/managed-by!=orchestrator'");
  }
  const json::value* ports = service.find_pointer("/spec/ports", error);
  const auto is_ours = [](const json::value& port) { return text_at(port, "/name") == port_name; };
  if (ports == nullptr || !ports->is_array() || std::ranges::none_of(ports->get_array(), is_ours)) {
    return make_error(Errc::invalid_argument, "Service " + service_ + " needs a port named mysql");
  }
  const std::string type = family_ == "ipv4" ? "IPv4" : "IPv6";
  if (text_at(service, "/spec/ipFamilies/0") != type && text_at(service, "/spec/ipFamilies/1") != type) {
    return make_error(Errc::invalid_argument, "Service " + service_ + " needs " + type + " among its ipFamilies");
  }
  json::value slice =
      json::object{{"apiVersion", "discovery.k8s.io/v1"}, {"kind", "EndpointSlice"}, {"addressType", type}};
  json::object& metadata = object_in(slice, "metadata");
  metadata["name"] = name_;
  metadata["ownerReferences"].emplace_array().emplace_back(json::object{
      {"apiVersion", "v1"}, {"kind", "Service"}, {"name", service_}, {"uid", text_at(service, "/metadata/uid")}});
  return slice;
}

// A dual-stack Service has a slice of ours for each address family; they must name the same servers.
std::string Slice::foreign_endpoints(const json::array& slices) const {
  const auto name_of = [](const json::value& slice) { return text_at(slice, "/metadata/name"); };
  const auto* const own = std::ranges::find(slices, name_, name_of);
  const std::string servers = own == slices.end() ? "" : annotation_of(*own, fields_.front().annotation);
  const std::string twin = service_ + (family_ == "ipv4" ? "-ipv6" : "-ipv4");
  std::string addresses;
  std::string objects;
  for (const json::value& slice : slices) {
    if (&slice == own || text_at(slice, "/metadata/labels/kubernetes.io~1service-name") != service_) continue;
    const auto address = text_at(slice, "/endpoints/0/addresses/0");
    const bool is_twin =
        name_of(slice) == twin && !servers.empty() && annotation_of(slice, fields_.front().annotation) == servers;
    if (address.empty() || is_twin) continue;
    addresses += (addresses.empty() ? "" : ", ") + one_line(address);
    objects += " endpointslice/" + one_line(name_of(slice));
  }
  if (objects.empty()) return {};
  return "Service " + service_ + " also leads to " + addresses + "; remove the other endpoints: " + kubectl_ +
         " delete --ignore-not-found endpoints/" + service_ + objects;
}

Result<json::value> Slice::apply(json::value slice, const Transaction& transaction) const {
  std::vector<Entry> current;
  if (!text_at(slice, "/metadata/resourceVersion").empty()) {
    TRY_ASSIGN(auto found, entries(slice));
    current = std::move(found);
  }
  bool is_guarded = false;
  for (const Operation& operation : transaction) {
    if (std::holds_alternative<Delete>(operation)) return make_error(Errc::invalid_argument, "keys cannot be removed");
    const std::string& key = key_of(operation);
    const Put* write = std::get_if<Put>(&operation);
    const auto expected = write != nullptr ? write->expected : std::get<Check>(operation).expected;
    const auto entry = std::ranges::find(current, key, &Entry::key);
    if (expected && *expected != (entry == current.end() ? Version::absent : entry->version)) {
      return make_error(Errc::conflict, "");
    }
    is_guarded = is_guarded || (expected && key == first_key());
    if (write == nullptr) continue;
    json::object& annotations = metadata_map(slice, "annotations");
    annotations["orchestrator/" + std::ranges::find(fields_, key, &Field::key)->annotation] = write->value;
    if (key == first_key()) annotations["orchestrator/epoch"] = std::to_string(write->flags);
  }
  if (!is_guarded) return make_error(Errc::invalid_argument, "a write needs the version of " + first_key());
  TRY(render(slice));
  return slice;
}

}  // namespace kvstore::kubernetes
