import { matchesPattern } from "./name_pattern.ts";
import type { Role } from "./role.ts";
import type { Token } from "./token.ts";

/** A client that may use the cluster. */
export type Identity = {
  /** Name of the token or certificate; "" for a client that needs neither. */
  readonly name: string;
  readonly role: Role;
  /** Patterns that limit it to some names; empty if it is not limited. */
  readonly only: readonly string[];
  /** What identifies it: a token of the cluster, or the admin token; nothing without authentication. */
  readonly token?: Token;
  readonly adminTokenHash?: string;
  /** Set if a node without tokens obeys only its own user. The first call can be slow, so call it last. */
  readonly isOwner?: (() => boolean) | undefined;
};

/** A client of a node without tokens, unless `isOwner` is added. */
export const FULL_ACCESS: Identity = { name: "", role: "admin", only: [] };

/** A client that has shown nothing of itself. */
export const ANONYMOUS: Identity = { name: "", role: "viewer", only: [] };

export function matchesNames({ only }: Pick<Identity, "only">, names: Iterable<string>): boolean {
  if (only.length === 0) return true;
  for (const name of names) {
    if (!only.some((pattern) => matchesPattern(pattern, name))) return false;
  }
  return true;
}
