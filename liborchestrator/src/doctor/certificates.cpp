// Examines the certificates that the configuration names.
#include <fmt/format.h>

#include <algorithm>

#include "configuration/certificate_files.hpp"
#include "doctor/examination.hpp"

namespace orchestrator::doctor {
namespace {

using Clock = std::chrono::system_clock;
constexpr std::chrono::hours soon = std::chrono::days{30};

Finding judged(const CertificateFile& named, Clock::time_point now) {
  Finding finding{Grade::good, std::string(named.key), {}, {}};
  const auto certificates = read_validities(named.file);
  if (certificates.empty()) {
    return {Grade::bad, finding.subject, named.file + " holds no certificate that can be read",
            "name a PEM file that the server's user may read"};
  }
  const auto hours_until = [now](std::chrono::sys_seconds time) {
    return std::chrono::duration_cast<std::chrono::hours>(time - std::chrono::floor<std::chrono::seconds>(now));
  };
  std::chrono::hours shortest = std::chrono::hours::max();
  for (const auto& certificate : certificates) {
    if (!certificate) {
      return {Grade::bad, finding.subject, named.file + " has a certificate without proper dates", "have it reissued"};
    }
    if (hours_until(certificate->from) > std::chrono::hours::zero()) {
      return {Grade::bad, finding.subject, named.file + " is not valid yet", "set the clock, or use another one"};
    }
    shortest = std::min(shortest, hours_until(certificate->until));
  }
  const auto days = std::chrono::duration_cast<std::chrono::days>(shortest).count();
  finding.message = fmt::format("{} is valid for {} more days", named.file, days);
  if (shortest < std::chrono::hours::zero()) {
    return {Grade::bad, finding.subject, fmt::format("{} expired {} days ago", named.file, -days),
            "renew it; new connections take the new file"};
  }
  if (shortest < soon) {
    finding.grade = Grade::doubtful;
    finding.remedy = "renew it; new connections take the new file";
  }
  return finding;
}

}  // namespace

void examine_certificates(const Configuration& configuration, Clock::time_point now, Findings& findings) {
  for (const auto& named : certificate_files(configuration)) {
    findings.push_back(judged(named, now));
  }
}

}  // namespace orchestrator::doctor
