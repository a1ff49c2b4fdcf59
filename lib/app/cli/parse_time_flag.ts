import { type Millis, parseDuration } from "../../base/mod.ts";
import { UsageError } from "./errors.ts";
import type { FlagName } from "./flags.ts";

/** Parses a time such as `30d`, as manifests have it. Throws UsageError. */
export function parseTimeFlag(flag: FlagName, value: string): Millis {
  const ms = parseDuration(value);
  if (!Number.isNaN(ms)) return Math.round(ms);
  throw new UsageError(
    `--${flag}: must be a time such as 30s, 90m, 12h or 30d, got ${JSON.stringify(value)}`,
  );
}
