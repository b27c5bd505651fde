// The keys are written like those of the legacy interface, which has no certificates.
#include "topology/detail/certificate_json.hpp"

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <optional>
#include <sstream>
#include <utility>

#include "net/json.hpp"
#include "topology/text.hpp"

namespace topology::recovery {
namespace {

namespace json = boost::json;

// --- Writing ----------------------------------------------------------------------------------------------------

json::value time_value(const std::optional<SystemTime>& time) {
  return time ? json::value(rfc3339(*time)) : json::value();
}

// Names and reasons come from servers, and need not be UTF-8.
json::value text_value(const std::string& text) {
  return json::value(find_invalid_utf8(text) ? log_text(text) : text);
}

json::object key_value(const InstanceKey& key) {
  return {{"Hostname", text_value(key.hostname)}, {"Port", key.port}};
}

// --- Reading ----------------------------------------------------------------------------------------------------

// What is not there, or of another type, reads as nothing.
class Fields {
 public:
  explicit Fields(const json::value* value) : object_(value == nullptr ? nullptr : value->if_object()) {}

  [[nodiscard]] const json::value* value(std::string_view key) const {
    return object_ == nullptr ? nullptr : object_->if_contains(json::string_view(key.data(), key.size()));
  }
  [[nodiscard]] std::string text(std::string_view key) const {
    const auto* const found = value(key);
    const auto* const text = found == nullptr ? nullptr : found->if_string();
    return text == nullptr ? std::string() : std::string(text->data(), text->size());
  }
  [[nodiscard]] bool flag(std::string_view key) const {
    const auto* const found = value(key);
    return found != nullptr && found->is_bool() && found->get_bool();
  }
  template <class Number>
  [[nodiscard]] Number number(std::string_view key) const {
    const auto* const found = value(key);
    boost::system::error_code out_of_range;
    const auto number = found != nullptr && found->is_number() ? found->to_number<Number>(out_of_range) : Number{};
    return out_of_range ? Number{} : number;
  }
  [[nodiscard]] InstanceKey key(std::string_view name) const {
    const Fields parts(value(name));
    return {parts.text("Hostname"), parts.number<std::uint16_t>("Port")};
  }

 private:
  const json::object* object_;
};

// The texts of rfc3339().
std::optional<SystemTime> time_of(const std::string& text) {
  SystemTime time;
  if (text.starts_with("0001-")) {  // stands for a time that is not set, and would overflow in nanoseconds
    return time;
  }
  std::istringstream input(text);
  return input >> std::chrono::parse("%FT%TZ", time) ? std::optional(time) : std::nullopt;
}

// A MySQL set has a colon between source and numbers, a MariaDB position has none.
std::optional<TransactionSet> set_of(const std::string& text) {
  const auto flavour = !text.contains(':') ? Flavour::mariadb : Flavour::mysql;
  auto set = text.empty() ? TransactionSet() : TransactionSet::parse(flavour, text);
  return set ? std::optional(std::move(*set)) : std::nullopt;
}

DurabilityRule read_rule(const Fields& rule) {
  return {.semi_sync = rule.flag("SemiSync"),
          .wait_point = rule.text("WaitPoint"),
          .wait_for_replica_count = rule.number<std::uint32_t>("WaitForReplicaCount"),
          .timeout = std::chrono::milliseconds(rule.number<std::int64_t>("TimeoutMilliseconds")),
          .waits_without_replicas = rule.flag("WaitsWithoutReplicas")};
}

std::optional<std::vector<CertifiedReplica>> read_replicas(const json::value* value) {
  std::vector<CertifiedReplica> replicas;
  const auto* const list = value == nullptr ? nullptr : value->if_array();
  if (list == nullptr) {
    return std::nullopt;
  }
  for (const auto& each : *list) {
    const Fields fields(&each);
    auto received = set_of(fields.text("Received"));
    if (!received) {
      return std::nullopt;
    }
    replicas.push_back({.key = fields.key("Key"),
                        .is_frozen = fields.flag("IsFrozen"),
                        .acknowledged = fields.flag("Acknowledged"),
                        .received = std::move(*received)});
  }
  return replicas;
}

std::string verdict_text(const Certificate& certificate) {
  std::string text(to_string(certificate.verdict));
  switch (certificate.verdict) {
    case CertificateVerdict::lossless:
      text += ": " + certificate.reason;
      if (certificate.provisional_until) {
        text += "; provisional: if " + certificate.master.to_string() + " still runs, it must be fenced before " +
                rfc3339(*certificate.provisional_until);
      }
      return text;
    case CertificateVerdict::bounded:
      return text + ": everything that was committed before " +
             rfc3339(certificate.survived_before.value_or(SystemTime())) +
             " survived, later commits may be lost: " + certificate.reason;
    case CertificateVerdict::unknown:
      return text + ": " + certificate.reason;
  }
  return text;
}

}  // namespace

std::string certificate_text(const Certificate& certificate) {
  const auto& rescued = certificate.rescued;
  return verdict_text(certificate) + (rescued.empty() ? "" : "; rescued from its binary logs: " + rescued.to_string());
}

std::string certificate_json(const Certificate& certificate) {
  json::object out{{"Verdict", to_string(certificate.verdict)},
                   {"Reason", text_value(certificate.reason)},
                   {"SurvivedBefore", time_value(certificate.survived_before)},
                   {"ProvisionalUntil", time_value(certificate.provisional_until)}};
  if (certificate.down_since) {
    out["DownSince"] = time_value(certificate.down_since);
  }
  out["MasterKey"] = key_value(certificate.master);
  if (certificate.master_started) {
    out["MasterStarted"] = time_value(certificate.master_started);
  }
  if (certificate.bypass_count) {
    out["BypassCount"] = *certificate.bypass_count;
  }
  if (certificate.was_shut_down) {
    out["WasShutDown"] = true;
  }
  out["SuccessorKey"] = key_value(certificate.successor);
  out["SuccessorSet"] = certificate.successor_set.to_string();
  out["Missing"] = certificate.missing.to_string();
  if (!certificate.rescued.empty()) {
    out["Rescued"] = certificate.rescued.to_string();
  }
  const auto& rule = certificate.rule;
  out["Rule"] = {{"SemiSync", rule.semi_sync},
                 {"WaitPoint", text_value(rule.wait_point)},
                 {"WaitForReplicaCount", rule.wait_for_replica_count},
                 {"TimeoutMilliseconds", rule.timeout.count()},
                 {"WaitsWithoutReplicas", rule.waits_without_replicas}};
  auto& replicas = out["Replicas"].emplace_array();
  for (const auto& replica : certificate.replicas) {
    replicas.push_back({{"Key", key_value(replica.key)},
                        {"IsFrozen", replica.is_frozen},
                        {"Acknowledged", replica.acknowledged},
                        {"Received", replica.received.to_string()}});
  }
  return json::serialize(out);
}

std::string verdicts_json(const std::vector<InstanceVerdict>& verdicts) {
  json::array list;
  for (const auto& each : verdicts) {
    const auto* const verdict = each.verdict == Verdict::successor  ? "successor"
                                : each.verdict == Verdict::eligible ? "eligible"
                                                                    : "excluded";
    list.push_back({{"Key", key_value(each.key)}, {"Verdict", verdict}, {"Reason", text_value(each.reason)}});
  }
  return json::serialize(list);
}

Result<Certificate> read_certificate(std::string_view text) {
  const auto value = net::parse_json(text);
  const Fields fields(value ? &*value : nullptr);
  const auto verdict = parse_certificate_verdict(fields.text("Verdict"));
  auto successor_set = set_of(fields.text("SuccessorSet"));
  auto missing = set_of(fields.text("Missing"));
  auto replicas = read_replicas(fields.value("Replicas"));
  if (!verdict || !successor_set || !missing || !replicas) {
    return make_error(Errc::parse_error, "it is not in the form of a certificate");
  }
  Certificate certificate;
  certificate.verdict = *verdict;
  certificate.reason = fields.text("Reason");
  certificate.survived_before = time_of(fields.text("SurvivedBefore"));
  certificate.provisional_until = time_of(fields.text("ProvisionalUntil"));
  certificate.down_since = time_of(fields.text("DownSince"));
  certificate.master_started = time_of(fields.text("MasterStarted"));
  if (fields.value("BypassCount") != nullptr) {
    certificate.bypass_count = fields.number<std::uint64_t>("BypassCount");
  }
  certificate.was_shut_down = fields.flag("WasShutDown");
  certificate.master = fields.key("MasterKey");
  certificate.successor = fields.key("SuccessorKey");
  certificate.successor_set = std::move(*successor_set);
  certificate.missing = std::move(*missing);
  if (auto rescued = set_of(fields.text("Rescued"))) {
    certificate.rescued = std::move(*rescued);
  }
  certificate.rule = read_rule(Fields(fields.value("Rule")));
  certificate.replicas = std::move(*replicas);
  return certificate;
}

std::string certificate_json_at(const std::string& stored, SystemTime now) {
  const bool depends_on_time =
      stored.find(R"("ProvisionalUntil":")") != std::string::npos || stored.find(R"("DownSince")") != std::string::npos;
  if (!depends_on_time) {
    return stored;
  }
  auto certificate = read_certificate(stored);
  return certificate ? certificate_json(certificate_at(std::move(*certificate), now)) : stored;
}

}  // namespace topology::recovery
