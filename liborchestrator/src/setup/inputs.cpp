// Reads addresses and option files as a node reads them in its configuration.
#include "configuration/address.hpp"
#include "configuration/credentials.hpp"
#include "configuration/secret_files.hpp"
#include "configuration/service_settings.hpp"
#include "configuration/text_file.hpp"
#include "orchestrator/detail/text.hpp"
#include "setup/failure.hpp"

namespace orchestrator::setup {

std::optional<Address> listen_address_from(std::string_view text) {
  const auto address = parse_listen_address(text);
  return address ? std::optional(Address{address->host, address->port}) : std::nullopt;
}

std::optional<Address> node_address_from(std::string_view text) {
  const auto address = parse_host_port(text, RaftSettings().default_port);
  return address ? std::optional(Address{address->host, address->port}) : std::nullopt;
}

Result<Login> read_login_file(const std::filesystem::path& file) {
  const auto content = read_text_file(file, {.bytes = largest_credentials_file});
  if (content.status != ReadStatus::ok) {
    return failure("the login file {}: {}", file.string(), content.error);
  }
  const auto written = parse_credentials(content.text, file.string());
  if (has_error(written.diagnostics)) {
    return failure("{}", without_blanks_around(to_lines(written.diagnostics)));
  }
  const auto password = written.password ? std::optional<std::string>(written.password->reveal()) : std::nullopt;
  return Login{written.user, password, written.diagnostics};
}

}  // namespace orchestrator::setup
