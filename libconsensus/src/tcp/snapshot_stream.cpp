// A snapshot on its way: offer, what is missing, chunks, and the answer once it is installed.
#include "tcp/snapshot_stream.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "async/token_bucket.hpp"
#include "async/work_and_rest.hpp"
#include "bytes.hpp"
#include "net/try.hpp"
#include "wire/message_codec.hpp"

namespace consensus::tcp {
namespace {

namespace asio = boost::asio;
using asio::awaitable;
using wire::FrameKind;

// Sent and not yet known to have been stored by the other side. Enough to keep both busy.
constexpr std::uint32_t max_chunks_ahead = 4;

Error unexpected(const wire::Frame& frame) {
  if (frame.kind == FrameKind::refusal) return wire::decode_error(frame.content);
  return make_error(Errc::malformed, "a frame that does not belong into a snapshot's stream here");
}

wire::EncodedFrame progress_frame(std::uint32_t next_chunk) {
  wire::FrameWriter frame(FrameKind::progress);
  frame.content().u32(next_chunk);
  return frame.finish();
}

Result<std::uint32_t> read_progress(const Result<wire::Frame>& frame, std::uint32_t chunks) {
  if (!frame) return frame.error();
  if (frame->kind != FrameKind::progress) return unexpected(*frame);
  ByteReader in(frame->content);
  const std::uint32_t next = in.u32();
  if (!in.finished() || next > chunks) return make_error(Errc::malformed, "the progress of a snapshot");
  return next;
}

class Sender {
 public:
  Sender(std::shared_ptr<Hub> hub, std::shared_ptr<Channel> channel, std::shared_ptr<SnapshotReader> reader,
         std::uint64_t bytes_per_second)
      : hub_(std::move(hub)),
        channel_(std::move(channel)),
        reader_(std::move(reader)),
        bucket_(bytes_per_second, hub_->runtime.now()),
        rests_(hub_->options.snapshot_rest_percent, hub_->runtime.now()),
        appends_(hub_->appends),
        chunks_(static_cast<std::uint32_t>(reader_->manifest().chunk_checksums.size())) {}

  awaitable<Result<void>> run(Message message) {
    const std::string manifest = encode(reader_->manifest());
    if (manifest.size() > hub_->options.max_message_bytes) {
      co_return make_error(Errc::invalid_argument,
                           "the manifest of snapshot '" + reader_->manifest().id + "' is too long");
    }
    allow(hub_->options.snapshot_stall);
    auto offering = channel_->write(wire::make_frame(FrameKind::offer, manifest));
    auto offered = co_await std::move(offering);
    CO_TRY(co_await wait_for_progress());
    CO_TRY(co_await send_chunks());
    allow(hub_->options.install_timeout);
    auto completing = channel_->write(wire::encode(message, FrameKind::complete));
    auto completed = co_await std::move(completing);
    CO_TRY_ASSIGN(auto frame, co_await channel_->read());
    if (frame.kind != FrameKind::installed) co_return unexpected(frame);
    co_return Result<void>();
  }

 private:
  void allow(Duration time) { channel_->expires_after(time, "the snapshot's receiver does not get on"); }

  // The other side's answer tells more than our failure to write to it.
  awaitable<Result<void>> wait_for_progress() {
    const auto frame = co_await channel_->read();
    CO_TRY_ASSIGN(const auto next, read_progress(frame, chunks_));
    stored_ = next;
    allow(hub_->options.snapshot_stall);
    co_return Result<void>();
  }

  awaitable<Result<void>> send_chunks() {
    std::uint32_t number = stored_;
    while (stored_ < chunks_) {
      if (number == chunks_ || number - stored_ >= (others_ == async::Others::idle ? max_chunks_ahead : 1)) {
        CO_TRY(co_await wait_for_progress());
        if (stored_ > number) co_return make_error(Errc::malformed, "progress beyond what was sent");
        continue;
      }
      CO_TRY(co_await send_chunk(number));
      ++number;
    }
    co_return Result<void>();
  }

  awaitable<Result<void>> send_chunk(std::uint32_t number) {
    auto pausing = pause_until(std::max(due_, rest(hub_->runtime.now())));
    co_await std::move(pausing);
    std::optional<Result<std::string>> chunk;
    std::function<void()> work = [&chunk, number, this] { chunk = reader_->read_chunk(number); };
    co_await hub_->runtime.run(Lane::snapshot, std::move(work));
    if (!*chunk) co_return chunk->error();
    const std::size_t size = (*chunk)->size();
    wire::FrameWriter frame(FrameKind::chunk);
    frame.content().u32(number);
    frame.payload(Payload(std::move(**chunk)));
    auto writing = channel_->write(frame.finish());
    auto written = co_await std::move(writing);
    if (!written) {
      auto explained = co_await wait_for_progress();
      co_return explained ? written.error() : explained.error();
    }
    due_ = bucket_.spend(size, hub_->runtime.now());
    co_return Result<void>();
  }

  // While entries are sent too, one chunk at a time goes all its way, and then the others have the processors and the
  // disk to themselves.
  TimePoint rest(TimePoint now) {
    others_ = std::exchange(appends_, hub_->appends) == hub_->appends ? async::Others::idle : async::Others::busy;
    return rests_.next(now, others_);
  }

  // The time that it takes is no stall.
  awaitable<void> pause_until(TimePoint due) {
    const TimePoint now = hub_->runtime.now();
    if (due <= now) co_return;
    allow(due - now + hub_->options.snapshot_stall);
    async::WakeUp never(hub_->tasks.executor());
    struct Waiting : async::Closable {
      explicit Waiting(async::WakeUp& of) : wake_up(of) {}
      void close(const Error&) override { wake_up.wake(); }
      async::WakeUp& wake_up;
    } waiting(never);
    const async::Tasks::Registration registration(hub_->tasks, waiting);
    auto pausing = never.wait_for(due - now);
    co_await std::move(pausing);
  }

  std::shared_ptr<Hub> hub_;
  std::shared_ptr<Channel> channel_;
  std::shared_ptr<SnapshotReader> reader_;
  async::TokenBucket bucket_;
  TimePoint due_{};  // of the next chunk, by the rate
  async::WorkAndRest rests_;
  std::uint64_t appends_;  // of the hub, when the last chunk was begun
  async::Others others_ = async::Others::idle;
  std::uint32_t chunks_;
  std::uint32_t stored_ = 0;  // chunks that the other side has
};

class Receiver {
 public:
  Receiver(std::shared_ptr<Hub> hub, std::shared_ptr<Channel> channel, NodeId from)
      : hub_(std::move(hub)), channel_(std::move(channel)), from_(std::move(from)) {}

  awaitable<Result<void>> run() {
    CO_TRY(co_await begin());
    for (;;) {
      allow();
      auto writing = channel_->write(progress_frame(receiver_->next_chunk()));
      CO_TRY(co_await std::move(writing));
      CO_TRY_ASSIGN(auto frame, co_await channel_->read());
      if (frame.kind == FrameKind::complete) {
        co_return co_await complete(std::move(frame));
      }
      CO_TRY(co_await store(std::move(frame)));
    }
  }

 private:
  void allow() { channel_->expires_after(hub_->options.snapshot_stall, "the snapshot's sender does not get on"); }

  awaitable<Result<void>> begin() {
    allow();
    CO_TRY_ASSIGN(auto frame, co_await channel_->read());
    if (frame.kind != FrameKind::offer) co_return unexpected(frame);
    CO_TRY_ASSIGN(auto manifest, decode_manifest(frame.content));
    channel_->expires_never();
    if (hub_->handler == nullptr) co_return make_error(Errc::stopped, "");
    auto calling = hub_->tasks.call(hub_->handler->on_snapshot(from_, std::move(manifest)));
    CO_TRY_ASSIGN(auto receiver, co_await std::move(calling));
    receiver_ = std::move(receiver);
    co_return Result<void>();
  }

  awaitable<Result<void>> store(wire::Frame frame) {
    if (frame.kind != FrameKind::chunk) co_return unexpected(frame);
    ByteReader in(frame.content);
    const std::uint32_t number = in.u32();
    if (!in.ok() || number != receiver_->next_chunk()) {
      co_return make_error(Errc::malformed, "another chunk of the snapshot than the next one");
    }
    const std::string_view bytes = in.rest();
    Result<void> stored;
    std::function<void()> work = [&] { stored = receiver_->put_chunk(number, bytes); };
    co_await hub_->runtime.run(Lane::snapshot, std::move(work));
    co_return stored;
  }

  awaitable<Result<void>> complete(wire::Frame frame) {
    CO_TRY_ASSIGN(auto message, wire::decode_message(frame.content, frame.owner));
    if (message.from != from_ || message.to != hub_->self) {
      co_return make_error(Errc::incompatible, "the snapshot's message is not for this member");
    }
    channel_->expires_never();
    if (hub_->handler == nullptr) co_return make_error(Errc::stopped, "");
    auto calling = hub_->tasks.call(hub_->handler->on_snapshot_complete(receiver_, std::move(message)));
    CO_TRY(co_await std::move(calling));
    auto answering = channel_->write_last(wire::make_frame(FrameKind::installed, ""));
    co_await std::move(answering);
    co_return Result<void>();
  }

  std::shared_ptr<Hub> hub_;
  std::shared_ptr<Channel> channel_;
  NodeId from_;
  std::shared_ptr<SnapshotReceiver> receiver_;
};

}  // namespace

awaitable<Result<void>> send_snapshot(std::shared_ptr<Hub> hub, std::shared_ptr<Channel> channel,
                                      std::shared_ptr<SnapshotReader> reader, Message message,
                                      std::uint64_t bytes_per_second) {
  Sender sender(std::move(hub), std::move(channel), std::move(reader), bytes_per_second);
  co_return co_await sender.run(std::move(message));
}

awaitable<Result<void>> receive_snapshot(std::shared_ptr<Hub> hub, std::shared_ptr<Channel> channel, NodeId from) {
  Receiver receiver(std::move(hub), std::move(channel), std::move(from));
  co_return co_await receiver.run();
}

}  // namespace consensus::tcp
