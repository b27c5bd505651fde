// A reading that fails leaves the options as they were stored.
#include "supervisor/controller/channel_options.hpp"

#include "core/outside_channels.hpp"
#include "operations/sites/site_readings.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "topology/mysql/server_control.hpp"

namespace topology::supervisor {

boost::asio::awaitable<void> follow_channel_options(Context& context, ClusterId cluster, InstanceKey master) {
  const auto changed_at = context.view().changed_at(master);
  const auto deadline = std::chrono::steady_clock::now() + context.policy.operations.statement_timeout;
  auto login = context.policy.operations.connect_options(master);
  const auto control = co_await mysql::ServerControl::connect(context.executor, std::move(login), deadline);
  if (!control) {
    co_return;
  }
  std::string channel(outside_channel_name);
  auto read = co_await (*control)->read_channel_options(std::move(channel), deadline);
  // Every channel has a retry interval, so none was found without it.
  if (context.is_stopped || !read || !read->is_complete || !read->connect_retry ||
      context.view().changed_at(master) != changed_at) {
    co_return;
  }
  if (auto& record = context.keeper->records()[cluster]; record.source && record.last_writer() == master) {
    auto& stored = record.source->options;
    read->filters = stored.filters;
    read->delay = stored.delay;
    read->ignored_server_ids = stored.ignored_server_ids;
    read->do_domain_ids = stored.do_domain_ids;
    read->ignored_domain_ids = stored.ignored_domain_ids;
    stored = std::move(*read);
  }
}

boost::asio::awaitable<void> follow_source_site(Context& context, ClusterId cluster, InstanceKey master) {
  const auto view = context.view();
  const auto source = view.record_of(cluster).source.value_or(OutsideSource()).server;
  const auto changed_at = view.changed_at(master);
  const auto site = context.site_readings(master);
  const auto leads_back = co_await site.is_fed_by_own_standby(source);
  if (leads_back && !context.is_stopped && context.view().changed_at(master) == changed_at) {
    auto& record = context.keeper->records()[cluster];
    record.is_fed_by_own_standby = *leads_back && record.is_standby();
  }
}

}  // namespace topology::supervisor
