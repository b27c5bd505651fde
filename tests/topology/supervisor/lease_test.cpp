// When an accepted command spares the question whether this program still leads.
#include "supervisor/state/lease.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_future.hpp>

#include "catch.hpp"

namespace topology::supervisor {
namespace {

using namespace std::chrono_literals;

// Says that it leads until a majority is asked.
class DeposedStore final : public OperationStore {
 public:
  boost::asio::awaitable<Result<std::vector<Answer>>> apply(std::vector<Command> /*commands*/) override {
    co_return std::vector<Answer>();
  }
  boost::asio::awaitable<Result<void>> read(std::function<void(StoreView&)> /*reader*/) override {
    co_return Result<void>();
  }
  [[nodiscard]] AnnotationsPtr annotations() const override { return std::make_shared<const Annotations>(); }
  boost::asio::awaitable<bool> still_leads() override { co_return false; }
};

bool acts_after(const std::vector<std::chrono::milliseconds>& commands) {
  DeposedStore store;
  Lease lease(store);
  boost::asio::io_context loop;
  auto allowed = boost::asio::co_spawn(loop, lease.may_act(), boost::asio::use_future);
  for (const auto took : commands) {
    lease.confirm(Lease::Clock::now() - took);
  }
  loop.run();
  return allowed.get();
}

TEST_CASE("A command that took longer than the usual round trip does not prove the lease") {
  CHECK_FALSE(acts_after({70ms}));
  CHECK_FALSE(acts_after({70ms, 200ms}));
  CHECK_FALSE(acts_after({1ms, 70ms, 70ms}));
  CHECK_FALSE(acts_after({5000ms, 5000ms}));
}

TEST_CASE("A command that took the usual round trip proves the lease") {
  // The proof lasts 20 ms, which a busy machine may let pass.
  bool acts = false;
  for (int attempt = 0; attempt < 100 && !acts; ++attempt) {
    acts = acts_after({70ms, 70ms});
  }
  CHECK(acts);
}

}  // namespace
}  // namespace topology::supervisor
