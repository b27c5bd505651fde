// Gzip for answers.
#include "http/compression.hpp"

#include <zlib.h>

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cstddef>

#include "orchestrator/detail/text.hpp"
#include "topology/detail/ascii.hpp"

namespace orchestrator::http {
namespace {

namespace asio = boost::asio;

constexpr std::size_t piece_bytes = 64 * 1024;  // about a millisecond of work

// "q=0", "q=0.0" … mean "not this one".
bool is_refused(std::string_view parameter) {
  parameter = trimmed(parameter);
  return parameter.size() > 2 && topology::equal_without_case(parameter.substr(0, 2), "q=") &&
         parameter.find_first_not_of("0.", 2) == std::string_view::npos;
}

// A zlib stream that writes the gzip format.
class Deflater {
 public:
  Deflater() {
    constexpr int gzip_format = 16 + MAX_WBITS;
    constexpr int memory_level = 8;
    ready_ = deflateInit2(&stream_, Z_BEST_SPEED, Z_DEFLATED, gzip_format, memory_level, Z_DEFAULT_STRATEGY) == Z_OK;
  }
  ~Deflater() {
    if (ready_) {
      deflateEnd(&stream_);
    }
  }
  Deflater(const Deflater&) = delete;
  Deflater& operator=(const Deflater&) = delete;

  [[nodiscard]] bool ready() const noexcept { return ready_; }

  void append(std::string_view piece, int flush, std::string& out) {
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(piece.data()));
    stream_.avail_in = static_cast<uInt>(piece.size());
    do {
      const auto used = out.size();
      out.resize(used + piece_bytes);
      stream_.next_out = reinterpret_cast<Bytef*>(out.data() + used);
      stream_.avail_out = static_cast<uInt>(piece_bytes);
      deflate(&stream_, flush);
      out.resize(out.size() - stream_.avail_out);
    } while (stream_.avail_out == 0);
  }

 private:
  z_stream stream_{};
  bool ready_ = false;
};

}  // namespace

// What is said of gzip itself counts before what is said of "*": RFC 9110, section 12.5.3.
bool accepts_gzip(const Headers& headers) {
  bool accepts_any = false;
  for (auto list : headers.find_all("Accept-Encoding")) {
    for (const auto element : split(list, ',')) {
      const auto semicolon = element.find(';');
      const auto coding = trimmed(element.substr(0, semicolon));
      const bool accepted = semicolon == std::string_view::npos || !is_refused(element.substr(semicolon + 1));
      if (topology::equal_without_case(coding, "gzip")) {
        return accepted;
      }
      if (coding == "*") {
        accepts_any = accepted;
      }
    }
  }
  return accepts_any;
}

asio::awaitable<std::optional<std::string>> gzipped(std::string text) {
  Deflater deflater;
  if (!deflater.ready()) {
    co_return std::nullopt;
  }
  std::string out;
  std::string_view rest = text;
  while (rest.size() > piece_bytes) {
    deflater.append(rest.substr(0, piece_bytes), Z_NO_FLUSH, out);
    rest.remove_prefix(piece_bytes);
    co_await asio::post(asio::use_awaitable);
  }
  deflater.append(rest, Z_FINISH, out);
  co_return out;
}

}  // namespace orchestrator::http
