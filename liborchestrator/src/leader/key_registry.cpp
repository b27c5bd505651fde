// Proposes the rows that differ from those in the state.
#include "leader/key_registry.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <exception>
#include <utility>

#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"
#include "net/gather.hpp"
#include "net/try.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::milliseconds addition_timeout{300};
constexpr const char* task_name = "storing the list of published keys";

topology::Result<void> no_change(PublishedKeys& /*keys*/) {
  return {};
}

// KeyRegistry::write() logs the error.
asio::awaitable<void> save(KeyRegistry::Self registry) {
  auto call = KeyRegistry::commit(std::move(registry), no_change);
  [[maybe_unused]] const auto saved = co_await std::move(call);
}

}  // namespace

KeyRegistry::KeyRegistry(const asio::any_io_executor& executor, std::string prefix, Apply apply)
    : keys_(std::move(prefix)), apply_(std::move(apply)), idle_(executor, steady_clock::time_point::max()) {}

void KeyRegistry::load(const std::vector<state::KeyValue>& rows) {
  for (const auto& [name, value] : rows) {
    if (keys_.load(name, value)) {
      stored_.emplace(name, value);
    } else if (name.starts_with("published-")) {
      log_warning("row {} of the state's key_value table is damaged and is ignored; its key may not be updated", name);
    }
  }
}

void KeyRegistry::save_soon(Self self) {
  if (!self->is_writing_ && (self->stored_revision_ != self->keys_.revision() || !self->error_.empty())) {
    const auto executor = self->idle_.get_executor();
    logged_tasks(executor).spawn(task_name, save(std::move(self)));
  }
}

asio::awaitable<void> KeyRegistry::save_additions(Self self) {
  if (self->stored_revision_ >= self->latest_addition_ || !self->error_.empty()) {
    co_return;
  }
  std::vector<asio::awaitable<topology::Result<void>>> calls;
  calls.push_back(commit(self, no_change));
  const net::GatherLimits<topology::Result<void>> limits{.deadline = steady_clock::now() + addition_timeout};
  const auto tasks = logged_tasks(self->idle_.get_executor());
  const auto saved = co_await net::gather(tasks, task_name, std::move(calls), limits);
  if (!saved.front()) {
    self->latest_addition_ = 0;  // later writes do not wait again
  }
}

asio::awaitable<topology::Result<void>> KeyRegistry::commit(Self self, Change change) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  while (self->is_writing_) {
    [[maybe_unused]] const auto [code] = co_await self->idle_.async_wait(token);
  }
  const auto revision = self->keys_.revision();
  auto changed = self->keys_;
  CO_TRY(change(changed));
  auto rows = changed.rows();
  self->is_writing_ = true;
  topology::Result<void> written;
  try {
    written = co_await self->write(std::move(rows));
  } catch (const std::exception& error) {  // later proposals must not wait for this one
    self->error_ = std::string(task_name) + " failed: " + error.what();
    log_error("{}; retrying", self->error_);
    written = topology::make_error(topology::Errc::query_failed, self->error_);
  }
  self->is_writing_ = false;
  self->idle_.cancel();
  if (!written) {
    co_return written;
  }
  self->stored_revision_ = revision;
  co_return change(self->keys_);
}

asio::awaitable<topology::Result<void>> KeyRegistry::write(PublishedKeys::Rows rows) {
  if (stopped_) {
    co_return topology::make_error(topology::Errc::canceled, "this node is no longer the leader");
  }
  std::vector<state::Command> commands;
  for (auto& [name, value] : stored_) {
    if (!rows.contains(name)) {
      commands.emplace_back(state::DeleteKeyValue{name});
      value.clear();
    }
  }
  for (const auto& [name, value] : rows) {
    if (auto& stored = stored_[name]; stored != value) {
      commands.emplace_back(state::PutKeyValue{{name, value}});
      stored.clear();
    }
  }
  if (apply_ && !commands.empty()) {
    const auto applied = co_await apply_(std::move(commands));
    if (!applied) {
      const auto error = "cannot store the list of published keys: " + applied.error().message();
      if (std::exchange(error_, error) != error && !stopped_) {
        log_warning("{}; retrying", error);
      }
      co_return topology::make_error(topology::Errc::query_failed, error);
    }
  }
  error_.clear();
  stored_ = std::move(rows);
  co_return topology::Result<void>();
}

}  // namespace orchestrator
