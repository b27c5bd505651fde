// Runs a command of either form.
#include <utility>

#include "api/route_table.hpp"

namespace orchestrator::api {

boost::asio::awaitable<Reply> execute(const Command& command, const ApiServices& services, RequestContext context) {
  if (const auto* const coroutine = std::get_if<std::function<AsyncCommand>>(&command)) {
    co_return co_await (*coroutine)(services, std::move(context));
  }
  auto wanted = std::get<ImmediateCommand*>(command)(Call(services, context.user), context);
  if (auto* reply = std::get_if<Reply>(&wanted)) {
    co_return std::move(*reply);
  }
  auto& change = std::get<Change>(wanted);
  const auto applied = co_await services.operators.apply(std::move(change.commands));
  if (!applied) {
    co_return Reply::unconfirmed(applied.error());
  }
  co_return change.answer(*applied);
}

}  // namespace orchestrator::api
