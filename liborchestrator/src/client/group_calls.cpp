// The calls of Control that concern the group itself. Where the legacy API has an answer, no second route exists.
#include "client/calls.hpp"
#include "orchestrator/client.hpp"
#include "shared/backup_envelope.hpp"
#include "shared/durable_file.hpp"

namespace orchestrator {
namespace {

using namespace client::calls;
using client::ControlRequest;

ControlRequest member_action(std::string_view address, const char* name) {
  return action("group/members/" + percent_encode(address) + "/" + name);
}

Control::Pending<Changes> await_changes(Control& control, std::string cursor, std::chrono::milliseconds timeout) {
  for (Countdown countdown(timeout);;) {
    auto changes = co_await countdown.poll<Changes>(control, "changes?cursor=" + percent_encode(cursor));
    if (!changes || !changes->topics.empty() || !countdown.goes_on()) co_return changes;
  }
}

Control::Pending<std::string> verified_backup(Control::Pending<std::string> download) {
  auto bytes = co_await std::move(download);
  if (bytes && !group::backup_content(*bytes)) {
    bytes = ControlError{ControlErrc::unavailable, "the answer is not a complete backup"};
  }
  co_return bytes;
}

}  // namespace

Control::Pending<Changes> Control::watch(std::string_view cursor, std::chrono::milliseconds timeout) {
  return await_changes(*this, std::string(cursor), timeout);
}

Control::Pending<std::vector<AuditSummary>> Control::audit(AuditFilter filter) {
  return perform<std::vector<AuditSummary>>(
      *this, reading("audit?cluster=" + percent_encode(filter.cluster) +
                     "&instance=" + percent_encode(filter.instance) + "&actor=" + percent_encode(filter.actor) +
                     "&page=" + std::to_string(filter.page) + "&size=" + std::to_string(filter.page_size)));
}

Control::Pending<GroupSummary> Control::group() {
  auto request = legacy_reading("raft-status", ControlRequest::Form::object);
  request.needs_leader = false;
  return perform<GroupSummary>(*this, request);
}

Control::Pending<std::vector<GroupSummary::Problem>> Control::node_problems() {
  auto request = reading("group/report");
  request.form = ControlRequest::Form::object;
  request.needs_leader = false;
  return perform<std::vector<GroupSummary::Problem>>(*this, request);
}

Control::Pending<SettingChecksums> Control::setting_checksums() {
  return perform<SettingChecksums>(*this, legacy_reading("node-settings", ControlRequest::Form::object));
}

Control::Pending<Caller> Control::caller() {
  return perform<Caller>(*this, ControlRequest{.path = "caller", .form = ControlRequest::Form::object});
}

Control::Pending<void> Control::add_member(std::string_view address) {
  return perform<void>(*this, member_action(address, "add"));
}

Control::Pending<void> Control::remove_member(std::string_view address) {
  return perform<void>(*this, member_action(address, "remove"));
}

Control::Pending<void> Control::transfer_leadership(std::string_view address) {
  return perform<void>(*this, member_action(address, "lead"));
}

Control::Pending<std::string> Control::backup() {
  auto request = legacy_reading("raft-backup", ControlRequest::Form::bytes);
  request.takes_long = true;
  return verified_backup(perform<std::string>(*this, request));
}

ControlResult<void> save_backup(const std::filesystem::path& file, std::string_view backup) {
  const auto cannot_write = [&](const std::string& cause) {
    return ControlError{ControlErrc::failed, "cannot write " + file.string() + ": " + cause};
  };
  // Renaming would replace a device, a pipe or a link such as /dev/stdout.
  std::error_code ignored;
  const auto existing = std::filesystem::symlink_status(file, ignored);
  if (exists(existing) && !is_regular_file(existing)) return cannot_write("it is not a regular file");
  if (const auto code = group::write_durably(file, backup)) return cannot_write(code.message());
  return {};
}

Control::Pending<std::vector<StoreSummary>> Control::stores(std::string_view cluster) {
  return perform<std::vector<StoreSummary>>(*this, reading("stores", cluster));
}

Control::Pending<std::vector<ProxySummary>> Control::proxies() {
  return perform<std::vector<ProxySummary>>(*this, legacy_reading("proxysql-servers"));
}

Control::Pending<void> Control::publish(std::string_view cluster) {
  return perform<void>(*this, cluster.empty() ? action("stores/publish") : cluster_action(cluster, "publish"));
}

Control::Pending<void> Control::retire_key(std::string_view key) {
  return perform<void>(*this, action("stores/retire-key", {{"key", key}}));
}

Control::Pending<void> Control::retire_store(std::string_view store) {
  return perform<void>(*this, action("stores/retire-store", {{"store", store}}));
}

Control::Pending<std::vector<TokenSummary>> Control::tokens() {
  return perform<std::vector<TokenSummary>>(*this, legacy_reading("api-tokens"));
}

Control::Pending<CreatedToken> Control::create_token(TokenRequest token) {
  boost::json::object body{
      {"name", token.name}, {"role", token.role}, {"duration", std::to_string(token.lifetime.count()) + "s"}};
  if (token.clusters) body["clusters"] = *token.clusters;
  return perform<CreatedToken>(*this, action("tokens/create", body));
}

Control::Pending<void> Control::revoke_token(std::string_view name) {
  return perform<void>(*this, action("tokens/revoke", {{"name", name}}));
}

}  // namespace orchestrator
