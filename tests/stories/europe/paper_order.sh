# Sets up the practice cluster of docs/start/practice-cluster.md with the policy of the operator's guide. France is the only
# jurisdiction. It stores a Dutch user's number and login, and answers a Dutch court that has a telephone, but no key.
export SOURCE=$PWD BAILIWICK_TRUST_DOMAIN=bailiwick.example
cd "$(mktemp -d)"
mkdir policies logs
. "$SOURCE/deploy/local/identities.sh"
. "$SOURCE/deploy/local/processes.sh"
cp "$SOURCE/deploy/ansible/inventories/FR.toml" policies/FR.toml

CONTACT='+31 20 555 0100'
as() { bailiwick --profile "profiles/$1.toml" "${@:2}"; }
utc() { date -u -d "$1" +%FT%H:%M:00Z; }
soon() { # COMMAND..: succeeds within a minute
  local end=$((SECONDS + 60))
  until "$@"; do [ $SECONDS -lt $end ] || return; sleep 0.2; done
}
refuses() { # TEXT COMMAND..: fails, and says the text
  "${@:2}" > refusal.txt 2>&1 && return 1
  tr -s '\n ' ' ' < refusal.txt | grep -F "$1" || { cat refusal.txt; return 1; }
}
is() { # STATE REFERENCE
  [[ $(as intake-1 request show "$2") =~ state\ +$1 ]]
}
enter() { # REFERENCE STATE INSTRUMENT LEGAL-BASIS
  cat > order.json <<END
{"forum": "$2", "instrument": "$3", "legal_basis": "$4", "reference": "$1",
 "authority": "rechtbank-amsterdam", "officer": "not-listed", "issuer": "court",
 "offence": {"code": "fraud", "label": "sold forged tickets", "maximum_years": 4},
 "case_type": "fraud", "subject_role": "suspect", "terms_violation": true, "priority": "routine",
 "issued_at": "$(utc '5 minutes ago')", "valid_from": "$(utc '5 minutes ago')", "valid_until": "$(utc '20 days')",
 "documents": "$(openssl sha256 -binary scan.pdf | sha256sum | cut -c1-64)",
 "scope": {"subjects": ["sanne"], "kinds": ["phone", "ip"], "purpose": "identify",
           "from": "$(utc '50 minutes ago')", "to": "$(utc '10 minutes ago')"}}
END
  as intake-1 order enter order.json --attachment scan.pdf --findings "$SOURCE/config/findings.json" \
    --recipient nodes/intake-1/bundle/keys/desk-1.card.toml
}

cat > register.toml <<END
[[authorities]]
name = "rechtbank-amsterdam"
forum = "NL"
kind = "court"
competences = ["subscriber", "identification", "traffic"]
status = "active"
keys = []
callback_contact = "$CONTACT"
END
for side in provider counsel; do bailiwick org admit --register register.toml --yes --dir $side; done

card provider clerk intake-2
"$SOURCE/deploy/local/files.sh"
bailiwick node join --yes --dir nodes/intake-2
echo "bundle = \"$PWD/nodes/intake-2/organisation.bundle\"" > profiles/intake-2.toml

# The set-up objects to a state whose orders could not be answered.
sed 's/^version = 1/version = 2/; s/^forums = \[/&"US", /' policies/FR.toml > american.toml
refuses 'US has no policy' bailiwick org admit --policy american.toml --yes --dir provider
refuses 'the policy of DE applies too' bailiwick org admit --policy "$SOURCE/config/policies/DE.toml" --yes --dir provider

# As in the guide, the court is entered before the approvers start, so its entry does not wait for a day.
for number in 1 2 3; do start vault vault-$number; done
for number in 1 2 3; do wait_until livez $((PORT + 10 + number)); done
as operator-1 operator bootstrap > logs/bootstrap.log 2>&1 &
bootstrap=$!
has_policy() { [[ $(as operator-1 policy status FR 2>&1) =~ version\ +1 ]]; }
soon has_policy
as operator-1 authority propose FR register.toml --name rechtbank-amsterdam --called-back "the registrar" --yes | tee change.txt
as operator-2 authority confirm FR "$(awk '$1 == "change" { print $2 }' change.txt)" --yes
for number in 1 2 3; do
  start approver workflow-$number
  start approver legal-$number
done
start edge edge-1
wait $bootstrap || { cat logs/bootstrap.log; false; }
wait_until readyz $((PORT + 10))

printf '%s\n' account,residence,number,since "sanne,NL,+31612345678,$(utc '1 day ago')" > numbers.csv
as backend-1 record import numbers.csv --numbers
as backend-1 record put --account sanne --residence NL --address 203.0.113.7 --port 51234 --transport tcp --event login \
  --at "$(utc '30 minutes ago')" | grep 'stored in FR'

# The order waits until one clerk has signed its transcription, and another has called the court.
echo "An invented order" > scan.pdf
enter 2027/1 NL european-production-order 'Regulation (EU) 2023/1543'
soon is incomplete 2027/1
as intake-1 request state 2027/1 transcribed --yes
as intake-2 request state 2027/1 called-back --contact "$CONTACT" --yes
soon is in-review 2027/1
for person in anna ben dora emil; do
  as $person review approve 2027/1 --checklist "$SOURCE/config/example-answers.txt" --yes
done
as desk-1 disclose open 2027/1 --out opened.ndjson
grep '"+31612345678"' opened.ndjson
grep '"203.0.113.7"' opened.ndjson

# The policy admits nothing but the European orders of the states that it lists.
enter 2027/2 NL requisition 'CPP 60-1'
soon is refused 2027/2
refuses 'FR cannot answer an order of DK' enter 2027/3 DK european-production-order 'Regulation (EU) 2023/1543'
