// Compares the given options with the placeholders of a command's endpoint.
#include "client/option_check.hpp"

#include <array>

namespace orchestrator::client {
namespace {

struct OptionUse {
  std::string_view option;
  bool is_given;
  bool is_used;
  bool selects_target = false;
};

}  // namespace

Result<OptionCheck> check_options(const Command& command, const Options& options) {
  const bool changes = command.effect != Effect::reads;
  const bool has_instance = !options.instance.empty() && !options.is_instance_default;
  const bool has_alias = !options.alias.empty();
  const bool takes_cluster = command.has("cluster}") || command.has("{?cluster,pool}");
  const bool takes_alias =
      takes_cluster || command.has("{/alias") || (command.has("{audit}") && options.instance.empty());
  const bool takes_instance = command.has("{instance}");
  const bool searches = command.has("{search}") || command.output == Output::keys_matching;
  OptionCheck check;
  check.needs_membership_check = changes && has_alias && (takes_instance || (takes_alias && has_instance));
  const bool uses_instance = takes_instance || command.has("{instances}") || command.has("{audit}") ||
                             (command.has("{servers}") && options.data_center.empty()) ||
                             (takes_cluster && !has_alias) || (searches && options.pattern.empty());
  const bool uses_pattern = searches || command.has("{&pattern}") || (command.has("{&text}") && options.query.empty());
  const bool can_be_tried = command.has("recovery}");  // request_path() refuses these three for other changes
  const std::array uses{
      OptionUse{"-i", has_instance, uses_instance || check.needs_membership_check, true},
      OptionUse{"-alias", has_alias, takes_alias || check.needs_membership_check, true},
      OptionUse{options.sibling.empty() ? "-d" : "-s", !options.destination.empty(), command.has("destination}"), true},
      OptionUse{"-pattern", !options.pattern.empty(), uses_pattern, true},
      OptionUse{"--channel", !options.channel.empty(), command.has("{&channel}"), true},
      OptionUse{"--expected-master", !options.expected_master.empty(), command.has("{&expected-master}"), true},
      OptionUse{"--dry-run", options.dry_run, can_be_tried},
      OptionUse{"--force", options.force, can_be_tried},
      OptionUse{"--allow", !options.allow.empty(), can_be_tried, true},
      OptionUse{"--accept-data-loss", options.accept_data_loss, can_be_tried},
      OptionUse{"--path", !options.path.empty(), command.has("{path}")},
      OptionUse{"--owner", !options.owner.empty(), command.has("{owner}")},
      OptionUse{"--reason", !options.reason.empty(), command.has("{reason}")},
      OptionUse{"--duration", options.is_duration_given, command.has("duration}")},
      OptionUse{"--promotion-rule", !options.promotion_rule.empty(), command.has("{rule}")},
      OptionUse{"--tag", !options.tag.empty(), command.has("{tag}")},
      OptionUse{"--pool", !options.pool.empty(), command.has("pool}")},
      OptionUse{"--hostname", !options.hostname.empty(), command.has("{hostname}")},
      OptionUse{"--file", !options.file.empty(), command.output == Output::backup},
      OptionUse{"--key", !options.key.empty(), command.has("{key}")},
      OptionUse{"--store", !options.store.empty(), command.has("{store}")},
      OptionUse{"--query", !options.query.empty(), command.has("{&query}") || command.has("{&text}")},
      OptionUse{"--binlog", !options.binlog.empty(), command.has("binlog}") || command.has("{coordinates}")},
      OptionUse{"--seconds", !options.seconds.empty(), command.has("{seconds}")},
      OptionUse{"--process", !options.process.empty(), command.has("{process}")},
      OptionUse{"--name", !options.name.empty(), command.has("{name}")},
      OptionUse{"--role", !options.role.empty(), command.has("{role}")},
      OptionUse{"--durability", !options.durability.empty(), command.has("{&protection}"), true},
      OptionUse{"--source", !options.source.empty(), command.has("{source}") || command.has("{to}"), true},
      OptionUse{"--to", !options.to.empty(), command.has("{to}"), true},
      OptionUse{"--to-api", !options.standby_api.empty(), command.has("{to}"), true},
      OptionUse{"--to-token-file", !options.standby_token_file.empty(), command.has("{to}")},
      OptionUse{"--to-ca-file", !options.standby_ca_file.empty(), command.has("{to}")},
      OptionUse{"--standby", options.standby, command.has("{&standby}"), true},
      OptionUse{"--method", !options.method.empty(), command.has("{&method}"), true},
      OptionUse{"--rebuild", !options.rebuild.empty(), command.has("{&protection}"), true},
      OptionUse{"--write-alone-after", !options.write_alone_after.empty(), command.has("{&protection}"), true},
      OptionUse{"--kill", !options.kill.empty(), command.has("{?kill}"), true},
      OptionUse{"--kill-dc", !options.kill_dc.empty(), command.has("{?kill}"), true},
      OptionUse{"--dc", !options.data_center.empty(), command.has("{servers}"), true},
      OptionUse{"--uid", !options.uid.empty(), command.has("{uid}")},
      OptionUse{"--clusters", !options.clusters.empty(), command.has("{&clusters}")},
  };
  if (changes && options.watch) {
    return Failure{"Option --watch repeats only commands that change nothing; nothing was done"};
  }
  for (const OptionUse& use : uses) {
    if (!use.is_given || use.is_used) continue;
    const std::string text = "Command '" + std::string(command.name) + "' does not use " + std::string(use.option);
    // The path of -c api is its whole target.
    if (changes && use.selects_target && command.output != Output::raw_json)
      return Failure{text + "; nothing was done"};
    check.warnings.push_back(text + "; ignored");
  }
  return check;
}

}  // namespace orchestrator::client
