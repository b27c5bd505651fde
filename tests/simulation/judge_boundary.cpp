// Checks what crosses the boundary of the cluster: the rows of a reader, and those of a standby's source.
#include <fmt/format.h>

#include "judge.hpp"
#include "world/text.hpp"

namespace orchestrator::simulation {

// The reader is never behind. The promise is suspended while the published server is, or was, the writer.
void Judge::read_stream() {
  const auto host = group_.stream;
  exposed_on_ = host == writer_ || host == exposed_on_ ? host : std::nullopt;
  if (host && !exposed_on_ && world_.state(*host) == HostState::running) streamed_ |= world_.servers[*host].rows;
}

void Judge::check_reader(Host writer) {
  const auto lost = streamed_ & ~world_.servers[writer].rows;
  if (lost.none()) return;
  streamed_ &= ~lost;
  const bool is_excused = !exceptions_.empty() || was_restored_ || was_promoted_by_sql_;
  report_(is_excused ? "exception:reader-ahead" : "reader-ahead",
          fmt::format("{} commits without {} rows of the reader", name_of(writer), lost.count()));
}

std::string Judge::standby_defect() const {
  const auto source = world_.servers.size() - 1;
  const auto& rows = world_.servers[source].rows;
  for (Host host = 0; host < source; ++host) {
    const auto& server = world_.servers[host];
    const bool has_channel = server.channel && server.channel->source == source;
    if (has_channel != (host == writer_)) {
      return name_of(host) + (has_channel ? " keeps" : " lacks") + " the outside channel";
    }
    if ((server.rows ^ rows).count() > 2 || !server.is_connected() || !server.channel->is_applying) {
      return name_of(host) + " does not have the rows of the source";
    }
  }
  return "";
}

}  // namespace orchestrator::simulation
