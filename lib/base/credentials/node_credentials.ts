import { type Clock, createProblem, type Millis, type Problem } from "../mod.ts";
import { openAdminToken } from "./admin_token.ts";
import {
  type CertificateFiles,
  type Certificates,
  expiryWarning,
  openCertificates,
} from "./certificates.ts";
import type { Reloaded, ReloadOptions } from "./reloaded.ts";
import { findOwnChainProblem, hasUsage } from "./verify_chain.ts";

export type NodeCredentialFiles = {
  /** By port; undefined for a port without TLS. */
  readonly tls: { readonly [Port in "grpc" | "raft" | "http"]: CertificateFiles | undefined };
  /** Undefined if authentication is off. */
  readonly adminToken: string | undefined;
  /** A node that stays alone needs no certificate of its own CA. */
  readonly hasPeers: boolean;
};

/** All credentials of a node. */
export type NodeCredentials = {
  readonly tls: {
    readonly [Port in keyof NodeCredentialFiles["tls"]]: Reloaded<Certificates> | undefined;
  };
  readonly adminTokenHash: Reloaded<string> | undefined;
  /** Certificates that clients or other nodes refuse, and those that expire. */
  problems(): Problem[];
  /** The earliest expiry in the chain of each port with TLS. */
  expiries(): (readonly [port: string, expiresAt: Millis])[];
  stop(): void;
};

/** Throws ConveyorError if a file is invalid. */
export function openNodeCredentials(
  { tls, adminToken, hasPeers }: NodeCredentialFiles,
  options: ReloadOptions & { readonly clock: Clock },
): NodeCredentials {
  const opened = new Map<string, Reloaded<Certificates>>();
  const open = (files: CertificateFiles | undefined) => {
    if (files === undefined) return undefined;
    const key = JSON.stringify(files);
    return opened.getOrInsertComputed(key, () => openCertificates(files, options));
  };
  const certificates = { grpc: open(tls.grpc), raft: open(tls.raft), http: open(tls.http) };
  const adminTokenHash = adminToken === undefined ? undefined : openAdminToken(adminToken, options);
  const ports = Object.entries(certificates).flatMap(([port, one]) => one ? [{ port, one }] : []);
  const findProblems = () => [
    ...new Set(ports.flatMap(({ port, one }) => problemsOf(one.current, port, hasPeers))),
  ];
  let problems = findProblems();
  const listProblems = (): Problem[] => {
    const now = options.clock.wall();
    const expiring = ports.flatMap(({ one }) => expiryWarning(one.current, now) ?? []);
    return [
      ...problems.map((text) => createProblem("certificate_invalid", { text })),
      ...Array.from(new Set(expiring), (text) => createProblem("certificate_expiring", { text })),
    ];
  };
  for (const one of opened.values()) {
    one.onChange(() => {
      problems = findProblems();
      for (const { text } of listProblems()) options.logger.warn(text);
    });
  }
  return {
    tls: certificates,
    adminTokenHash,
    problems: listProblems,
    expiries: () => ports.map(({ port, one }) => [port, one.current.expiresAt]),
    stop() {
      for (const one of opened.values()) one.stop();
      adminTokenHash?.stop();
    },
  };
}

function problemsOf(
  { own, authorities, files }: Certificates,
  port: string,
  hasPeers: boolean,
): string[] {
  const isBetweenNodes = port === "raft";
  // Nodes use no TLS without a CA.
  if (isBetweenNodes && files.ca === undefined) return [];
  const name = `certificate ${files.cert}`;
  const sides = isBetweenNodes ? ["server", "client"] as const : ["server"] as const;
  try {
    const problems = sides.filter((side) => !hasUsage(own[0], side)).map((side) =>
      `${name} lacks the extended key usage ${side}Auth, so ${
        side === "server" ? "clients and " : ""
      }` +
      "other nodes refuse it; issue it with serverAuth and clientAuth"
    );
    const reason = isBetweenNodes && hasPeers ? findOwnChainProblem(own, authorities) : undefined;
    if (reason === undefined) return problems;
    const remedy =
      "it needs a valid chain to that CA, with the intermediate certificates in its file";
    return [...problems, `nodes with the CA ${files.ca} refuse ${name}: ${reason}; ${remedy}`];
  } catch (error) {
    return [
      `${name} is invalid: ${(error as Error).message}; issue it with a subject alternative name`,
    ];
  }
}
