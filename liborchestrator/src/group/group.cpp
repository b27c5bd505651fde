// Runs the participant on a thread of its own, and carries calls, events and the status between the two threads.
#include "group/group.hpp"

#include <pthread.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>

#include "group/participant.hpp"
#include "shared/offloaded_calls.hpp"

namespace orchestrator::group {

namespace asio = boost::asio;
using consensus::Term;

namespace {

// The owner's executor is asked once in each election timeout whether it runs, and may take this many to answer.
constexpr int tolerated_election_timeouts = 10;

GroupStatus status_while_waiting(const GroupOptions& options) {
  GroupStatus status;
  status.name = options.name;
  status.address = options.address;
  status.led_by = options.led_by();
  status.leader_name = status.led_by->name;
  status.leader_address = status.led_by->uri;
  status.members = {
      {status.led_by->name, status.led_by->uri, GroupMember::Kind::voter, status.led_by->trouble.empty()}};
  status.trouble = status.led_by->trouble;
  status.is_part_of_quorum = status.trouble.empty();
  return status;
}

template <class T>
asio::awaitable<void> keep_result(asio::awaitable<T> work, std::optional<T>& result) {
  auto value = co_await std::move(work);
  result.emplace(std::move(value));
}

}  // namespace

class Group::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(asio::any_io_executor owner, GroupOptions options, consensus::StateMachine& state, GroupEvents events)
      : owner_(std::move(owner)),
        options_(std::move(options)),
        events_(std::move(events)),
        participant_(std::make_shared<Participant>(loop_.get_executor(), options_, state, forwarded_events())) {}
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;
  ~Impl();

  // Once a shared_ptr owns this object.
  void start_thread();
  asio::awaitable<void> stop();

  // Only for creating a coroutine, which call() then runs on the group's thread.
  [[nodiscard]] Participant& participant() { return *participant_; }
  asio::awaitable<void> call(asio::awaitable<void> work);
  template <class T>
  asio::awaitable<T> call(asio::awaitable<T> work) {
    std::optional<T> result;
    auto calling = call(keep_result(std::move(work), result));
    co_await std::move(calling);
    co_return std::move(*result);
  }

  // Zero from the moment at which leadership is lost until the owner has been told of the next term that it leads in.
  [[nodiscard]] Term leading_term() const;
  [[nodiscard]] GroupStatus status() const;
  [[nodiscard]] const GroupOptions& options() const { return options_; }

 private:
  using Clock = std::chrono::steady_clock;

  // These run on the group's thread.
  void run();
  void publish();
  void wait_for_hung_owner();
  template <class Function>
  void tell(Function function);

  template <class... Arguments>
  std::function<void(Arguments...)> forwarded(const std::function<void(Arguments...)>& event);
  GroupEvents forwarded_events();

  const asio::any_io_executor owner_;
  // Until stop(), so that the owner's run() waits for events.
  asio::executor_work_guard<asio::any_io_executor> owner_work_{owner_};
  const GroupOptions options_;
  const GroupEvents events_;
  Term told_term_;  // of the last on_leading event; used on the owner's executor

  mutable std::mutex mutex_;  // guards this block
  std::condition_variable has_answered_;
  GroupStatus status_;
  Term leading_term_;
  Clock::time_point asked_at_;
  bool awaits_answer_ = false;

  asio::io_context loop_{1};
  std::shared_ptr<Participant> participant_;
  std::thread thread_;
};

void Group::Impl::start_thread() {
  publish();
  thread_ = std::thread([this] { run(); });
  ::pthread_setname_np(thread_.native_handle(), "raft");
}

asio::awaitable<void> Group::Impl::stop() {
  auto stopping = call(participant_->stop());
  co_await std::move(stopping);
  owner_work_.reset();
}

Group::Impl::~Impl() {
  {
    const std::scoped_lock lock(mutex_);
    loop_.stop();
  }
  has_answered_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void Group::Impl::run() {
  const auto work = asio::make_work_guard(loop_);
  try {
    while (loop_.run_one() > 0) {
      publish();
      wait_for_hung_owner();
    }
  } catch (...) {
    asio::post(owner_, [thrown = std::current_exception()] { std::rethrow_exception(thrown); });
  }
}

void Group::Impl::publish() {
  auto status = participant_->status();
  const std::scoped_lock lock(mutex_);
  status_ = std::move(status);
  leading_term_ = participant_->leading_term();
}

// A leader whose owner hangs recovers nothing. Waiting here makes it a frozen node, which the others replace.
void Group::Impl::wait_for_hung_owner() {
  std::unique_lock lock(mutex_);
  const auto now = Clock::now();
  if (awaits_answer_ && now - asked_at_ > tolerated_election_timeouts * options_.core.election_timeout) {
    has_answered_.wait(lock, [this] { return !awaits_answer_ || loop_.stopped(); });
  } else if (!awaits_answer_ && now - asked_at_ > options_.core.election_timeout) {
    awaits_answer_ = true;
    asked_at_ = now;
    asio::post(owner_, [weak = weak_from_this()] {
      if (const auto self = weak.lock()) {
        const std::scoped_lock answering(self->mutex_);
        self->awaits_answer_ = false;
        self->has_answered_.notify_one();
      }
    });
  }
}

// Calls the function on the owner's executor. It first queues behind the handlers that are due on this thread, so that
// the status includes their work, such as the applied index of a command that has just been answered.
template <class Function>
void Group::Impl::tell(Function function) {
  asio::post(loop_, [this, function = std::move(function)]() mutable {
    asio::post(owner_, [weak = weak_from_this(), function = std::move(function)]() mutable {
      if (const auto self = weak.lock()) function();
    });
  });
}

template <class... Arguments>
std::function<void(Arguments...)> Group::Impl::forwarded(const std::function<void(Arguments...)>& event) {
  return [this, &event](Arguments... arguments) { tell([&event, arguments...] { event(arguments...); }); };
}

GroupEvents Group::Impl::forwarded_events() {
  const auto on_leading = [this](bool leads) {
    tell([this, leads, term = participant_->leading_term()] {
      told_term_ = term;
      events_.on_leading(leads);
    });
  };
  return {.on_leading = on_leading,
          .on_other_leader = forwarded(events_.on_other_leader),
          .on_news = forwarded(events_.on_news),
          .on_warning = forwarded(events_.on_warning),
          .on_superseded = forwarded(events_.on_superseded),
          .on_failed = forwarded(events_.on_failed)};
}

// The caller's handler is not given to co_spawn(), which would pass its cancellation on to the other thread.
asio::awaitable<void> Group::Impl::call(asio::awaitable<void> work) {
  const auto start = [this](auto resume, asio::awaitable<void> started) {
    auto on_end = [this, resume = std::move(resume)](const std::exception_ptr& thrown) mutable {
      tell([resume = std::move(resume), thrown]() mutable {
        --offloaded_calls;
        std::move(resume)(thrown);
      });
    };
    ++offloaded_calls;
    asio::co_spawn(loop_, std::move(started), std::move(on_end));
  };
  return asio::async_initiate<decltype(asio::use_awaitable), void(std::exception_ptr)>(start, asio::use_awaitable,
                                                                                       std::move(work));
}

Term Group::Impl::leading_term() const {
  if (!options_.may_lead()) return {};
  const std::scoped_lock lock(mutex_);
  return told_term_ == leading_term_ ? told_term_ : Term();
}

GroupStatus Group::Impl::status() const {
  if (options_.led_by) return status_while_waiting(options_);
  const bool has_lost_lease = told_term_ != Term() && !options_.may_lead();
  const std::scoped_lock lock(mutex_);
  auto status = status_;
  if (status.is_part_of_quorum && has_lost_lease) {
    status.trouble = "the lease on the state's database has run out, and could not be renewed";
    status.is_part_of_quorum = false;
  }
  return status;
}

// ---- the public face ------------------------------------------------------------------------------------------------

Group::Group(asio::any_io_executor executor, GroupOptions options, consensus::StateMachine& state, GroupEvents events)
    : impl_(std::make_shared<Impl>(std::move(executor), std::move(options), state, std::move(events))) {
  impl_->start_thread();
}

Group::~Group() = default;

asio::awaitable<Result<void>> Group::start() {
  return impl_->call(impl_->participant().start());
}

asio::awaitable<void> Group::stop() {
  return impl_->stop();
}

asio::awaitable<Result<std::string>> Group::propose(std::string command, Repetition repetition, milliseconds patience,
                                                    Proposer proposer) {
  const auto as_leader = proposer == Proposer::leader ? std::optional(impl_->leading_term()) : std::nullopt;
  return impl_->call(impl_->participant().propose(std::move(command), repetition, patience, as_leader));
}

asio::awaitable<bool> Group::still_leads(milliseconds patience) {
  const Term term = impl_->leading_term();
  if (term == Term()) co_return false;
  const auto confirmed = co_await catch_up(patience);
  co_return confirmed.has_value() && impl_->leading_term() == term;
}

asio::awaitable<Result<void>> Group::catch_up(milliseconds patience) {
  return impl_->call(impl_->participant().catch_up(patience));
}

bool Group::leads() const {
  return impl_->leading_term() != Term();
}

GroupStatus Group::status() const {
  return impl_->status();
}

const std::string& Group::api_key() const {
  return impl_->options().api_key;
}

std::string Group::api_key_of(std::string_view member) const {
  const auto members = status().members;
  const auto found = std::ranges::find(members, member, &GroupMember::name);
  return found == members.end() ? std::string() : found->api_key;
}

bool Group::admits_anybody() const {
  return impl_->options().admits_anybody;
}

asio::awaitable<void> Group::invite(std::vector<std::string> addresses) {
  return impl_->call(impl_->participant().invite(std::move(addresses)));
}

asio::awaitable<Result<void>> Group::yield(std::string to, milliseconds patience) {
  return impl_->call(impl_->participant().yield(std::move(to), patience));
}

asio::awaitable<Result<void>> Group::remove(std::string member, milliseconds patience) {
  return impl_->call(impl_->participant().remove(std::move(member), patience));
}

asio::awaitable<Result<void>> Group::take_snapshot() {
  return impl_->call(impl_->participant().take_snapshot());
}

asio::awaitable<Result<std::string>> Group::backup(milliseconds patience) {
  return impl_->call(impl_->participant().backup(patience));
}

}  // namespace orchestrator::group
