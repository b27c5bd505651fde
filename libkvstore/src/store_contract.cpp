// Each rule runs by itself, below a root of its own, until its first failed check.
#include "kvstore/store_contract.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <memory>
#include <optional>
#include <source_location>
#include <stdexcept>
#include <utility>

namespace kvstore {
namespace {

using namespace std::chrono_literals;

auto after(std::chrono::milliseconds time) {
  return std::chrono::steady_clock::now() + time;
}

void require(const auto& condition, std::source_location where = std::source_location::current()) {
  if (!condition) throw std::runtime_error("line " + std::to_string(where.line()));
}

template <class T>
T value_of(Result<T> result, std::source_location where = std::source_location::current()) {
  require(result, where);
  return std::move(*result);
}

bool has_code(const auto& result, Errc code) {
  return !result && result.error().code == make_error_code(code);
}

// The store's calls, waited for, during one rule.
class Trial {
 public:
  // It outlives the trial if the store never ends the call.
  template <class T>
  struct Call {
    boost::asio::cancellation_signal signal;
    bool has_ended = false;
    std::optional<T> result;  // nothing after an exception
  };

  Trial(boost::asio::io_context& context, KvStore& store, int number)
      : tested(store), context_(context), left_(number) {}

  // Whether it is the turn of this rule.
  bool rule(const char* text) {
    if (left_-- != 0) return false;
    name = text;
    return true;
  }

  template <class T>
  std::shared_ptr<Call<T>> begin(boost::asio::awaitable<T> work) {
    auto call = std::make_shared<Call<T>>();
    const auto keep = [](boost::asio::awaitable<T> awaited,
                         std::shared_ptr<Call<T>> own) -> boost::asio::awaitable<void> {
      own->result.emplace(co_await std::move(awaited));
    };
    const auto on_end = [call](const std::exception_ptr&) { call->has_ended = true; };
    boost::asio::co_spawn(context_, keep(std::move(work), call),
                          boost::asio::bind_cancellation_slot(call->signal.slot(), on_end));
    return call;
  }

  bool await(const auto& call, std::chrono::milliseconds limit) {
    for (const auto end = after(limit); !call.has_ended && after(0ms) < end;) {
      context_.restart();
      context_.run_one_until(end);
    }
    return call.has_ended;
  }

  template <class T>
  T run(boost::asio::awaitable<T> work) {
    const auto call = begin(std::move(work));
    if (!await(*call, 60s) || !call->result) throw std::runtime_error("a call has thrown, or has not ended");
    return std::move(*call->result);
  }

  auto get(std::string key) { return run(tested.get(std::move(key), after(10s))); }
  auto list(std::string folder) { return run(tested.list(std::move(folder), after(10s))); }
  auto put(Put write) { return run(tested.put(std::move(write), after(10s))); }
  auto remove(Delete removal) { return run(tested.remove(std::move(removal), after(10s))); }
  auto transact(Transaction transaction) { return run(tested.transact(std::move(transaction), after(10s))); }

  KvStore& tested;
  std::string name;  // of the rule; "" if there is none of that number

 private:
  boost::asio::io_context& context_;
  int left_;
};

std::vector<std::string> keys_of(const std::vector<Entry>& entries) {
  std::vector<std::string> keys;
  for (const Entry& entry : entries) keys.push_back(entry.key);
  return keys;
}

std::string all_bytes() {
  std::string bytes;
  for (int i = 0; i < 256; ++i) bytes.push_back(static_cast<char>(i));
  return bytes;
}

void expect_reads_and_writes(Trial& store, const std::string& root) {
  if (store.rule("a value that was put is read back")) {
    for (const std::string& value : {std::string("db1:3306"), std::string(), all_bytes(), std::string(100'000, 'x')}) {
      require(store.put({root + "/k", value}));
      const auto entry = store.get(root + "/k");
      require(entry);
      require(entry->key == root + "/k");
      require(entry->value == value);
      require(entry->version != Version::absent);
    }
  }
  if (store.rule("a missing key is not found, and its removal is no error")) {
    require(has_code(store.get(root + "/nothing"), Errc::not_found));
    require(store.remove({root + "/nothing"}));
  }
  if (store.rule("a removed key is gone")) {
    require(store.put({root + "/k", "v"}));
    require(store.remove({root + "/k"}));
    require(has_code(store.get(root + "/k"), Errc::not_found));
  }
  if (store.rule("each write changes the version, another key's write does not")) {
    require(store.put({root + "/k", "1"}));
    const auto first = value_of(store.get(root + "/k"));
    require(store.put({root + "/other", "1"}));
    require(value_of(store.get(root + "/k")).version == first.version);
    require(store.put({root + "/k", "2"}));
    require(value_of(store.get(root + "/k")).version != first.version);
  }
  if (store.rule("keys with characters that mean something to a URL or to JSON are kept apart")) {
    const std::vector<std::string> keys{root + "/a b",     root + "/a%20b", root + "/a+b",
                                        root + "/a?b=c&d", root + "/a#b",   root + "/[::1]:3306",
                                        root + "/é\"\\",   root + "/a;b,c", root + "/a%2Fb"};
    for (const std::string& key : keys) require(store.put({key, key}));
    for (const std::string& key : keys) require(value_of(store.get(key)).value == key);
    require(value_of(store.list(root)).size() == keys.size());
  }
  if (store.rule("a key that means different things to different stores is refused")) {
    for (const std::string key : {"", "/a", "a//b", "a/", "a/../b", "a/.", "a\nb", "a\xff"}) {
      require(has_code(store.put({key, "v"}), Errc::invalid_argument));
      require(has_code(store.get(key), Errc::invalid_argument));
      require(has_code(store.remove({key}), Errc::invalid_argument));
    }
  }
}

void expect_lists(Trial& store, const std::string& root) {
  if (store.rule("a list has the folder's own entry and everything below, in order, and no neighbour")) {
    for (const std::string key : {"/f/z", "/f/a/b", "/f", "/f/a", "/f-neighbour", "/fa", "/f.x/y"}) {
      require(store.put({root + key, "value of " + key}));
    }
    const std::vector<std::string> expected{root + "/f", root + "/f/a", root + "/f/a/b", root + "/f/z"};
    const auto entries = store.list(root + "/f");
    require(entries);
    require(keys_of(*entries) == expected);
    require(entries->front().value == "value of /f");
    require(entries->front().version == value_of(store.get(root + "/f")).version);
    require(keys_of(value_of(store.list(root + "/f/"))) == expected);
  }
  if (store.rule("a list of nothing is empty")) {
    const auto entries = store.list(root + "/nothing");
    require(entries);
    require(entries->empty());
  }
}

void expect_conditions(Trial& store, const std::string& root) {
  const std::string key = root + "/k";
  if (store.rule("a put that expects the key to be absent creates it once")) {
    require(store.put({key, "first", Version::absent}));
    require(has_code(store.put({key, "second", Version::absent}), Errc::conflict));
    require(value_of(store.get(key)).value == "first");
  }
  if (store.rule("a put and a removal at the right version happen, at an old version they do not")) {
    require(store.put({key, "1"}));
    const Version first = value_of(store.get(key)).version;
    require(store.put({key, "2", first}));
    require(has_code(store.put({key, "3", first}), Errc::conflict));
    require(has_code(store.remove({key, first}), Errc::conflict));
    require(value_of(store.get(key)).value == "2");
    require(store.remove({key, value_of(store.get(key)).version}));
    require(has_code(store.get(key), Errc::not_found));
  }
  if (store.rule("a put at a version of a key that is gone is a conflict")) {
    require(store.put({key, "1"}));
    const Version gone = value_of(store.get(key)).version;
    require(store.remove({key}));
    require(has_code(store.put({key, "2", gone}), Errc::conflict));
    require(store.remove({key, gone}));
  }
  if (store.rule("a removal cannot expect the key to be absent")) {
    require(has_code(store.remove({key, Version::absent}), Errc::invalid_argument));
  }
}

void expect_transactions(Trial& store, const std::string& root, std::size_t max_operations) {
  const std::string a = root + "/a", b = root + "/b", c = root + "/c";
  if (store.rule("a transaction does all of its operations")) {
    require(store.put({a, "old"}));
    require(store.put({b, "old"}));
    const Version version = value_of(store.get(a)).version;
    require(store.transact({Put{a, "new", version}, Delete{b}, Put{c, "new", Version::absent}, Put{root + "/d", ""}}));
    require(value_of(store.get(a)).value == "new");
    require(has_code(store.get(b), Errc::not_found));
    require(value_of(store.get(c)).value == "new");
    require(value_of(store.get(root + "/d")).value.empty());
  }
  if (store.rule("one condition that fails keeps all of it from happening")) {
    require(store.put({a, "old"}));
    const Version version = value_of(store.get(a)).version;
    require(store.put({a, "newer"}));
    const Version now = value_of(store.get(a)).version;
    for (const Operation& failing :
         std::vector<Operation>{Put{a, "x", version}, Put{a, "x", Version::absent}, Delete{a, version},
                                Check{a, version}, Check{a, Version::absent}, Check{c, now}}) {
      require(has_code(store.transact({Put{b, "x"}, failing}), Errc::conflict));
      require(has_code(store.transact({failing, Put{b, "x"}}), Errc::conflict));
      require(has_code(store.get(b), Errc::not_found));
      require(value_of(store.get(a)).value == "newer");
    }
  }
  if (store.rule("a check lets the transaction through and leaves the version alone")) {
    require(store.put({a, "v"}));
    const Version version = value_of(store.get(a)).version;
    require(store.transact({
        Check{a, version},
        Check{c, Version::absent},
        Put{b, "v"},
    }));
    require(value_of(store.get(a)).version == version);
    require(value_of(store.get(b)).value == "v");
  }
  if (store.rule("a transaction of the greatest size is taken, one more operation is refused")) {
    Transaction transaction;
    for (std::size_t i = 0; i < max_operations; ++i)
      transaction.emplace_back(Put{root + "/n" + std::to_string(i), "v"});
    require(store.transact(transaction));
    require(value_of(store.list(root)).size() == max_operations);
    transaction.emplace_back(Put{root + "/one-more", "v"});
    require(has_code(store.transact(transaction), Errc::too_large));
    require(has_code(store.get(root + "/one-more"), Errc::not_found));
  }
  if (store.rule("an empty transaction and a key twice are refused")) {
    require(has_code(store.transact({}), Errc::invalid_argument));
    require(has_code(store.transact({Put{a, "1"}, Check{a, Version::absent}}), Errc::invalid_argument));
    require(has_code(store.transact({Put{"/a", "1"}}), Errc::invalid_argument));
  }
}

void expect_watches(Trial& store, const std::string& root) {
  const std::string folder = root + "/watched";
  Revision seen = Revision::none;
  const auto changed = [&](std::chrono::milliseconds limit) {
    const auto now = store.run(store.tested.watch(folder, seen, after(limit)));
    require(now);
    return std::exchange(seen, *now) != *now;
  };
  // A store may report its own changes, such as a new folder. Those reports end when the writes have ended.
  const auto becomes_quiet = [&] {
    for (int i = 0; i < 10; ++i) {
      if (!changed(400ms)) return true;
    }
    return false;
  };
  if (store.rule("a watch sees each kind of change, also one from before it began, and nothing when nothing changes")) {
    require(changed(10s));
    const auto expect_seen = [&](const Result<void>& written) {
      require(written);
      require(changed(10s));
      require(becomes_quiet());
    };
    expect_seen(store.put({folder + "/a/b", "1"}));  // a key in a folder that did not exist
    expect_seen(store.put({folder + "/a/b", "2"}));  // another value
    expect_seen(store.put({folder + "/a/c", "1"}));  // another key
    expect_seen(store.put({folder, "1"}));           // the folder's own value
    expect_seen(store.remove({folder + "/a/b"}));    // a removal
    expect_seen(store.transact({Put{folder + "/d", "1"}, Delete{folder + "/a/c"}}));  // a transaction
  }
  if (store.rule("a watch that waits is woken by a write")) {
    require(store.put({folder + "/a", "1"}));
    require(changed(10s));
    require(becomes_quiet());
    const auto watch = store.begin(store.tested.watch(folder, seen, after(20s)));
    require(!store.await(*watch, 200ms));
    const auto began = std::chrono::steady_clock::now();
    require(store.put({folder + "/a", "2"}));
    require(store.await(*watch, 10s) && value_of(*watch->result) != seen);
    require(std::chrono::steady_clock::now() - began < (store.tested.is_told_of_changes() ? 1s : 5s));
  }
  if (store.rule("a watch that waits can be cancelled")) {
    require(store.put({folder + "/a", "1"}));
    require(changed(10s));
    require(becomes_quiet());
    const auto watch = store.begin(store.tested.watch(folder, seen, after(20s)));
    require(!store.await(*watch, 100ms));
    watch->signal.emit(boost::asio::cancellation_type::terminal);
    require(store.await(*watch, 5s));
  }
}

void expect_flags(Trial& store, const std::string& root) {
  if (store.rule("flags are kept beside a value, and changing them alone is a change")) {
    const std::uint64_t large = 0xFFFF'FFFF'FFFF'FFFF;
    require(store.put({root + "/k", "v", std::nullopt, 7}));
    const auto first = value_of(store.get(root + "/k"));
    require(first.flags == 7);
    require(store.transact({Put{root + "/k", "v", first.version, large}}));
    const auto entries = store.list(root);
    require(entries && entries->size() == 1);
    require(entries->front().flags == large);
    require(entries->front().version != first.version);
    require(store.put({root + "/k", "v"}));
    require(value_of(store.get(root + "/k")).flags == 0);
  }
}

void expect_name_and_deadlines(Trial& store, const std::string& root) {
  if (store.rule("the store has a name")) require(!store.tested.name().empty());
  if (store.rule("a deadline in the past sends nothing")) {
    const auto past = after(-1ms);
    require(has_code(store.run(store.tested.put({root + "/k", "v"}, past)), Errc::timeout));
    require(has_code(store.run(store.tested.transact({Put{root + "/k", "v"}}, past)), Errc::timeout));
    require(has_code(store.run(store.tested.get(root + "/k", past)), Errc::timeout));
    require(has_code(store.run(store.tested.list(root, past)), Errc::timeout));
    require(has_code(store.get(root + "/k"), Errc::not_found));
  }
}

}  // namespace

std::vector<std::string> check_store_contract(boost::asio::io_context& context, KvStore& store,
                                              const std::string& root) {
  std::vector<std::string> broken;
  for (int number = 0;; ++number) {
    Trial trial(context, store, number);
    const auto own = root + "/" + std::to_string(number);
    try {
      expect_reads_and_writes(trial, own);
      expect_lists(trial, own);
      expect_conditions(trial, own);
      expect_transactions(trial, own, store.max_operations());
      expect_watches(trial, own);
      if (store.keeps_flags()) expect_flags(trial, own);
      expect_name_and_deadlines(trial, own);
    } catch (const std::exception& error) {
      broken.push_back(trial.name + " (" + error.what() + ")");
    }
    if (trial.name.empty()) return broken;
  }
}

}  // namespace kvstore
