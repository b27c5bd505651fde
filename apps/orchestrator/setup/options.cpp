// Parses the flags with Boost.Program_options. None of them takes a password.
#include "setup/options.hpp"

#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <boost/program_options.hpp>
#include <fstream>
#include <iostream>
#include <sstream>

#include "configuration/credentials.hpp"
#include "configuration/service_settings.hpp"
#include "shared/text.hpp"

namespace orchestrator::setup {
namespace {

namespace po = boost::program_options;

struct Texts {
  std::string seed;
  std::string semi_sync;
  std::string rebuild;
  std::string output;
  std::string listen;
  std::string nodes;
  std::string install_directory;
  std::string data_directory;
};

po::options_description describe_flags(Options& options, Texts& texts) {
  const auto text = [](std::string& target, const char* name, const char* usual = "") {
    auto* value = po::value(&target)->value_name(name);
    return *usual == '\0' ? value : value->default_value(usual);
  };
  po::options_description flags("Flags", 118);
  auto add = flags.add_options();
  add("apply", po::bool_switch(&options.applies), "carry the plan out; without it nothing is changed");
  add("user", text(options.user, "NAME"), "an administrator of all servers, root by default; asks for the password");
  add("login-file", text(options.login_file, "FILE"), "an option file with user and password in [client]");
  add("ssl-ca", text(options.ca_file, "FILE"), "require TLS to the servers, and verify them against this authority");
  add("alias", text(options.alias, "NAME", "main"), "the cluster's alias");
  add("semi-sync", text(texts.semi_sync, "CHOICE"),
      "when no replica acknowledges a commit: wait (and lose nothing), or lose (go on after 10 s); off leaves "
      "semi-sync as it is. Default: wait with two replicas or more, else lose");
  add("rebuild", text(texts.rebuild, "CHOICE", "manual"),
      "manual prepares the rebuild command: CLONE on MySQL, mariadb-backup over SSH on MariaDB. auto also rebuilds an "
      "old master if no client was told of its extra transactions; off prepares nothing");
  add("account", text(options.account, "NAME", "orchestrator"), "the account to create; NAME_repl replicates");
  add("account-host", text(options.account_host, "PATTERN", "%"), "from where both accounts may connect");
  add("output", text(texts.output, "DIRECTORY", "."), "where the files are written; none is overwritten");
  add("listen", text(texts.listen, "ADDRESS"), "of the API: 127.0.0.1:3000, and for a group :3000");
  add("nodes", text(texts.nodes, "HOST,..."), "write configurations and certificates for a group on these hosts");
  add("install-dir", text(texts.install_directory, "DIRECTORY", "/etc/orchestrator"), "of a node's certificates");
  add("data-dir", text(texts.data_directory, "DIRECTORY", "/var/lib/orchestrator"), "of a node's state");
  add("help,h", po::bool_switch(), "print this text");
  return flags;
}

bool has_only(std::string_view text, std::string_view punctuation) {
  return !text.empty() && std::ranges::all_of(text, [&](unsigned char letter) {
    return std::isalnum(letter) != 0 || punctuation.find(static_cast<char>(letter)) != std::string_view::npos;
  });
}

Result<void> read_nodes(const Texts& texts, Options& options) {
  for (const auto word : words_of(texts.nodes, ", ")) {
    const auto node = parse_host_port(word, RaftSettings().default_port);
    if (!node || !has_only(node->host, ".-:") || node->host.starts_with('.') ||
        std::ranges::count(options.nodes, node->host, &HostPort::host) > 0) {
      return failure("--nodes takes different hosts, each with an optional Raft port, not '{}'", word);
    }
    options.nodes.push_back(*node);
  }
  if (!texts.nodes.empty() && options.nodes.size() < 3) {
    return failure("--nodes needs at least three hosts: a smaller group survives no failure");
  }
  return {};
}

Result<void> check_texts(const Texts& texts, Options& options) {
  const auto seed = topology::parse_instance_key(texts.seed, topology::default_mysql_port);
  if (!seed) {
    return failure("setup needs one server of the cluster: orchestrator setup HOST[:PORT]");
  }
  options.seed = *seed;
  if (!texts.semi_sync.empty()) {
    constexpr std::array<std::string_view, 3> choices{"wait", "lose", "off"};
    const auto* const choice = std::ranges::find(choices, texts.semi_sync);
    if (choice == choices.end()) {
      return failure("--semi-sync takes wait, lose or off, not '{}'", texts.semi_sync);
    }
    options.semi_sync = static_cast<SemiSync>(choice - choices.begin());
  }
  constexpr std::array<std::string_view, 3> rebuilds{"off", "manual", "auto"};
  const auto* const rebuild = std::ranges::find(rebuilds, texts.rebuild);
  if (rebuild == rebuilds.end()) {
    return failure("--rebuild takes manual, auto or off, not '{}'", texts.rebuild);
  }
  options.rebuild = static_cast<Rebuild>(rebuild - rebuilds.begin());
  constexpr std::size_t longest_account = 27;  // with "_repl", the 32 characters of a MySQL user name
  if (!has_only(options.account, "_-") || options.account.size() > longest_account) {
    return failure("--account takes up to {} letters, digits, hyphens and underscores", longest_account);
  }
  if (!has_only(options.account_host, "_-.%:/") || !has_only(options.alias, "_-.")) {
    return failure("--alias and --account-host take names without blanks or quotes");
  }
  options.listen = parse_listen_address(texts.listen);
  if (!texts.listen.empty() && !options.listen) {
    return failure("--listen takes HOST:PORT or :PORT, not '{}'", texts.listen);
  }
  options.output = texts.output;
  options.install_directory = texts.install_directory;
  options.data_directory = texts.data_directory;
  return read_nodes(texts, options);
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

}  // namespace

Result<Options> parse_options(const std::vector<std::string>& arguments) {
  namespace style = po::command_line_style;
  Options options;
  Texts texts;
  const auto flags = describe_flags(options, texts);
  po::options_description all;
  all.add(flags).add_options()("seed", po::value(&texts.seed));
  po::variables_map values;
  try {
    po::command_line_parser parser(arguments);
    po::positional_options_description words;
    parser.options(all).positional(words.add("seed", 1));
    po::store(parser.style((style::default_style & ~style::allow_guessing) | style::allow_long_disguise).run(), values);
    po::notify(values);
  } catch (const po::unknown_option& error) {  // it may be -pSECRET or --password=SECRET
    const auto name = error.get_option_name();
    return failure("setup has no flag {}; it asks for the password, and --help lists its flags",
                   name.substr(0, name.starts_with("--") ? name.find('=') : 2));
  } catch (const po::error& error) {
    return failure("{}; orchestrator setup --help lists the flags", error.what());
  }
  if (values["help"].as<bool>()) {
    std::ostringstream help;
    help << "Usage: orchestrator setup HOST[:PORT] [flags]\n\nShows what the cluster of this server needs to be "
            "protected. It restarts no server, and can be repeated.\n\n"
         << flags;
    options.help = help.str();
    return options;
  }
  const auto checked = check_texts(texts, options);
  return checked ? Result<Options>(std::move(options)) : checked.error();
}

Result<topology::mysql::Credentials> read_login(const Options& options) {
  orchestrator::Credentials written;
  if (!options.login_file.empty()) {
    std::ifstream file(options.login_file, std::ios::binary);
    std::ostringstream text;
    if (!file || !(text << file.rdbuf())) {
      return failure("cannot read --login-file {}", options.login_file);
    }
    written = parse_credentials(text.str(), options.login_file);
    if (has_error(written.diagnostics)) {
      return failure("{}", without_blanks_around(to_lines(written.diagnostics)));
    }
  }
  const auto user = options.user.empty() ? written.user.value_or("root") : options.user;
  return topology::mysql::Credentials{user, written.password ? written.password->reveal() : ask_for_password(user)};
}

}  // namespace orchestrator::setup
