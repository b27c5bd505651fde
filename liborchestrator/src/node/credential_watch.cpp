// The file system may hang, so the files are read on a thread that nothing joins. At most one runs.
#include "node/credential_watch.hpp"

#include <thread>

#include "api/api_token.hpp"
#include "logging/logged_tasks.hpp"

namespace orchestrator {

using namespace std::chrono_literals;

CredentialWatch::CredentialWatch(const boost::asio::any_io_executor& executor, const Configuration& configuration,
                                 NodeHealth& health)
    : configuration_(configuration),
      health_(health),
      task_(logged_tasks(executor), "the check of certificates and tokens", 1min, [this] { return check(); }) {}

// A reading that is still in OpenSSL must not meet the cleanup at exit.
CredentialWatch::~CredentialWatch() {
  if (reading_.valid()) reading_.wait_for(1s);
}

boost::asio::awaitable<void> CredentialWatch::check() {
  auto files = certificate_files(configuration_);
  if (files.empty()) {
    certificates_.clear();
  } else if (!reading_.valid()) {
    std::packaged_task read(&validities_of);
    reading_ = read.get_future();
    std::thread(std::move(read), std::move(files)).detach();
  } else if (reading_.wait_for(0s) == std::future_status::ready) {
    certificates_ = reading_.get();
  }
  health_.set_expiring_certificates(describe_expiring(certificates_, std::chrono::system_clock::now()));
  task_.set_pause(reading_.valid() ? 1s : 60s);
  co_await read_tokens();
}

// A token for a day or less is meant to expire.
boost::asio::awaitable<void> CredentialWatch::read_tokens() {
  std::string prefix(api::api_token_rows);
  const auto rows = co_await services_->operators.stored_values(std::move(prefix));
  if (!rows) co_return;
  tokens_.clear();
  for (const auto& row : *rows) {
    if (const auto token = api::parse_api_token_row(row); token && token->expires_at - token->created_at > 24h) {
      tokens_.emplace_back(token->name, topology::mysql::Validity{token->created_at, token->expires_at});
    }
  }
}

void CredentialWatch::start(std::shared_ptr<const api::ApiServices> services) {
  services_ = std::move(services);
  task_.start();
}

std::vector<CredentialFigures> CredentialWatch::figures() const {
  const auto now = std::chrono::system_clock::now();
  std::vector<CredentialFigures> all;
  for (const auto& [kind, list] : {std::pair("certificate", &certificates_), std::pair("token", &tokens_)}) {
    for (const auto& [name, validity] : *list) all.push_back({kind, name, validity.until, validity.ends_soon(now)});
  }
  return all;
}

}  // namespace orchestrator
