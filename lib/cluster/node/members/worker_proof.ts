import { createHash, createHmac, timingSafeEqual } from "node:crypto";
import type { Introduction } from "../../transport/mod.ts";

type Caller = Pick<Introduction, "address" | "incarnation">;

/** Shows that a worker has the admin token, without sending it. Empty without a token. */
export function proveAdminToken(
  tokenHash: string | undefined,
  { address, incarnation }: Caller,
): string {
  if (tokenHash === undefined) return "";
  return createHmac("sha256", tokenHash).update(`worker ${incarnation} ${address}`).digest("hex");
}

export function isProven(tokenHash: string | undefined, caller: Caller, proof: string): boolean {
  const digest = (text: string): Uint8Array => createHash("sha256").update(text).digest();
  return tokenHash === undefined ||
    timingSafeEqual(digest(proof), digest(proveAdminToken(tokenHash, caller)));
}
