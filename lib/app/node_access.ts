/** Composes what protects the ports of a node, from its configuration. */
import { hash } from "node:crypto";
import { hostname } from "node:os";
import { join } from "../base/paths/mod.ts";
import { AuditLog } from "../base/audit/mod.ts";
import { Authenticator } from "../base/auth/mod.ts";
import { createProblem, FatalError, messageOf, type Problem } from "../base/mod.ts";
import { randomHex, systemClock, systemTimers } from "../base/system.ts";
import type { Config } from "../base/config/mod.ts";
import {
  type Certificates,
  HandshakeThrottle,
  type NodeCredentials,
  openNodeCredentials,
  type Reloaded,
  type TlsServerOptions,
} from "../base/credentials/mod.ts";
import type { GrpcAccess } from "../api/grpc/mod.ts";
import { BrowserSessions, type HttpAccess } from "../api/http/mod.ts";
import type { ControlPlane } from "../cluster/node/mod.ts";
import { type Logger, rateLimited } from "../base/telemetry/mod.ts";
import { plainSockets, secretSockets, type Sockets, tlsSockets } from "../cluster/transport/mod.ts";
import { makePrivateFolder, restrictIfPublic } from "../base/private_files/mod.ts";
import { FILE_NAMES } from "../cluster/storage/mod.ts";
import type { OwnerCheck } from "./owner_check.ts";

/** Anyone who can reach a port can cause failed handshakes. */
const HANDSHAKE_LOG_INTERVAL_MS = 10_000;

const SECRET_BYTES = 32;

const system = { clock: systemClock, timers: systemTimers };

export type NodeAccess = {
  readonly problems: () => readonly Problem[];
  readonly grpc: GrpcAccess;
  readonly http: HttpAccess;
  readonly httpTls: TlsServerOptions | undefined;
  /** For connections between the nodes. */
  readonly sockets: Sockets;
  /** Undefined if authentication is off. */
  readonly adminTokenHash: () => string | undefined;
  /** For connections to services. */
  readonly serviceCertificates: NodeCredentials["tls"]["grpc"];
  readonly certificateExpiries: NodeCredentials["expiries"];
  readonly audit: Pick<AuditLog, "droppedCount" | "flush">;
  stop(): Promise<void>;
};

/**
 * Opens the credentials and the audit log. `plane` returns undefined until the node has started.
 * Throws ConveyorError if a file is invalid.
 */
export function openNodeAccess(
  { node, cluster, dns, tls, security }: Config,
  owner: OwnerCheck,
  plane: () => ControlPlane | undefined,
  logger: Logger,
): NodeAccess {
  const files = { tls, adminToken: security.adminTokenFile, hasPeers: node.peers.length > 0 };
  const credentials = openNodeCredentials(files, { ...system, logger });
  if (security.adminTokenFile !== undefined) restrictIfPublic(security.adminTokenFile);
  const audit = openAuditLog(node.dataDir, logger);
  const authenticator = new Authenticator({
    // The latest time of the cluster also counts, for nodes whose clock is behind.
    now: () => Math.max(systemClock.wall(), plane()?.localState.time ?? 0),
    tokens: () => plane()?.localState.tokens,
    adminTokenHash: () => credentials.adminTokenHash?.current,
    isOwner: owner.isOwner,
  });
  const createSecret = () => randomHex(SECRET_BYTES);
  const handshakeLogger = rateLimited(logger, {
    clock: systemClock,
    intervalMs: HANDSHAKE_LOG_INTERVAL_MS,
  });
  const throttle = new HandshakeThrottle(system);
  const tlsServer = (
    port: string,
    certificates: Reloaded<Certificates> | undefined,
    options: Pick<TlsServerOptions, "protocols" | "requiresCertificate">,
  ): TlsServerOptions | undefined =>
    certificates && {
      ...options,
      certificates,
      throttle,
      timers: systemTimers,
      onFailure: (reason, address) =>
        handshakeLogger.info(`${port}: TLS handshake failed`, { from: address, reason }),
    };
  const plainOrTls = tls.raft?.ca !== undefined && credentials.tls.raft !== undefined
    ? tlsSockets(credentials.tls.raft, systemTimers, throttle, cluster.certificateName)
    : plainSockets;
  const openness = security.openAddresses.map((address) =>
    `everyone who can reach ${address} has full access (--insecure)`
  );
  if (dns?.isOpen) {
    const { hostPort } = dns.listenAddr;
    openness.push(`everyone who can reach ${hostPort} can look up services; set --dns-allow`);
  }
  if (tls.raft !== undefined && tls.raft.ca === undefined && node.peers.length > 0) {
    openness.push("connections between nodes are not encrypted without a CA; set tls.raft_ca");
  }
  const problems = (): Problem[] => [
    ...openness.map((text) => createProblem("open_access", { text })),
    ...credentials.problems(),
  ];
  for (const { text } of problems()) logger.warn(text);
  return {
    problems,
    grpc: {
      authenticator,
      audit,
      createSecret: () => `conveyor_${createSecret()}`,
      tls: tlsServer("grpc", credentials.tls.grpc, {
        protocols: ["h2"],
        requiresCertificate: true,
      }),
      isInsecure: security.openAddresses.length > 0,
    },
    http: {
      authenticator,
      audit,
      sessions: new BrowserSessions({
        authenticator,
        clock: systemClock,
        createSecret,
        isSecure: tls.http !== undefined,
        nodeKey: hash("sha256", `${hostname()} ${node.dataDir} ${node.id}`).slice(0, 8),
      }),
      requiresCertificate: tls.http?.ca !== undefined,
      refreshTokens: async () => {
        await plane()?.read(() => undefined, { consistency: "linearizable" });
      },
    },
    httpTls: tlsServer("http", credentials.tls.http, {
      protocols: ["http/1.1"],
      requiresCertificate: false,
    }),
    sockets: cluster.secret === undefined
      ? owner.limitPeers(plainOrTls)
      : secretSockets(plainOrTls, cluster.secret, systemTimers),
    adminTokenHash: () => credentials.adminTokenHash?.current,
    serviceCertificates: credentials.tls.grpc,
    certificateExpiries: credentials.expiries,
    audit,
    async stop() {
      credentials.stop();
      await audit.close();
    },
  };
}

/** The first file of a start that is written into the data directory. */
function openAuditLog(dataDir: string, logger: Logger): AuditLog {
  try {
    makePrivateFolder(dataDir);
    return new AuditLog({ ...system, dir: join(dataDir, FILE_NAMES.audit), logger });
  } catch (error) {
    throw new FatalError(`cannot write to data directory ${dataDir}: ${messageOf(error)}`);
  }
}
