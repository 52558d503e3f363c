# Sourced by the commands of docs/start/practice-cluster.md: starts and stops a cluster's processes on one machine. In production
# systemd or Kubernetes does.

start() { # VERB ID
  bailiwick $1 --config $2.toml >> logs/$2.log 2>&1 &
  echo $! > $2.pid
}
stop() { # ID
  kill -TERM "$(cat $1.pid)"
  wait "$(cat $1.pid)" || true
}
wait_until() { # PATH HEALTH-PORT: livez is up, readyz is ready for work
  curl --silent --fail --retry 60 --retry-delay 1 --retry-all-errors "http://127.0.0.1:$2/$1"
}
hand_out() { # each organisation accepts the other's newest roster, and copies its bundle to its machines
  bailiwick org trust counsel/counsel.roster --yes --dir provider
  bailiwick org trust provider/provider.roster --yes --dir counsel
  for file in provider/*.card counsel/*.card; do
    folder=nodes/$(basename $file .card)
    if [ -d $folder ]; then cp ${file%/*}/${file%/*}.bundle $folder/organisation.bundle; fi
  done
}
