// The described types: each member survives the way to the client, and openapi.json says what is sent.
#include <boost/json.hpp>
#include <boost/pfr/tuple_size.hpp>
#include <cstdlib>
#include <fstream>
#include <random>

#include "catch.hpp"
#include "wire/read.hpp"
#include "wire/write.hpp"

namespace {

namespace json = boost::json;
namespace wire = orchestrator::wire;
using orchestrator::ClusterHealth;
using topology::InstanceKey;
using topology::recovery::CertificateVerdict;
using wire::is_a;

// Calls visit(value, the name of its schema, the number of members that are not sent).
template <class Visit>
void for_each_type(Visit visit) {
  visit(orchestrator::AnnotationSummary(), "Annotation", 0);
  visit(orchestrator::CandidateSummary(), "Verdict", 0);
  visit(orchestrator::ClusterExplanation::Blocker(), "Blocker", 0);
  visit(orchestrator::ClusterExplanation::OldMaster(), "FormerMaster", 0);
  visit(orchestrator::CopyCheck(), "CopyCheck", 0);
  visit(orchestrator::GroupSummary::Problem(), "GroupProblem", 0);
  visit(orchestrator::ReadinessSummary(), "Readiness", 0);
  visit(orchestrator::ReadinessSummary::Point(), "ReadinessPoint", 0);
  visit(orchestrator::ReplicaPlan(), "ReplicaPlan", 0);
  visit(ClusterHealth(), "HealthVerdict", 4);  // cluster, master, successor, survives_crash
  visit(ClusterHealth::Hold(), "Hold", 0);
  visit(ClusterHealth::Problem(), "HealthProblem", 0);
  visit(ClusterHealth::Work(), "Work", 0);
  visit(topology::Action(), "HealthAction", 0);
  visit(topology::ClusterInfo(), "ClusterInfo", 2);  // id, pause
  visit(topology::Error(), "Cause", 1);              // is_port_closed
  visit(topology::operations::ReplicaResult(), "ReplicaResult", 0);
  // The message is beside the report; so is topology_version. Five members are for the supervisor's own use.
  visit(topology::operations::Report(), "OperationReport", 7);
  visit(topology::operations::Statement(), "Statement", 0);
  visit(topology::recovery::StepReport(), "OperationStep", 0);
  visit(topology::supervisor::DrainReport(), "DrainReport", 1);
  visit(topology::supervisor::MemberStatus(), "MemberStatus", 0);
  visit(topology::supervisor::SourceStatus(), "SourceStatus", 0);
  visit(topology::supervisor::OtherSiteStatus(), "OtherSite", 0);
  visit(topology::supervisor::GuestStatus(), "GuestStatus", 0);
  visit(topology::supervisor::WhatIf(), "WhatIfOutcome", 0);
}

template <class Value>
void fill(Value& value, std::mt19937& random) {
  const auto below = [&](std::size_t limit) { return random() % limit; };
  if constexpr (std::is_same_v<Value, std::string>) {
    value = "<\"\\\n\u00e9" + std::to_string(random());
  } else if constexpr (std::is_same_v<Value, std::string_view>) {
    value = topology::refusals.at(below(topology::refusals.size())).name;
  } else if constexpr (std::is_same_v<Value, CertificateVerdict>) {
    value = static_cast<Value>(below(3));
  } else if constexpr (std::is_enum_v<Value>) {
    value = static_cast<Value>(below(topology::enum_names<Value>.size()));
  } else if constexpr (std::is_integral_v<Value> || is_a<Value, std::chrono::duration>) {
    value = static_cast<Value>(below(std::is_same_v<Value, bool> ? 2 : 60000));
  } else if constexpr (is_a<Value, std::optional>) {
    if (below(4) > 0) fill(value.emplace(typename Value::value_type{}), random);
  } else if constexpr (is_a<Value, std::vector>) {
    value.resize(below(3));
    for (auto& element : value) fill(element, random);
  } else if constexpr (std::is_same_v<Value, InstanceKey>) {
    fill(value.hostname, random);
    fill(value.port, random);
  } else if constexpr (std::is_same_v<Value, topology::BinlogCoordinates>) {
    value = topology::parse_binlog_coordinates("binlog.000007:" + std::to_string(random())).value();
  } else if constexpr (std::is_same_v<Value, std::error_code>) {
    value = static_cast<topology::Errc>(1 + below(static_cast<std::size_t>(topology::Errc::unsafe)));
  } else {
    wire::for_each_field<Value>([&](const wire::Field&, auto member) { fill(value.*member, random); });
  }
}

template <class Value>
bool are_equal(const Value& left, const Value& right) {
  if constexpr (wire::Described<Value>) {
    bool is_equal = true;
    wire::for_each_field<Value>(
        [&](const wire::Field&, auto member) { is_equal &= are_equal(left.*member, right.*member); });
    return is_equal;
  } else if constexpr (is_a<Value, std::optional>) {
    return left && right ? are_equal(*left, *right) : !left && !right;
  } else if constexpr (is_a<Value, std::vector>) {
    return std::ranges::equal(left, right, are_equal<typename Value::value_type>);
  } else {
    return left == right;
  }
}

json::object reference_to(const std::string& schema) {
  return {{"$ref", "#/components/schemas/" + schema}};
}

template <class Value>
json::object schema_of() {
  if constexpr (wire::Described<Value>) {
    std::string found;
    for_each_type(
        [&]<class Type>(const Type&, const char* name, int) { found += std::is_same_v<Type, Value> ? name : ""; });
    return reference_to(found);
  } else if constexpr (std::is_same_v<Value, InstanceKey>) {
    return reference_to("Key");
  } else if constexpr (is_a<Value, std::optional>) {
    return schema_of<typename Value::value_type>();
  } else if constexpr (is_a<Value, std::vector>) {
    return {{"type", "array"}, {"items", schema_of<typename Value::value_type>()}};
  } else if constexpr (boost::describe::has_describe_enumerators<Value>::value) {
    const auto& names = topology::enum_names<Value>;
    return {{"type", "string"}, {"enum", json::array(names.begin(), names.end())}};
  } else {
    const bool is_number = std::is_integral_v<Value> || is_a<Value, std::chrono::duration>;
    return {{"type", std::is_same_v<Value, bool> ? "boolean" : is_number ? "integer" : "string"}};
  }
}

// A property keeps what only a writer knows: its description, and the values of a text.
template <class Type>
json::object properties_of(const json::object& written) {
  json::object properties;
  wire::for_each_field<Type>([&]<class Value>(const wire::Field& field, Value Type::*) {
    const bool is_nullable = field.absent == wire::Absent::null && wire::is_absent(Value());
    const auto schema = schema_of<Value>();
    properties[field.key] =
        is_nullable ? json::object{{"oneOf", json::array{schema, json::object{{"type", "null"}}}}} : schema;
  });
  std::apply([&](const auto&... each) { ((properties[each.key] = schema_of<decltype(each.value_of(Type()))>()), ...); },
             wire::Form<Type>::derived);
  for (auto& property : properties) {
    const auto* const earlier = written.if_contains(property.key());
    for (const char* name : {"enum", "description"}) {
      if (earlier != nullptr && earlier->as_object().contains(name))
        property.value().as_object().emplace(name, earlier->at(name));
    }
  }
  return properties;
}

std::string on_one_line(const json::value& value) {
  std::string text;
  if (value.is_object()) {
    for (const auto& each : value.get_object())
      text += ", " + json::serialize(each.key()) + ": " + on_one_line(each.value());
  } else if (value.is_array()) {
    for (const auto& each : value.get_array()) text += ", " + on_one_line(each);
  }
  return text.empty()        ? json::serialize(value)
         : value.is_object() ? "{" + text.substr(2) + "}"
                             : "[" + text.substr(2) + "]";
}

// Replaces the lines of a schema's properties.
void rewrite(std::string& document, const std::string& schema, const json::object& properties) {
  std::string lines;
  for (const auto& each : properties)
    lines += ",\n          " + json::serialize(each.key()) + ": " + on_one_line(each.value());
  const auto begin = document.find(R"("properties": {)",
                                   document.find("\n      \"" + schema + "\": {", document.find(R"("schemas": {)")));
  document.replace(begin, document.find("\n      }", begin) - begin,
                   R"("properties": {)" + lines.substr(1) + "\n        }");
}

}  // namespace

TEST_CASE("Each member of a described type is sent and read") {
  const auto seed = GENERATE(range(1U, 51U));
  std::mt19937 random(seed);
  for_each_type([&]<class Type>(Type sent, const char* name, int unsent) {
    fill(sent, random);
    const auto text = wire::json_of(sent);
    CAPTURE(seed, name, text);
    Type received{};
    wire::read(json::parse(text), received);
    CHECK(are_equal(sent, received));
    int members = unsent;
    wire::for_each_field<Type>([&](const wire::Field&, auto) { ++members; });
    CHECK(members == static_cast<int>(boost::pfr::tuple_size_v<Type>));
  });
}

TEST_CASE("A name of a later release never reads as a success") {
  topology::operations::Report report;
  wire::read(json::parse(R"({"End": "postponed", "Cause": {"Code": "quota"}})"), report);
  CHECK(report.has_errors());
  CHECK(report.error.code == topology::Errc::query_failed);
  ClusterHealth health;
  wire::read(json::parse(R"({"Level": "dire", "CanFailOver": "maybe"})"), health);
  CHECK(health.level == ClusterHealth::Level::warning);
  CHECK(health.can_fail_over == ClusterHealth::Answer::unknown);
  topology::operations::Statement statement;
  CHECK_THROWS(wire::read(json::parse(R"({"Statement": "STOP REPLICA"})"), statement));
}

TEST_CASE("The reference in openapi.json has the described properties") {
  std::ifstream file(OPENAPI_DOCUMENT, std::ios::binary);
  const std::string written(std::istreambuf_iterator<char>(file), {});
  const auto schemas = json::parse(written).at_pointer("/components/schemas");
  auto expected = written;
  for_each_type([&]<class Type>(const Type&, const char* name, int) {
    const auto properties = properties_of<Type>(schemas.at(name).at("properties").as_object());
    for (const auto& key : schemas.at(name).at("required").as_array()) CHECK(properties.contains(key.as_string()));
    rewrite(expected, name, properties);
  });
  if (std::getenv("ORCHESTRATOR_WRITE_DOCS") != nullptr) {
    std::ofstream(OPENAPI_DOCUMENT, std::ios::binary) << expected;
  } else if (written != expected) {
    FAIL("openapi.json differs from wire/types.hpp; run ./dev docs");
  }
}
