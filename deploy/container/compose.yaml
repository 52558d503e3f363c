# Three regions of three vault nodes, both committees, an edge: a whole cluster on one machine, for trying out.
#
#   ./prepare.sh && docker compose up --detach
#
# Each service sees its own folder and nothing of the others. There is no health check inside of the containers: the
# image holds one program and no shell. /readyz of each is at 7421 (vaults), 7431 (approvers) and 7401 (edge).
name: bailiwick

x-service: &service
  image: bailiwick:1.7.0
  build:
    context: ../..
    dockerfile: deploy/container/Containerfile
  user: ${BAILIWICK_USER:-65532:65532}
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  ulimits:
    core: 0
    nofile: 65536
    # Approvers keep their memory out of the swap themselves where nothing limits that.
    memlock: -1
  pids_limit: 512
  mem_limit: 1g
  # Equal limits with and without swap turn swapping off.
  memswap_limit: 1g
  restart: unless-stopped
  stop_grace_period: 30s

x-vault: &vault
  <<: *service
  command: [vault, --config, /etc/bailiwick/vault.toml]
  # Without this limit, glibc keeps 10 to 20 MB of freed memory for each thread of a busy vault.
  environment: {MALLOC_ARENA_MAX: "2"}
  networks: [frames]

x-workflow: &workflow
  <<: *service
  command: [approver, --role, workflow, --config, /etc/bailiwick/approver.toml]
  networks: [frames]

x-legal-review: &legal-review
  <<: *service
  command: [approver, --role, legal-review, --config, /etc/bailiwick/approver.toml]
  networks: [frames]

services:
  vault-eu-1:
    <<: *vault
    volumes:
      - ./cluster/vault-eu-1:/etc/bailiwick:ro
      - ./cluster/vault-eu-1/data:/var/lib/bailiwick
  vault-eu-2:
    <<: *vault
    volumes:
      - ./cluster/vault-eu-2:/etc/bailiwick:ro
      - ./cluster/vault-eu-2/data:/var/lib/bailiwick
  vault-eu-3:
    <<: *vault
    volumes:
      - ./cluster/vault-eu-3:/etc/bailiwick:ro
      - ./cluster/vault-eu-3/data:/var/lib/bailiwick
  vault-us-1:
    <<: *vault
    volumes:
      - ./cluster/vault-us-1:/etc/bailiwick:ro
      - ./cluster/vault-us-1/data:/var/lib/bailiwick
  vault-us-2:
    <<: *vault
    volumes:
      - ./cluster/vault-us-2:/etc/bailiwick:ro
      - ./cluster/vault-us-2/data:/var/lib/bailiwick
  vault-us-3:
    <<: *vault
    volumes:
      - ./cluster/vault-us-3:/etc/bailiwick:ro
      - ./cluster/vault-us-3/data:/var/lib/bailiwick
  vault-br-1:
    <<: *vault
    volumes:
      - ./cluster/vault-br-1:/etc/bailiwick:ro
      - ./cluster/vault-br-1/data:/var/lib/bailiwick
  vault-br-2:
    <<: *vault
    volumes:
      - ./cluster/vault-br-2:/etc/bailiwick:ro
      - ./cluster/vault-br-2/data:/var/lib/bailiwick
  vault-br-3:
    <<: *vault
    volumes:
      - ./cluster/vault-br-3:/etc/bailiwick:ro
      - ./cluster/vault-br-3/data:/var/lib/bailiwick
  workflow-1:
    <<: *workflow
    volumes:
      - ./cluster/workflow-1:/etc/bailiwick:ro
      - ./cluster/workflow-1/data:/var/lib/bailiwick
  workflow-2:
    <<: *workflow
    volumes:
      - ./cluster/workflow-2:/etc/bailiwick:ro
      - ./cluster/workflow-2/data:/var/lib/bailiwick
  workflow-3:
    <<: *workflow
    volumes:
      - ./cluster/workflow-3:/etc/bailiwick:ro
      - ./cluster/workflow-3/data:/var/lib/bailiwick
  legal-1:
    <<: *legal-review
    volumes:
      - ./cluster/legal-1:/etc/bailiwick:ro
      - ./cluster/legal-1/data:/var/lib/bailiwick
  legal-2:
    <<: *legal-review
    volumes:
      - ./cluster/legal-2:/etc/bailiwick:ro
      - ./cluster/legal-2/data:/var/lib/bailiwick
  legal-3:
    <<: *legal-review
    volumes:
      - ./cluster/legal-3:/etc/bailiwick:ro
      - ./cluster/legal-3/data:/var/lib/bailiwick
  edge-1:
    <<: *service
    command: [edge, --config, /etc/bailiwick/edge.toml]
    networks: [frames, backends]
    ports: ["127.0.0.1:7400:7400"]
    volumes:
      - ./cluster/edge-1:/etc/bailiwick:ro
      - ./cluster/edge-1/data:/var/lib/bailiwick
  # Whoever calls the cluster: docker compose run --rm client --profile operator-1.toml status
  client:
    <<: *service
    profiles: [client]
    working_dir: /etc/bailiwick
    restart: "no"
    networks: [frames, backends]
    volumes:
      - ./cluster/clients:/etc/bailiwick:ro
      - ./cluster/clients/data:/var/lib/bailiwick

networks:
  # This network has no route to the outside.
  frames:
    internal: true
  backends: {}
