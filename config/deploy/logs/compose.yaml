# Sends the logs of all containers of this Docker engine to OpenSearch (`help container-logs`).
name: conveyor-logs

services:
  collector:
    image: ${CONVEYOR_IMAGE:-conveyor-etl-router:0.9.0}
    command: [--node-id=1, --pipelines=/pipelines]
    restart: unless-stopped
    stop_grace_period: 60s
    # This driver writes no *-json.log, so the collector does not read its own log.
    logging: { driver: local }
    env_file: opensearch.env
    environment:
      LOG_HOST: ${LOG_HOST:?set it to the name of this machine}
      CONVEYOR_STEPS__PATHS: /var/lib/docker/containers
      # The node has no authentication, so other containers must not reach it.
      CONVEYOR_NODE__LISTEN_ADDR: 127.0.0.1:50051
      CONVEYOR_NODE__RAFT_ADDR: 127.0.0.1:50052
      CONVEYOR_HTTP__LISTEN_ADDR: 127.0.0.1:9090
    # Root owns the logs, and needs no capability to read them.
    user: "0:0"
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    read_only: true
    tmpfs: ["/tmp:mode=1777"]
    mem_limit: 1g
    volumes:
      # Change the first path if `docker info` shows another root directory.
      - /var/lib/docker/containers:/var/lib/docker/containers:ro
      - ./pipelines/docker.yaml:/pipelines/docker.yaml:ro
      - ./pipelines/opensearch.yaml:/pipelines/opensearch.yaml:ro
      - data:/data

volumes:
  data:
