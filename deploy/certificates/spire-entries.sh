#!/bin/sh
# SPIRE registration entries for a cluster in Kubernetes: a path per process, a selector per workload.
#
#   spire-entries.sh             prints the commands
#   spire-entries.sh | sh        runs them, where spire-server is
#
# BAILIWICK_TRUST_DOMAIN is the server's trust domain. The nodes of a region share the alias node/<region>; on machines of
# their own use an alias per machine and the selector unix:user:bailiwick. Committee members are not here: their
# organisations have issuers of their own. Nor are people.
#
# spiffe-helper writes the files that the [tls] section of a configuration names:
#
#   cmd = ""
#   agent_address = "/run/spire/sockets/agent.sock"
#   cert_dir = "/etc/bailiwick/tls"
#   svid_file_name = "vault-1.pem"
#   svid_key_file_name = "vault-1.key"
#   svid_bundle_file_name = "storage.pem"
#
# A SPIRE server is one authority for its whole trust domain: let it serve the families storage and service.
# authorities.pem is SPIRE's bundle with the committees' authorities after it, joined again whenever the bundle rotates.
set -eu
domain=${BAILIWICK_TRUST_DOMAIN:-bailiwick.example}

# entry PATH NODE SELECTOR..: 24 hours each, renewed by the agent at half of it.
entry() {
    path=$1
    node=$2
    shift 2
    printf 'spire-server entry create -spiffeID spiffe://%s/%s -parentID spiffe://%s/node/%s -x509SVIDTTL 86400' \
        "$domain" "$path" "$domain" "$node"
    for selector in "$@"; do printf ' -selector %s' "$selector"; done
    echo
}

for node in eu/vault-1 eu/vault-2 eu/vault-3 us/vault-4 us/vault-5 us/vault-6; do
    entry "vault/$node" "${node%/*}" k8s:ns:bailiwick "k8s:pod-label:bailiwick.example/node:${node#*/}"
done
for pod in edge-0 edge-1; do
    entry "edge/$pod" eu k8s:ns:bailiwick "k8s:pod-label:statefulset.kubernetes.io/pod-name:$pod"
done
entry intake/intake-1 eu k8s:ns:disclosure k8s:sa:intake
entry backend/backend-1 eu k8s:ns:accounts k8s:sa:backend
