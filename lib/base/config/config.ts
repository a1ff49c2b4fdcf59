import { nodeId, parseDuration } from "../mod.ts";
import { publicHostOf } from "./address.ts";
import { DEFAULT_HTTP_ADDR, type ValidSettings } from "./schema.ts";
import { filesOf, findOpenAddresses, isDnsOpen, type PortName } from "./security.ts";

export type LogLevel = ValidSettings["log"]["level"];
export type LogFormat = ValidSettings["log"]["format"];

/** Paths of the PEM files of one port. */
export type PortCertificates = {
  readonly cert: string;
  readonly key: string;
  /** Undefined if the other side needs no certificate. */
  readonly ca: string | undefined;
};

export type DnsConfig = NonNullable<Config["dns"]>;

/** Validated configuration of a node, deeply frozen. schema.ts describes the settings. */
export type Config = { readonly [Name in keyof Sections]: Frozen<Sections[Name]> };

type Sections = ReturnType<typeof toSections>;
type Frozen<Section> = { readonly [Name in keyof Section]: FrozenList<Section[Name]> };
type FrozenList<Value> = Value extends (infer Item)[] ? readonly Item[] : Value;

export function toConfig(settings: ValidSettings, settingsFile: string): Config {
  return deepFreeze(toSections(settings, settingsFile));
}

function toSections(settings: ValidSettings, settingsFile: string) {
  const { node, cluster, buffer, records, grpc, http, dns, tls, security } = settings;
  const { jobs, sidecars, steps, limits, retention, alerts, log } = settings;
  const ownAddr = node.raft_advertise_addr ?? node.raft_addr;
  return {
    node: {
      /** Undefined for a worker, which gets its id from the cluster. */
      id: node.worker ? undefined : nodeId(node.id),
      listenAddr: node.listen_addr,
      raftAddr: node.raft_addr,
      raftAdvertiseAddr: node.raft_advertise_addr,
      /** Without this node's own address. */
      peers: node.peers.filter((peer) => peer.hostPort !== ownAddr.hostPort),
      dataDir: node.data_dir,
      /** "" for none. */
      pipelinesDir: node.pipelines_dir,
    },
    cluster: {
      electionTimeoutMs: cluster.election_timeout_ms,
      heartbeatIntervalMs: cluster.heartbeat_interval_ms,
      snapshotInterval: cluster.snapshot_interval,
      secret: cluster.secret || undefined,
      certificateName: cluster.certificate_name || undefined,
    },
    buffer: {
      maxTotalRecords: buffer.max_total_records,
      maxPerStage: buffer.max_per_stage,
      backpressureThreshold: buffer.backpressure_threshold,
    },
    records: {
      ownerTimeoutSecs: records.owner_timeout_secs,
      balance: records.balance,
      preferWorkers: records.prefer_workers,
      copies: node.worker ? 2 : records.copies,
      maxDeadLetterBytes: records.max_dead_letter_bytes,
      maxDeadLettersInARow: records.max_dead_letters_in_a_row,
    },
    jobs: { maxRuns: jobs.max_runs, leaseMs: jobs.lease_secs * 1_000 },
    grpc: {
      maxMessageSize: grpc.max_message_size,
      keepaliveIntervalSecs: grpc.keepalive_interval_secs,
      maxConnections: grpc.max_connections,
      maxStreamsPerConnection: grpc.max_streams_per_connection,
      maxWatches: grpc.max_watches,
      maxUnreadBytes: grpc.max_unread_bytes,
    },
    http: {
      /** Undefined if disabled. */
      listenAddr: http.listen_addr,
      /** Whether `listenAddr` is the default. Then the node may start without it. */
      isDefaultAddr: http.listen_addr?.hostPort === DEFAULT_HTTP_ADDR,
      /** Host in URLs for clients on other hosts; undefined if they can't connect. */
      publicHost: http.listen_addr && publicHostOf(http.listen_addr, ownAddr),
      /** Further names of the node in URLs. */
      hostnames: http.hostnames,
    },
    /** Undefined if disabled. */
    dns: dns.listen_addr && {
      listenAddr: dns.listen_addr,
      /** Host of the name server for clients on other hosts; undefined if they can't connect. */
      publicHost: publicHostOf(dns.listen_addr, ownAddr),
      /** If empty, every client that reaches the address is allowed. */
      allowedNetworks: dns.allowed_networks,
      /** Whether everyone on the network gets answers, as `--insecure` allows. */
      isOpen: isDnsOpen(dns),
      ttlSecs: dns.ttl_secs,
      allowsStale: dns.allow_stale,
    },
    /** Undefined for ports without TLS. */
    tls: {
      grpc: toCertificates(tls, "grpc"),
      raft: toCertificates(tls, "raft"),
      http: toCertificates(tls, "http"),
    },
    security: {
      adminTokenFile: security.admin_token_file || undefined,
      /** This file can contain `cluster.secret`, and need not exist. */
      settingsFile,
      /** Whether a port without credentials also obeys other users of the machine. */
      isInsecure: security.insecure,
      /** Addresses at which everyone on the network has full access, as `--insecure` allows. */
      openAddresses: findOpenAddresses(settings).map(({ address }) => address.hostPort),
    },
    sidecars: { heartbeatIntervalSecs: sidecars.heartbeat_interval_secs },
    /** Folders of files that built-in steps may use, besides the working directory. */
    steps: { paths: steps.paths, listen: steps.listen.map(({ hostPort }) => hostPort) },
    limits: {
      maxStateBytes: limits.max_state_bytes,
      memoryThreshold: limits.memory_threshold,
    },
    alerts: {
      url: alerts.url || undefined,
      /** Undefined if the URL selects it. */
      format: alerts.format === "auto" ? undefined : alerts.format,
      routingKey: alerts.routing_key,
      afterMs: parseDuration(alerts.after),
      heartbeatUrl: alerts.heartbeat_url || undefined,
    },
    /** 0 keeps the state. */
    retention: {
      filesMs: retention.files_secs * 1_000,
      groupOffsetsMs: retention.group_offsets_secs * 1_000,
      expiredTokensMs: retention.expired_tokens_secs * 1_000,
    },
    log: { level: log.level, format: log.format },
  };
}

function toCertificates(tls: ValidSettings["tls"], port: PortName): PortCertificates | undefined {
  const { cert, key, ca } = filesOf(tls, port);
  return cert === "" ? undefined : { cert, key, ca: ca || undefined };
}

function deepFreeze<T extends object>(value: T): T {
  for (const inner of Object.values(value)) {
    if (typeof inner === "object" && inner !== null) deepFreeze(inner);
  }
  return Object.freeze(value);
}
