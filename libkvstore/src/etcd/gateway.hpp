// Requests to whichever member of an etcd cluster answers.
#pragma once

#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "etcd/wire.hpp"
#include "http/client.hpp"
#include "kvstore/etcd.hpp"

namespace kvstore::etcd {

struct Call {
  std::string_view path{};  // below /v3
  std::string body{};
  Effect effect = Effect::read;
  // See net::HttpRequest. Such a stream is silent while nothing happens, so it stays with one member.
  std::function<bool(std::string_view body)> is_enough{};
};

// Logs in when there is a user, and again when the token has expired. While etcd has authentication disabled, requests
// go without a token, as those of etcd's own client do (getToken in client/v3/client.go). Thread-safe.
class Gateway {
 public:
  [[nodiscard]] static Result<std::unique_ptr<Gateway>> make(EtcdOptions options);

  [[nodiscard]] const std::string& name() const noexcept { return name_; }

  // The body of the answer. `what` names the call in errors. A member that cannot be reached, or cannot answer a read,
  // gives way to the next one; a write is never sent twice.
  [[nodiscard]] boost::asio::awaitable<Result<std::string>> ask(Call call, std::string_view what, Deadline deadline);

  // An error about an answer, with the address of the member and the call in front.
  [[nodiscard]] Error with_name(const Error& error, std::string_view what) const;

 private:
  struct Member {
    std::string name;
    std::unique_ptr<http_client::Client> client;
  };
  // One member's answer.
  struct Answer {
    std::string member;
    Result<std::string> body;
    bool may_ask_another = false;
    bool is_token_stale = false;
    bool is_authentication_off = false;
  };

  Gateway(EtcdOptions options, std::vector<Member> members);
  boost::asio::awaitable<Answer> ask_members(const Call& call, std::string token, Deadline deadline);
  boost::asio::awaitable<Answer> ask_member(const Member& member, const Call& call, std::string token,
                                            Deadline deadline);
  boost::asio::awaitable<Result<std::string>> log_in(Deadline deadline);
  [[nodiscard]] std::optional<std::string> token() const;
  void set_token(std::optional<std::string> token);

  const EtcdOptions options_;
  const std::vector<Member> members_;
  const std::string name_;
  std::atomic<std::size_t> current_{0};  // the member that is asked first
  mutable std::mutex mutex_;
  std::optional<std::string> token_;  // none before a login; "" while authentication is disabled
};

}  // namespace kvstore::etcd
