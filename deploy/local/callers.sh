# Sourced by the commands of docs/start/practice-cluster.md: what a backend service, the disclosure workflow and the reviewers do, each with
# its own profile. They call `bailiwick` on their own machines.

at=$(date -u -d '10 minutes ago' +%Y-%m-%dT%H:%M:%SZ)
put() { # a record: the backend service
  bailiwick --profile profiles/backend-1.toml record put --residence FR --at "$at" "$@"
}
request() { # SUBJECT CASE: the disclosure workflow
  bailiwick --profile profiles/intake-1.toml request new --subject $1 --reference $2 --kind phone --kind ip \
    --from "$(date -u -d '2 hours ago' +%FT%TZ)" --to "$(date -u -d '5 minutes ago' +%FT%TZ)" --purpose history \
    --legal-basis "an example" --authority tribunal-paris --recipient nodes/intake-1/bundle/keys/desk-1.card.toml |
    awk '$1 == "request" { print $2 }'
}
sed 's/$/ yes/' "$SOURCE/config/checklist.txt" > answers.txt   # each person writes their own
approve() { # REQUEST: the reviewers, each on their own device
  for person in anna ben dora emil; do
    bailiwick --profile profiles/$person.toml review approve "$1" --checklist answers.txt --yes
  done
}
