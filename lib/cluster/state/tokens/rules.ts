import type { Token } from "../../../base/auth/mod.ts";
import { type Millis, TOKEN_LIMITS } from "../../../base/mod.ts";
import { type ApplyContext, type Outcome, refuse } from "../command.ts";
import type { CreateToken, RevokeToken } from "./commands.ts";
import type { TokenTable } from "./token_table.ts";

export function isExpired({ expiresAt = Infinity }: Token, time: Millis): boolean {
  return time >= expiresAt;
}

/** Makes room in a full table. Removes only the token that has expired first, since the clock may be wrong. */
export function evictExpiredToken(tokens: TokenTable, time: Millis): void {
  if (tokens.size < TOKEN_LIMITS.tokens) return;
  let oldest: Token | undefined;
  for (const token of tokens.toArray()) {
    if ((token.expiresAt ?? Infinity) < (oldest?.expiresAt ?? Infinity)) oldest = token;
  }
  if (oldest !== undefined && isExpired(oldest, time)) tokens.remove(oldest.name);
}

export function createToken(
  tokens: TokenTable,
  { name, role, only, hash, expiresAfter }: CreateToken,
  { time }: ApplyContext,
): Outcome<CreateToken> {
  const existing = tokens.get(name);
  if (existing !== undefined && !isExpired(existing, time)) {
    return refuse("already_exists", `token ${JSON.stringify(name)} exists; revoke it first`);
  }
  if (existing === undefined && tokens.size >= TOKEN_LIMITS.tokens) {
    return refuse("resource_exhausted", `limit of ${TOKEN_LIMITS.tokens} tokens reached`);
  }
  const expiresAt = expiresAfter === 0 ? undefined : time + expiresAfter;
  tokens.put({ name, role, only, hash, createdAt: time, expiresAt });
  return { ok: true, result: { changed: true } };
}

export function revokeToken(tokens: TokenTable, { name }: RevokeToken): Outcome<RevokeToken> {
  if (tokens.get(name) === undefined) {
    return refuse("not_found", `no token has the name ${JSON.stringify(name)}`);
  }
  tokens.remove(name);
  return { ok: true, result: { changed: true } };
}
