#!/bin/sh
# Admits the cards that identities.sh has made, and lets every member join. It writes a configuration for each service and
# a profile for each caller of the cluster in docs/start/practice-cluster.md. Each names its bundle and adds only this machine's settings.
#
# PORT is the first of 40 free ports.
set -eu
. "$(dirname "$0")/processes.sh"

join_as() { # ID FILE [HEALTH-PORT]
    bailiwick node join --yes --dir "nodes/$1"
    echo "bundle = \"$PWD/nodes/$1/organisation.bundle\"" >"$2"
    [ $# -lt 3 ] || echo "health = \"127.0.0.1:$((PORT + $3))\"" >>"$2"
}

bailiwick org admit provider/*.card --policy policies/FR.toml --yes --dir provider
bailiwick org admit counsel/*.card --yes --dir counsel
hand_out
for number in 1 2 3; do
    join_as vault-$number vault-$number.toml $((10 + number))
    join_as workflow-$number workflow-$number.toml $((20 + number))
    join_as legal-$number legal-$number.toml $((30 + number))
done
join_as edge-1 edge-1.toml 10
echo "allow_documentation_ranges = true   # for this exercise only" >>edge-1.toml
mkdir -p profiles
for id in anna ben chloe dora emil fay backend-1 intake-1 operator-1 operator-2 auditor-1 desk-1; do
    join_as $id profiles/$id.toml
done
ln -sf nodes/operator-1/bundle/trust.toml trust.toml
