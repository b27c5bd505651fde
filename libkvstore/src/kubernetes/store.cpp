// KvStore over the EndpointSlices of one namespace.
#include <algorithm>
#include <boost/json/serialize.hpp>
#include <functional>
#include <mutex>
#include <set>
#include <utility>

#include "folder.hpp"
#include "kubernetes/api_client.hpp"
#include "kubernetes/slice.hpp"
#include "net/try.hpp"
#include "one_line.hpp"

namespace kvstore::kubernetes {
namespace {

using boost::asio::awaitable;
using Entries = std::vector<Entry>;

// RFC 1123 labels, as namespaces and Services have them; so a name needs no escaping in a path.
bool is_label(std::string_view name) {
  return !name.empty() && name.size() <= 63 && name.front() != '-' && name.back() != '-' &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string_view::npos;
}

Result<void> check_names(const KubernetesOptions& options) {
  const auto invalid = [](const std::string& what, const std::string& name) {
    return make_error(Errc::invalid_argument, "Kubernetes " + what + " '" + one_line(name) +
                                                  "' must be 1 to 63 lower-case letters, digits and inner hyphens");
  };
  if (!is_label(options.name_space)) return invalid("namespace", options.name_space);
  std::set<std::string> taken;
  for (const auto& [alias, service] : options.services) {
    if (!is_label(service)) return invalid("Service", service);
    if (alias.empty() || !taken.insert(service).second) {
      return make_error(Errc::invalid_argument, "Kubernetes Service " + service + " needs exactly one cluster alias");
    }
  }
  return {};
}

class SliceStore final : public KvStore {
 public:
  SliceStore(const KubernetesOptions& options, std::unique_ptr<ApiClient> api)
      : api_(std::move(api)),
        name_("kubernetes " + api_->address() + "/" + options.name_space),
        slices_path_("/apis/discovery.k8s.io/v1/namespaces/" + options.name_space + "/endpointslices"),
        list_path_(slices_path_ + "?labelSelector=endpointslice.kubernetes.io%2Fmanaged-by%3Dorchestrator"),
        services_path_("/api/v1/namespaces/" + options.name_space + "/services/") {
    for (const auto& [alias, service] : options.services) slices_.emplace_back(options, alias);
  }

  [[nodiscard]] std::string_view name() const noexcept override { return name_; }
  [[nodiscard]] std::size_t max_operations() const noexcept override { return 5; }
  [[nodiscard]] bool is_told_of_changes() const noexcept override { return true; }
  [[nodiscard]] bool keeps_flags() const noexcept override { return true; }

  awaitable<Result<Entry>> get(std::string key, Deadline deadline) override;
  awaitable<Result<Entries>> list(std::string folder, Deadline deadline) override;
  awaitable<Result<void>> put(Put write, Deadline deadline) override {
    return transact(Transaction{std::move(write)}, deadline);
  }
  awaitable<Result<void>> remove(Delete removal, Deadline deadline) override {
    return transact(Transaction{std::move(removal)}, deadline);
  }
  awaitable<Result<void>> transact(Transaction transaction, Deadline deadline) override;
  awaitable<Result<Revision>> watch(std::string folder, Revision seen, Deadline deadline) override;
  awaitable<Result<void>> check_writable(std::string key, Deadline deadline) override;
  awaitable<Result<RoutingErrors>> check_routing(Deadline deadline) override;

 private:
  using Json = boost::json::value;

  [[nodiscard]] const Slice* slice_with(const std::string& key) const {
    const auto found = std::ranges::find_if(slices_, [&key](const Slice& slice) { return slice.has_key(key); });
    return found == slices_.end() ? nullptr : &*found;
  }
  [[nodiscard]] Error named(const std::string& what, const Error& error) const {
    return {error.code, name_ + ": " + what + (error.context.empty() ? "" : ": " + error.context)};
  }
  awaitable<Result<Json>> read(std::string path, Deadline deadline) {
    return api_->call({.target = std::move(path)}, http_client::Effect::read, deadline);
  }
  // In an object or a list of them.
  [[nodiscard]] Result<Entries> entries_in(const Json& answer, std::string_view folder) const;
  Json exchange_last_read(Json slice) {
    const std::scoped_lock lock(mutex_);
    return std::exchange(last_read_, std::move(slice));
  }
  awaitable<Result<Json>> prepare(const Slice& slice, const Transaction& transaction, Deadline deadline);
  awaitable<Result<void>> write(const Slice& slice, const Transaction& transaction, Deadline deadline);

  const std::unique_ptr<ApiClient> api_;
  const std::string name_;
  const std::string slices_path_;
  const std::string list_path_;
  const std::string services_path_;
  std::vector<Slice> slices_;
  std::mutex mutex_;
  Json last_read_;  // the latest slice that was read by its name
};

Result<Entries> SliceStore::entries_in(const Json& answer, std::string_view folder) const {
  const Json* items = answer.as_object().if_contains("items");
  const bool is_list = items != nullptr && items->is_array();
  if (!is_list && text_at(answer, "/kind") != "EndpointSlice") {
    return make_error(Errc::protocol_error, "the answer has no EndpointSlices");
  }
  Entries all;
  for (const Json& item : is_list ? items->get_array() : boost::json::array(1, answer)) {
    const auto slice = std::ranges::find(slices_, text_at(item, "/metadata/name"), &Slice::name);
    if (slice == slices_.end()) continue;
    TRY_ASSIGN(const auto entries, slice->entries(item));
    std::ranges::copy_if(entries, std::back_inserter(all),
                         [&](const Entry& entry) { return is_in_folder(entry.key, folder); });
  }
  return all;
}

// A slice that the list lacks is read by its name, because it may only have lost its labels.
awaitable<Result<Entries>> SliceStore::list(std::string folder, Deadline deadline) {
  const std::string bare(without_trailing_slashes(folder));
  Entries all;
  if (slice_with(bare) == nullptr) {
    const auto answer = co_await read(list_path_, deadline);
    auto entries = answer ? entries_in(*answer, bare) : Result<Entries>(answer.error());
    if (!entries) co_return named("list EndpointSlices", entries.error());
    all = std::move(*entries);
  }
  for (const Slice& slice : slices_) {
    const bool is_wanted = slice.has_key(bare) || is_in_folder(slice.first_key(), bare);
    if (!is_wanted || std::ranges::count(all, slice.first_key(), &Entry::key) > 0) continue;
    std::string path = slices_path_ + "/" + slice.name();
    const auto answer = co_await read(std::move(path), deadline);
    if (!answer && is_not_found(answer.error())) continue;
    const auto entries = answer ? entries_in(*answer, bare) : Result<Entries>(answer.error());
    if (!entries) co_return named("read " + slice.name(), entries.error());
    all.insert(all.end(), entries->begin(), entries->end());
    exchange_last_read(*answer);
  }
  std::ranges::sort(all, {}, &Entry::key);
  co_return all;
}

awaitable<Result<Entry>> SliceStore::get(std::string key, Deadline deadline) {
  CO_TRY_ASSIGN(const auto entries, co_await list(key, deadline));
  if (entries.empty() || entries.front().key != key) co_return named("get " + key, make_error(Errc::not_found, ""));
  co_return entries.front();
}

// The slice as the transaction leaves it, with the resourceVersion that was read, or without one if it is new.
awaitable<Result<SliceStore::Json>> SliceStore::prepare(const Slice& slice, const Transaction& transaction,
                                                        Deadline deadline) {
  // A failover has just read this slice, and is spared a second request.
  if (Json known = exchange_last_read(nullptr); text_at(known, "/metadata/name") == slice.name()) {
    if (auto next = slice.apply(std::move(known), transaction)) co_return next;
  }
  std::string path = slices_path_ + "/" + slice.name();
  auto current = co_await read(std::move(path), deadline);
  if (!current && is_not_found(current.error())) {
    path = services_path_ + slice.service();
    const auto service = co_await read(std::move(path), deadline);
    current = service ? slice.empty_slice(*service) : service;
    // The operator can correct the Service, so the publisher should try again.
    if (!current && !is_transient(current.error())) co_return make_error(Errc::store_failed, current.error().context);
  } else if (current) {
    CO_TRY(slice.entries(*current));
  }
  co_return current ? slice.apply(std::move(*current), transaction) : current;
}

// A PUT without a resourceVersion would overwrite anything; a POST fails if the slice exists.
awaitable<Result<void>> SliceStore::write(const Slice& slice, const Transaction& transaction, Deadline deadline) {
  CO_TRY_ASSIGN(const auto next, co_await prepare(slice, transaction, deadline));
  const bool is_new = text_at(next, "/metadata/resourceVersion").empty();
  net::HttpRequest request{.method = is_new ? "POST" : "PUT",
                           .target = is_new ? slices_path_ : slices_path_ + "/" + slice.name(),
                           .body = boost::json::serialize(next)};
  const auto written = co_await api_->call(std::move(request), http_client::Effect::write, deadline);
  if (written) co_return Result<void>();
  co_return is_not_found(written.error()) ? make_error(Errc::conflict, written.error().context) : written.error();
}

awaitable<Result<void>> SliceStore::transact(Transaction transaction, Deadline deadline) {
  if (auto valid = check_transaction(transaction, max_operations()); !valid) co_return named("write", valid.error());
  const Slice* slice = slice_with(key_of(transaction.front()));
  const auto is_in_slice = [slice](const Operation& each) { return slice->has_key(key_of(each)); };
  if (slice == nullptr || !std::ranges::all_of(transaction, is_in_slice)) {
    co_return named("write " + key_of(transaction.front()),
                    make_error(Errc::invalid_argument, "the keys are not those of one cluster with a Service"));
  }
  const auto written = co_await write(*slice, transaction, deadline);
  co_return written ? written : named("write " + slice->name(), written.error());
}

awaitable<Result<void>> SliceStore::check_writable(std::string key, Deadline deadline) {
  const Slice* slice = slice_with(key);
  if (slice == nullptr) co_return Result<void>();
  std::string path = slices_path_ + "/" + slice->name();
  auto answer = co_await read(path, deadline);
  if (answer) {
    net::HttpRequest request{.method = "PUT", .target = path + "?dryRun=All", .body = boost::json::serialize(*answer)};
    auto tried = co_await api_->call(std::move(request), http_client::Effect::read, deadline);
    answer = std::move(tried);
  }
  if (answer || is_not_found(answer.error()) || is_conflict(answer.error())) co_return Result<void>();
  co_return named("write check of " + slice->name(), answer.error());
}

// The Role permits no list of Services, so each costs a request. Those for which the first half of the time does not
// suffice are judged by their slices alone, which also show a selector that finds a pod.
awaitable<Result<RoutingErrors>> SliceStore::check_routing(Deadline deadline) {
  RoutingErrors errors;
  if (slices_.empty()) co_return errors;
  const auto half_time = deadline - (deadline - std::chrono::steady_clock::now()) / 2;
  std::string services;
  for (const Slice& slice : slices_) services += (services.empty() ? "" : "%2C") + slice.service();
  std::string list_path = slices_path_ + "?labelSelector=kubernetes.io%2Fservice-name%20in%20%28" + services + "%29";
  const auto answer = co_await read(std::move(list_path), deadline);
  if (!answer) co_return named("list EndpointSlices", answer.error());
  const Json* items = answer->is_object() ? answer->get_object().if_contains("items") : nullptr;
  if (items == nullptr || !items->is_array()) {
    co_return named("list EndpointSlices", make_error(Errc::protocol_error, "the answer has no EndpointSlices"));
  }
  for (const Slice& slice : slices_) {
    auto error = slice.foreign_endpoints(items->get_array());
    if (std::chrono::steady_clock::now() < half_time) {
      std::string path = services_path_ + slice.service();
      const auto service = co_await read(std::move(path), deadline);
      const auto usable = service ? slice.empty_slice(*service) : service;
      if (!usable && (service || is_not_found(usable.error()))) error = usable.error().context;
    }
    if (!error.empty()) errors.emplace(slice.first_key(), std::move(error));
  }
  co_return errors;
}

// The revision is a hash of the slices' versions, and each watch starts at a new list. So no resourceVersion is kept
// for long, and after a 410 the next list finds whatever has changed.
awaitable<Result<Revision>> SliceStore::watch(std::string folder, Revision seen, Deadline deadline) {
  using std::chrono::seconds;
  for (bool has_expired = false;;) {
    const auto answer = co_await read(list_path_, deadline);
    const auto entries =
        answer ? entries_in(*answer, without_trailing_slashes(folder)) : Result<Entries>(answer.error());
    if (!entries) co_return named("watch", entries.error());
    std::string versions;
    for (const Entry& entry : *entries) versions += std::to_string(static_cast<std::uint64_t>(entry.version)) + " ";
    if (const Revision now{std::hash<std::string>()(versions) | 1U}; now != seen) co_return now;
    // The server ends the watch before the deadline, so that a timeout here means that it hangs.
    const auto timeout = std::chrono::floor<seconds>(deadline - std::chrono::steady_clock::now()) - seconds(1);
    auto start = text_at(*answer, "/metadata/resourceVersion");
    std::erase_if(start, [](char letter) { return letter < '0' || letter > '9'; });
    net::HttpRequest request{.target = list_path_ + "&watch=true&resourceVersion=" + start +
                                       "&timeoutSeconds=" + std::to_string(std::max(timeout, seconds(2)).count()),
                             .is_enough = [](std::string_view body) { return body.contains('\n'); }};
    const auto event = co_await api_->call(std::move(request), http_client::Effect::read, deadline);
    if (event ? event->is_null() : (event.error().code == Errc::timeout && timeout < seconds(2))) co_return seen;
    if (!event && !is_conflict(event.error())) co_return named("watch", event.error());
    if (!event || text_at(*event, "/type") == "ERROR") {
      if (!std::exchange(has_expired, true)) continue;
      const auto reason = event ? one_line(text_at(*event, "/object/message")) : event.error().context;
      co_return named("watch", make_error(Errc::store_failed, reason));
    }
    if (deadline - std::chrono::steady_clock::now() < std::chrono::milliseconds(200))
      co_return seen;  // too late to list
  }
}

}  // namespace
}  // namespace kvstore::kubernetes

namespace kvstore {

Result<std::shared_ptr<KvStore>> make_kubernetes_store(const KubernetesOptions& options) {
  TRY(kubernetes::check_names(options));
  TRY_ASSIGN(auto api, kubernetes::ApiClient::make(options));
  return std::shared_ptr<KvStore>(std::make_shared<kubernetes::SliceStore>(options, std::move(api)));
}

}  // namespace kvstore
