// Parses the flags with Boost.Program_options. None of them takes a password.
#include "setup/command.hpp"

#include <fmt/format.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <boost/program_options.hpp>
#include <cstdlib>
#include <iostream>
#include <sstream>

#include "orchestrator/detail/text.hpp"
#include "orchestrator/settings.hpp"
#include "orchestrator/setup.hpp"
#include "topology/text.hpp"

namespace orchestrator::setup {
namespace {

namespace po = boost::program_options;
using topology::Result;

template <class... Values>
topology::Error usage_error(fmt::format_string<Values...> text, Values&&... values) {
  return topology::make_error(topology::Errc::invalid_argument, fmt::format(text, std::forward<Values>(values)...));
}

struct Texts {
  std::string help;  // if it was asked for
  bool applies = false;
  bool leaves = false;
  std::string configuration;
  std::string accounts_from;
  std::vector<std::string> words;  // that are not flags
  std::string user;
  std::string login_file;
  std::string ignored;
  std::string source;
  int observation_seconds = 0;
  std::string semi_sync;
  std::string rebuild;
  std::string output;
  std::string listen;
  std::string nodes;
  std::string install_directory;
  std::string data_directory;
  int write_alone_seconds = 0;
  std::string login_source;  // where the password has come from, for people
};

po::typed_value<std::string>* text(std::string& target, const char* name, const char* usual = "") {
  auto* value = po::value(&target)->value_name(name);
  return *usual == '\0' ? value : value->default_value(usual);
}

po::options_description shared_flags(Options& options, Texts& texts) {
  po::options_description flags("Flags", 118);
  auto add = flags.add_options();
  add("apply", po::bool_switch(&texts.applies), "carry the plan out; without it nothing is changed");
  add("user", text(texts.user, "NAME"), "an administrator of all servers, root by default; asks for the password");
  add("login-file", text(texts.login_file, "FILE"),
      "an option file with user and password in [client]; default: ~/.my.cnf");
  add("ssl-ca", text(options.ca_file, "FILE"), "require TLS to the servers, and verify them against this authority");
  add("config", text(texts.configuration, "FILE"),
      "the configuration of the running orchestrator. Default: /etc/orchestrator.conf.json, or that of an earlier "
      "setup in this directory");
  add("ignore", text(texts.ignored, "HOST:PORT,..."), "readers of the binary log that are not to be prepared");
  add("source", text(texts.source, "HOST:PORT"), "a server outside the cluster from which the master replicates");
  add("help,h", po::bool_switch(), "print this text");
  return flags;
}

po::options_description setup_flags(Options& options, Texts& texts) {
  auto flags = shared_flags(options, texts);
  auto add = flags.add_options();
  add("leave", po::bool_switch(&texts.leaves), "print how to run the cluster without orchestrator");
  add("alias", text(options.alias, "NAME", "main"), "the cluster's alias");
  add("standby", po::bool_switch(&options.standby), "with --source: the cluster takes no writes until it is promoted");
  add("accounts-from", text(texts.accounts_from, "FILE"),
      "with --source: write the files of a new group, with the accounts in this configuration of the source's group");
  add("semi-sync", text(texts.semi_sync, "CHOICE"),
      "when no replica acknowledges a commit: wait (and lose nothing), or lose (go on after 10 s); off leaves "
      "semi-sync as it is. Default: wait, unless the cluster is declared as lose");
  add("write-alone-after", po::value(&texts.write_alone_seconds)->value_name("SECONDS"),
      "for pairs: like --semi-sync wait, but a master without a replica commits alone after this time, and is then not "
      "replaced until a replica has caught up. Default: the master's semi-sync timeout if it has one; else 10 for a "
      "pair");
  add("rebuild", text(texts.rebuild, "CHOICE"),
      "manual prepares the rebuild command: a rewind, or else CLONE on MySQL and mariadb-backup over SSH "
      "on MariaDB. "
      "auto also rebuilds an "
      "old master if no client was told of its extra transactions; rewind, the default, does so only "
      "if it needs no copy; off prepares nothing");
  add("account", text(options.account, "NAME"),
      "the account to create; NAME_repl replicates. Default: that of an earlier run, or orchestrator");
  add("account-host", text(options.account_host, "PATTERN", "%"), "from where both accounts may connect");
  add("replication-host", text(options.replication_host, "PATTERN"), "replaces that for the replication account");
  add("observe", po::value(&texts.observation_seconds)->value_name("SECONDS")->default_value(10),
      "MySQL: how long to watch for statements that GTIDs forbid; 0 if you have checked that");
  add("output", text(texts.output, "DIRECTORY", "."), "where the files are written; none is overwritten");
  add("listen", text(texts.listen, "ADDRESS"), "of the API: 127.0.0.1:3000, and for a group :3000");
  add("nodes", text(texts.nodes, "HOST,..."), "write configurations and certificates for a group on these hosts");
  add("install-dir", text(texts.install_directory, "DIRECTORY", "/etc/orchestrator"), "of a node's certificates");
  add("data-dir", text(texts.data_directory, "DIRECTORY", "/var/lib/orchestrator"), "of a node's state");
  return flags;
}

Result<void> read_lists(const Texts& texts, Options& options) {
  for (const auto word : words_of(texts.nodes, ", ")) {
    options.nodes.push_back(node_address_from(word).value_or(Address{std::string(word), 0}));
  }
  for (const auto word : words_of(texts.ignored, ", ")) {
    const auto key = topology::parse_instance_key(word, topology::default_mysql_port);
    if (!key) {
      return usage_error("--ignore takes HOST:PORT, not '{}'", word);
    }
    options.ignored.push_back(*key);
  }
  if (!texts.source.empty()) {
    const auto key = topology::parse_instance_key(texts.source, topology::default_mysql_port);
    if (!key) {
      return usage_error("--source takes HOST:PORT, not '{}'", texts.source);
    }
    options.source = *key;
  }
  return {};
}

Result<void> check_texts(const Texts& texts, Options& options) {
  const auto seed =
      topology::parse_instance_key(texts.words.size() == 1 ? texts.words.front() : "", topology::default_mysql_port);
  if (!seed) {
    return usage_error("setup needs one server of the cluster: orchestrator setup HOST[:PORT]");
  }
  if (texts.leaves && texts.applies) {
    return usage_error(
        "--leave only prints a plan, because some of its steps edit files on the servers; leave out --apply");
  }
  options.seed = *seed;
  options.keeps_automatic_rebuild = texts.rebuild.empty();
  if (!texts.semi_sync.empty()) {
    constexpr std::array<std::string_view, 3> choices{"wait", "lose", "off"};
    const auto* const choice = std::ranges::find(choices, texts.semi_sync);
    if (choice == choices.end()) {
      return usage_error("--semi-sync takes wait, lose or off, not '{}'", texts.semi_sync);
    }
    options.semi_sync = static_cast<SemiSync>(choice - choices.begin());
  }
  constexpr std::array<std::string_view, 4> rebuilds{"off", "manual", "auto", "rewind"};
  const auto* const rebuild = std::ranges::find(rebuilds, texts.rebuild.empty() ? "rewind" : texts.rebuild);
  if (rebuild == rebuilds.end()) {
    return usage_error("--rebuild takes manual, rewind, auto or off, not '{}'", texts.rebuild);
  }
  options.rebuild = static_cast<Rebuild>(rebuild - rebuilds.begin());
  options.write_alone_after = std::chrono::seconds(texts.write_alone_seconds);
  options.observation = std::chrono::seconds(texts.observation_seconds);
  options.listen = listen_address_from(texts.listen);
  if (!texts.listen.empty() && !options.listen) {
    return usage_error("--listen takes HOST:PORT or :PORT, not '{}'", texts.listen);
  }
  options.output = texts.output;
  options.install_directory = texts.install_directory;
  options.data_directory = texts.data_directory;
  return {};
}

std::string ask_for_password(const std::string& user) {
  termios before{};
  const bool is_terminal = ::tcgetattr(STDIN_FILENO, &before) == 0;
  if (is_terminal) {
    auto silent = before;
    silent.c_lflag &= ~static_cast<tcflag_t>(ECHO);
    ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
    std::cerr << "Password of " << user << ": " << std::flush;
  }
  std::string password;
  std::getline(std::cin, password);
  if (is_terminal) {
    ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &before);
    std::cerr << '\n';
  }
  return password;
}

Result<void> parse_flags(std::string_view command, const po::options_description& flags,
                         const std::vector<std::string>& arguments, Texts& texts) {
  namespace style = po::command_line_style;
  po::options_description all;
  all.add(flags).add_options()("seed", po::value(&texts.words));
  po::variables_map values;
  try {
    po::command_line_parser parser(arguments);
    po::positional_options_description words;
    parser.options(all).positional(words.add("seed", -1));
    po::store(parser.style((style::default_style & ~style::allow_guessing) | style::allow_long_disguise).run(), values);
    po::notify(values);
  } catch (const po::unknown_option& error) {  // it may be -pSECRET or --password=SECRET
    const auto name = error.get_option_name();
    return usage_error("{} has no flag {}; it asks for the password, and --help lists its flags", command,
                       name.substr(0, name.starts_with("--") ? name.find('=') : 2));
  } catch (const po::error& error) {
    return usage_error("{}; orchestrator {} --help lists the flags", error.what(), command);
  }
  if (values["help"].as<bool>()) {
    std::ostringstream help;
    help << flags;
    texts.help = help.str();
  }
  return {};
}

// A password on standard input counts more than ~/.my.cnf. At a terminal, the user can type what that file fails to
// give.
Result<topology::mysql::Credentials> read_login(Texts& texts) {
  const bool is_terminal = ::isatty(STDIN_FILENO) == 1;
  auto path = texts.login_file;
  const char* const home = std::getenv("HOME");
  const auto own_file = std::string(home == nullptr ? "" : home) + "/.my.cnf";
  if (std::error_code ignored;
      path.empty() && (is_terminal || std::cin.peek() == EOF) && std::filesystem::exists(own_file, ignored)) {
    path = own_file;
  }
  const bool is_named = !texts.login_file.empty();
  auto written = path.empty() ? Login() : read_login_file(path);
  if (written) {
    std::cerr << to_lines(written->warnings);
  }
  if (!written && (is_named || !is_terminal)) {
    return written.error();
  }
  if (is_named && !written->user && !written->password) {
    return usage_error("the login file {} has neither user nor password in a section [client]", path);
  }
  if (!written) {
    std::cerr << written.error().context << '\n';
  }
  if (!written || (!is_named && !texts.user.empty() && texts.user != written->user.value_or("root"))) {
    written = Login();
  }
  const auto user = texts.user.empty() ? written->user.value_or("root") : texts.user;
  texts.login_source = written->password ? path : "";
  return topology::mysql::Credentials{user, written->password ? *written->password : ask_for_password(user)};
}

// Names and aliases come from servers and from other operators.
std::string for_terminal(std::string_view text) {
  std::string shown;
  for (const auto line : split(text, '\n')) {
    shown += topology::log_text(line) + '\n';
  }
  shown.resize(shown.size() - (text.empty() || text.ends_with('\n') ? 0 : 1));
  return shown;
}

topology::Error with_login_source(topology::Error error, const Texts& texts) {
  constexpr std::array<unsigned, 2> refused_logins{1045, 1698};
  if (std::ranges::count(refused_logins, error.number) > 0) {
    error.context.insert(std::min(error.context.find('\n'), error.context.size()),
                         texts.login_source.empty()
                             ? ". Give the login with --user, or in a file with --login-file"
                             : ". The login is that of " + texts.login_source + "; --login-file names another file");
  }
  error.context = for_terminal(error.context);
  return error;
}

// How the servers and the orchestrator are reached.
Result<void> read_access(Texts& texts, Options& options) {
  const auto listed = read_lists(texts, options);
  const auto login = listed ? read_login(texts) : listed.error();
  if (!login) {
    return login.error();
  }
  options.administrator = *login;
  options.configuration = texts.configuration;
  options.accounts_from = texts.accounts_from;
  options.installed_configuration = default_configuration_file();
  options.names_flags = true;
  options.group = ClientOptions::from_environment();
  return {};
}

Result<void> show_or_apply(const Result<Plan>& planned, const Texts& texts, const Print& output) {
  if (!planned) {
    return with_login_source(planned.error(), texts);
  }
  const Print print = [&output](const std::string& lines) { output(for_terminal(lines)); };
  print(planned->description);
  print(planned->steps.empty() ? "\nNothing is left to change.\n"
        : texts.applies        ? "\nSteps:\n"
                               : "\nSteps of --apply:\n");
  if (texts.applies) {
    const auto done = setup::apply(*planned, print);
    return done ? done : with_login_source(done.error(), texts);
  }
  for (const auto& step : planned->steps) {
    print("  " + step + "\n");
  }
  print("\nNothing was changed. Add --apply to carry out the steps.\n");
  return {};
}

}  // namespace

Result<void> run(const std::vector<std::string>& arguments, const Print& print) {
  Texts texts;
  Options options;
  auto done = parse_flags("setup", setup_flags(options, texts), arguments, texts);
  if (!texts.help.empty()) {
    print(
        "Usage: orchestrator setup HOST[:PORT] [flags]\n\nShows what the cluster of this server needs to be "
        "protected. It restarts no server, and can be repeated.\n\n" +
        texts.help);
    return {};
  }
  done = done ? check_texts(texts, options) : done;
  done = done ? read_access(texts, options) : done;
  if (done && !texts.leaves) {
    return show_or_apply(plan(options), texts, print);
  }
  const auto leaving = done ? plan_leaving(options) : done.error();
  if (!leaving) {
    return with_login_source(leaving.error(), texts);
  }
  print(leaving->description + "\nNothing was changed.\n");
  return {};
}

Result<void> add_replica(const std::vector<std::string>& arguments, const Print& print) {
  Texts texts;
  Options options;
  std::string position;
  bool is_dry_run = false;
  bool accepts_differences = false;
  auto flags = shared_flags(options, texts);
  flags.add_options()("position", text(position, "GTIDS"),
                      "where the data of a restored backup ends; MySQL 8 usually knows that");
  flags.add_options()("accept-differences", po::bool_switch(&accepts_differences),
                      "add a restored backup although it lacks tables or accounts of the master");
  flags.add_options()("dry-run", po::bool_switch(&is_dry_run), "only print the plan, as without --apply");
  auto done = parse_flags("add-replica", flags, arguments, texts);
  if (!texts.help.empty()) {
    print(
        "Usage: orchestrator add-replica HOST[:PORT] CLUSTER [flags]\n\nMakes a running server a replica of the "
        "cluster's master. An "
        "empty server gets a copy, and is restarted.\nA server that was restored from a backup keeps its data.\n\n" +
        texts.help);
    return {};
  }
  const auto server =
      topology::parse_instance_key(texts.words.size() == 2 ? texts.words.front() : "", topology::default_mysql_port);
  if (done && !server) {
    return usage_error(
        "add-replica needs the new server and its cluster: orchestrator add-replica HOST[:PORT] CLUSTER");
  }
  texts.applies = texts.applies && !is_dry_run;
  done = done ? read_access(texts, options) : done;
  return done ? show_or_apply(plan_replica(options, {*server, texts.words.back(), position, accepts_differences}),
                              texts, print)
              : done;
}

}  // namespace orchestrator::setup
