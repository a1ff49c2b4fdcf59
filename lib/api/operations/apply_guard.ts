/** Keeps an edit from undoing a change that its author has not seen. */
import { createHash } from "node:crypto";
import { ConveyorError } from "../../base/mod.ts";

/**
 * Returns the version with a digest of the config, such as `3-9f86d081`; "0" without a config. The
 * version alone is ambiguous: after a deletion, it counts from 1 again.
 */
export function tagOf(version: string | number, config: object | null | undefined): string {
  if (!config) return "0";
  const digest = createHash("sha256").update(JSON.stringify(config)).digest("hex");
  return `${version}-${digest.slice(0, 8)}`;
}

/** Throws `aborted` unless `expected` is undefined, the tag, or its version. */
export function requireVersion(expected: string | undefined, tag: string): void {
  if (expected === undefined || expected === tag) return;
  const seen = parseInt(expected);
  const stored = parseInt(tag);
  if (expected === String(stored)) return;
  throw new ConveyorError("aborted", `${describeDifference(seen, stored)}; nothing was changed`);
}

function describeDifference(seen: number, stored: number): string {
  if (seen === 0) return `it was expected to be new, but exists with version ${stored}`;
  if (stored === 0) return `version ${seen} was expected, but it was deleted`;
  return stored > seen
    ? `version ${seen} was expected, but it has version ${stored} now`
    : `version ${seen} was expected, but it was deleted and created again`;
}
