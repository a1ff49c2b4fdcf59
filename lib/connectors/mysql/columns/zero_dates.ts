/** The option `zeroDates`: a date whose year, month or day is 0 can be read as null. */
import * as z from "zod";
import type { NamedColumn } from "./result_columns.ts";

export const ZERO_DATES_OPTION = z.union([z.enum(["keep", "null"]), z.null()], {
  error: "must be keep or null",
}).default("keep").meta({
  description:
    "With `null`, a date such as `0000-00-00` or `2021-00-00` is null, except in the key",
});

export const WHOLE_ZERO_DATES_OPTION = ZERO_DATES_OPTION.meta({
  description:
    "For a job: with `null`, a date such as `0000-00-00` or `2021-00-00` is null, except in the key",
});

/** Implements the trait `whyJobOnly`. */
export function whyNoZeroDates(
  { zeroDates = "keep" }: { zeroDates?: unknown },
): string | undefined {
  if (zeroDates === "keep") return undefined;
  return "only a job can read with `zeroDates`; to follow a table, use mysql_changes, or a " +
    "`query` that replaces these dates";
}

export type ZeroDates = { readonly zeroDates?: "keep" | "null" | null };

/** For the text of a value. MySQL and JavaScript read it alike. */
export const ZERO_DATE = /^(0000|....-00|....-..-00)/;

/** The columns as the source reads them. */
export function withZeroDates<C extends NamedColumn>(
  columns: readonly C[],
  key: readonly string[],
  { zeroDates = "keep" }: ZeroDates,
): readonly C[] {
  if (zeroDates === "keep") return columns;
  return columns.map((it) =>
    /^(date|datetime|timestamp)$/.test(it.family) && !key.includes(it.name)
      ? { ...it, isZeroNull: true, isNotNull: false }
      : it
  );
}
