/** What to say about a pair of types that is not safe. */
import type { Field } from "../../../model/record/mod.ts";
import type { Shortcut } from "../../../steps/capabilities/mirror_ports.ts";
import { type Family, familyOf } from "./kinds.ts";
import type { Group } from "./safe_pairs.ts";

export type Doubt = {
  readonly reason: string;
  /** The conversions that settle it; without one, `remedy` does. */
  readonly choices?: string;
  readonly remedy?: string;
  readonly shortcut?: (typeName: string) => Shortcut | undefined;
  /**
   * Whether a value is certainly refused or misread. With this test the values decide, so a column of nulls or of
   * ISO times still arrives. Without it, the column is refused.
   */
  readonly isWrong?: (json: string) => boolean;
};

type KnownDoubt = Doubt & { readonly from: Family; readonly into: readonly Group[] };

const ALWAYS = (): boolean => true;
const PATTERN = "%Y%m%d%H%M%S";
const A_PATTERN = `a pattern such as "${PATTERN}"`;
const A_DAY_PATTERN = 'a pattern such as "%Y%m%d"';
/** PostgreSQL takes all but four digits for the year. */
const TOO_MANY_DIGITS = /^"?\d{9,}"?$/;

const AS_TEXT = {
  reason: "bytes can be text or not",
  shortcut: (): Shortcut => ({ entry: '"*.*": utf8', condition: "their bytes are text" }),
};
const AS_DAY = { reason: "a date has many notations", choices: A_DAY_PATTERN };
const AS_TIME = {
  reason: "a time has many notations",
  choices: A_PATTERN,
  shortcut: (type: string): Shortcut | undefined =>
    type.endsWith("(14)")
      ? { entry: `"${type}": "${PATTERN}"`, condition: "their times are like 20260102100821" }
      : undefined,
};
const OR_ISO = ", or none for ISO 8601";

const KNOWN: readonly KnownDoubt[] = [
  {
    from: "number",
    into: ["interval"],
    reason: "a number has no unit",
    choices: "seconds, milliseconds or microseconds",
  },
  {
    from: "number",
    into: ["timestamp"],
    reason: "a number has no unit",
    choices: `epoch_seconds, epoch_milliseconds, epoch_microseconds or ${A_PATTERN}`,
  },
  {
    from: "number",
    into: ["time"],
    reason: "a number has no unit",
    remedy:
      "make the column an `interval` with a conversion, or declare none if 123456 is 12:34:56",
  },
  {
    from: "number",
    into: ["bit", "varbit"],
    reason: "its decimal digits would be read as bits",
    remedy: "give the column an integer type",
  },
  { from: "number", into: ["date"], ...AS_DAY, isWrong: (json) => !/^(\d{6}|\d{8})$/.test(json) },
  {
    from: "bytes",
    into: ["text"],
    ...AS_TEXT,
    choices: "utf8 or hex; the key *.* selects all such columns",
  },
  { from: "bytes", into: ["enum"], ...AS_TEXT, choices: "utf8", isWrong: ALWAYS },
  {
    from: "bytes",
    into: ["uuid"],
    reason: "a UUID has two orders of bytes",
    choices: "uuid or uuid_swapped",
    shortcut: (type) => ({ entry: `"${type}": uuid`, condition: "their bytes are not swapped" }),
  },
  {
    from: "bytes",
    into: ["json"],
    reason: "bytes are no JSON",
    remedy: "give the source's column a type for JSON or text before the move",
  },
  { from: "bytes", into: ["date"], ...AS_DAY, isWrong: ALWAYS },
  { from: "bytes", into: ["timestamp"], ...AS_TIME, isWrong: ALWAYS },
  {
    from: "string",
    into: ["date"],
    ...AS_DAY,
    choices: A_DAY_PATTERN + OR_ISO,
    isWrong: (json) => TOO_MANY_DIGITS.test(json),
  },
  {
    from: "string",
    into: ["timestamp"],
    ...AS_TIME,
    choices: A_PATTERN + OR_ISO,
    isWrong: (json) => TOO_MANY_DIGITS.test(json),
  },
  {
    from: "string",
    into: ["tsvector"],
    reason: "its words would not be normalized",
    remedy: "exclude the table and rebuild its search index, or make the column a generated one",
  },
];

const UNKNOWN: Doubt = {
  reason: "no conversion joins these types",
  remedy: "give both columns the same type, or declare none if PostgreSQL reads the values rightly",
  isWrong: ALWAYS,
};

export function doubtOf({ type }: Field, group: Group): Doubt {
  return KNOWN.find((it) => it.from === familyOf(type) && it.into.includes(group)) ?? UNKNOWN;
}
