// Parses JSON and hands each member to the key that the table knows for it.
#include "configuration/parser.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <optional>
#include <set>

#include "configuration/json_places.hpp"
#include "configuration/key.hpp"
#include "net/json.hpp"
#include "orchestrator/detail/text.hpp"
#include "topology/detail/ascii.hpp"
#include "topology/text.hpp"

namespace orchestrator {
namespace {

namespace json = boost::json;

std::string explain(const boost::system::error_code& error, std::string_view text, std::size_t offset) {
  if (error == json::error::incomplete) return "the file ends in the middle of the JSON text";
  if (error == json::error::too_deep) return "lists and objects are nested too deeply";
  // The character itself is named only where it cannot be part of a secret.
  constexpr std::string_view punctuation = "{}[],:'/#\"";
  if (offset < text.size() && punctuation.find(text[offset]) != std::string_view::npos) {
    const bool comment = text[offset] == '/' || text[offset] == '#';
    return fmt::format("this is not valid JSON: unexpected {}{}", text[offset],
                       comment ? " (comments are not possible)" : "");
  }
  return "this is not valid JSON: " + error.message();
}

// JSON has no comments, so people write them as members: "#", "_comment", "//1", "CommentOnRaft".
bool is_comment(std::string_view name) {
  const auto is_letter = [](char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  if (name.empty() || !is_letter(name.front())) return true;
  return name.contains("omment");
}

constexpr std::string_view replacement_character = "\xef\xbf\xbd";

// The name of a secret in the member, or in its entries, that contains U+FFFD; "" if there is none.
std::string_view find_damaged_secret(std::string_view name, const json::value& value) {
  std::string_view found;
  if (const auto* text = value.if_string()) {
    const Key* key = find_key(name);
    if (key != nullptr && key->field.secret &&
        std::string_view(*text).find(replacement_character) != std::string_view::npos)
      found = name;
  } else if (const auto* list = value.if_array()) {
    for (const auto& each : *list) found = found.empty() ? find_damaged_secret(name, each) : found;
  } else if (const auto* entry = value.if_object()) {
    for (const auto& each : *entry) found = found.empty() ? find_damaged_secret(each.key(), each.value()) : found;
  }
  return found;
}

// With U+FFFD for each byte that is not UTF-8.
std::string with_valid_utf8(std::string_view text) {
  std::string valid;
  while (const auto bad = topology::find_invalid_utf8(text)) {
    valid += text.substr(0, *bad);
    valid += replacement_character;
    text.remove_prefix(*bad + 1);
  }
  return valid += text;
}

bool is_same_value(const MemberPlace& one, const MemberPlace& other) {
  if (one.value == other.value) return true;
  const auto first = net::parse_json(one.value);
  const auto second = net::parse_json(other.value);
  return first && second && *first == *second;
}

// What a value is when the key is as good as not given: "", 0 or false.
bool says_nothing(std::string_view printed) {
  return printed == "\"\"" || printed == "0" || printed == "false";
}

// If one of these is misspelled and ignored, more people have access than was meant.
constexpr auto access_keys =
    std::to_array<std::string_view>({"AuthenticationMethod", "AuthGroupsHeader", "AuthUserHeader", "HTTPAllowedHosts",
                                     "HTTPAuthPassword", "HTTPAuthUser", "PowerAuthGroups", "PowerAuthUsers",
                                     "RaftSSLValidNames", "ReadOnly", "SSLValidOUs", "UseMutualTLS", "UseSSL"});

// More than these in one file are counted, not listed: it is hardly a configuration file.
constexpr std::size_t most_unknown_names = 50;

class FileReader {
 public:
  FileReader(std::string_view text, std::string_view file, Draft base) : text_(text), file_(file) {
    outcome_.draft = std::move(base);
  }

  ParseOutcome read() {
    const auto object = decode() ? parse() : std::nullopt;
    outcome_.is_readable = object.has_value();
    if (object) read_members(*object);
    return std::move(outcome_);
  }

 private:
  // A comment may be in an older encoding than the rest of the file.
  bool decode() {
    if (text_.size() > largest_configuration_file) {
      report(Severity::error, {}, 0, fmt::format("the file is larger than {} bytes", largest_configuration_file));
      return false;
    }
    auto text = decode_text(text_);
    if (!text) {
      report(Severity::error, {}, 0, text.error().context);
      return false;
    }
    decoded_ = std::move(*text);
    text_ = decoded_;
    if (const auto bad = topology::find_invalid_utf8(text_)) {
      report(Severity::warning, {}, *bad, "the file is not UTF-8 here; U+FFFD stands for what cannot be read");
      decoded_ = with_valid_utf8(text_);
      text_ = decoded_;
      has_replacements_ = true;
    }
    return true;
  }

  // Leaves in text_ what was read.
  std::optional<json::object> parse() {
    if (text_.find_first_not_of(" \t\r\n") == std::string_view::npos) {
      report(Severity::error, {}, 0, "the file is empty; it has to hold a JSON object, {} at least");
      return std::nullopt;
    }
    if (!net::json_fits_in_memory(text_)) {
      report(Severity::error, {}, 0, net::json_too_dense().message());
      return std::nullopt;
    }
    json::parser parser;  // unlike net::parse_json(), it tells where an error is
    boost::system::error_code error;
    const auto offset = parser.write_some(text_.data(), text_.size(), error);
    if (error) {
      report(Severity::error, {}, offset, explain(error, text_, offset));
      return std::nullopt;
    }
    auto value = parser.release();
    if (!value.is_object()) {
      report(Severity::error, {}, text_.find_first_not_of(" \t\r\n"), "the file has to hold one JSON object");
      return std::nullopt;
    }
    if (const auto more = text_.find_first_not_of(" \t\r\n", offset); more != std::string_view::npos) {
      report(Severity::warning, {}, more, "what comes after the end of the JSON object is ignored");
    }
    text_ = text_.substr(0, offset);
    return std::move(value.get_object());
  }

  void read_members(const json::object& object) {
    std::map<const Key*, std::vector<MemberPlace>> given;
    const auto members = find_members(text_);
    for (const auto& member : members) {
      if (const Key* key = find_key(member.name)) {
        given[key].push_back(member);
      } else {
        report_unknown(member);
      }
    }
    if (unknown_.size() > most_unknown_names) {
      report(Severity::warning, {}, 0, fmt::format("{} more unknown names", unknown_.size() - most_unknown_names));
    }
    for (const auto& member : members) {
      const Key* key = find_key(member.name);
      if (key == nullptr || given[key].back().offset != member.offset) continue;
      report_repetition(*key, "", given[key]);
      report_repeated_names(*key, member);
      assign(*key, object.at(member.name), member.offset);
    }
  }

  // The last one counts, as in the Go program. Where the others said the same, nobody is misled.
  void report_repetition(const Key& key, const std::string& which, const std::vector<MemberPlace>& places) {
    const auto& last = places.back();
    std::string others;
    for (const auto& place : places) {
      if (is_same_value(place, last)) continue;
      const auto [line, column] = place_of(text_, place.offset);
      others += fmt::format("{}line {}, column {}", others.empty() ? "" : " and ", line, column);
    }
    if (places.size() < 2) return;
    report(Severity::warning, std::string(key.name), last.offset,
           which + (others.empty() ? "is given more than once, with the same value"
                                   : "is given more than once; this value counts, not that of " + others));
  }

  // The same within an object, such as that of ClusterNameToAlias.
  void report_repeated_names(const Key& key, const MemberPlace& member) {
    if (member.value.starts_with('[')) return;
    std::map<std::string, std::vector<MemberPlace>> by_name;
    for (auto inner : find_members(member.value)) {
      inner.offset += static_cast<std::size_t>(member.value.data() - text_.data());
      by_name[inner.name].push_back(inner);
    }
    for (const auto& [name, places] : by_name) report_repetition(key, "\"" + name + "\" ", places);
  }

  void assign(const Key& key, const json::value& value, std::size_t offset) {
    static const Configuration defaults;
    Configuration& values = outcome_.draft.values;
    if (value.is_null()) {
      key.field.copy(values, defaults);
      outcome_.draft.origins.erase(std::string(key.name));
      return;
    }
    if (const auto secret = has_replacements_ ? find_damaged_secret(key.name, value) : std::string_view();
        !secret.empty()) {
      return report(Severity::error, std::string(secret), offset,
                    "is not UTF-8; save the file as UTF-8, or give the secret as ${file:PATH}");
    }
    const std::string_view setting = key.synonym_of.empty() ? key.name : key.synonym_of;
    const auto [other, first] = settings_here_.emplace(setting, key.name);
    std::optional<Configuration> before;
    if (!first) before = values;
    if (auto problem = key.field.assign(values, value, key.limits); !problem.empty()) {
      return report(Severity::error, std::string(key.name), offset, std::move(problem));
    }
    const auto place = place_of(text_, offset);
    outcome_.draft.origins.insert_or_assign(std::string(key.name), Origin{file_, place.line, place.column});
    if (before && !key.field.equal(*before, values)) settle_names(key, other->second, *before, offset);
  }

  // Two names of one setting in one file have to agree, unless one says nothing; in two files the later one counts.
  void settle_names(const Key& key, std::string_view other, const Configuration& before, std::size_t offset) {
    std::string there;
    std::string here;
    key.field.print(before, there);
    key.field.print(outcome_.draft.values, here);
    if (says_nothing(here)) {
      key.field.copy(outcome_.draft.values, before);
    } else if (!says_nothing(there)) {
      return report(Severity::error, std::string(key.name), offset,
                    fmt::format("is another name of {}, and the two have different values", other));
    }
    if (here == "true" || there == "true") {
      report(Severity::warning, std::string(key.name), offset,
             fmt::format("is another name of {}; one of them is true, and that counts", other));
    }
  }

  void report_unknown(const MemberPlace& member) {
    if (is_comment(member.name) || !unknown_.insert(member.name).second || unknown_.size() > most_unknown_names) return;
    if (is_deprecated_key(member.name)) {
      return report(Severity::warning, member.name, member.offset, "no longer exists and is ignored");
    }
    const auto nearest = nearest_key(member.name);
    if (std::ranges::count(access_keys, nearest) > 0) {
      return report(Severity::error, member.name, member.offset, fmt::format("unknown; did you mean {}?", nearest));
    }
    report(Severity::warning, member.name, member.offset,
           nearest.empty() ? std::string("unknown and ignored")
                           : fmt::format("unknown and ignored; did you mean {}?", nearest));
  }

  void report(Severity severity, std::string key, std::size_t offset, std::string message) {
    const auto place = place_of(text_, offset);
    constexpr std::size_t longest_name = 100;
    if (key.size() > longest_name) key = key.substr(0, longest_name) + "…";
    outcome_.diagnostics.push_back({severity, file_, std::move(key), place.line, place.column, std::move(message)});
  }

  std::string_view text_;
  std::string decoded_;  // what text_ is a part of
  bool has_replacements_ = false;
  std::string file_;
  ParseOutcome outcome_;
  std::set<std::string> unknown_;
  std::map<std::string_view, std::string_view> settings_here_;  // documented name → first name used for it
};

}  // namespace

ParseOutcome parse_configuration(std::string_view text, std::string_view file_name, Draft base) {
  return FileReader(text, file_name, std::move(base)).read();
}

}  // namespace orchestrator
