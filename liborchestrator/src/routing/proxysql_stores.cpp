// A proxy has no place for most of the keys. They are remembered, and shown for as long as its rows agree with them.
#include "routing/proxysql_stores.hpp"

#include <algorithm>

#include "kvstore/master_layout.hpp"
#include "net/try.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::proxysql {
namespace {

using boost::asio::awaitable;
using kvstore::Deadline;
using kvstore::Entry;
using kvstore::Result;
using topology::InstanceKey;

std::string value_of(const std::vector<InstanceKey>& servers) {
  std::string value;
  for (const auto& server : servers) {
    value += value.empty() ? "" : ",";
    value += kvstore::master_pairs("", {"any", server.hostname, server.port}).front().value;
  }
  return value;
}

std::vector<InstanceKey> servers_in(std::string_view value) {
  std::vector<InstanceKey> servers;
  for (const auto word : words_of(value, ",")) {
    if (const auto key = topology::parse_instance_key(word)) {
      servers.push_back(*key);
    }
  }
  std::ranges::sort(servers);
  return servers;
}

class HostgroupStore final : public kvstore::KvStore {
 public:
  enum class Role { writer, readers };
  HostgroupStore(std::shared_ptr<Proxy> proxy, std::string prefix, Role role)
      : proxy_(std::move(proxy)), prefix_(std::move(prefix)), role_(role) {}

  [[nodiscard]] std::string_view name() const noexcept override { return proxy_->name(); }
  [[nodiscard]] std::size_t max_operations() const noexcept override { return 5; }
  [[nodiscard]] bool keeps_flags() const noexcept override { return true; }

  awaitable<Result<Entry>> get(std::string key, Deadline deadline) override {
    const auto entries = co_await list(key, deadline);
    if (entries && (entries->empty() || entries->front().key != key)) {
      co_return kvstore::make_error(kvstore::Errc::not_found, proxy_->name() + ": " + key);
    }
    co_return entries ? Result<Entry>(entries->front()) : entries.error();
  }
  awaitable<Result<void>> put(kvstore::Put write, Deadline deadline) override {
    return transact(kvstore::Transaction{std::move(write)}, deadline);
  }
  awaitable<Result<void>> remove(kvstore::Delete removal, Deadline deadline) override {
    return transact(kvstore::Transaction{std::move(removal)}, deadline);
  }
  awaitable<Result<std::vector<Entry>>> list(std::string folder, Deadline deadline) override;
  awaitable<Result<void>> transact(kvstore::Transaction transaction, Deadline deadline) override;
  awaitable<Result<void>> check_writable(std::string /*key*/, Deadline deadline) override {
    CO_TRY(co_await proxy_->admin().save(deadline));
    if (role_ == Role::writer) {  // after a failure, advice() names the variable
      [[maybe_unused]] const auto disabled = co_await proxy_->disable_retries(deadline);
    }
    co_return co_await proxy_->examine(deadline);
  }

 private:
  struct Written {
    std::map<std::string, std::string> pairs;
    std::uint64_t epoch = 0;
  };
  [[nodiscard]] std::vector<Entry> entries_of(const std::string& alias) const;

  const std::shared_ptr<Proxy> proxy_;
  const std::string prefix_;
  const Role role_;
  std::map<std::string, Written> written_;  // by alias
};

std::vector<Entry> HostgroupStore::entries_of(const std::string& alias) const {
  const auto key = prefix_ + alias;
  const auto route = role_ == Role::writer ? proxy_->writer(alias) : proxy_->readers(alias);
  const auto known = written_.find(alias);
  const auto written = known == written_.end() ? Written() : known->second;
  std::map<std::string, std::string> pairs{{key, value_of(route.servers)}};
  if (route.is_sound && written.pairs.contains(key)) {
    const auto wanted = servers_in(written.pairs.at(key));
    pairs = route.servers == (role_ == Role::readers ? proxy_->wanted_readers(alias, wanted) : wanted) ? written.pairs
                                                                                                       : pairs;
  }
  const auto epoch = role_ == Role::writer ? route.epoch : written.epoch;
  const auto state = value_of(route.servers) + " " + std::to_string(epoch) + " " + std::to_string(pairs.size());
  const kvstore::Version version{std::hash<std::string>()(state) | 1U};
  std::vector<Entry> entries;
  entries.reserve(pairs.size());
  for (const auto& [name, value] : pairs) {
    entries.push_back({name, value, version, epoch});
  }
  return entries;
}

awaitable<Result<std::vector<Entry>>> HostgroupStore::list(std::string folder, Deadline deadline) {
  CO_TRY(co_await proxy_->read(deadline));
  std::vector<Entry> entries;
  for (const auto& [alias, hostgroups] : proxy_->clusters()) {
    if (prefix_.starts_with(folder) || prefix_ + alias == folder) {
      std::ranges::move(entries_of(alias), std::back_inserter(entries));
    }
  }
  std::ranges::sort(entries, {}, &Entry::key);
  co_return entries;
}

// The publisher sets the epoch on a cluster's first key, so it always writes that one.
awaitable<Result<void>> HostgroupStore::transact(kvstore::Transaction transaction, Deadline deadline) {
  const auto* first = transaction.empty() ? nullptr : std::get_if<kvstore::Put>(&transaction.front());
  const auto alias = first != nullptr && first->key.starts_with(prefix_) ? first->key.substr(prefix_.size()) : "";
  const auto servers = servers_in(first == nullptr ? "" : first->value);
  if (!proxy_->clusters().contains(alias) || (role_ == Role::writer && servers.size() != 1)) {
    co_return kvstore::make_error(kvstore::Errc::invalid_argument,
                                  proxy_->name() + ": the keys are not those of a cluster with hostgroups");
  }
  if (first->expected && *first->expected != entries_of(alias).front().version) {
    co_return kvstore::make_error(kvstore::Errc::conflict, proxy_->name() + ": " + first->key);
  }
  auto next = written_[alias];
  next.epoch = first->flags;
  for (const auto& operation : transaction) {
    if (const auto* write = std::get_if<kvstore::Put>(&operation)) {
      next.pairs[write->key] = write->value;
    }
  }
  auto changing = role_ == Role::writer ? proxy_->set_writer(alias, servers.front(), next.epoch, deadline)
                                        : proxy_->set_readers(alias, servers, deadline);
  const auto done = co_await std::move(changing);
  if (done || is_outcome_unknown(done.error())) {
    written_[alias] = std::move(next);
  }
  co_return done;
}

}  // namespace

std::shared_ptr<kvstore::KvStore> writer_store(std::shared_ptr<Proxy> proxy, std::string prefix) {
  return std::make_shared<HostgroupStore>(std::move(proxy), std::move(prefix), HostgroupStore::Role::writer);
}

std::shared_ptr<kvstore::KvStore> reader_store(std::shared_ptr<Proxy> proxy, std::string prefix) {
  return std::make_shared<HostgroupStore>(std::move(proxy), std::move(prefix), HostgroupStore::Role::readers);
}

}  // namespace orchestrator::proxysql
