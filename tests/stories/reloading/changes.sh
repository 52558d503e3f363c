# Adds a desk, a jurisdiction and an edge to the practice cluster of docs/start/practice-cluster.md, removes the first edge as stolen,
# and restores the provider's folder from before that.
export SOURCE=$PWD BAILIWICK_TRUST_DOMAIN=bailiwick.example
# Sessions end at midnight, and that of the first record must last until the theft.
until_midnight=$((86400 - $(date +%s) % 86400))
[ $until_midnight -gt 300 ] || sleep $until_midnight
cd "$(mktemp -d)"
mkdir policies logs
. "$SOURCE/deploy/local/identities.sh"
. "$SOURCE/deploy/local/processes.sh"
cp "$SOURCE/config/policies/minimal.toml" policies/FR.toml
"$SOURCE/deploy/local/files.sh"

soon() { # COMMAND..: succeeds within a minute
  for _ in $(seq 300); do "$@" && return; sleep 0.2; done
  return 1
}
says() { # HEALTH-PORT TEXT: the service is ready, and its /readyz has the text
  [[ $(curl --silent --fail "http://127.0.0.1:$((PORT + $1))/readyz") == *"$2"* ]]
}
is_well() { # HEALTH-PORT
  [ "$(curl --silent "http://127.0.0.1:$((PORT + $1))/readyz")" = ok ]
}
has_logged() { # TEXT ID..
  for id in "${@:2}"; do grep -q "$1" logs/$id.log || return; done
}
give() { # ORGANISATION: only this organisation's machines get a new bundle
  for file in $1/*.card; do cp $1/$1.bundle nodes/$(basename $file .card)/organisation.bundle; done
}
add_service() { # ROLE ID PORT HEALTH-PORT [OPTION OF org admit..]
  card provider $1 $2 --address 127.0.0.1:$((PORT + $3))
  bailiwick org admit provider/$2.card --yes --dir provider "${@:5}"
  bailiwick node join provider/provider.bundle --yes --dir nodes/$2
  printf 'bundle = "%s"\nhealth = "127.0.0.1:%s"\n' $PWD/nodes/$2/organisation.bundle $((PORT + $4)) > $2.toml
}

add_service desk office 6 16
hand_out
for number in 1 2 3; do
  start vault vault-$number
  start approver workflow-$number
  start approver legal-$number
done
start edge edge-1
start desk office
for number in 1 2 3; do wait_until livez $((PORT + 10 + number)); done
export BAILIWICK_PROFILE=$PWD/profiles/operator-1.toml
bailiwick operator bootstrap
wait_until readyz $((PORT + 10))
. "$SOURCE/deploy/local/callers.sh"
put --account alice --phone +33612345678

# Only the provider has the new jurisdiction. Its edge stays ready, and does not let the default jurisdiction keep the new one's records.
cp nodes/workflow-1/bundle/trust.toml older.toml
sed 's/"FR"/"DE"/' policies/FR.toml > policies/DE.toml
add_service edge edge-2 5 15 --policy policies/DE.toml
give provider
soon says 10 'DE: not served yet'
soon has_logged 'trust file reloaded' workflow-{1,2,3} office
put --account bob --phone +33612345679
bailiwick --profile profiles/backend-1.toml record put --residence ES --at "$at" --account ines --phone +34612345678 | grep 'stored in FR'
german() { bailiwick --profile profiles/backend-1.toml record put --residence DE --at "$at" --account hans --phone +4915112345678; }
german > german.txt 2>&1 && false
grep 'DE is not served yet' german.txt

# Once the other organisation has accepted it, the running approvers, edge and desk serve it.
hand_out
bailiwick operator bootstrap
start edge edge-2
soon has_logged 'serving a new jurisdiction' edge-1
german | grep 'stored in DE'
soon is_well 15
soon bailiwick status --check
attends() { [[ $(curl --silent "http://127.0.0.1:$((PORT + 31))/metrics") == *'approver_attending{jurisdiction="DE"} 1'* ]]; }
soon attends

# A changed or older trust file is refused and reported, and the service goes on with the last good one.
for id in legal-1 edge-1 office workflow-1; do cp nodes/$id/bundle/trust.toml $id.good; done
sed -i 's/"dora"/"eve"/' nodes/{legal-1,edge-1,office}/bundle/trust.toml
cp older.toml nodes/workflow-1/bundle/trust.toml
for port in 31 10 16; do soon says $port 'it was changed after it was signed'; done
soon says 21 'which is older than version'
is_reported() { [[ $(bailiwick status --output json) == *'legal-1: trust file'* ]]; }
soon is_reported
put --account carol --phone +33612345670
for id in legal-1 edge-1 office workflow-1; do cp $id.good nodes/$id/bundle/trust.toml; done

# The list that revokes the first edge goes only to the vaults, and reaches the other organisation from there.
cp -a provider older-provider
since=$(date -u +%FT%TZ)
bailiwick org remove edge-1 --departure stolen --stolen-since $since --accept orders-wait --yes --dir provider
cp nodes/vault-1/data/revocations.pem before.pem
bailiwick org revocations --dir provider
soon grep -q 'no longer accepted' logs/vault-{1,2,3}.log
has_new_list() { ! cmp -s before.pem nodes/vault-1/data/revocations.pem; }
soon has_new_list
soon cmp -s nodes/vault-1/data/revocations.pem nodes/legal-3/data/revocations.pem

# A command that has not asked for an hour gets the new lists too. It waits only three seconds for them, and otherwise leaves
# them to the next command.
touch -d '1 hour ago' nodes/auditor-1/bundle/tls/revocations.pem.received
gets_lists() {
  bailiwick --profile profiles/auditor-1.toml log verify FR || exit
  cmp nodes/vault-1/data/revocations.pem nodes/auditor-1/bundle/tls/revocations.pem.received
}
soon gets_lists

# An older copy of the provider's folder keeps that revocation, and signs no bundle until it has caught up.
revoked() { openssl storeutl -noout -text -crls nodes/vault-1/data/revocations.pem | grep 'Serial Number'; }
revoked > revoked.txt
cp nodes/vault-1/data/revocations.pem before.pem
mv provider/provider.bundle newest.bundle
rm -r provider
mv older-provider provider
bailiwick org revocations --dir provider 2> said.txt
grep 'older copy' said.txt
soon has_new_list
revoked | cmp - revoked.txt
bailiwick org renew --dir provider && false
bailiwick org renew --catch-up newest.bundle --dir provider

# The second edge takes over. The records of the first one still open, once two operators have declared the theft.
bailiwick org trust provider/provider.roster --accept orders-wait --yes --dir counsel
hand_out
for id in workflow-{1,2,3} legal-{1,2,3}; do soon grep -q 'retired = true' nodes/$id/data/trust-in-use/trust.toml; done
put --account alice --phone +33612345671
request=$(request alice case-1)
approve "$request"
disclose() { bailiwick --profile profiles/desk-1.toml disclose open "$request" --out opened.ndjson "$@"; }
disclose --wait-seconds 3 && false
bailiwick status --output json > status.json
grep "operator stolen FR --edge edge-1 --since $since" status.json
for id in operator-{1,2}; do bailiwick --profile profiles/$id.toml operator stolen FR --edge edge-1 --since $since --yes; done
disclose
# The first edge's session was still open at the time of the theft, so its record is marked.
grep '"+33612345678"' opened.ndjson | grep '"suspect":true'
grep '"+33612345671"' opened.ndjson | grep -v '"suspect":true'
