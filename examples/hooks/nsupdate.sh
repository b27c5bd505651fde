#!/bin/bash
# For PublishMasterProcesses: points a DNS name at the master of one cluster (RFC 2136). Needs dig and nsupdate.
#
#   nsupdate.sh ALIAS NAME SERVER KEY_FILE [PORT]
#
# The key may update the A, AAAA and TXT records of NAME. The TXT record holds the epoch. Clients must close their
# connections after error 1290, and may cache the name for DNS_TTL seconds (default: 1).
set -euo pipefail

(($# >= 4)) || { echo "usage: nsupdate.sh ALIAS NAME SERVER KEY_FILE [PORT]" >&2 && exit 2; }
[[ $ORC_CLUSTER_ALIAS == "$1" ]] || exit 0
name=$2 server=$3 key=$4 port=${5:-53} ttl=${DNS_TTL:-1}
ipv4=${ORC_MASTER_IPV4:-} ipv6=${ORC_MASTER_IPV6:-}
[[ $ipv4$ipv6 =~ ^[0-9A-Fa-f.:]+$ ]] || { echo "$ORC_MASTER_HOST has no address" >&2 && exit 1; }
[[ -r $key ]] || { echo "the user $(id -un) cannot read the key file $key" >&2 && exit 1; }

# dig prints its errors to standard output.
present=$(dig +short +norecurse +time=2 +tries=1 -p "$port" "@$server" "$name" TXT) ||
  { echo "cannot query the name server $server${present:+: ${present%%$'\n'*}}" >&2 && exit 1; }

# The prerequisite makes the update fail if another one has come between.
if [[ -z $present ]]; then
  prerequisite="nxrrset $name TXT"
elif [[ $present =~ ^\"epoch=([0-9]+)\"$ ]] && ((BASH_REMATCH[1] <= ORC_EPOCH)); then
  prerequisite="yxrrset $name TXT $present"
else
  echo "$name has the TXT record $present, which is not an epoch up to $ORC_EPOCH" >&2
  exit 1
fi

records=${ipv4:+update add $name $ttl A $ipv4}
[[ -z $ipv6 ]] || records+="${records:+$'\n'}update add $name $ttl AAAA $ipv6"

nsupdate -v -t 5 -k "$key" <<END
server $server $port
prereq $prerequisite
update delete $name A
update delete $name AAAA
update delete $name TXT
update add $name $ttl TXT "epoch=$ORC_EPOCH"
$records
send
END
