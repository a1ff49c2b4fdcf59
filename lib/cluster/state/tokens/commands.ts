/** Commands that change tokens. */
import type { Token } from "../../../base/auth/mod.ts";
import type { Millis } from "../../../base/mod.ts";

/**
 * Adds a token, or replaces an expired one.
 * Errors: `already_exists`, `resource_exhausted` (limit of tokens reached).
 */
export type CreateToken = Pick<Token, "name" | "role" | "only" | "hash"> & {
  readonly type: "create_token";
  /** 0 if it does not expire. */
  readonly expiresAfter: Millis;
};

/** Removes a token. Errors: `not_found`. */
export type RevokeToken = { readonly type: "revoke_token"; readonly name: string };

export type TokenCommand = CreateToken | RevokeToken;
