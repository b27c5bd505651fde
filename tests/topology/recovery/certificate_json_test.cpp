// What is written of a certificate, and read again by the next leader.
#include "topology/detail/certificate_json.hpp"

#include "catch.hpp"

namespace topology::recovery {
namespace {

using topology::Flavour;
using topology::SystemTime;
using topology::TransactionSet;
using topology::recovery::Certificate;
using topology::recovery::CertificateVerdict;

const SystemTime noon{std::chrono::sys_days(std::chrono::year(2026) / 11 / 24) + std::chrono::hours(12)};

TransactionSet position(std::string_view text) {
  return TransactionSet::parse(Flavour::mariadb, text).value();
}

Certificate lossless() {
  Certificate certificate;
  certificate.verdict = CertificateVerdict::lossless;
  certificate.reason = "db2:3306 has \"all\"";
  certificate.survived_before = noon + std::chrono::milliseconds(250);
  certificate.provisional_until = noon + std::chrono::seconds(10);
  certificate.master = {"db1", 3306};
  certificate.successor = {"db2", 3306};
  certificate.successor_set = position("0-1-103,5-2-7");
  certificate.rule = {.semi_sync = true,
                      .wait_point = "AFTER_SYNC",
                      .wait_for_replica_count = 1,
                      .timeout = std::chrono::seconds(10),
                      .waits_without_replicas = true};
  certificate.replicas = {
      {.key = {"db2", 3306}, .is_frozen = true, .acknowledged = true, .received = position("0-1-103")}};
  return certificate;
}

}  // namespace

TEST_CASE("A certificate has these keys") {
  CHECK(certificate_json(lossless()) ==
        R"({"Verdict":"LOSSLESS","Reason":"db2:3306 has \"all\"","SurvivedBefore":"2026-11-24T12:00:00.25Z",)"
        R"("ProvisionalUntil":"2026-11-24T12:00:10Z","MasterKey":{"Hostname":"db1","Port":3306},)"
        R"("SuccessorKey":{"Hostname":"db2","Port":3306},"SuccessorSet":"0-1-103,5-2-7","Missing":"",)"
        R"("Rule":{"SemiSync":true,"WaitPoint":"AFTER_SYNC","WaitForReplicaCount":1,"TimeoutMilliseconds":10000,)"
        R"("WaitsWithoutReplicas":true},"Replicas":[{"Key":{"Hostname":"db2","Port":3306},"IsFrozen":true,)"
        R"("Acknowledged":true,"Received":"0-1-103"}]})");
}

TEST_CASE("A certificate that was written is read as it was") {
  auto certificate = lossless();
  CHECK(read_certificate(certificate_json(certificate)).value() == certificate);
  certificate.verdict = CertificateVerdict::unknown;
  certificate.survived_before.reset();
  certificate.provisional_until.reset();
  certificate.successor_set =
      TransactionSet::parse(Flavour::mysql, "00000000-0000-0000-0000-000000000001:1-5:tag:7").value();
  certificate.missing = certificate.successor_set;
  certificate.replicas.clear();
  CHECK(read_certificate(certificate_json(certificate)).value() == certificate);
  certificate.survived_before = noon + std::chrono::nanoseconds(1);
  CHECK(read_certificate(certificate_json(certificate)).value() == certificate);
}

TEST_CASE("What is no certificate is refused") {
  for (const std::string text :
       {"", "null", "[]", "{}", "{\"Verdict\":\"LOSSLESS\"}", "{\"Verdict\":\"PERFECT\",\"Replicas\":[]}",
        "{\"Verdict\":\"LOSSLESS\",\"Replicas\":[],\"Missing\":\"0-1\"}"}) {
    INFO(text);
    CHECK(!read_certificate(text));
  }
  CHECK(read_certificate("{\"Verdict\":\"UNKNOWN\",\"Replicas\":[],\"FromTheFuture\":[1]}"));
}

TEST_CASE("The log says what a certificate does not cover") {
  auto certificate = lossless();
  CHECK(certificate_text(certificate) ==
        "LOSSLESS: db2:3306 has \"all\"; provisional: if db1:3306 still runs, it must be fenced before "
        "2026-11-24T12:00:10Z");
  certificate.provisional_until.reset();
  CHECK(certificate_text(certificate) == "LOSSLESS: db2:3306 has \"all\"");
  certificate.verdict = CertificateVerdict::bounded;
  certificate.reason = "semi-sync was off";
  CHECK(certificate_text(certificate) ==
        "BOUNDED: everything that was committed before 2026-11-24T12:00:00.25Z survived, later commits may be lost: "
        "semi-sync was off");
  certificate.verdict = CertificateVerdict::unknown;
  CHECK(certificate_text(certificate) == "UNKNOWN: semi-sync was off");
}

}  // namespace topology::recovery
