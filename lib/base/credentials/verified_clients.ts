import { createHash, type X509Certificate } from "node:crypto";
import { TLS_LIMITS } from "../mod.ts";

type Authorities = readonly X509Certificate[];

/**
 * The certificates that have passed a full handshake. Deno resumes every session of the process without
 * a check and has no option against that, so only these certificates count in a resumed session.
 */
export class VerifiedClients {
  /** The CA files under which each certificate has passed, by its hash; least recently used first. */
  readonly #clients = new Map<string, Set<Authorities>>();

  add(certificate: Uint8Array, authorities: Authorities): void {
    const key = hashOf(certificate);
    this.#touch(key, (this.#clients.get(key) ?? new Set<Authorities>()).add(authorities));
    for (const oldest of this.#clients.keys()) {
      if (this.#clients.size <= TLS_LIMITS.verifiedClients) break;
      this.#clients.delete(oldest);
    }
  }

  /** Those of `current` that were already trusted when the certificate passed. */
  authoritiesOf(certificate: Uint8Array, current: Authorities): Authorities {
    const key = hashOf(certificate);
    const files = this.#clients.get(key);
    if (files === undefined) return [];
    this.#touch(key, files);
    if (files.has(current)) return current;
    const earlier = new Set([...files].flat().map(({ fingerprint256 }) => fingerprint256));
    return current.filter(({ fingerprint256 }) => earlier.has(fingerprint256));
  }

  #touch(key: string, files: Set<Authorities>): void {
    this.#clients.delete(key);
    this.#clients.set(key, files);
  }
}

function hashOf(certificate: Uint8Array): string {
  return createHash("sha256").update(certificate).digest("base64");
}
