// The linker takes this instead of libtopology's saved_transactions.cpp, which writes a file on another thread.
#include "operations/rebuild/saved_transactions.hpp"

namespace topology::operations {

boost::asio::awaitable<Result<std::string>> save_extra_transactions(Operation& /*operation*/, Server& server,
                                                                    const Server& /*master*/,
                                                                    mysql::Credentials /*account*/) {
  co_return format("saved/{}-{}", server.key().hostname, server.state.executed.count());
}

}  // namespace topology::operations
