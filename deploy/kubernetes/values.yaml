# The container image: see ../package.
image: bailiwick

# Each vault and edge is reached as NAME.DOMAIN, by the other pods and from outside.
domain: example.org

# Your organisation's code, from `bailiwick org show`.
code: ""

# Your organisation's bundle. Give it with --set-file bundle=provider.bundle.
bundle: ""

vault:
  # A vault that has lost its volume is replaced by one with a new name.
  names: [vault-1, vault-2, vault-3]
  region: eu
  storage: 100Gi
  storageClass: ""
  # Keep `cache_mib` below a quarter of the limit.
  resources:
    requests: {cpu: 500m, memory: 512Mi}
    limits: {cpu: "4", memory: 1Gi}
  # The approvers, the desk, people's commands and the vaults of other regions connect from these networks.
  callers: [192.0.2.0/24]
  # The vaults connect to these networks: those of the other vaults, of the bucket, and of outside witnesses.
  destinations: [192.0.2.0/24]
  # The ports of the bucket and of outside witnesses. The vaults' own port is always open.
  destinationPorts: [443]
  # Further keys for vault.toml.
  config: |
    cache_mib_per_group = 8

edge:
  names: [edge-1, edge-2]
  storage: 5Gi
  storageClass: ""
  resources:
    requests: {cpu: 500m, memory: 256Mi}
    limits: {cpu: "4", memory: 1Gi}
  # Your backends connect from these networks.
  callers: [192.0.2.0/24]
  # The networks of the vaults' addresses.
  destinations: [192.0.2.0/24]
  config: ""

# The secret with backup.writer, bucket.credentials, and the bucket's certificate authorities as authorities.pem.
backupSecret: bailiwick-backup

# The annotations of each load balancer, such as your cloud's one for an internal address.
serviceAnnotations: {}

# The namespace whose pods may read the metrics.
monitoringNamespace: monitoring

# The machines outside Kubernetes for which the chart also writes scrape jobs, each as HOST:PORT.
scrapeTargets:
  # The health ports, by default 7431 and 7421.
  approver: []
  desk: []
  # The node exporters that read the files of the drill and the log monitor, usually on port 9100.
  drill: []
  monitor: []
