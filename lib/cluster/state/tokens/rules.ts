import { TOKEN_LIMITS } from "../../../base/mod.ts";
import { type ApplyContext, type Outcome, refuse } from "../command.ts";
import type { CreateToken, RevokeToken } from "./commands.ts";
import type { TokenTable } from "./token_table.ts";

export function createToken(
  tokens: TokenTable,
  { name, role, only, hash, expiresAfter }: CreateToken,
  { time }: ApplyContext,
): Outcome<CreateToken> {
  const existing = tokens.get(name);
  const isExpired = existing?.expiresAt !== undefined && time >= existing.expiresAt;
  if (existing !== undefined && !isExpired) {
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
