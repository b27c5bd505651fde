// Keys of the API's transport security and authentication.
#include "configuration/field.hpp"

namespace orchestrator::key_table {
namespace {

template <auto M>
constexpr Field tls = field<&Configuration::api_tls, M>;
constexpr Key tls_keys[] = {
    Key{"UseSSL", tls<&ApiTlsSettings::use_ssl>, "Serve HTTPS."}.restart(),
    Key{"UseMutualTLS", tls<&ApiTlsSettings::use_mutual_tls>, "Require a client certificate."}.restart(),
    Key{"SSLSkipVerify", tls<&ApiTlsSettings::skip_verify>, "Do not check certificates of other nodes."}.restart(),
    Key{"SSLPrivateKeyFile", tls<&ApiTlsSettings::private_key_file>, "Key of the server's certificate, PEM."}.restart(),
    Key{"SSLCertFile", tls<&ApiTlsSettings::cert_file>,
        "The server's certificate, PEM. The three files are read again when they change."}
        .restart(),
    Key{"SSLCAFile", tls<&ApiTlsSettings::ca_file>, "CA file (PEM) for the certificates of clients and other nodes."}
        .restart(),
    Key{"SSLValidOUs", tls<&ApiTlsSettings::valid_ous>, "Organizational units of the accepted client certificates."}
        .restart(),
};

template <auto M>
constexpr Field auth = field<&Configuration::authentication, M>;
constexpr Key authentication_keys[] = {
    Key{"ReadOnly", auth<&AuthenticationSettings::read_only>, "Refuse every request that would change something."},
    Key{"StrictAuthorization", auth<&AuthenticationSettings::strict>,
        "Tags, snapshots and submit-masters-to-kv-stores need the right to make changes."},
    Key{"AuthenticationMethod", auth<&AuthenticationSettings::method>,
        "If empty, root and the node's user on its host may do everything, other local users may read, and other hosts "
        "need a token. none admits everybody; basic has one account; multi adds the user readonly with any password; "
        "proxy trusts a header; token lets everybody read; oauth is refused."}
        .restart(),
    Key{"OAuthClientId", auth<&AuthenticationSettings::oauth_client_id>,
        "OAuth is not supported; use an authenticating proxy."}
        .without_effect(),
    Key{"OAuthClientSecret", auth<&AuthenticationSettings::oauth_client_secret>,
        "OAuth is not supported; use an authenticating proxy."}
        .without_effect(),
    Key{"OAuthScopes", auth<&AuthenticationSettings::oauth_scopes>,
        "OAuth is not supported; use an authenticating proxy."}
        .without_effect(),
    Key{"HTTPAuthUser", auth<&AuthenticationSettings::user>, "Account for basic and multi."},
    Key{"HTTPAuthPassword", auth<&AuthenticationSettings::password>, "Its password."},
    Key{"AuthUserHeader", auth<&AuthenticationSettings::user_header>, "Header with the user's name for proxy."},
    Key{"PowerAuthUsers", auth<&AuthenticationSettings::power_users>,
        "Users that may change something under proxy; \"*\" is every user that the proxy names."},
    Key{"PowerAuthGroups", auth<&AuthenticationSettings::power_groups>,
        "Unix groups whose members may change something under proxy."},
    Key{"AuthGroupsHeader", auth<&AuthenticationSettings::groups_header>,
        "Header with the user's groups, separated by commas, for proxy. When set, the groups decide the role, and "
        "PowerAuthUsers and PowerAuthGroups are ignored."},
    Key{"AuthAdminGroups", auth<&AuthenticationSettings::admin_groups>, "Groups of that header with the role admin."},
    Key{"AuthOperatorGroups", auth<&AuthenticationSettings::operator_groups>,
        "Groups of that header with the role operator; all other users are viewers."},
    Key{"AccessTokenUseExpirySeconds", auth<&AuthenticationSettings::token_use_expiry>,
        "Time within which a new access token must be redeemed."},
    Key{"AccessTokenExpiryMinutes", auth<&AuthenticationSettings::token_expiry>,
        "Lifetime of a redeemed access token."},
};

}  // namespace

std::vector<Section> security_sections() {
  return {{"Transport security of the API", tls_keys}, {"Authentication", authentication_keys}};
}

}  // namespace orchestrator::key_table
