/**
 * Schema of the settings file, and the only description of each setting: help, errors,
 * config/router.yaml and docs/configuration.md are generated from it.
 */
import * as z from "zod";
import { formatDuration, PROBLEM_LIMITS } from "../mod.ts";
import { ALERT_FORMAT_NAMES, lacksRoutingKey } from "./alerts.ts";
import { isUnspecified } from "./address.ts";
import { CONFIG_LIMITS } from "./limits.ts";
import { checkFiles, findOpenAddresses, isDnsOpen } from "./security.ts";
import {
  address,
  allows,
  directory,
  duration,
  file,
  fraction,
  integer,
  isConnectable,
  listenAddress,
  network,
  oneOf,
  optionalAddress,
  peers,
  routingKey,
  secret,
  webhookUrl,
} from "./setting_types.ts";

export const DEFAULT_HTTP_ADDR = "127.0.0.1:9090";

/** Runs a rule on several keys only if each of them is valid. */
const whenValid = (...keys: string[]) => ({ issues }: { issues: readonly z.core.$ZodRawIssue[] }) =>
  !issues.some((issue) => keys.includes(String(issue.path?.[0])));

const numberAt = (section: unknown, key: string) => (section as Record<string, number>)[key];

/** Marks errors of rules on several keys. Their message replaces "must be" and the allowed values. */
export const RULE = { rule: true } as const;

const node = z.strictObject({
  id: integer(CONFIG_LIMITS.nodeId).meta({ description: "Unique id of this node in the cluster" }),
  worker: allows(z.boolean(), "true or false").default(false).meta({
    description: "Join the cluster at peers as a worker, which never votes and needs no id",
    details:
      "By default, a worker selects free ports for listen_addr and raft_addr, and uses ./worker-data.",
  }),
  listen_addr: listenAddress().prefault("127.0.0.1:50051").meta({
    description: "Address for gRPC clients",
  }),
  raft_addr: listenAddress().prefault("127.0.0.1:50052").meta({
    description: "Address for the other nodes",
  }),
  raft_advertise_addr: optionalAddress(
    isConnectable,
    "empty, or host:port that other nodes can connect to, not 0.0.0.0, [::] or port 0",
  ).prefault("").meta({
    description: "Address that other nodes connect to, if it is not raft_addr",
    details:
      "Required if raft_addr is 0.0.0.0 or [::] and there are peers. The address of a node " +
      "cannot change after the cluster is formed.",
  }),
  peers: peers().prefault([]).meta({
    description: "Raft addresses of the other nodes, for the first start of a cluster",
    details:
      "Ignored after the first start. All nodes can have the same list, since a node ignores " +
      "its own address. Without peers, the node forms a cluster of one.",
  }),
  data_dir: directory().default("./data").meta({
    description: "Data directory; every node needs its own",
    details: "If it is named node and has no data, but its parent folder has, the parent is used.",
  }),
  pipelines_dir: allows(z.string().refine((path) => !path.includes("\0")), "empty, or a path")
    .default("").meta({
      description: "Directory of pipeline manifests to apply, at start and when they change",
      details:
        "The .yaml and .yml files directly in it. An invalid manifest is logged and does not " +
        "affect the others. A pipeline whose manifest is removed stays until it is deleted.",
    }),
}).refine((it) => it.raft_addr.port === 0 || it.raft_addr.hostPort !== it.listen_addr.hostPort, {
  when: whenValid("listen_addr", "raft_addr"),
  path: ["raft_addr"],
  error: "must differ from node.listen_addr",
  params: RULE,
}).refine(
  (it) =>
    it.peers.length === 0 || it.raft_advertise_addr !== undefined || !isUnspecified(it.raft_addr),
  {
    when: whenValid("raft_addr", "raft_advertise_addr", "peers"),
    path: ["raft_advertise_addr"],
    error: "is required: other nodes cannot connect to the host of node.raft_addr",
    params: RULE,
  },
).refine((it) => new Set(it.peers.map((peer) => peer.hostPort)).size === it.peers.length, {
  when: whenValid("peers"),
  path: ["peers"],
  error: "must not contain duplicates",
  params: RULE,
}).describe(
  "Identity and addresses of this node. Usually set by flags, since they differ per node.",
);

const cluster = z.strictObject({
  election_timeout_ms: integer(CONFIG_LIMITS.electionTimeoutMs).default(300).meta({
    description: "Time without contact to the leader before a node starts an election",
    details: "The actual timeout is random, up to twice as long. It should be at least ten times " +
      "the round-trip time between the nodes.",
  }),
  heartbeat_interval_ms: integer(CONFIG_LIMITS.heartbeatIntervalMs).default(100).meta({
    description: "Interval between heartbeats of the leader to the other nodes",
    details: "Must be less than half of election_timeout_ms.",
  }),
  snapshot_interval: integer(CONFIG_LIMITS.snapshotInterval).default(10_000).meta({
    description: "Number of log entries between snapshots of the replicated state",
    details: "A lower value makes restarts faster, but writes more data.",
  }),
  secret: secret().default("").meta({
    description: "Secret by which the nodes recognize each other",
    details: "All nodes need the same one. For clusters without TLS: it does not encrypt " +
      "connections. Create it with openssl rand -hex 32.",
    isSecret: true,
  }),
  certificate_name: allows(
    z.string().regex(/^(([a-z0-9-]{1,63}\.)*[a-z][a-z0-9-]{0,62})?$/i),
    "empty, or a DNS name",
  ).default("").meta({
    description: "Name that the certificates of other nodes must have, in place of their address",
    details: "For nodes whose addresses are not known in advance, such as workers in Kubernetes. " +
      "Set it on all nodes. Every certificate of the CA with this DNS name counts as a node's.",
  }),
}).refine((it) => it.heartbeat_interval_ms * 2 < it.election_timeout_ms, {
  when: whenValid("election_timeout_ms", "heartbeat_interval_ms"),
  path: ["heartbeat_interval_ms"],
  error: ({ input }) =>
    "must be less than half of cluster.election_timeout_ms " +
    `(${numberAt(input, "election_timeout_ms")})`,
  params: RULE,
}).describe("Consensus between the nodes.");

const buffer = z.strictObject({
  max_total_records: integer(CONFIG_LIMITS.maxTotalRecords).default(100_000).meta({
    description: "Maximum number of queued records on this node",
  }),
  max_per_stage: integer(CONFIG_LIMITS.maxPerStage).default(10_000).meta({
    description: "Maximum number of queued records per pipeline, whatever stage they wait for",
    details: "At most max_total_records.",
  }),
  backpressure_threshold: fraction(CONFIG_LIMITS.backpressureThreshold).default(0.8).meta({
    description: "Fill level of a queue above which sources are slowed down",
  }),
}).refine((it) => it.max_per_stage <= it.max_total_records, {
  when: whenValid("max_total_records", "max_per_stage"),
  path: ["max_per_stage"],
  error: ({ input }) =>
    `must be at most buffer.max_total_records (${numberAt(input, "max_total_records")})`,
  params: RULE,
}).describe("Queues for records that sources push to this node.");

const records = z.strictObject({
  owner_timeout_secs: integer(CONFIG_LIMITS.ownerTimeoutSecs).default(10).meta({
    description: "Time without contact after which another node takes over a node's partitions",
    details: "Each partition of a source has one node that accepts and delivers its records. " +
      "Without contact to the leader, that node stops after half of this time. Must be the same " +
      "on all nodes.",
  }),
  copies: integer(CONFIG_LIMITS.copies).default(2).meta({
    description: "Disks on which a pushed record or a dead letter is kept in a cluster",
    details:
      "With 1, the records that wait on a node are lost with its disk. Should be the same on " +
      "all nodes.",
  }),
  balance: allows(z.boolean(), "true or false").default(true).meta({
    description: "Move partitions between running nodes to even out their load and their shares",
    details: "With false, a partition moves only when its node stops, fails or is removed. " +
      "The leader's value counts, so set it on all voters.",
  }),
  prefer_workers: allows(z.boolean(), "true or false").default(false).meta({
    description: "Run no movable pipeline on a voter while a worker can run it",
    details: "The leader's value counts, so set it on all voters.",
  }),
  max_dead_letter_bytes: integer(CONFIG_LIMITS.maxDeadLetterBytes).default(1_073_741_824).meta({
    description: "Maximum size of the dead letters on this node",
    details: "Above it, stages with new dead letters wait until some are replayed or discarded.",
  }),
  max_dead_letters_in_a_row: integer(CONFIG_LIMITS.maxDeadLettersInARow).default(1_000).meta({
    description: "Dead letters without a success in between after which their partition is paused",
    details: "The command `resume` ends the pause.",
  }),
}).describe("Records that sources push to the cluster.");

const jobs = z.strictObject({
  max_runs: integer(CONFIG_LIMITS.maxRuns).default(4).meta({
    description: "Maximum number of runs on this node at the same time",
    details: "Each is a process that takes up to the `memory` of its job. Further runs wait.",
  }),
  lease_secs: integer(CONFIG_LIMITS.runLeaseSecs).default(15).meta({
    description: "Time without contact to the leader after which a run on this node ends",
    details: "Another node takes it over after one and a half times as long.",
  }),
}).describe("Scheduled jobs.");

const grpc = z.strictObject({
  max_message_size: integer(CONFIG_LIMITS.maxMessageSize).default(16_777_216).meta({
    description: "Maximum size of a request in bytes",
  }),
  keepalive_interval_secs: integer(CONFIG_LIMITS.keepaliveIntervalSecs).default(30).meta({
    description: "Time after which the server pings an idle connection",
  }),
  max_connections: integer(CONFIG_LIMITS.maxConnections).default(10_000).meta({
    description: "Maximum number of client connections",
  }),
  max_streams_per_connection: integer(CONFIG_LIMITS.maxStreamsPerConnection).default(1_024).meta({
    description: "Maximum number of concurrent calls per connection",
    details: "Further calls wait in the client.",
  }),
  max_watches: integer(CONFIG_LIMITS.maxWatches).default(10_000).meta({
    description: "Maximum number of concurrent watches of services and assignments",
    details: "Further watches fail with RESOURCE_EXHAUSTED.",
  }),
  max_unread_bytes: integer(CONFIG_LIMITS.maxUnreadBytes).default(67_108_864).meta({
    description: "Memory that all watches may use for clients that do not read",
    details:
      "A watch pauses while its client does not read. If more than this changes meanwhile, it ends " +
      "with the revision to resume from.",
  }),
}).describe("Public gRPC API.");

const http = z.strictObject({
  listen_addr: optionalAddress(
    () => true,
    `empty, or host:port, such as ${DEFAULT_HTTP_ADDR}; port 0 selects a free port`,
  ).prefault(DEFAULT_HTTP_ADDR).meta({
    description: "Address of the web page, health checks and metrics; empty to disable them",
    details: "If the default address is in use, the node logs a warning and starts without them. " +
      "If any other address is in use, the node does not start.",
  }),
  hostnames: allows(
    z.array(z.string().min(1)).max(CONFIG_LIMITS.hostnames),
    `a list of at most ${CONFIG_LIMITS.hostnames} names`,
  ).default([]).meta({
    description: "DNS names under which browsers reach the web page and its API without TLS",
    details: "IP addresses and localhost always work. This protects an open node from websites " +
      "whose name resolves to its address.",
  }),
}).describe("Web page, HTTP API, health checks and metrics.");

const dns = z.strictObject({
  listen_addr: optionalAddress(
    () => true,
    "empty, or host:port, such as 127.0.0.1:8600; port 0 selects a free port",
  ).prefault("").meta({
    description: "Address for DNS queries, over UDP and TCP; empty to disable them",
  }),
  allowed_networks: allows(
    z.array(network()).max(CONFIG_LIMITS.dnsNetworks),
    `a list of at most ${CONFIG_LIMITS.dnsNetworks} networks without host bits, ` +
      "such as 10.0.0.0/8 or fd00::/8",
  ).prefault([]).meta({
    description: "Networks whose clients may send DNS queries, besides loopback",
    details: "DNS has no tokens. An address beyond loopback needs this list, or security.insecure.",
  }),
  ttl_secs: integer(CONFIG_LIMITS.dnsTtlSecs).default(5).meta({
    description: "Time for which resolvers may cache a DNS answer",
    details: "It also applies to the answer that a name does not exist.",
  }),
  allow_stale: allows(z.boolean(), "true or false").default(false).meta({
    description: "Answer from this node's own state while it reaches no majority",
    details: "Such an answer can lack the latest changes. With false, the node answers SERVFAIL.",
  }),
}).describe("Discovery of services by DNS. `help discovery` explains it.");

const replacing = (setting: string, use: string) =>
  file().default("").meta({ description: `Replaces ${setting} for ${use}` });

const tls = z.strictObject({
  cert: file().default("").meta({
    description: "Certificate of this node, for all ports",
    details:
      "A PEM file, like the others. Changed files are used within seconds, without a restart.",
  }),
  key: file().default("").meta({ description: "Private key of the certificate" }),
  ca: file().default("").meta({
    description: "CA whose certificates clients and other nodes need",
    details:
      "Without it, connections of clients are encrypted, but clients need no certificate, and " +
      "connections between nodes are not encrypted. On the HTTP port, a token can replace the " +
      "certificate.",
  }),
  grpc_cert: replacing("tls.cert", "gRPC clients"),
  grpc_key: replacing("tls.key", "gRPC clients"),
  grpc_ca: replacing("tls.ca", "gRPC clients"),
  raft_cert: replacing("tls.cert", "connections between nodes"),
  raft_key: replacing("tls.key", "connections between nodes"),
  raft_ca: replacing("tls.ca", "connections between nodes"),
  http_cert: replacing("tls.cert", "the HTTP port"),
  http_key: replacing("tls.key", "the HTTP port"),
  http_ca: replacing("tls.ca", "the HTTP port"),
}).describe("Encrypted connections. `certs create` makes the files.");

const security = z.strictObject({
  admin_token_file: file().default("").meta({
    description: "File with the admin token; it turns authentication on",
    details: "Clients then need this token, or one that `token create` makes.",
  }),
  insecure: allows(z.boolean(), "true or false").default(false).meta({
    description: "Give everyone who can reach a port without credentials full access",
    details: "Without it, such a port must be on loopback, and obeys only the node's user.",
  }),
}).describe("Access of clients. `help security` explains it.");

const sidecars = z.strictObject({
  heartbeat_interval_secs: integer(CONFIG_LIMITS.sidecarHeartbeatIntervalSecs).default(10).meta({
    description: "Interval between heartbeats of a sidecar",
    details: "The lease of a sidecar expires after three intervals without a heartbeat; then it " +
      "receives no more records. A change applies to sidecars that register afterwards.",
  }),
}).describe("Sidecars.");

const steps = z.strictObject({
  paths: allows(
    z.array(z.string().min(1)).max(CONFIG_LIMITS.stepPaths),
    `a list of at most ${CONFIG_LIMITS.stepPaths} folders`,
  ).default([]).meta({
    description: "Folders whose files built-in steps may read and write",
    details: "The working directory is one of them unless it is /; the data directory never is.",
  }),
  listen: allows(
    z.array(address(({ port }) => port > 0)).max(CONFIG_LIMITS.stepAddresses),
    `a list of at most ${CONFIG_LIMITS.stepAddresses} host:port, such as 0.0.0.0:5140`,
  ).default([]).meta({
    description: "Addresses on which socket sources may listen",
    details: "They take messages from every sender that reaches them.",
  }),
}).describe("Built-in steps of pipelines.");

const limits = z.strictObject({
  max_state_bytes: integer(CONFIG_LIMITS.maxStateBytes).default(1_073_741_824).meta({
    description: "Maximum memory of the replicated state in bytes, approximately",
    details: "Above it, only new names are refused, such as a new service, checkpoint or offset.",
  }),
  memory_threshold: fraction(CONFIG_LIMITS.memoryThreshold).default(0.85).meta({
    description: "Memory usage above which the node rejects requests that need more memory",
    details: "As a fraction of the cgroup's limit, or of the machine's memory without a limit. " +
      "Affects registrations, pipelines, checkpoints, watches and pushed records.",
  }),
}).describe(
  "Overload protection. Above a limit, requests fail with RESOURCE_EXHAUSTED. Heartbeats, reads and " +
    "deletions always work.",
);

const retention = z.strictObject({
  files_secs: integer(CONFIG_LIMITS.retentionSecs).default(604_800).meta({
    description: "Time after which a `file` source forgets a finished file that is gone",
    details: "A file that comes back later is read again, with a warning if it keeps its time.",
  }),
  group_offsets_secs: integer(CONFIG_LIMITS.retentionSecs).default(0).meta({
    description: "Time without members and commits after which the offsets of a group are deleted",
    details: "The leader's value applies. Time without a leader does not count.",
  }),
  expired_tokens_secs: integer(CONFIG_LIMITS.retentionSecs).default(604_800).meta({
    description: "Time for which an expired token is still listed",
    details: "The leader's value applies.",
  }),
}).describe("Removal of unused state. 0 keeps it.");

const alerts = z.strictObject({
  url: webhookUrl().default("").meta({
    description: "URL that gets a POST when a problem has lasted alerts.after, and when it ends",
    details: "A job posts if it fails.",
    isSecret: true,
  }),
  format: oneOf(["auto", ...ALERT_FORMAT_NAMES], 'auto, or a format that "help alerts" lists')
    .default("auto").meta({
      description: "Body that alerts.url gets",
      details: `With auto, the URL selects it, and an unknown URL gets json. The formats are ${
        ALERT_FORMAT_NAMES.join(", ")
      }.`,
    }),
  routing_key: routingKey().default("").meta({
    description: "Integration key of PagerDuty",
    isSecret: true,
  }),
  after: duration(CONFIG_LIMITS.alertsAfterMs).default(formatDuration(PROBLEM_LIMITS.afterMs)).meta(
    {
      description: "Time for which a problem must last before it is announced",
      details: "It should be longer than the restart of a node.",
    },
  ),
  heartbeat_url: webhookUrl().default("").meta({
    description: "URL that the leader requests once per alerts.after",
    details: "Its receiver should raise an alarm when the requests stop.",
    isSecret: true,
  }),
}).describe("Notifications of problems. Give all nodes the same values.");

const log = z.strictObject({
  level: oneOf(["debug", "info", "warn", "error"]).default("info").meta({
    description: "Minimum level of log messages",
  }),
  format: oneOf(["text", "json"]).default("text").meta({ description: "Format of log messages" }),
}).describe("Logs on standard output.");

export const configSchema = z.strictObject({
  node,
  cluster,
  buffer,
  records,
  jobs,
  grpc,
  http,
  dns,
  tls,
  security,
  sidecars,
  steps,
  limits,
  retention,
  alerts,
  log,
}).superRefine((settings, { issues }) => {
  const report = (path: string, message: string) =>
    issues.push({ code: "custom", input: settings, path: path.split("."), message, params: RULE });
  for (const { path, message } of checkFiles(settings.tls)) report(path, message);
  if (lacksRoutingKey(settings.alerts)) {
    report(
      "alerts.routing_key",
      "is required for PagerDuty; set it to the key of an Events API v2 integration",
    );
  }
  if (settings.security.insecure) return;
  for (const { path, remedy } of findOpenAddresses(settings)) {
    report(path, `gives everyone on the network full access; ${remedy}, or allow it: --insecure`);
  }
  if (isDnsOpen(settings.dns)) {
    const remedy = "set --dns-allow NETWORK,..., or allow it: --insecure";
    report("dns.listen_addr", `lets everyone on the network look up services; ${remedy}`);
  }
});

/** Validated settings with the names of the settings file. */
export type ValidSettings = z.output<typeof configSchema>;
