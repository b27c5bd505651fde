// The stored form of a recovery's journal. Facts about a replica are named KEY/NAME. All sessions since its last start
// count; of any other fact the latest counts, because every entry repeats the prior state.
#include <algorithm>
#include <array>
#include <charconv>
#include <concepts>
#include <string_view>
#include <type_traits>
#include <utility>

#include "core/stored_json.hpp"
#include "engine/forgotten_channel.hpp"
#include "topology/recovery/journal.hpp"

namespace topology::recovery {
namespace {

constexpr std::string_view session = "session";
constexpr std::string_view started = "started";
constexpr std::string_view channel = "channel";
constexpr std::string_view source = "source";
constexpr std::string_view io_thread = "io_thread";
constexpr std::string_view sql_thread = "sql_thread";
constexpr std::string_view semi_sync_source = "semi_sync_source";
constexpr std::string_view semi_sync_wait_count = "semi_sync_wait_count";
constexpr std::string_view forgotten_options = "channel_options";

constexpr std::array<std::pair<ThreadState, std::string_view>, 4> thread_states{{
    {ThreadState::none, "none"},
    {ThreadState::stopped, "stopped"},
    {ThreadState::running, "running"},
    {ThreadState::other, "connecting"},
}};

std::string_view text_of(ThreadState state) noexcept {
  return std::ranges::find(thread_states, state, &std::pair<ThreadState, std::string_view>::first)->second;
}

ThreadState thread_state_of(std::string_view text) noexcept {
  const auto* const found = std::ranges::find(thread_states, text, &std::pair<ThreadState, std::string_view>::second);
  return found == thread_states.end() ? ThreadState::none : found->first;
}

JournaledReplica& replica_of(InterruptedRecovery& recovery, const InstanceKey& key) {
  const auto found = std::ranges::find(recovery.replicas, key, &JournaledReplica::key);
  return found == recovery.replicas.end() ? recovery.replicas.emplace_back(JournaledReplica{.key = key}) : *found;
}

std::optional<std::uint64_t> number_in(const std::string& text) noexcept {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} ? std::optional(number) : std::nullopt;
}

using Facts = std::vector<std::pair<std::string, std::string>>;

// each_fact(value, visit) calls visit(name, member) for every member that is journaled.
void each_fact(ServerIdentity& identity, const auto& visit) {
  visit("identity.server_uuid", identity.server_uuid);
  visit("identity.server_id", identity.server_id);
  visit("identity.hostname", identity.hostname);
  visit("identity.report_host", identity.report_host);
  visit("identity.datadir", identity.data_directory);
}

void each_fact(ReplicationTls& tls, const auto& visit) {
  visit("tls.allowed", tls.allowed);
  visit("tls.ca_file", tls.ca_file);
  visit("tls.ca_path", tls.ca_path);
  visit("tls.certificate", tls.certificate);
  visit("tls.cipher", tls.cipher);
  visit("tls.crl_file", tls.crl_file);
  visit("tls.crl_path", tls.crl_path);
  visit("tls.key_file", tls.key);
  visit("tls.verify_server_certificate", tls.verify_server_certificate);
  visit("tls.version", tls.tls_version);
  visit("tls.ciphersuites", tls.ciphersuites);
  visit("tls.source_public_key_path", tls.source_public_key_path);
  visit("tls.get_source_public_key", tls.get_source_public_key);
}

void each_fact(JournaledRequest& request, const auto& visit) {
  visit("request.candidate", request.candidate);
  visit("request.accept_data_loss", request.accept_any_loss);
  visit("request.force", request.force);
  visit("request.may_live", request.may_live);
}

std::string fact_text(const std::string& value) {
  return value;
}
std::string fact_text(std::uint32_t value) {
  return std::to_string(value);
}
std::string fact_text(const InstanceKey& value) {
  return value.to_string();
}
template <class Value>
std::string fact_text(const std::optional<Value>& value) {
  return value ? fact_text(*value) : std::string();
}

void read_fact(const std::string& text, std::string& value) {
  value = text;
}
void read_fact(const std::string& text, std::integral auto& value) {
  value = static_cast<std::remove_reference_t<decltype(value)>>(number_in(text).value_or(0));
}
void read_fact(const std::string& text, InstanceKey& value) {
  const auto key = parse_instance_key(text);
  value = key ? *key : InstanceKey();
}
template <class Value>
void read_fact(const std::string& text, std::optional<Value>& value) {
  read_fact(text, value.emplace());
}

// Empty values are left out.
template <class Record>
Facts facts_of(Record record) {
  Facts facts;
  each_fact(record, [&facts](std::string_view name, const auto& member) {
    if (auto text = fact_text(member); !text.empty()) {
      facts.emplace_back(name, std::move(text));
    }
  });
  return facts;
}

// The record comes into being with its first fact.
template <class Record>
void note_in(std::optional<Record>& record, std::string_view name, const std::string& value) {
  auto next = record.value_or(Record());
  each_fact(next, [&](std::string_view known, auto& member) {
    if (known == name) {
      read_fact(value, member);
      record = next;
    }
  });
}

// An entry names the session first. After a restart, the numbers of earlier sessions belong to other clients.
void note_start(JournaledReplica& replica, std::chrono::sys_seconds at) {
  constexpr std::chrono::seconds tolerance{5};
  const auto before = std::exchange(replica.started, at);
  if (before != std::chrono::sys_seconds() && at > before + tolerance && !replica.sessions.empty()) {
    replica.sessions = {replica.sessions.back()};
  }
}

void note(JournaledReplica& replica, std::string_view name, const std::string& value) {
  if (name == session) {
    if (const auto number = number_in(value)) {
      replica.sessions.push_back(*number);
    }
  } else if (name == started) {
    note_start(replica, std::chrono::sys_seconds(std::chrono::seconds(number_in(value).value_or(0))));
  } else if (name == channel) {
    replica.channel = value;
  } else if (name == source) {
    if (auto key = parse_instance_key(value)) {
      replica.source = std::move(*key);
    }
  } else if (name == io_thread) {
    replica.io_thread = thread_state_of(value);
  } else if (name == sql_thread) {
    replica.sql_thread = thread_state_of(value);
  } else if (name == semi_sync_source) {
    read_fact(value, replica.semi_sync_source);
  } else if (name == semi_sync_wait_count) {
    read_fact(value, replica.semi_sync_wait_count);
  } else {
    note_in(replica.identity, name, value);
    note_in(replica.tls, name, value);
  }
}

}  // namespace

InterruptedRecovery read_journal(std::span<const JournalEntry> entries) {
  InterruptedRecovery recovery;
  std::optional<JournaledRequest> request;
  for (const auto& entry : entries) {
    recovery.has_closed_master = recovery.has_closed_master || entry.step == Step::fence;
    recovery.has_begun = recovery.has_begun || entry.step == Step::fence || entry.step == Step::freeze ||
                         entry.step == Step::promote || entry.step == Step::repoint;
    if (entry.step == Step::promote) {
      std::erase(recovery.promoted, entry.instance);
      recovery.promoted.push_back(entry.instance);
    }
    for (const auto& [name, value] : entry.facts) {
      const auto slash = name.rfind('/');
      const auto key = slash == std::string::npos ? Result<InstanceKey>(make_error(Errc::parse_error, name))
                                                  : parse_instance_key(name.substr(0, slash));
      if (entry.step == Step::save_evidence && key) {
        note(replica_of(recovery, *key), std::string_view(name).substr(slash + 1), value);
      } else if (entry.step == Step::save_evidence) {
        note_in(recovery.master_identity, name, value);
        note_in(request, name, value);
      }
    }
  }
  recovery.request = request.value_or(JournaledRequest());
  return recovery;
}

std::vector<std::pair<std::string, std::string>> journal_facts(const JournaledReplica& replica) {
  const auto prefix = replica.key.to_string() + "/";
  std::vector<std::pair<std::string, std::string>> facts;
  const auto add = [&](std::string_view name, std::string value) {
    facts.emplace_back(prefix + std::string(name), std::move(value));
  };
  add(session, replica.sessions.empty() ? "none" : std::to_string(replica.sessions.back()));
  add(started, std::to_string(replica.started.time_since_epoch().count()));
  if (replica.source.is_valid()) {
    add(channel, replica.channel);
    add(source, replica.source.to_string());
    add(io_thread, std::string(text_of(replica.io_thread)));
    add(sql_thread, std::string(text_of(replica.sql_thread)));
  }
  if (replica.semi_sync_source) {
    add(semi_sync_source, fact_text(replica.semi_sync_source));
  }
  if (replica.semi_sync_wait_count) {
    add(semi_sync_wait_count, fact_text(replica.semi_sync_wait_count));
  }
  for (const auto& more :
       {replica.identity ? facts_of(*replica.identity) : Facts(), replica.tls ? facts_of(*replica.tls) : Facts()}) {
    for (const auto& [name, value] : more) {
      add(name, value);
    }
  }
  return facts;
}

JournalEntry forgotten_channel_entry(const InstanceKey& successor, const mysql::ChannelOptions& options) {
  JournalEntry entry{.step = Step::forget_source, .instance = successor, .message = "saving its channel options"};
  entry.facts.emplace_back(forgotten_options, stored::to_text(options));
  return entry;
}

mysql::ChannelOptions read_forgotten_channel(std::span<const JournalEntry> entries) {
  for (const auto& entry : entries) {
    for (const auto& [name, value] : entry.facts) {
      if (name == forgotten_options) {
        const auto options = stored::from_text<mysql::ChannelOptions>(value);
        return options ? *options : mysql::ChannelOptions();
      }
    }
  }
  return {};
}

std::vector<std::pair<std::string, std::string>> journal_facts(const ServerIdentity& master) {
  return facts_of(master);
}

std::vector<std::pair<std::string, std::string>> journal_facts(const JournaledRequest& request) {
  return facts_of(request);
}

}  // namespace topology::recovery
