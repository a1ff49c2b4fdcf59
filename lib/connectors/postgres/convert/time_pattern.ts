/**
 * The patterns of `convert`, such as `%Y%m%d%H%M%S`. `verify` prints a time back with `to_char`, so they have only
 * the directives of strftime that give each time one text.
 */
import { daysOf } from "../../../model/values/mod.ts";

type Directive = {
  readonly digits: number;
  /** In a template of `to_char`. */
  readonly template: string;
  /** For `date_trunc`, if no finer directive follows. */
  readonly unit: string;
};

export type TimePattern = {
  /** For `to_char` and `to_timestamp`. It has no single quote. */
  readonly template: string;
  /** The finest unit that it has. */
  readonly unit: string;
  /** Returns ISO 8601 without a zone; undefined if the text is no time in the pattern. */
  readonly read: (text: string) => string | undefined;
};

/** From the coarsest to the finest. */
const DIRECTIVES: ReadonlyMap<string, Directive> = new Map([
  ["%Y", { digits: 4, template: "YYYY", unit: "year" }],
  ["%m", { digits: 2, template: "MM", unit: "month" }],
  ["%d", { digits: 2, template: "DD", unit: "day" }],
  ["%H", { digits: 2, template: "HH24", unit: "hour" }],
  ["%M", { digits: 2, template: "MI", unit: "minute" }],
  ["%S", { digits: 2, template: "SS", unit: "second" }],
  ["%L", { digits: 3, template: "MS", unit: "milliseconds" }],
  ["%f", { digits: 6, template: "US", unit: "microseconds" }],
]);
const COMPLETE = /^%Y%m%d(%H(%M(%S(%L|%f)?)?)?)?$/;
const TOKEN = /%.?|[^%]+/gs;
const LITERAL = /^[^%"'\\\d\p{C}]+$/u;

export const PATTERN_RULE =
  "a pattern has %Y, %m and %d, and can go on with %H, %M, %S, and %L or %f";

/** Returns undefined if the pattern breaks `PATTERN_RULE`. */
export function parseTimePattern(pattern: string): TimePattern | undefined {
  const expanded = pattern.replaceAll("%F", "%Y-%m-%d").replaceAll("%T", "%H:%M:%S");
  const tokens = expanded.match(TOKEN) ?? [];
  if (!tokens.every((it) => DIRECTIVES.has(it) || LITERAL.test(it))) return undefined;
  const used = [...DIRECTIVES.keys()].flatMap((name) => tokens.filter((it) => it === name));
  if (!COMPLETE.test(used.join(""))) return undefined;
  const sources = tokens.map((it) => {
    const directive = DIRECTIVES.get(it);
    return directive ? `(?<${it[1]}>\\d{${directive.digits}})` : RegExp.escape(it);
  });
  const regex = new RegExp(`^${sources.join("")}$`);
  return {
    template: tokens.map((it) => DIRECTIVES.get(it)?.template ?? `"${it}"`).join(""),
    unit: DIRECTIVES.get(used.at(-1) ?? "")?.unit ?? "day",
    read(text) {
      const parts = regex.exec(text)?.groups;
      return parts && toIso(parts);
    },
  };
}

function toIso(parts: Readonly<Record<string, string>>): string | undefined {
  const { Y, m, d, H, M = "00", S = "00", L, f = L } = parts;
  const isDay = Number(Y) > 0 && daysOf(Number(Y), Number(m), Number(d)) !== undefined;
  if (!isDay) return undefined;
  const date = `${Y}-${m}-${d}`;
  if (H === undefined) return date;
  if (Number(H) > 23 || Number(M) > 59 || Number(S) > 59) return undefined;
  return `${date}T${H}:${M}:${S}${f === undefined ? "" : `.${f}`}`;
}
