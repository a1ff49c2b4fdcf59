import { UsageError } from "./errors.ts";
import type { FlagName } from "./flags.ts";

const UNIT_SECONDS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3_600, d: 86_400 };

/** Parses a time such as `30d`. Throws UsageError. */
export function parseSeconds(flag: FlagName, value: string): number {
  const [, count, unit = ""] = /^(\d{1,9})([smhd])$/.exec(value) ?? [];
  if (count !== undefined) return Number(count) * (UNIT_SECONDS[unit] ?? 0);
  throw new UsageError(
    `--${flag}: must be a time such as 30s, 90m, 12h or 30d, got ${JSON.stringify(value)}`,
  );
}
