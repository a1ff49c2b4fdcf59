import { createHash } from "node:crypto";
import type { Millis } from "../mod.ts";
import type { Role } from "./role.ts";

/** Gives a role to clients that send the token or show the certificate. Immutable. */
export type Token = {
  /** For a certificate, its common name. */
  readonly name: string;
  readonly role: Role;
  /** See `Identity.only`. */
  readonly only: readonly string[];
  /** See `hashToken`; undefined for a certificate. */
  readonly hash: string | undefined;
  readonly createdAt: Millis;
  /** Undefined if it does not expire. */
  readonly expiresAt: Millis | undefined;
};

/** The tokens of the cluster, as one node knows them. */
export interface TokenLookup {
  findByHash(hash: string): Token | undefined;
  findCertificate(commonName: string): Token | undefined;
}

/** Tokens are long random strings, so a plain hash cannot be reversed by guessing. */
export function hashToken(token: string): string {
  return createHash("sha256").update(token).digest("base64");
}
