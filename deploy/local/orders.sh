# What docs/reference/legal-process.md explains, command by command: an order, a search and an emergency, from the authority's signature
# to the answer. In the checked-out repository, while `bailiwick dev` runs in a terminal of its own:
#
#   bash deploy/local/orders.sh
#
# DEV is the cluster's folder, if it is not ./bailiwick-dev. `as` says who acts.
set -euo pipefail
DEV=${DEV:-$PWD/bailiwick-dev} SAMPLES=$PWD/config
as() { who=$1; shift; bailiwick --profile "$DEV/profiles/$who.toml" "$@"; }
now=$(date +%s)
ago() { date -u -d "@$((now - $1 * 60))" +%Y-%m-%dT%H:%M:00Z; }     # minutes
cd "$(mktemp -d)"
as backend-1 record put --account account-4711 --residence DE --address 192.0.2.10 --port 4711 --at "$(ago 60)"

# A court asks for a history of IP addresses, and its officer signs the order.
sed -e "s/2026-11-23T09:00:00Z/$(ago 1440)/" -e "s/2026-12-23T09:00:00Z/$(ago -28800)/" \
  -e "s/2026-11-20T18:00:00Z/$(ago 90)/" -e "s/2026-11-20T19:00:00Z/$(ago 30)/" "$SAMPLES/order.json" > order.json
bailiwick order sign order.json --key "$DEV/keys/officer-amtsgericht-berlin.key" --out signed.json

# Intake checks it, and enters it with what it has found out.
bailiwick order import signed.json
enter() {
  as intake-1 order enter "$@" --jurisdiction DE --recipient "$DEV/keys/desk-1.card.toml" --findings "$SAMPLES/findings.json" |
    awk '$1 == "request" { print $2 }'
}
request=$(enter signed.json)
as intake-1 request watch "$request" --jurisdiction DE --until in-review

# The reviewers of both committees decide.
as anna review show "$request" --jurisdiction DE
sed 's/$/ yes/' "$SAMPLES/checklist.txt" > answers.txt     # each person writes their own
for person in anna ben dora emil; do
  as $person review approve "$request" --jurisdiction DE --checklist answers.txt --yes
done

# The enforcing authority does not object, as two people state.
as anna request watch "$request" --jurisdiction DE --until held-for-authority
as anna request state "$request" enforcing-cleared --jurisdiction DE --yes
as dora request state "$request" enforcing-cleared --jurisdiction DE --yes

# The recipient opens the records. Once the court has informed the user, the case is closed.
as desk-1 disclose open "$request" --jurisdiction DE --order signed.json --package answer
as anna request watch "$request" --jurisdiction DE --until delivered
as anna request state "$request" notice-settled --jurisdiction DE --yes

# Then anybody can see what the log says about it.
as auditor-1 log open DE "$request" --out opened.json
bailiwick log show opened.json --trust "$DEV/trust.toml"

# Another order names a phone number: a search finds whose it is.
printf '%s\n' account,residence,number,since "account-4713,DE,+4915112345699,$(ago 60)" > numbers.csv
as backend-1 record import numbers.csv --numbers
sed -e 's/account-4711/+4915112345699/' -e 's/"ip"/"phone"/' -e 's/"history"/"identify"/' -e 's/4711",/4713",/' \
  order.json > number.json
bailiwick order sign number.json --key "$DEV/keys/officer-amtsgericht-berlin.key" --out number-signed.json
decide() {
  as intake-1 request watch "$1" --jurisdiction DE --until in-review
  for person in anna ben dora emil; do
    as $person review approve "$1" --jurisdiction DE --checklist answers.txt --yes
  done
}
search=$(as intake-1 request search --order number-signed.json --recipient "$DEV/keys/desk-1.card.toml" \
  --findings "$SAMPLES/findings.json" | awk '$1 == "request" { print $2 }')
decide "$search"
as desk-1 disclose search "$search" --jurisdiction DE --out found.json
request=$(enter number-signed.json --found found.json)
decide "$request"

# To name the account, intake compares what was found with a list of all accounts of the service.
printf 'account-%s\n' 4711 4712 4713 > list.txt
as intake-1 request accounts "$request" --jurisdiction DE --order number-signed.json --found found.json --among list.txt \
  --out accounts.json
as desk-1 disclose open "$request" --jurisdiction DE --order number-signed.json --accounts accounts.json \
  --package number-answer

# An emergency: who used this address? Somebody else calls the authority, at the contact in the register.
sed -e 's/"routine"/"emergency", "threat": {"victim": "child", "statement": "taken an hour ago"}/' \
  -e 's/"history"/"identify"/' -e 's/4711",/4712",/' order.json > urgent.json
bailiwick order sign urgent.json --key "$DEV/keys/officer-amtsgericht-berlin.key" --out urgent-signed.json
request=$(enter urgent-signed.json)
as intake-1 request watch "$request" --jurisdiction DE --until incomplete
as anna request state "$request" called-back --contact "+33 1 99 00 12 34" --jurisdiction DE --yes
as anna request watch "$request" --jurisdiction DE --until in-review
as dora request state "$request" withdrawn --jurisdiction DE --yes   # the child was found
