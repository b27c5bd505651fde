// A connection for a snapshot or a request between two endpoints of an in-process network.
#include "memory/conversation.hpp"

#include "net/try.hpp"

namespace consensus::memory {

namespace asio = boost::asio;
using asio::awaitable;

awaitable<Result<void>> Conversation::open(wire::Purpose purpose, std::string address, NodeId member) {
  if (!self_->is_up()) co_return make_error(Errc::stopped, address);
  address_ = std::move(address);
  other_ = network_->node_at(address_);
  const NodeId there = other_ ? other_->self : NodeId(address_);
  CO_TRY(co_await pass(self_->self, there));
  if (!other_ || !other_->is_up()) co_return make_error(Errc::connection_failed, address_ + ": nobody is there");
  wire::Hello hello;
  hello.purpose = purpose;
  hello.group = self_->options.group;
  hello.from = self_->self;
  hello.address = self_->options.address;
  hello.to = std::move(member);
  const auto welcome = wire::answer(hello, other_->options.group, other_->self);
  CO_TRY(co_await come_back());
  if (!welcome) co_return welcome.error();
  co_return Result<void>();
}

awaitable<Result<void>> Conversation::go_there() {
  auto passed = co_await pass(self_->self, other_->self);
  if (passed && !other_->is_up()) co_return broken();
  co_return passed;
}

awaitable<Result<void>> Conversation::come_back() {
  return pass(other_->self, self_->self);
}

awaitable<Result<void>> Conversation::pause(Duration duration) {
  const auto awaited = std::make_shared<Awaited<void>>();
  const Alarm alarm(network_, duration, [&awaited] { awaited->set({}); });
  co_return co_await wait_for<void>(*self_, awaited);
}

awaitable<Result<void>> Conversation::pass(NodeId from, NodeId to) {
  const Passage passage = network_->step(from, to);
  CO_TRY(co_await pause(passage.delay));
  if (!passage.arrives) co_return broken();
  co_return Result<void>();
}

Error Conversation::broken() const {
  return make_error(Errc::connection_failed, address_ + ": the connection broke");
}

}  // namespace consensus::memory
