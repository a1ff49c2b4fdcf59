# Three nodes on one machine, for tests: docker compose -f compose.yaml up. Clients connect to
# localhost:50051, :50061 or :50071. The web page, webhooks and metrics are at localhost:9090, :9091 and
# :9092. Build the image with `deno task image`.
#
# Three workers (`help growing`) are optional:
#
#   docker compose --profile workers up -d
#   docker compose stop worker-1 worker-2 worker-3
name: conveyor

x-node: &node
  image: ${CONVEYOR_IMAGE:-conveyor-etl-router:0.9.0}
  restart: unless-stopped
  read_only: true
  tmpfs: ["/tmp:mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 30s
  healthcheck:
    test: [CMD, /conveyor-etl-router, health]
    interval: 10s
    timeout: 5s
    start_period: 60s

x-peers: &peers node-1:50052,node-2:50052,node-3:50052

x-access: &access # No encryption and no authentication: every program on this machine has full access. For anything
  # but tests, set CONVEYOR_TLS__… and CONVEYOR_SECURITY__ADMIN_TOKEN_FILE instead (`help security`).
  CONVEYOR_SECURITY__INSECURE: "true"

x-worker: &worker
  <<: *node
  profiles: [workers]
  # Workers stop first, since they hand over their partitions to the voters.
  depends_on: [node-1, node-2, node-3]
  environment:
    <<: *access
    CONVEYOR_NODE__PEERS: *peers

services:
  node-1:
    <<: *node
    hostname: node-1
    environment:
      <<: *access
      CONVEYOR_NODE__ID: "1"
      CONVEYOR_NODE__RAFT_ADVERTISE_ADDR: node-1:50052
      CONVEYOR_NODE__PEERS: *peers
    ports: ["127.0.0.1:50051:50051", "127.0.0.1:9090:9090"]
    volumes: ["node-1:/data"]
  node-2:
    <<: *node
    hostname: node-2
    environment:
      <<: *access
      CONVEYOR_NODE__ID: "2"
      CONVEYOR_NODE__RAFT_ADVERTISE_ADDR: node-2:50052
      CONVEYOR_NODE__PEERS: *peers
    ports: ["127.0.0.1:50061:50051", "127.0.0.1:9091:9090"]
    volumes: ["node-2:/data"]
  node-3:
    <<: *node
    hostname: node-3
    environment:
      <<: *access
      CONVEYOR_NODE__ID: "3"
      CONVEYOR_NODE__RAFT_ADVERTISE_ADDR: node-3:50052
      CONVEYOR_NODE__PEERS: *peers
    ports: ["127.0.0.1:50071:50051", "127.0.0.1:9092:9090"]
    volumes: ["node-3:/data"]
  worker-1:
    <<: *worker
    command: [--worker, "--raft-advertise-addr=worker-1:50052"]
    volumes: ["worker-1:/data"]
  worker-2:
    <<: *worker
    command: [--worker, "--raft-advertise-addr=worker-2:50052"]
    volumes: ["worker-2:/data"]
  worker-3:
    <<: *worker
    command: [--worker, "--raft-advertise-addr=worker-3:50052"]
    volumes: ["worker-3:/data"]

volumes:
  node-1:
  node-2:
  node-3:
  worker-1:
  worker-2:
  worker-3:
