# Settings of a node with their default values. config/router.yaml is read if it exists; --config
# FILE selects another file. Flags override environment variables (CONVEYOR_SECTION__KEY), which
# override this file.

# Identity and addresses of this node. Usually set by flags, since they differ per node.
node:
  # Unique id of this node in the cluster (--node-id).
  # Allowed: an integer from 1 to 9007199254740991
  # id: 1

  # Join the cluster at peers as a worker, which never votes and needs no id (--worker). By default,
  # a worker selects free ports for listen_addr and raft_addr, and uses ./worker-data.
  # Allowed: true or false
  worker: false

  # Address for gRPC clients (--listen-addr).
  # Allowed: host:port, such as 127.0.0.1:50051 or [::1]:50051; port 0 selects a free port
  listen_addr: 127.0.0.1:50051

  # Address for the other nodes (--raft-addr).
  # Allowed: host:port, such as 127.0.0.1:50051 or [::1]:50051; port 0 selects a free port
  raft_addr: 127.0.0.1:50052

  # Address that other nodes connect to, if it is not raft_addr (--raft-advertise-addr). Required if
  # raft_addr is 0.0.0.0 or [::] and there are peers. The address of a node cannot change after the
  # cluster is formed.
  # Allowed: empty, or host:port that other nodes can connect to, not 0.0.0.0, [::] or port 0
  raft_advertise_addr: ""

  # Raft addresses of the other nodes, for the first start of a cluster (--peers). Ignored after the
  # first start. All nodes can have the same list, since a node ignores its own address. Without
  # peers, the node forms a cluster of one.
  # Allowed: a list of at most 30 addresses host:port, not 0.0.0.0, [::] or port 0
  peers: []

  # Data directory; every node needs its own (--data-dir). If it is named node and has no data, but
  # its parent folder has, the parent is used.
  # Allowed: a path of 1 to 4096 bytes
  data_dir: ./data

  # Directory of pipeline manifests to apply, at start and when they change (--pipelines). The .yaml
  # and .yml files directly in it. An invalid manifest is logged and does not affect the others. A
  # pipeline whose manifest is removed stays until it is deleted.
  # Allowed: empty, or a path
  pipelines_dir: ""

# Consensus between the nodes.
cluster:
  # Time without contact to the leader before a node starts an election. The actual timeout is
  # random, up to twice as long. It should be at least ten times the round-trip time between the
  # nodes.
  # Allowed: an integer from 10 to 600000
  election_timeout_ms: 300

  # Interval between heartbeats of the leader to the other nodes. Must be less than half of
  # election_timeout_ms.
  # Allowed: an integer from 1 to 300000
  heartbeat_interval_ms: 100

  # Number of log entries between snapshots of the replicated state. A lower value makes restarts
  # faster, but writes more data.
  # Allowed: an integer from 1 to 1000000000
  snapshot_interval: 10000

  # Secret by which the nodes recognize each other. All nodes need the same one. For clusters
  # without TLS: it does not encrypt connections. Create it with openssl rand -hex 32.
  # Allowed: empty, or 32 to 1024 characters
  secret: ""

  # Name that the certificates of other nodes must have, in place of their address. For nodes whose
  # addresses are not known in advance, such as workers in Kubernetes. Set it on all nodes. Every
  # certificate of the CA with this DNS name counts as a node's.
  # Allowed: empty, or a DNS name
  certificate_name: ""

# Queues for records that sources push to this node.
buffer:
  # Maximum number of queued records on this node.
  # Allowed: an integer from 1 to 1000000000
  max_total_records: 100000

  # Maximum number of queued records per pipeline, whatever stage they wait for. At most
  # max_total_records.
  # Allowed: an integer from 1 to 1000000000
  max_per_stage: 10000

  # Fill level of a queue above which sources are slowed down.
  # Allowed: a number above 0, at most 1
  backpressure_threshold: 0.8

# Records that sources push to the cluster.
records:
  # Time without contact after which another node takes over a node's partitions. Each partition of
  # a source has one node that accepts and delivers its records. Without contact to the leader, that
  # node stops after half of this time. Must be the same on all nodes.
  # Allowed: an integer from 2 to 600
  owner_timeout_secs: 10

  # Disks on which a pushed record or a dead letter is kept in a cluster. With 1, the records that
  # wait on a node are lost with its disk. Should be the same on all nodes.
  # Allowed: an integer from 1 to 2
  copies: 2

  # Move partitions between running nodes to even out their load and their shares. With false, a
  # partition moves only when its node stops, fails or is removed. The leader's value counts, so set
  # it on all voters.
  # Allowed: true or false
  balance: true

  # Run no movable pipeline on a voter while a worker can run it. The leader's value counts, so set
  # it on all voters.
  # Allowed: true or false
  prefer_workers: false

  # Maximum size of the dead letters on this node. Above it, stages with new dead letters wait until
  # some are replayed or discarded.
  # Allowed: an integer from 1048576 to 1099511627776
  max_dead_letter_bytes: 1073741824

  # Dead letters without a success in between after which their partition is paused. The command
  # `resume` ends the pause.
  # Allowed: an integer from 1 to 1000000000
  max_dead_letters_in_a_row: 1000

# Scheduled jobs.
jobs:
  # Maximum number of runs on this node at the same time. Each is a process that takes up to the
  # `memory` of its job. Further runs wait.
  # Allowed: an integer from 1 to 1000
  max_runs: 4

  # Time without contact to the leader after which a run on this node ends. Another node takes it
  # over after one and a half times as long.
  # Allowed: an integer from 2 to 600
  lease_secs: 15

# Public gRPC API.
grpc:
  # Maximum size of a request in bytes.
  # Allowed: an integer from 1024 to 1073741824
  max_message_size: 16777216

  # Time after which the server pings an idle connection.
  # Allowed: an integer from 1 to 86400
  keepalive_interval_secs: 30

  # Maximum number of client connections.
  # Allowed: an integer from 1 to 1000000
  max_connections: 10000

  # Maximum number of concurrent calls per connection. Further calls wait in the client.
  # Allowed: an integer from 1 to 65536
  max_streams_per_connection: 1024

  # Maximum number of concurrent watches of services and assignments. Further watches fail with
  # RESOURCE_EXHAUSTED.
  # Allowed: an integer from 1 to 1000000
  max_watches: 10000

  # Memory that all watches may use for clients that do not read. A watch pauses while its client
  # does not read. If more than this changes meanwhile, it ends with the revision to resume from.
  # Allowed: an integer from 1048576 to 17179869184
  max_unread_bytes: 67108864

# Web page, HTTP API, health checks and metrics.
http:
  # Address of the web page, health checks and metrics; empty to disable them (--http-addr). If the
  # default address is in use, the node logs a warning and starts without them. If any other address
  # is in use, the node does not start.
  # Allowed: empty, or host:port, such as 127.0.0.1:9090; port 0 selects a free port
  listen_addr: 127.0.0.1:9090

  # DNS names under which browsers reach the web page and its API without TLS. IP addresses and
  # localhost always work. This protects an open node from websites whose name resolves to its
  # address.
  # Allowed: a list of at most 100 names
  hostnames: []

# Discovery of services by DNS. `help discovery` explains it.
dns:
  # Address for DNS queries, over UDP and TCP; empty to disable them (--dns-addr).
  # Allowed: empty, or host:port, such as 127.0.0.1:8600; port 0 selects a free port
  listen_addr: ""

  # Networks whose clients may send DNS queries, besides loopback (--dns-allow). DNS has no tokens.
  # An address beyond loopback needs this list, or security.insecure.
  # Allowed: a list of at most 100 networks without host bits, such as 10.0.0.0/8 or fd00::/8
  allowed_networks: []

  # Time for which resolvers may cache a DNS answer. It also applies to the answer that a name does
  # not exist.
  # Allowed: an integer from 0 to 3600
  ttl_secs: 5

  # Answer from this node's own state while it reaches no majority. Such an answer can lack the
  # latest changes. With false, the node answers SERVFAIL.
  # Allowed: true or false
  allow_stale: false

# Encrypted connections. `certs create` makes the files.
tls:
  # Certificate of this node, for all ports (--tls-cert). A PEM file, like the others. Changed files
  # are used within seconds, without a restart.
  # Allowed: empty, or the path of a file
  cert: ""

  # Private key of the certificate (--tls-key).
  # Allowed: empty, or the path of a file
  key: ""

  # CA whose certificates clients and other nodes need (--tls-ca). Without it, connections of
  # clients are encrypted, but clients need no certificate, and connections between nodes are not
  # encrypted. On the HTTP port, a token can replace the certificate.
  # Allowed: empty, or the path of a file
  ca: ""

  # Replaces tls.cert for gRPC clients.
  # Allowed: empty, or the path of a file
  grpc_cert: ""

  # Replaces tls.key for gRPC clients.
  # Allowed: empty, or the path of a file
  grpc_key: ""

  # Replaces tls.ca for gRPC clients.
  # Allowed: empty, or the path of a file
  grpc_ca: ""

  # Replaces tls.cert for connections between nodes.
  # Allowed: empty, or the path of a file
  raft_cert: ""

  # Replaces tls.key for connections between nodes.
  # Allowed: empty, or the path of a file
  raft_key: ""

  # Replaces tls.ca for connections between nodes.
  # Allowed: empty, or the path of a file
  raft_ca: ""

  # Replaces tls.cert for the HTTP port.
  # Allowed: empty, or the path of a file
  http_cert: ""

  # Replaces tls.key for the HTTP port.
  # Allowed: empty, or the path of a file
  http_key: ""

  # Replaces tls.ca for the HTTP port.
  # Allowed: empty, or the path of a file
  http_ca: ""

# Access of clients. `help security` explains it.
security:
  # File with the admin token; it turns authentication on (--admin-token-file). Clients then need
  # this token, or one that `token create` makes.
  # Allowed: empty, or the path of a file
  admin_token_file: ""

  # Give everyone who can reach a port without credentials full access (--insecure). Without it,
  # such a port must be on loopback, and obeys only the node's user.
  # Allowed: true or false
  insecure: false

# Sidecars.
sidecars:
  # Interval between heartbeats of a sidecar. The lease of a sidecar expires after three intervals
  # without a heartbeat; then it receives no more records. A change applies to sidecars that
  # register afterwards.
  # Allowed: an integer from 1 to 600
  heartbeat_interval_secs: 10

# Built-in steps of pipelines.
steps:
  # Folders whose files built-in steps may read and write. The working directory is one of them
  # unless it is /; the data directory never is.
  # Allowed: a list of at most 100 folders
  paths: []

  # Addresses on which socket sources may listen. They take messages from every sender that reaches
  # them.
  # Allowed: a list of at most 100 host:port, such as 0.0.0.0:5140
  listen: []

# Overload protection. Above a limit, requests fail with RESOURCE_EXHAUSTED. Heartbeats, reads and
# deletions always work.
limits:
  # Maximum memory of the replicated state in bytes, approximately. Above it, only new names are
  # refused, such as a new service, checkpoint or offset.
  # Allowed: an integer from 1048576 to 1099511627776
  max_state_bytes: 1073741824

  # Memory usage above which the node rejects requests that need more memory. As a fraction of the
  # cgroup's limit, or of the machine's memory without a limit. Affects registrations, pipelines,
  # checkpoints, watches and pushed records.
  # Allowed: a number above 0, at most 1
  memory_threshold: 0.85

# Removal of unused state. 0 keeps it.
retention:
  # Time after which a `file` source forgets a finished file that is gone. A file that comes back
  # later is read again, with a warning if it keeps its time.
  # Allowed: an integer from 0 to 315360000
  files_secs: 604800

  # Time without members and commits after which the offsets of a group are deleted. The leader's
  # value applies. Time without a leader does not count.
  # Allowed: an integer from 0 to 315360000
  group_offsets_secs: 0

  # Time for which an expired token is still listed. The leader's value applies.
  # Allowed: an integer from 0 to 315360000
  expired_tokens_secs: 604800

# Notifications of problems. Give all nodes the same values.
alerts:
  # URL that gets a POST when a problem has lasted alerts.after, and when it ends. A job posts if it
  # fails.
  # Allowed: empty, or a URL with http:// or https://
  url: ""

  # Body that alerts.url gets. With auto, the URL selects it, and an unknown URL gets json. The
  # formats are json, slack, mattermost, google_chat, discord, teams, ntfy, pagerduty, alertmanager.
  # Allowed: auto, or a format that "help alerts" lists
  format: auto

  # Integration key of PagerDuty.
  # Allowed: empty, or a key of 32 characters
  routing_key: ""

  # Time for which a problem must last before it is announced. It should be longer than the restart
  # of a node.
  # Allowed: a time with its unit, from 1s to 1d
  after: 1m

  # URL that the leader requests once per alerts.after. Its receiver should raise an alarm when the
  # requests stop.
  # Allowed: empty, or a URL with http:// or https://
  heartbeat_url: ""

# Logs on standard output.
log:
  # Minimum level of log messages (--log-level).
  # Allowed: one of debug, info, warn, error
  level: info

  # Format of log messages (--log-format).
  # Allowed: one of text, json
  format: text
