// How a struct that Boost.Describe knows appears in JSON.
//
// Each described member has a key, in the order of the description: `is_ready` is "IsReady". A server that is a member
// `instance`, `source` and so on has the key that the Go program uses for it. A Form states what differs from that.
#pragma once

#include <algorithm>
#include <array>
#include <boost/describe/class.hpp>
#include <boost/describe/members.hpp>
#include <boost/mp11/algorithm.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include "topology/instance_key.hpp"

namespace orchestrator::wire {

template <class Type, template <class...> class Template>
inline constexpr bool is_a = false;
template <template <class...> class Template, class... Arguments>
inline constexpr bool is_a<Template<Arguments...>, Template> = true;

template <class Type>
concept Described = boost::describe::has_describe_members<Type>::value;

// What stands for an empty optional, or for an InstanceKey without a host.
enum class Absent {
  never,       // a reader refuses an answer without this member
  null,        // the default of an optional
  omitted,     // the default of an optional struct
  empty_text,  // ""
};

struct Note {
  std::string_view member;
  std::string_view key{};
  std::optional<Absent> absent{};
};

// A key that is computed from the members. Readers ignore it.
template <class Function>
struct Derived {
  std::string_view key;
  Function value_of;
};
template <class Function>
Derived(std::string_view, Function) -> Derived<Function>;

struct UsualForm {
  static constexpr bool is_camel_case = false;  // "isReady"
  static constexpr std::array<Note, 0> notes{};
  static constexpr std::tuple<> derived{};
};

// A specialization derives from UsualForm. It may have initial(), whose members remain if an answer lacks their keys or
// has names that only a later release knows.
template <class Type>
struct Form : UsualForm {};

struct Field {
  std::string key;
  Absent absent = Absent::null;
};

inline std::string key_for(std::string_view member, bool is_server, bool is_camel_case) {
  using Key = std::pair<std::string_view, std::string_view>;
  constexpr auto of_servers = std::to_array<Key>({{"instance", "Key"},
                                                  {"server", "Key"},
                                                  {"source", "MasterKey"},
                                                  {"master", "MasterKey"},
                                                  {"successor", "SuccessorKey"},
                                                  {"destination", "DestinationKey"}});
  const auto* const known = std::ranges::find(of_servers, member, &Key::first);
  if (is_server && !is_camel_case && known != of_servers.end()) return std::string(known->second);
  std::string key;
  bool begins_word = !is_camel_case;
  for (const char letter : member) {
    if (letter != '_') key += begins_word ? static_cast<char>(letter - 'a' + 'A') : letter;
    begins_word = letter == '_';
  }
  return key;
}

template <class Type, class Value>
Field field_for(std::string_view member) {
  using topology::InstanceKey;
  const bool is_server = std::is_same_v<Value, InstanceKey> || std::is_same_v<Value, std::optional<InstanceKey>>;
  Field field{key_for(member, is_server, Form<Type>::is_camel_case)};
  if constexpr (is_a<Value, std::optional>) {
    if (Described<typename Value::value_type>) field.absent = Absent::omitted;
  } else if (is_server || Described<Value>) {
    field.absent = Absent::never;
  }
  for (const Note& note : Form<Type>::notes) {
    if (note.member != member) continue;
    if (!note.key.empty()) field.key = note.key;
    field.absent = note.absent.value_or(field.absent);
  }
  return field;
}

// Calls visit(field, pointer to member).
template <Described Type, class Visit>
void for_each_field(Visit visit) {
  boost::mp11::mp_for_each<boost::describe::describe_members<Type, boost::describe::mod_public>>([&](auto member) {
    using Value = std::remove_cvref_t<decltype(std::declval<Type>().*member.pointer)>;
    static const Field field = field_for<Type, Value>(member.name);
    visit(field, member.pointer);
  });
}

}  // namespace orchestrator::wire
