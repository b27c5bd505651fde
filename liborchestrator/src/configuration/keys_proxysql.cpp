// Keys of ProxySQL. The first eight have the names and defaults of ProxySQL's fork of the Go program.
#include <fmt/format.h>

#include <boost/json.hpp>

#include "configuration/field.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator {

template <>
struct Codec<AddressList> {
  static constexpr std::string_view type = "string or list of strings";
  static constexpr Limits limits{};

  static std::string read(const boost::json::value& value, const Limits& allowed, AddressList& target) {
    if (!value.is_string()) return Codec<Strings>::read(value, allowed, target.addresses);
    const auto words = words_of(value.get_string(), ", ");
    target.addresses.assign(words.begin(), words.end());
    return {};
  }
  static void print(const AddressList& list, std::string& json) { Codec<Strings>::print(list.addresses, json); }
};

template <>
struct Codec<HostgroupsByAlias> {
  static constexpr std::string_view type = "object: alias → {Writer, Reader}";
  static constexpr Limits limits = Codec<int>::limits;

  static std::string read(const boost::json::value& value, const Limits& allowed, HostgroupsByAlias& target) {
    constexpr std::string_view expected = R"(expected an object such as {"shop": {"Writer": 10, "Reader": 20}})";
    if (!value.is_object()) return std::string(expected);
    HostgroupsByAlias all;
    for (const auto& [alias, groups] : value.get_object()) {
      const auto* writer = groups.is_object() ? groups.get_object().if_contains("Writer") : nullptr;
      const auto* reader = groups.is_object() ? groups.get_object().if_contains("Reader") : nullptr;
      if (writer == nullptr || groups.get_object().size() != (reader == nullptr ? 1 : 2)) return std::string(expected);
      auto& own = all[alias];
      auto problem = Codec<int>::read(*writer, allowed, own.writer);
      if (problem.empty() && reader != nullptr) problem = Codec<int>::read(*reader, allowed, own.reader.emplace());
      if (!problem.empty()) return fmt::format("{}: {}", boost::json::serialize(alias), problem);
    }
    target = std::move(all);
    return {};
  }
  static void print(const HostgroupsByAlias& all, std::string& json) {
    boost::json::object object;
    for (const auto& [alias, groups] : all) {
      auto& own = object[alias].emplace_object();
      own["Writer"] = groups.writer;
      if (groups.reader) own["Reader"] = *groups.reader;
    }
    json += boost::json::serialize(object);
  }
};

namespace key_table {
namespace {

template <auto M>
constexpr Key proxysql(std::string_view name, std::string_view meaning) {
  return Key{name, field<&Configuration::proxysql, M>, meaning}.restart();
}
constexpr Key proxysql_keys[] = {
    proxysql<&ProxySqlSettings::admin>("ProxySQLAdminAddress",
                                       "Admin interface of each proxy, host[:port]; masters are published there."),
    proxysql<&ProxySqlSettings::port>("ProxySQLAdminPort", "Port of an address that has none."),
    Key{"ProxySQLAdminUser", field<&Configuration::proxysql, &ProxySqlSettings::user>,
        "A user of admin-admin_credentials; admin works only on the proxy's own host."},
    Key{"ProxySQLAdminPassword", field<&Configuration::proxysql, &ProxySqlSettings::password>,
        "Password of that user."},
    proxysql<&ProxySqlSettings::use_tls>("ProxySQLAdminUseTLS", "Connect with TLS, and verify the certificate."),
    proxysql<&ProxySqlSettings::writer_hostgroup>(
        "ProxySQLWriterHostgroup", "Hostgroup for the master of the one cluster whose servers are in it; 0 is none."),
    proxysql<&ProxySqlSettings::reader_hostgroup>("ProxySQLReaderHostgroup",
                                                  "Hostgroup for that cluster's healthy replicas; 0 is none."),
    proxysql<&ProxySqlSettings::drain>(
        "ProxySQLPreFailoverAction", "How a switchover holds back new statements before the master becomes read-only."),
    Key{"ProxySQLHostgroups", field<&Configuration::proxysql, &ProxySqlSettings::hostgroups>,
        "Hostgroups by cluster alias; Reader is optional."},
    proxysql<&ProxySqlSettings::ca_file>(
        "ProxySQLAdminCAFile",
        "CA file (PEM) for the proxies, whose host names are then not checked; by default the system's."),
    proxysql<&ProxySqlSettings::skip_verify>("ProxySQLAdminSkipVerify", "Do not verify the proxies' certificates."),
};

}  // namespace

Section proxysql_section() {
  return {"ProxySQL", proxysql_keys};
}

}  // namespace key_table
}  // namespace orchestrator
