import { type NodeId, nodeId, parseDuration } from "../mod.ts";
import type { AlertFormatName } from "./alerts.ts";
import { type Address, publicHostOf } from "./address.ts";
import type { Network } from "./network.ts";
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

export type DnsConfig = {
  readonly listenAddr: Address;
  /** Host of the name server for clients on other hosts; undefined if they can't connect. */
  readonly publicHost: string | undefined;
  /** If empty, every client that reaches the address is allowed. */
  readonly allowedNetworks: readonly Network[];
  /** Whether everyone on the network gets answers, as `--insecure` allows. */
  readonly isOpen: boolean;
  readonly ttlSecs: number;
  readonly allowsStale: boolean;
};

/** Validated configuration of a node, deeply frozen. schema.ts describes the settings. */
export type Config = {
  readonly node: {
    /** Undefined for a worker, which gets its id from the cluster. */
    readonly id: NodeId | undefined;
    readonly listenAddr: Address;
    readonly raftAddr: Address;
    readonly raftAdvertiseAddr: Address | undefined;
    /** Without this node's own address. */
    readonly peers: readonly Address[];
    readonly dataDir: string;
    /** "" for none. */
    readonly pipelinesDir: string;
  };
  readonly cluster: {
    readonly electionTimeoutMs: number;
    readonly heartbeatIntervalMs: number;
    readonly snapshotInterval: number;
    readonly secret: string | undefined;
    readonly certificateName: string | undefined;
  };
  readonly buffer: {
    readonly maxTotalRecords: number;
    readonly maxPerStage: number;
    readonly backpressureThreshold: number;
  };
  readonly records: {
    readonly ownerTimeoutSecs: number;
    readonly balance: boolean;
    readonly preferWorkers: boolean;
    readonly copies: number;
    readonly maxDeadLetterBytes: number;
    readonly maxDeadLettersInARow: number;
  };
  readonly grpc: {
    readonly maxMessageSize: number;
    readonly keepaliveIntervalSecs: number;
    readonly maxConnections: number;
    readonly maxStreamsPerConnection: number;
    readonly maxWatches: number;
    readonly maxUnreadBytes: number;
  };
  readonly http: {
    /** Undefined if disabled. */
    readonly listenAddr: Address | undefined;
    /** Whether `listenAddr` is the default. Then the node may start without it. */
    readonly isDefaultAddr: boolean;
    /** Host in URLs for clients on other hosts; undefined if they can't connect. */
    readonly publicHost: string | undefined;
    /** Further names of the node in URLs. */
    readonly hostnames: readonly string[];
  };
  /** Undefined if disabled. */
  readonly dns: DnsConfig | undefined;
  /** Undefined for ports without TLS. */
  readonly tls: { readonly [Port in PortName]: PortCertificates | undefined };
  readonly security: {
    readonly adminTokenFile: string | undefined;
    /** It can contain `cluster.secret`, and need not exist. */
    readonly settingsFile: string;
    /** Addresses at which everyone on the network has full access, as `--insecure` allows. */
    readonly openAddresses: readonly string[];
    /** Whether a port without credentials also obeys other users of the machine. */
    readonly isInsecure: boolean;
  };
  readonly sidecars: {
    readonly heartbeatIntervalSecs: number;
  };
  /** Folders of files that built-in steps may use, besides the working directory. */
  readonly steps: { readonly paths: readonly string[]; readonly listen: readonly string[] };
  readonly limits: {
    readonly maxStateBytes: number;
    readonly memoryThreshold: number;
  };
  /** 0 keeps the state. */
  readonly retention: {
    readonly filesMs: number;
    readonly groupOffsetsMs: number;
    readonly expiredTokensMs: number;
  };
  readonly alerts: {
    readonly url: string | undefined;
    /** Undefined if the URL selects it. */
    readonly format: AlertFormatName | undefined;
    readonly routingKey: string;
    readonly afterMs: number;
    readonly heartbeatUrl: string | undefined;
  };
  readonly log: { readonly level: LogLevel; readonly format: LogFormat };
};

export function toConfig(settings: ValidSettings, settingsFile: string): Config {
  const {
    node,
    cluster,
    buffer,
    records,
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
  } = settings;
  const ownAddr = node.raft_advertise_addr ?? node.raft_addr;
  return deepFreeze({
    node: {
      id: node.worker ? undefined : nodeId(node.id),
      listenAddr: node.listen_addr,
      raftAddr: node.raft_addr,
      raftAdvertiseAddr: node.raft_advertise_addr,
      peers: node.peers.filter((peer) => peer.hostPort !== ownAddr.hostPort),
      dataDir: node.data_dir,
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
    grpc: {
      maxMessageSize: grpc.max_message_size,
      keepaliveIntervalSecs: grpc.keepalive_interval_secs,
      maxConnections: grpc.max_connections,
      maxStreamsPerConnection: grpc.max_streams_per_connection,
      maxWatches: grpc.max_watches,
      maxUnreadBytes: grpc.max_unread_bytes,
    },
    http: {
      listenAddr: http.listen_addr,
      isDefaultAddr: http.listen_addr?.hostPort === DEFAULT_HTTP_ADDR,
      publicHost: http.listen_addr && publicHostOf(http.listen_addr, ownAddr),
      hostnames: http.hostnames,
    },
    dns: dns.listen_addr && {
      listenAddr: dns.listen_addr,
      publicHost: publicHostOf(dns.listen_addr, ownAddr),
      allowedNetworks: dns.allowed_networks,
      isOpen: isDnsOpen(dns),
      ttlSecs: dns.ttl_secs,
      allowsStale: dns.allow_stale,
    },
    tls: {
      grpc: toCertificates(tls, "grpc"),
      raft: toCertificates(tls, "raft"),
      http: toCertificates(tls, "http"),
    },
    security: {
      adminTokenFile: security.admin_token_file || undefined,
      settingsFile,
      isInsecure: security.insecure,
      openAddresses: findOpenAddresses(settings).map(({ address }) => address.hostPort),
    },
    sidecars: { heartbeatIntervalSecs: sidecars.heartbeat_interval_secs },
    steps: { paths: steps.paths, listen: steps.listen.map(({ hostPort }) => hostPort) },
    limits: {
      maxStateBytes: limits.max_state_bytes,
      memoryThreshold: limits.memory_threshold,
    },
    alerts: {
      url: alerts.url || undefined,
      format: alerts.format === "auto" ? undefined : alerts.format,
      routingKey: alerts.routing_key,
      afterMs: parseDuration(alerts.after),
      heartbeatUrl: alerts.heartbeat_url || undefined,
    },
    retention: {
      filesMs: retention.files_secs * 1_000,
      groupOffsetsMs: retention.group_offsets_secs * 1_000,
      expiredTokensMs: retention.expired_tokens_secs * 1_000,
    },
    log: { level: log.level, format: log.format },
  });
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
