// Keys of the server itself: logs, HTTP, storage.
#include "configuration/field.hpp"

namespace orchestrator::key_table {
namespace {

template <auto M>
constexpr Field general = field<&Configuration::general, M>;
constexpr Key general_keys[] = {
    Key{"Debug", general<&GeneralSettings::debug>, "Log at debug level, as -debug does."},
    Key{"LogFormat", general<&GeneralSettings::log_format>,
        "Format of the log; json writes one object for each line. -log-format overrides it."}
        .restart(),
    Key{"ExtraConfigDirectories", general<&GeneralSettings::extra_config_directories>,
        "Directories from which reload-configuration?config=FILE may read. Anyone who can write there can set hooks."},
    Key{"EnableSyslog", general<&GeneralSettings::enable_syslog>, "Log to syslog as well."},
    Key{"AuditLogFile", general<&GeneralSettings::audit_log_file>, "File to which audit lines are appended."},
    Key{"AuditToSyslog", general<&GeneralSettings::audit_to_syslog>, "Write audit lines to syslog."},
    Key{"AuditToBackendDB", general<&GeneralSettings::audit_to_backend_db>,
        "Keep audit entries in the state, where the API shows them."},
    Key{"AuditPurgeDays", general<&GeneralSettings::audit_purge_age>,
        "How long audit entries, detections and recoveries are kept."},
    Key{"PrependMessagesWithOrcIdentity", general<&GeneralSettings::prepend_messages_with_identity>,
        "Prefix of API messages: none, FQDN, hostname or custom."},
    Key{"CustomOrcIdentity", general<&GeneralSettings::custom_identity>, "The custom prefix."},
};

template <auto M>
constexpr Field http = field<&Configuration::http, M>;
constexpr Key http_keys[] = {
    Key{"ListenAddress", http<&HttpSettings::listen_address>,
        "Address on which HTTP is served, such as 127.0.0.1:3000 or [::1]:3000."}
        .of_one_node()
        .restart(),
    Key{"ListenSocket", http<&HttpSettings::listen_socket>, "Unix socket to serve HTTP on instead of TCP."}
        .of_one_node()
        .restart(),
    Key{"HTTPAdvertise", http<&HttpSettings::advertise>,
        "This node's URL for other nodes and clients, without a path. By default, the host of RaftAdvertise and the "
        "port of ListenAddress."}
        .of_one_node()
        .restart(),
    Key{"HTTPAllowedHosts", http<&HttpSettings::allowed_hosts>,
        "Host names that requests may use, against DNS rebinding; empty allows all. IP addresses, localhost and this "
        "node's advertised name are always allowed."},
    Key{"URLPrefix", http<&HttpSettings::url_prefix>, "Path below which everything is served."}.restart(),
    Key{"StatusEndpoint", http<&HttpSettings::status_endpoint>, "Path of the health check for load balancers."}
        .restart(),
    Key{"StatusOUVerify", http<&HttpSettings::status_ou_verify>, "Require a client certificate for StatusEndpoint too."}
        .restart(),
    Key{"WebMessage", http<&HttpSettings::web_message>, "Text shown on every web page."},
    Key{"RemoveTextFromHostnameDisplay", http<&HttpSettings::remove_text_from_hostname_display>,
        "Text left out of host names on web pages."},
    Key{"ProblemIgnoreHostnameFilters", http<&HttpSettings::problem_ignore_hostname_filters>,
        "Hosts that are never listed as problems."},
    Key{"StopGraceSeconds", http<&HttpSettings::stop_grace>,
        "How long a stopping node finishes its running requests. A second signal ends the wait."}
        .range(0, 86'400),
    Key{"MetricsByInstance", http<&HttpSettings::metrics_by_instance>,
        "Export the reachability and lag of each instance."},
};

template <auto M>
constexpr Field backend = field<&Configuration::backend, M>;
constexpr Key backend_keys[] = {
    Key{"BackendDB", backend<&BackendSettings::kind>,
        "Where the state is kept. The default is mysql if MySQLOrchestratorHost is set."}
        .restart(),
    Key{"SQLite3DataFile", backend<&BackendSettings::sqlite_file>,
        "File of the state, by default in systemd's $STATE_DIRECTORY or the working directory; :memory: keeps nothing "
        "across a restart."}
        .restart(),
    Key{"SkipOrchestratorDatabaseUpdate", backend<&BackendSettings::skip_database_update>,
        "Not needed: only the server that owns the database changes its tables, and only when their version differs."}
        .restart()
        .without_effect(),
    Key{"PanicIfDifferentDatabaseDeploy", backend<&BackendSettings::panic_if_different_deploy>,
        "Not needed: a schema that this release cannot use is always refused."}
        .restart()
        .without_effect(),
    Key{"MySQLOrchestratorHost", backend<&BackendSettings::host>, "Host of the MySQL state database."}.restart(),
    Key{"MySQLOrchestratorPort", backend<&BackendSettings::port>, "Port of the MySQL state database."}
        .range(0, 65535)
        .restart(),
    Key{"MySQLOrchestratorDatabase", backend<&BackendSettings::database>, "Name of the MySQL state database."}
        .of_one_node()
        .restart(),
    Key{"MySQLOrchestratorUser", backend<&BackendSettings::user>, "Account for the MySQL state database."}.restart(),
    Key{"MySQLOrchestratorPassword", backend<&BackendSettings::password>, "Password of that account."}.restart(),
    Key{"MySQLOrchestratorCredentialsConfigFile", backend<&BackendSettings::credentials_file>,
        "Credentials file for that account."}
        .restart(),
    Key{"MySQLOrchestratorMaxPoolConnections", backend<&BackendSettings::max_pool_connections>,
        "Not needed: the state uses one connection, its lease another, and each snapshot one more."}
        .restart()
        .without_effect(),
    Key{"MySQLOrchestratorSSLPrivateKeyFile", backend<&BackendSettings::ssl_private_key_file>,
        "Key of the client certificate for the MySQL state database."}
        .restart(),
    Key{"MySQLOrchestratorSSLCertFile", backend<&BackendSettings::ssl_cert_file>,
        "Client certificate for the MySQL state database."}
        .restart(),
    Key{"MySQLOrchestratorSSLCAFile", backend<&BackendSettings::ssl_ca_file>, "CA file for the MySQL state database."}
        .restart(),
    Key{"MySQLOrchestratorSSLSkipVerify", backend<&BackendSettings::ssl_skip_verify>,
        "Do not check the certificate of the MySQL state database."}
        .restart(),
    Key{"MySQLOrchestratorUseMutualTLS", backend<&BackendSettings::use_mutual_tls>,
        "Always connect to the MySQL state database with TLS, and with the client certificate if one is set."}
        .restart(),
    Key{"MySQLOrchestratorReadTimeoutSeconds", backend<&BackendSettings::read_timeout>,
        "Read timeout for the MySQL state database."}
        .restart(),
    Key{"MySQLOrchestratorRejectReadOnly", backend<&BackendSettings::reject_read_only>,
        "Not needed: a connection to a state database that has become read-only is always replaced."}
        .restart()
        .without_effect(),
    Key{"MySQLOrchestratorMaxAllowedPacket", backend<&BackendSettings::max_allowed_packet>,
        "Not needed: the limit is read from the server."}
        .range(-1, 1 << 30)
        .restart()
        .without_effect(),
};

}  // namespace

std::vector<Section> service_sections() {
  return {{"Logs and audit", general_keys}, {"HTTP", http_keys}, {"State database", backend_keys}};
}

}  // namespace orchestrator::key_table
