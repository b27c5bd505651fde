// Parses the command line with Boost.Program_options, from one table of options.
#include "client/options.hpp"

#include <algorithm>
#include <array>
#include <boost/program_options/options_description.hpp>
#include <boost/program_options/parsers.hpp>
#include <boost/program_options/value_semantic.hpp>
#include <optional>
#include <utility>

#include "client/instance_argument.hpp"
#include "client/nearest.hpp"
#include "client/positional.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator::client {
namespace {

namespace po = boost::program_options;

struct Row {
  OptionDescription description;
  po::value_semantic* (*bind)(Options&);
  // Former abbreviations that a newer option has made ambiguous, each after a comma.
  std::string_view abbreviations = {};
};

template <auto member>
po::value_semantic* as_text(Options& options) {
  return po::value(&(options.*member));
}

template <auto member>
po::value_semantic* as_switch(Options& options) {
  return po::bool_switch(&(options.*member));
}

// `keep` stores a value, or throws a po::error that says what was expected.
template <auto keep>
po::value_semantic* checked(Options& options) {
  return po::value<std::string>()->notifier([&options](const std::string& value) { keep(options, value); });
}

template <auto member>
po::value_semantic* as_name(Options& options) {
  return po::value<std::string>()->notifier([&options](const std::string& value) { options.*member = trimmed(value); });
}

void keep_instance(Options& options, std::string_view value) {
  options.instance = trimmed(value);
  options.is_instance_default = false;
}

void keep_duration(Options& options, std::string_view value) {
  options.duration = trimmed(value);
  options.is_duration_given = true;
}

template <auto member>
void keep_number(Options& options, std::string_view value) {
  value = trimmed(value);
  if (value.find_first_not_of("0123456789") != std::string_view::npos) throw po::error("expected a whole number");
  options.*member = value;
}

void keep_allowed(Options& options, std::string_view value) {
  if (trimmed(value).empty()) throw po::error("expected the name of a refusal");
  options.allow.append(options.allow.empty() ? "" : ",").append(trimmed(value));
}

// An empty shell variable must not switch the check off.
void keep_expected_master(Options& options, std::string_view value) {
  options.expected_master = trimmed(value);
  if (options.expected_master.empty()) throw po::error("expected host[:port]");
}

void keep_clusters(Options& options, std::string_view value) {
  if (trimmed(value).empty()) throw po::error("expected a regular expression; leave the option out for all clusters");
  options.clusters = value;
}

void keep_port(Options& options, std::string_view value) {
  const auto port = parse_port(trimmed(value));
  if (!port) throw po::error("expected a port from 1 to 65535");
  options.default_port = *port;
}

void keep_user_and_password(Options& options, std::string_view value) {
  const auto colon = value.find(':');
  if (colon == std::string_view::npos || colon == 0) throw po::error("expected user:password");
  options.user = value.substr(0, colon);
  options.password = value.substr(colon + 1);
  options.token.clear();  // the command line wins over the environment
}

void keep_header(Options& options, std::string_view value) {
  const auto colon = value.find(':');
  const std::string_view name = value.substr(0, colon);
  constexpr std::string_view token = "!#$%&'*+-.^_`|~0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
  const bool has_control = std::any_of(value.begin(), value.end(), [](char character) {
    return static_cast<unsigned char>(character) < 0x20 && character != '\t';
  });
  if (colon == std::string_view::npos || name.empty() || has_control ||
      name.find_first_not_of(token) != std::string_view::npos) {
    throw po::error("expected one header line, Name:value");
  }
  options.header = value;
}

void keep_timeout(Options& options, std::string_view value) {
  constexpr double longest_seconds = 86400;
  value = trimmed(value);
  if (value.ends_with('s')) value.remove_suffix(1);
  const double seconds = parse_number<double>(value).value_or(0);
  // The comparison also refuses a NaN.
  if (!(seconds >= 0.001 && seconds <= longest_seconds)) {
    throw po::error("expected seconds, for example 5 or 0.5");
  }
  options.timeout = std::chrono::milliseconds(static_cast<std::int64_t>(seconds * 1000));
  options.recovery_timeout = options.timeout;
  options.is_timeout_given = true;
}

po::value_semantic* skip_certificate_check(Options& options) {
  return po::bool_switch()->notifier([&options](bool) { options.verifies_certificate = false; });
}

// clang-format off
constexpr std::array rows{
  Row{{'c', "command", "COMMAND", "", "The command, instead of the first word"}, as_name<&Options::command>},
  Row{{'i', "instance", "HOST[:PORT]", "ORCHESTRATOR_INSTANCE", "The server"}, checked<keep_instance>},
  Row{{'d', "destination", "HOST[:PORT]", "", "The new source, or the replica to promote"}, as_name<&Options::destination>},
  Row{{'s', "sibling", "HOST[:PORT]", "", "The same as -d"}, as_name<&Options::sibling>},
  Row{{'a', "alias", "ALIAS", "", "The cluster"}, as_name<&Options::alias>, ",al"},
  Row{{'\0', "pattern", "PATTERN", "", "A regular expression that selects servers"}, as_text<&Options::pattern>},
  Row{{'P', "path", "PATH", "", "A path below /api"}, as_text<&Options::path>},
  Row{{'o', "owner", "OWNER", "", "Who is responsible; default: the current user"}, as_text<&Options::owner>},
  Row{{'r', "reason", "REASON", "", "The reason, for the record"}, as_text<&Options::reason>, ",re"},
  Row{{'u', "duration", "DURATION", "", "A number with s, m, h, d or w"}, checked<keep_duration>, ",du,dur,dura"},
  Row{{'R', "promotion-rule", "RULE", "", "prefer, neutral, prefer_not or must_not", "prefer neutral prefer_not must_not"}, as_name<&Options::promotion_rule>, ",pr,pro"},
  Row{{'t', "tag", "TAG", "", "NAME or NAME=VALUE; tagged takes a list, in which ~ negates"}, as_text<&Options::tag>},
  Row{{'l', "pool", "POOL", "", "A pool of servers"}, as_name<&Options::pool>},
  Row{{'H', "hostname", "HOST", "", "A host name or a Raft address"}, as_name<&Options::hostname>},
  Row{{'\0', "file", "FILE", "", "The file that backup writes"}, as_text<&Options::file>},
  Row{{'\0', "key", "KEY", "", "A key or a prefix"}, as_name<&Options::key>, ",ke"},
  Row{{'\0', "store", "STORE", "", "A key-value store or a Consul data center"}, as_name<&Options::store>, ",st"},
  Row{{'q', "query", "TEXT", "", "A statement, or the text to find"}, as_text<&Options::query>},
  Row{{'n', "binlog", "FILE[:POSITION]", "", "A binary log, or coordinates in one"}, as_name<&Options::binlog>},
  Row{{'S', "seconds", "SECONDS", "", "The replication delay"}, checked<keep_number<&Options::seconds>>},
  Row{{'\0', "process", "ID", "", "The session for kill-query"}, checked<keep_number<&Options::process>>},
  Row{{'\0', "channel", "NAME", "", "The replication channel"}, as_text<&Options::channel>},
  Row{{'\0', "expected-master", "HOST[:PORT]", "", "Refuse unless this server is the master"}, checked<keep_expected_master>},
  Row{{'\0', "name", "NAME", "", "A token's name, or a cluster's new alias"}, as_name<&Options::name>},
  Row{{'\0', "role", "ROLE", "", "viewer, operator or admin", "viewer operator admin"}, as_name<&Options::role>},
  Row{{'\0', "durability", "CHOICE", "", "wait (the default), lose or none", "wait lose none"}, as_name<&Options::durability>},
  Row{{'\0', "rebuild", "CHOICE", "", "auto, rewind (automatic, but never a copy) or manual", "auto rewind manual"}, as_name<&Options::rebuild>},
  Row{{'\0', "method", "METHOD", "", "rewind or copy; default: rewind if possible", "rewind copy"}, as_name<&Options::method>},
  Row{{'\0', "source", "SERVER", "", "The server outside the cluster from which its master replicates"}, as_name<&Options::source>},
  Row{{'\0', "standby", "", "", "Keep the cluster read-only until promote"}, as_switch<&Options::standby>},
  Row{{'\0', "to", "CLUSTER", "", "The standby that is to take the writes"}, as_name<&Options::to>},
  Row{{'\0', "to-api", "URLS", "", "The nodes of the standby's group, if it has another one"}, as_name<&Options::standby_api>},
  Row{{'\0', "to-token-file", "FILE", "", "The API token for that group"}, as_name<&Options::standby_token_file>},
  Row{{'\0', "to-ca-file", "FILE", "", "The certificate authority of that group"}, as_name<&Options::standby_ca_file>},
  Row{{'\0', "write-alone-after", "SECONDS", "", "When a master without replicas stops waiting; 0 is never"}, as_name<&Options::write_alone_after>},
  Row{{'\0', "clusters", "REGEX", "", "Limit the token to these clusters"}, checked<keep_clusters>},
  Row{{'\0', "uid", "UID", "", "A recovery or an operation, as audit-recovery or operations prints it"}, as_name<&Options::uid>},
  Row{{'\0', "kill", "SERVERS", "", "Simulate the failure of these servers (comma-separated)"}, as_name<&Options::kill>},
  Row{{'\0', "kill-dc", "NAME", "", "Simulate the failure of a data center"}, as_name<&Options::kill_dc>},
  Row{{'\0', "dc", "NAME", "", "All servers of a data center"}, as_name<&Options::data_center>},
  Row{{'\0', "json", "", "", "Print results and errors as JSON"}, as_switch<&Options::json>},
  Row{{'\0', "watch", "", "", "Repeat a reading command every two seconds"}, as_switch<&Options::watch>},
  Row{{'\0', "dry-run", "", "", "Print the plan and change nothing"}, as_switch<&Options::dry_run>},
  Row{{'\0', "accept-data-loss", "", "", "Continue even if transactions are lost"}, as_switch<&Options::accept_data_loss>},
  Row{{'\0', "force", "", "", "Override all refusals that lose no data"}, as_switch<&Options::force>},
  Row{{'\0', "allow", "NAME", "", "Override one refusal; can be repeated"}, checked<keep_allowed>},
  Row{{'\0', "strict", "", "", "Exit with 3 if a part has failed"}, as_switch<&Options::strict>},
  Row{{'\0', "progress", "", "", "Show the steps even without a terminal"}, as_switch<&Options::progress>},
  Row{{'D', "default-port", "PORT", "", "The port of servers; default: 3306"}, checked<keep_port>},
  Row{{'U', "api", "URLS", "ORCHESTRATOR_API", "The nodes; default: http://localhost:3000"}, as_text<&Options::api>},
  Row{{'b', "auth", "USER:PASSWORD", "ORCHESTRATOR_AUTH_USER, ORCHESTRATOR_AUTH_PASSWORD", "Basic authentication"}, checked<keep_user_and_password>},
  Row{{'e', "headers-auth", "HEADER", "ORCHESTRATOR_AUTH_USER_HEADER", "The Name:user header of an authenticating proxy"}, checked<keep_header>},
  Row{{'\0', "token-file", "FILE", "ORCHESTRATOR_TOKEN", "An API token; the variable holds the token itself"}, as_text<&Options::token_file>},
  Row{{'\0', "timeout", "SECONDS", "ORCHESTRATOR_TIMEOUT", "Default: 30; 600 for recoveries and operations; a week for rebuild"}, checked<keep_timeout>},
  Row{{'\0', "ca-file", "FILE", "ORCHESTRATOR_CA_FILE", "The trusted certificate authorities (PEM)"}, as_text<&Options::ca_file>},
  Row{{'\0', "cert-file", "FILE", "ORCHESTRATOR_CERT_FILE", "The client certificate (PEM)"}, as_text<&Options::cert_file>},
  Row{{'\0', "key-file", "FILE", "ORCHESTRATOR_KEY_FILE", "Its unencrypted key, if in a separate file"}, as_text<&Options::key_file>},
  Row{{'\0', "insecure", "", "ORCHESTRATOR_INSECURE", "Do not verify certificates; set the variable to 1"}, skip_certificate_check},
  Row{{'h', "help", "", "", "Print help"}, as_switch<&Options::help>},
  Row{{'\0', "version", "", "", "Print the version"}, as_switch<&Options::version>},
  Row{{'\0', "completion", "SHELL", "", "Print the completion script for bash", "bash"}, as_text<&Options::completion>},
  Row{{'\0', "manual", "", "", "Print the manual page, for man -l -"}, as_switch<&Options::manual>},
};
// clang-format on

// The letters are left to split_word(): Boost would refuse a value that looks like one, as in `--reason -i`.
po::options_description bind_options(Options& options) {
  po::options_description known;
  for (const auto& [option, bind, abbreviations] : rows) {
    known.add_options()(std::string(option.name).append(abbreviations).c_str(), bind(options));
  }
  return known;
}

bool is_long_name(const po::options_description& known, const std::string& name) {
  try {
    return name.size() > 1 && known.find_nothrow(name, /*approx=*/true) != nullptr;
  } catch (const po::ambiguous_option&) {
    return false;
  }
}

// Adapts the spellings of Go and getopt_long_only: after one dash, a long name goes before a letter with an attached
// value, and a value after "=" may be empty. The original token is the option without its value, which may be a
// password.
std::vector<po::option> split_word(const po::options_description& known, std::vector<std::string>& words) {
  const std::string word = words.front();
  if (word.size() < 2 || !word.starts_with('-') || word == "--") return {};
  words.erase(words.begin());
  const std::size_t dashes = word[1] == '-' ? 2 : 1;
  std::size_t end = std::min(word.find('='), word.size());
  std::string name = word.substr(dashes, end - dashes);
  const auto row = std::ranges::find(rows, word[1], [](const Row& each) { return each.description.letter; });
  if (row != rows.end() && (word.size() == 2 || !row->description.value.empty()) && !is_long_name(known, name)) {
    name = row->description.name;
    end = 2;
  }
  po::option option(name.size() > 1 ? name : word, {});  // one character is not an abbreviation
  option.original_tokens = {word.substr(0, end)};
  if (end < word.size()) option.value = {word.substr(word[end] == '=' ? end + 1 : end)};
  return {option};
}

Failure unknown_option(const std::string& shown) {
  std::vector<std::string_view> names;
  for (const Row& row : rows) names.push_back(row.description.name);
  const auto suggestion = nearest(shown.substr(shown.starts_with("--") ? 2 : 1), names);
  return Failure{"Unknown option '" + shown + "'." +
                 (suggestion ? " Did you mean '--" + *suggestion + "'?" : " See orchestrator-client help options.")};
}

Result<std::vector<po::option>> read_arguments(const po::options_description& known,
                                               std::span<const std::string> arguments) {
  namespace style = po::command_line_style;
  try {
    return po::command_line_parser(std::vector<std::string>(arguments.begin(), arguments.end()))
        .options(known)
        .style(style::allow_long | style::long_allow_next | style::allow_guessing)
        .extra_style_parser([&known](std::vector<std::string>& words) { return split_word(known, words); })
        .run()
        .options;
  } catch (const po::error_with_no_option_name& error) {
    return unknown_option(error.get_option_name());
  } catch (po::invalid_syntax& error) {
    const auto name = error.get_option_name().substr(2);
    const std::string value(
        std::ranges::find(rows, name, [](const Row& row) { return row.description.name; })->description.value);
    error.m_error_template =
        "Option %original_token% " + (value.empty() ? "takes no value" : "needs a value: " + value);
    return Failure{error.what()};
  }
}

// Unlike po::store(), this accepts an option again, so that the last value wins.
std::optional<Failure> apply(const po::options_description& known, const po::option& option, const std::string& shown) {
  try {
    const auto semantic = known.find(option.string_key, /*approx=*/false).semantic();
    boost::any value;
    semantic->parse(value, option.value, /*utf8=*/false);
    semantic->notify(value);
    return std::nullopt;
  } catch (const po::error& error) {
    return Failure{"Invalid value of " + shown + ": " + error.what()};
  }
}

std::string_view variable_or(const Variables& environment, std::string_view name, std::string_view fallback) {
  const auto variable = environment.find(name);
  return variable == environment.end() || variable->second.empty() ? fallback : std::string_view(variable->second);
}

std::optional<Failure> read_environment(const Variables& environment, const po::options_description& known,
                                        Options& options) {
  const auto get = [&](std::string_view name) { return variable_or(environment, name, ""); };
  options.api = variable_or(environment, "ORCHESTRATOR_API", options.api);
  options.instance = trimmed(get("ORCHESTRATOR_INSTANCE"));
  options.is_instance_default = !options.instance.empty();
  options.token = get("ORCHESTRATOR_TOKEN");
  options.cert_file = get("ORCHESTRATOR_CERT_FILE");
  options.key_file = get("ORCHESTRATOR_KEY_FILE");
  options.user = get("ORCHESTRATOR_AUTH_USER");
  options.password = get("ORCHESTRATOR_AUTH_PASSWORD");
  options.ca_file = get("ORCHESTRATOR_CA_FILE");
  const auto insecure = get("ORCHESTRATOR_INSECURE");
  if (insecure == "1" || insecure == "true") options.verifies_certificate = false;
  for (const auto& [variable, name] :
       {std::pair{"ORCHESTRATOR_AUTH_USER_HEADER", "headers-auth"}, std::pair{"ORCHESTRATOR_TIMEOUT", "timeout"}}) {
    if (get(variable).empty()) continue;
    if (auto failure = apply(known, po::option(name, {std::string(get(variable))}), variable)) return failure;
  }
  return std::nullopt;
}

// A URL may hold a password.
bool is_secret(const po::option& option) {
  return option.string_key == "auth" || option.string_key == "headers-auth" ||
         (option.string_key == "api" && option.value.front().contains('@'));
}

}  // namespace

std::vector<OptionDescription> describe_options() {
  std::vector<OptionDescription> descriptions;
  for (const Row& row : rows) descriptions.push_back(row.description);
  return descriptions;
}

const OptionDescription* find_option(std::string_view name) {
  const auto* const row = std::ranges::find_if(rows, [name](const Row& each) {
    return name.size() == 1 ? name.front() == each.description.letter : name == each.description.name;
  });
  return row == rows.end() ? nullptr : &row->description;
}

Result<Options> parse_options(std::span<const std::string> arguments, const Variables& environment) {
  Options options;
  const auto known = bind_options(options);
  if (auto failure = read_environment(environment, known, options)) return *std::move(failure);
  const auto parsed = read_arguments(known, arguments);
  if (!parsed) return parsed.error();
  std::size_t at = 0;
  std::vector<Word> words;
  for (const po::option& option : *parsed) {
    if (option.string_key.empty()) {
      const bool follows_secret = !options.secret_arguments.empty() && options.secret_arguments.back() + 1 == at;
      words.push_back({option.value.front(), ++at, follows_secret});
      continue;
    }
    at += option.original_tokens.size();
    if (is_secret(option)) options.secret_arguments.push_back(at - 1);
    if (auto failure = apply(known, option, option.original_tokens.front())) return *std::move(failure);
  }
  if (auto failure = place_words(words, options)) return *std::move(failure);
  if (options.destination.empty()) options.destination = options.sibling;
  if (!options.sibling.empty() && options.sibling != options.destination) {
    return Failure{"Options -d and -s name different servers; give only one"};
  }
  return options;
}

}  // namespace orchestrator::client
