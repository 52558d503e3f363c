# Sourced by the commands of docs/start/practice-cluster.md: creates both organisations, and the keys and cards of everybody in a cluster
# on one machine. In production each of these commands runs on its owner's machine (docs/install.md).

card() { # ORGANISATION ROLE ID [OPTION..]
  bailiwick node init "${@:2}" --dir nodes/$3 --out $1/$3.card
}

bailiwick org init provider --committee workflow --domain $BAILIWICK_TRUST_DOMAIN --dir provider
bailiwick org init counsel --committee legal-review --domain $BAILIWICK_TRUST_DOMAIN --dir counsel
for number in 1 2 3; do
  card provider vault vault-$number --region eu --address 127.0.0.1:$((PORT + number))
  card provider approver workflow-$number
  card counsel approver legal-$number
done
for pair in anna:1 ben:2 chloe:3; do card provider reviewer ${pair%:*} --for workflow-${pair#*:}; done
for pair in dora:1 emil:2 fay:3; do card counsel reviewer ${pair%:*} --for legal-${pair#*:}; done
card provider edge edge-1 --address 127.0.0.1:$PORT
for pair in backend:backend-1 clerk:intake-1 operator:operator-1 operator:operator-2 auditor:auditor-1 recipient:desk-1; do
  card provider ${pair%:*} ${pair#*:}
done
