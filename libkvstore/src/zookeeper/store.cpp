// KvStore over a ZooKeeper session.
#include "zookeeper/store.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "folder.hpp"
#include "net/try.hpp"
#include "zookeeper/writing.hpp"

namespace kvstore::zookeeper {
namespace {

using boost::asio::awaitable;

constexpr std::size_t max_watched_folders = 64;
constexpr int max_attempts = 10;

Error describe(int code) {
  const std::string text = zerror(code);
  switch (code) {
    case ZNOAUTH:
    case ZAUTHFAILED:
      return make_error(Errc::access_denied, text);
    case ZBADARGUMENTS:
    case ZINVALIDACL:
      return make_error(Errc::invalid_argument, text);
    default:
      return make_error(Errc::store_failed, text);
  }
}

std::optional<Error> read_denial(const Nodes& nodes, const std::string& path) {
  const auto found = nodes.find(path);
  if (found == nodes.end() || found->second.is_readable) return std::nullopt;
  return make_error(Errc::access_denied, "the ACL of " + path + " does not allow reading it");
}

// Creating and deleting are permissions of the parent (ZooKeeper Programmer's Guide, "ACL Permissions").
Error write_denial(const Step& step) {
  const std::string parent = step.path.substr(0, std::max<std::size_t>(step.path.rfind('/'), 1));
  const bool creates = step.kind == Step::Kind::create;
  if (creates || step.kind == Step::Kind::remove) {
    return make_error(Errc::access_denied,
                      "the ACL of " + parent + " does not allow " + (creates ? "creating " : "deleting ") + step.path);
  }
  return make_error(Errc::access_denied, "the ACL of " + step.path + " does not allow writing it");
}

// Whether a read may do better on the next connection.
bool is_connection_trouble(int code) {
  return code == ZCONNECTIONLOSS || code == ZOPERATIONTIMEOUT || code == ZSESSIONEXPIRED || code == ZINVALIDSTATE ||
         code == ZCLOSING || code == ZSESSIONMOVED;
}

// Whether a step found its node other than it was read, so that nothing was written.
bool is_outdated(int code) {
  return code == ZBADVERSION || code == ZNODEEXISTS || code == ZNONODE || code == ZNOTEMPTY;
}

std::size_t size_of(const std::vector<Step>& steps) {
  std::size_t bytes = 0;
  for (const Step& step : steps) bytes += step.path.size() + (step.value ? step.value->size() : 0);
  return bytes;
}

}  // namespace

Store::Store(std::string name, std::string root, ZooKeeperOptions options)
    : name_(std::move(name)), root_(std::move(root)), options_(std::move(options)) {}

Store::~Store() {
  if (session_) session_->close();
}

Error Store::with_name(const Error& inner, std::string_view what) const {
  const std::string context = name_ + ": " + std::string(what);
  return {inner.code, inner.context.empty() ? context : context + ": " + inner.context};
}

std::shared_ptr<Session> Store::session() {
  const std::scoped_lock lock(mutex_);
  if (!session_) {
    const std::string digest = options_.user.empty() ? "" : options_.user + ":" + options_.password;
    session_ = Session::open({options_.servers, digest, options_.session_timeout});
  }
  return session_;
}

awaitable<Result<Nodes>> Store::read(std::vector<std::string> paths, Depth depth, Deadline deadline) {
  const std::shared_ptr<Session> session = this->session();
  while (true) {
    if (std::chrono::steady_clock::now() >= deadline) co_return make_error(Errc::timeout, "no answer in time");
    CO_TRY(co_await session->connected(deadline));
    const std::shared_ptr<Reading> reading = Reading::start(session, paths, depth);
    std::function<bool()> is_done = [reading] { return reading->is_done(); };
    if (!co_await session->waiting().wait_until(std::move(is_done), deadline))
      co_return make_error(Errc::timeout, "no answer in time");
    if (reading->error() == ZOK) co_return reading->take_nodes();
    if (!is_connection_trouble(reading->error())) co_return describe(reading->error());
  }
}

bool Store::is_watched(const std::string& path) {
  const std::scoped_lock lock(mutex_);
  return watched_.contains(path);
}

std::shared_ptr<TreeCache> Store::cache_of(const std::string& path) {
  const std::shared_ptr<Session> session = this->session();
  const std::scoped_lock lock(mutex_);
  if (watched_.size() >= max_watched_folders && !watched_.contains(path)) watched_.clear();
  auto& cache = watched_[path];
  if (!cache || cache->status().error != ZOK) cache = TreeCache::start(session, path);
  return cache;
}

awaitable<Result<std::shared_ptr<TreeCache>>> Store::synchronized_cache(std::string path, Deadline deadline) {
  const std::shared_ptr<Session> session = this->session();
  while (std::chrono::steady_clock::now() < deadline) {
    CO_TRY(co_await session->connected(deadline));
    const std::shared_ptr<TreeCache> cache = cache_of(path);
    cache->synchronize();
    std::function<bool()> is_done = [cache] {
      const auto status = cache->status();
      return status.error != ZOK || status.is_synchronized;
    };
    if (!co_await session->waiting().wait_until(std::move(is_done), deadline)) break;
    const int code = cache->status().error;
    if (code == ZOK) co_return cache;
    if (!is_connection_trouble(code)) co_return describe(code);
  }
  co_return make_error(Errc::timeout, "no answer in time");
}

awaitable<Result<Nodes>> Store::read_tree(std::string path, Deadline deadline) {
  if (is_watched(path)) {
    CO_TRY_ASSIGN(const auto cache, co_await synchronized_cache(std::move(path), deadline));
    co_return *cache->status().nodes;
  }
  // ZooKeeper cannot read a tree at one moment. Two readings that find the same show what was there between them.
  Nodes before;
  while (true) {
    std::vector<std::string> paths{path};
    auto nodes = co_await read(std::move(paths), Depth::trees, deadline);
    if (!nodes || nodes->empty() || *nodes == before) co_return nodes;
    before = std::move(*nodes);
  }
}

awaitable<Result<Entry>> Store::get(std::string key, Deadline deadline) {
  if (auto valid = check_key(key); !valid) co_return with_name(valid.error(), "get");
  const std::string what = "get " + key;
  std::vector<std::string> paths{path_of(root_, key)};
  auto nodes = co_await read(std::move(paths), Depth::nodes, deadline);
  if (!nodes) co_return with_name(nodes.error(), what);
  if (const auto denial = read_denial(*nodes, path_of(root_, key))) co_return with_name(*denial, what);
  if (nodes->empty() || !nodes->begin()->second.value) co_return with_name(make_error(Errc::not_found, ""), what);
  Node& node = nodes->begin()->second;
  co_return Entry{std::move(key), std::move(*node.value), version_of(node)};
}

awaitable<Result<std::vector<Entry>>> Store::list(std::string folder, Deadline deadline) {
  const std::string_view bare = without_trailing_slashes(folder);
  if (auto valid = check_key(bare); !valid && !folder.empty()) co_return with_name(valid.error(), "list");
  const std::string what = "list " + std::string(bare);
  std::string tree = path_of(root_, bare);
  auto nodes = co_await read_tree(std::move(tree), deadline);
  if (!nodes) co_return with_name(nodes.error(), what);
  if (const auto denial = read_denial(*nodes, path_of(root_, bare))) co_return with_name(*denial, what);
  const std::size_t key_begins_at = root_.size() + 1;
  std::vector<Entry> entries;
  for (auto& [path, node] : *nodes) {
    if (!node.value || path.size() <= key_begins_at) continue;
    entries.push_back({path.substr(key_begins_at), std::move(*node.value), version_of(node)});
  }
  co_return entries;
}

awaitable<Result<void>> Store::commit(Transaction transaction, std::string_view what, Deadline deadline) {
  for (int attempt = 0; attempt < max_attempts; ++attempt) {
    std::vector<std::string> paths = paths_to_read(root_, transaction);
    const auto nodes = co_await read(std::move(paths), Depth::nodes, deadline);
    if (!nodes) co_return with_name(nodes.error(), what);
    for (const Operation& operation : transaction) {
      if (const auto denial = read_denial(*nodes, path_of(root_, key_of(operation))))
        co_return with_name(*denial, what);
    }
    auto steps = plan(root_, transaction, *nodes);
    if (!steps) co_return with_name(make_error(Errc::conflict, ""), what);
    if (steps->empty()) co_return Result<void>();
    if (const std::size_t size = size_of(*steps); size > options_.max_transaction_bytes) {
      const std::string limit = std::to_string(options_.max_transaction_bytes);
      co_return with_name(make_error(Errc::too_large, std::to_string(size) + " bytes; the limit is " + limit), what);
    }
    const auto result = co_await carry_out(std::move(*steps), deadline);
    if (!result) co_return with_name(result.error(), what);
    if (*result == ZOK) co_return Result<void>();
    // Somebody has written in between: the next look tells whether that matters.
    if (!is_outdated(*result)) co_return with_name(describe(*result), what);
  }
  co_return with_name(make_error(Errc::conflict, "others write there all the time"), what);
}

awaitable<Result<int>> Store::carry_out(std::vector<Step> steps, Deadline deadline) {
  const std::shared_ptr<Session> session = this->session();
  const std::shared_ptr<Writing> writing = Writing::start(session, steps, options_.access);
  std::function<bool()> is_done = [writing] { return writing->is_done(); };
  if (!co_await session->waiting().wait_until(std::move(is_done), deadline))
    co_return make_error(Errc::outcome_unknown, "no answer in time");
  const int code = writing->error();
  if (writing->was_sent() && is_connection_trouble(code)) co_return make_error(Errc::outcome_unknown, zerror(code));
  if (is_connection_trouble(code)) co_return make_error(Errc::connection_failed, zerror(code));
  if (code == ZNOAUTH && writing->failed_step() < steps.size()) co_return write_denial(steps[writing->failed_step()]);
  co_return code;
}

awaitable<Result<Revision>> Store::watch(std::string folder, Revision seen, Deadline deadline) {
  const std::string path = path_of(root_, without_trailing_slashes(folder));
  const std::string what = "watch " + folder;
  const std::shared_ptr<Session> session = this->session();
  while (true) {
    const auto synchronized = co_await synchronized_cache(path, deadline);
    if (!synchronized) co_return with_name(synchronized.error(), what);
    const std::shared_ptr<TreeCache>& cache = *synchronized;
    std::function<bool()> has_news = [cache, seen] {
      const auto status = cache->status();
      return status.error != ZOK || status.revision != seen;
    };
    [[maybe_unused]] const bool in_time = co_await session->waiting().wait_until(std::move(has_news), deadline);
    if (const auto status = cache->status(); status.error == ZOK) co_return status.revision;
  }
}

}  // namespace kvstore::zookeeper
