# Adds a desk, a jurisdiction and an edge to the practice cluster of docs/operations.md, and removes the first edge.
export SOURCE=$PWD BAILIWICK_TRUST_DOMAIN=bailiwick.example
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

# Only the provider has the new jurisdiction. Its edge stays ready, and treats records as before.
cp nodes/workflow-1/bundle/trust.toml older.toml
sed 's/"FR"/"DE"/' policies/FR.toml > policies/DE.toml
add_service edge edge-2 5 15 --policy policies/DE.toml
give provider
soon says 10 'DE: not served yet'
soon has_logged 'trust file reloaded' workflow-{1,2,3} office
put --account bob --phone +33612345679
german() { bailiwick --profile profiles/backend-1.toml record put --residence DE --at "$at" --account hans --phone +4915112345678; }
german > german.txt 2>&1 && false
grep 'does not serve DE' german.txt

# Once the other organisation has accepted it, the running approvers, edge and desk serve it.
hand_out
bailiwick operator bootstrap
start edge edge-2
soon has_logged 'serving a new jurisdiction' edge-1
german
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
bailiwick org remove edge-1 --yes --dir provider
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

# The second edge takes over, and the records of the first one still open.
hand_out
for id in workflow-{1,2,3} legal-{1,2,3}; do soon grep -q 'retired = true' nodes/$id/data/trust-in-use/trust.toml; done
put --account alice --phone +33612345671
request=$(request alice case-1)
approve "$request"
bailiwick --profile profiles/desk-1.toml disclose open "$request" --out opened.ndjson
grep '"+33612345678"' opened.ndjson
grep '"+33612345671"' opened.ndjson
