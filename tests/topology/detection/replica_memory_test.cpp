// What a series of SHOW REPLICA STATUS answers means for the master.
#include "detection/replica_memory.hpp"

#include "catch.hpp"
#include "detection/receiver_restart.hpp"

using namespace std::chrono_literals;
using namespace topology;
using Word = ReplicaTestimony::Word;

namespace {

ReplicationChannel channel(ThreadState io_thread, std::uint32_t number = 0, const std::string& error = "") {
  ReplicationChannel result;
  result.source = {"master", 3306};
  result.source_server_id = 7;
  result.io_thread = io_thread;
  result.last_io_errno = number;
  result.last_io_error = error;
  return result;
}

const auto running = channel(ThreadState::running);
const auto connecting = channel(ThreadState::other);
const auto refused = channel(ThreadState::other, 2003, "cannot connect, attempt 1");
const auto refused_again = channel(ThreadState::other, 2003, "cannot connect, attempt 2");

ReplicaMemory suspecting(const ReplicationChannel& before) {
  ReplicaMemory memory;
  memory.answered(&before, 0ms);
  memory.begin_suspicion();
  return memory;
}

}  // namespace

TEST_CASE("A connection that was there and is refused now was lost newly") {
  auto memory = suspecting(running);
  CHECK(memory.word() == Word::not_asked);
  memory.answered(&running, 1ms);
  CHECK(memory.word() == Word::connected);
  memory.answered(&refused, 3ms);
  CHECK(memory.word() == Word::lost_newly);
  CHECK(memory.tried_again());
}

TEST_CASE("An old loss says nothing until the replica has tried again") {
  auto memory = suspecting(refused);
  memory.answered(&refused, 1ms);
  CHECK(memory.word() == Word::lost_before);
  CHECK_FALSE(memory.tried_again());
  memory.answered(&refused_again, 900ms);
  CHECK(memory.word() == Word::lost_newly);
}

TEST_CASE("The first answer ever says nothing of a loss") {
  ReplicaMemory memory;
  memory.begin_suspicion();
  memory.answered(&refused, 1ms);
  CHECK(memory.word() == Word::lost_before);
}

TEST_CASE("A loss stays one when the replica is stopped or gets another source") {
  auto memory = suspecting(running);
  memory.answered(&refused, 3ms);
  const auto stopped = channel(ThreadState::stopped);
  memory.ask_anew();
  CHECK(memory.word() == Word::not_asked);
  memory.answered(&stopped, 50ms);
  CHECK(memory.word() == Word::lost_newly);
  memory.answered(nullptr, 60ms);
  CHECK(memory.word() == Word::lost_newly);
}

TEST_CASE("A replica that somebody stops has lost nothing") {
  auto memory = suspecting(running);
  const auto stopped = channel(ThreadState::stopped);
  memory.answered(&stopped, 3ms);
  CHECK(memory.word() == Word::lost_before);
}

TEST_CASE("Only a new connection or new data shows that the master lives") {
  auto memory = suspecting(running);
  auto further = running;
  further.read_coordinates.position = 100;
  memory.answered(&running, 1ms);
  memory.answered(&further, 2ms);  // may have been in the socket
  CHECK(memory.word() == Word::connected);
  CHECK(memory.has_just_received(1000ms));
  CHECK_FALSE(memory.has_just_received(1002ms));
  memory.answered(&further, 1000ms);
  CHECK(memory.word() == Word::connected);
  further.read_coordinates.position = 200;
  memory.answered(&further, 1100ms);
  CHECK(memory.word() == Word::receives);

  memory = suspecting(refused);
  memory.answered(&refused, 1ms);
  memory.answered(&running, 5ms);
  CHECK(memory.word() == Word::receives);
}

TEST_CASE("A replica that connected after the last look before the suspicion proves nothing") {
  auto memory = suspecting(refused);
  memory.answered(&running, 1ms);
  CHECK(memory.word() == Word::connected);
  memory.answered(&refused, 3ms);  // MariaDB says the same each time
  CHECK(memory.word() == Word::lost_newly);
}

TEST_CASE("A refusal by the master shows that it lives") {
  auto memory = suspecting(running);
  const auto full = channel(ThreadState::other, 1040, "Too many connections");
  memory.answered(&full, 5ms);
  CHECK(memory.word() == Word::receives);
  const auto broken = channel(ThreadState::other, 1159, "Got timeout reading communication packets");
  memory.answered(&broken, 9ms);
  CHECK(memory.word() == Word::lost_newly);
}

TEST_CASE("A restarted IO thread tells a frozen master from a living one") {
  auto memory = suspecting(running);
  memory.answered(&running, 1000ms);
  memory.reconnecting(1100ms);
  memory.answered(&connecting, 1110ms);
  CHECK(memory.word() == Word::connected);
  SECTION("frozen") {
    memory.answered(&connecting, 1400ms);
    CHECK(memory.word() == Word::lost_newly);
    CHECK(memory.tried_again());
  }
  SECTION("living") {
    memory.answered(&running, 1120ms);
    CHECK(memory.word() == Word::receives);
  }
}

TEST_CASE("A replica that was out of reach before does not delay the judgement") {
  ReplicaMemory memory;
  memory.unreachable();
  memory.begin_suspicion();
  CHECK(memory.word() == Word::silent);
  memory.answered(&running, 5ms);
  CHECK(memory.word() == Word::connected);
}

TEST_CASE("The channel from the master is found by its name or its server id") {
  const std::vector<ReplicationChannel> channels{channel(ThreadState::running)};
  CHECK(channel_from(channels, {"master", 3306}, 0) != nullptr);
  CHECK(channel_from(channels, {"other-name", 3306}, 7) != nullptr);
  CHECK(channel_from(channels, {"other-name", 3306}, 0) == nullptr);
  CHECK(channel_from(channels, {"other-name", 3306}, 8) == nullptr);
}

TEST_CASE("A channel that was pointed elsewhere is not the master's, although it still shows the master's id") {
  std::vector<ReplicationChannel> channels{channel(ThreadState::other)};
  channels.front().source = {"alias", 3306};
  CHECK(channel_from(channels, {"master", 3306}, 7, {"alias", 3306}) != nullptr);
  channels.front().source = {"sibling", 3306};
  CHECK(channel_from(channels, {"master", 3306}, 7, {"alias", 3306}) == nullptr);
  channels.front().io_thread = ThreadState::running;  // now the id is that of the server that it reached
  CHECK(channel_from(channels, {"master", 3306}, 7, {"alias", 3306}) != nullptr);
}

TEST_CASE("A receiver that gave up may be restarted, one that somebody stopped may not") {
  const auto can_restart = [](const std::string& error) {
    auto stopped = channel(ThreadState::stopped, 2003, error);
    stopped.sql_thread = ThreadState::running;
    return can_restart_receiver(parse_server_version("8.4.2", ""), stopped);
  };
  CHECK(can_restart("Error connecting to source 'r@db:3306'. This was attempt 10/10, with a delay of 60 seconds"));
  CHECK_FALSE(can_restart("Error connecting to source 'r@db:3306'. This was attempt 1/10, with a delay of 60 seconds"));
  CHECK_FALSE(can_restart(""));
}
