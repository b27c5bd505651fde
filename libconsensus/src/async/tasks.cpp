// Ends the waits of a transport's coroutines.
#include "async/tasks.hpp"

#include <boost/asio/error.hpp>
#include <boost/system/system_error.hpp>

namespace consensus::async {

namespace asio = boost::asio;

void Tasks::close_all(const Error& reason) {
  is_closed_ = true;
  // What is closed may end others at once.
  for (auto at = closables_.begin(); at != closables_.end();) {
    const std::uint64_t number = at->first;
    at->second->close(reason);
    at = closables_.upper_bound(number);
  }
}

Error error_of(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const boost::system::system_error& error) {
    if (error.code() == asio::error::operation_aborted) return make_error(Errc::stopped, "cancelled");
    return make_error(Errc::state_machine_failed, error.what());
  } catch (...) {
    return make_error(Errc::state_machine_failed, net::message_of(thrown));
  }
}

}  // namespace consensus::async
