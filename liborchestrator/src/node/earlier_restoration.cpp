// Tells the tokens of a backup from those that were created after its restoration.
#include "node/earlier_restoration.hpp"

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "api/api_token.hpp"
#include "net/try.hpp"

namespace orchestrator {

boost::asio::awaitable<state::Result<void>> complete_earlier_restoration(group::Group& group, StateClient& client,
                                                                         StateAtStart found) {
  const auto status = group.status();
  if (!status.is_restored) co_return state::Result<void>();
  const auto caught_up = co_await group.catch_up(std::chrono::hours(1));  // the snapshot may be large
  if (!caught_up) co_return state::Error{caught_up.error().code, caught_up.error().context};
  const auto stored_id = [](state::State& state) { return state.value_of(std::string(state::restoration_key)); };
  CO_TRY_ASSIGN(const auto stored, co_await client.ask(stored_id));
  if (stored.has_value()) co_return state::Result<void>();
  const auto all_rows = [](state::State& state) { return state.all<state::KeyValue>(); };
  CO_TRY_ASSIGN(const auto rows, co_await client.ask(all_rows));

  // Everything that the node has written since the restore carries the id "".
  const std::string id = found == StateAtStart::empty ? status.group_id : "";
  std::vector<state::Command> commands{state::PutKeyValue{{std::string(state::restoration_key), id}}};
  // The log of a restored node begins at the time of the restore, in microseconds: see group/founding.cpp.
  const std::chrono::microseconds founded(static_cast<std::int64_t>(status.configuration_index));
  const std::chrono::sys_seconds restored_at(std::chrono::floor<std::chrono::seconds>(founded));
  for (const auto& row : rows) {
    auto token = row.key.starts_with(api::api_token_rows) ? api::parse_api_token_row(row) : std::nullopt;
    if (token && token->restoration && token->created_at < restored_at) {
      token->restoration = "before " + status.group_id;
      commands.emplace_back(state::PutKeyValue{api::api_token_row(*token)});
    }
  }
  CO_TRY(co_await client.apply(std::move(commands)));
  co_return state::Result<void>();
}

}  // namespace orchestrator
