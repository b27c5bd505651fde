// The file system may hang, so the files are read on a thread that nothing joins. At most one runs.
#include "node/certificate_watch.hpp"

#include <thread>

#include "configuration/certificate_files.hpp"
#include "logging/logged_tasks.hpp"

namespace orchestrator {

using namespace std::chrono_literals;

CertificateWatch::CertificateWatch(const boost::asio::any_io_executor& executor, const Configuration& configuration,
                                   NodeHealth& health)
    : configuration_(configuration),
      health_(health),
      task_(logged_tasks(executor), "the check of the certificates", 1min, [this] { return check(); }) {}

// A reading that is still in OpenSSL must not meet the cleanup at exit.
CertificateWatch::~CertificateWatch() {
  if (reading_.valid()) reading_.wait_for(1s);
}

boost::asio::awaitable<void> CertificateWatch::check() {
  auto files = certificate_files(configuration_);
  if (files.empty()) {
    health_.set_expiring_certificates("");
  } else if (!reading_.valid()) {
    std::packaged_task read(&describe_expiring);
    reading_ = read.get_future();
    std::thread(std::move(read), std::move(files), std::chrono::system_clock::now()).detach();
  } else if (reading_.wait_for(0s) == std::future_status::ready) {
    health_.set_expiring_certificates(reading_.get());
  }
  task_.set_pause(reading_.valid() ? 1s : 60s);
  co_return;
}

}  // namespace orchestrator
