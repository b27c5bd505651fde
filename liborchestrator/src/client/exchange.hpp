// One request of a Control on its way to the leader.
#pragma once

#include <functional>
#include <stop_token>
#include <string>
#include <utility>

#include "client/http.hpp"
#include "orchestrator/control.hpp"

namespace orchestrator::client {

struct ControlRequest {
  enum class Api { v3, legacy };
  enum class Form { list, object, bytes, leader };  // of the answer to a GET; `leader` is only the search's result

  std::string path{};  // below /api/v3/ or /api/, encoded
  std::string body{};  // JSON of a POST; "" for a GET
  bool changes = false;
  bool takes_long = false;
  Api api = Api::v3;
  Form form = Form::list;
  bool needs_leader = true;
  bool is_rebuild = false;
  bool has_id = false;
  bool is_long_poll = false;

  [[nodiscard]] std::string path_below_api() const { return api == Api::v3 ? "v3/" + path : path; }
};

// The caller resumes with the outcome when the last reference is dropped. So a transport that discards its pending
// work leaves nobody waiting.
class Exchange {
 public:
  [[nodiscard]] static boost::asio::awaitable<HttpOutcome> run(Control& control, const ControlRequest& request);
  // For a Control that stands in front of another.
  static void forward(Control& control, std::shared_ptr<Exchange> exchange) { control.send(std::move(exchange)); }

  Exchange(ControlRequest asked, std::stop_token canceled, std::function<void(HttpOutcome)> resume)
      : request(std::move(asked)), stop(std::move(canceled)), resume_(std::move(resume)) {}
  Exchange(const Exchange&) = delete;
  Exchange& operator=(const Exchange&) = delete;
  ~Exchange() { resume_(std::move(outcome)); }

  const ControlRequest request;
  const std::stop_token stop;  // is set when the caller has canceled the call and no longer waits
  HttpOutcome outcome = HttpFailure{"the call was interrupted", Delivery::maybe_sent};

 private:
  std::function<void(HttpOutcome)> resume_;
};

}  // namespace orchestrator::client
