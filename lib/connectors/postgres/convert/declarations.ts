/** The option `convert`, and the columns that its keys select. */
import * as z from "zod";
import { isNamedBy, type SourceColumn } from "../../../databases/sql/conversions.ts";
import { parseTimePattern, PATTERN_RULE } from "./time_pattern.ts";

const NAMES = [
  "seconds",
  "milliseconds",
  "microseconds",
  "epoch_seconds",
  "epoch_milliseconds",
  "epoch_microseconds",
  "uuid",
  "uuid_swapped",
  "utf8",
  "hex",
  "bytes",
  "boolean",
  "json",
  "json_string",
  "strip_nul",
  "none",
] as const;

export type ConversionName = typeof NAMES[number];

const CONVERSION = z.union([
  z.enum(NAMES),
  z.string().regex(/%/, { abort: true }).refine((it) => parseTimePattern(it) !== undefined, {
    error: `is not a pattern of a time; ${PATTERN_RULE}`,
  }),
], { error: `must be one of ${NAMES.join(", ")}, or a pattern such as "%Y%m%d%H%M%S"` });

export const CONVERT_OPTION: z.ZodDefault<z.ZodType<Record<string, string>>> = z.record(
  z.string().min(1),
  CONVERSION,
  { error: "must be a map, such as { jobs.duration: microseconds }" },
).default({}).meta({
  description:
    "[Conversions](../types.md#conversions) by `table.column`, which can have `*`, or by a type of the source",
});

export type Declaration = {
  readonly key: string;
  /** A `ConversionName`, or the pattern of a time. */
  readonly name: string;
  /** A pattern or a type also selects columns that the conversion does not fit, and skips those. */
  readonly isExact: boolean;
  readonly selects: (column: SourceColumn) => boolean;
};

/** Returns the declarations in the order of their precedence: names, patterns, types. */
export function parseDeclarations(option: Readonly<Record<string, string>>): Declaration[] {
  const rankOf = (key: string): number => !key.includes(".") ? 2 : key.includes("*") ? 1 : 0;
  return Object.entries(option).toSorted(([a], [b]) => rankOf(a) - rankOf(b))
    .map(([key, name]) => ({ key, name, isExact: rankOf(key) === 0, selects: selectorOf(key) }));
}

function selectorOf(key: string): Declaration["selects"] {
  if (!key.includes(".")) {
    const type = key.toLowerCase();
    return ({ field }) =>
      field?.native?.name.toLowerCase() === type || field?.native?.aliases?.includes(type) === true;
  }
  return (column) => isNamedBy(key, column);
}
