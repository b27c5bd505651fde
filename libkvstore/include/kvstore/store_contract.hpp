// Checks that a store does what KvStore promises. It needs no test framework.
#pragma once

#include <boost/asio/io_context.hpp>
#include <string>
#include <vector>

#include "kvstore/kv_store.hpp"

namespace kvstore {

// Runs the context, on which the store must work, for some seconds. Uses only keys below `root`, where there must be
// none yet, and leaves them there. Returns the rules that the store has broken, each with the line of the failed check
// in libkvstore/src/store_contract.cpp.
[[nodiscard]] std::vector<std::string> check_store_contract(boost::asio::io_context& context, KvStore& store,
                                                            const std::string& root);

}  // namespace kvstore
