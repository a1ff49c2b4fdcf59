/** Times since 1970, in any decimal unit. */
import type { TimeParts } from "./directives.ts";

/** `count` has digits, and can have a minus and a decimal mark. Its unit is 10^-`unitDigits` seconds. */
export function epochParts(count: string, unitDigits: number): TimeParts {
  const isNegative = count.startsWith("-");
  const [whole = "", rest = ""] = count.slice(isNegative ? 1 : 0).split(/[.,]/);
  const digits = whole.padStart(unitDigits + 1, "0");
  const point = digits.length - unitDigits;
  const epochMs = Number(digits.slice(0, point)) * 1_000;
  const fraction = digits.slice(point) + rest;
  if (!isNegative) return { epochMs, fraction };
  if (!/[1-9]/.test(fraction)) return { epochMs: -epochMs, fraction };
  // The fraction of a time counts forward: -1.25 is 0.75 after -2.
  const forward = 10n ** BigInt(fraction.length) - BigInt(fraction);
  return { epochMs: -epochMs - 1_000, fraction: String(forward).padStart(fraction.length, "0") };
}
