/** The names and types of the columns that a source reads from files. */
import * as z from "zod";
import { patternError } from "../../model/expressions/mod.ts";
import { parseType, TYPE_NAMES } from "../../model/values/mod.ts";
import type { TypingOptions } from "../typing/typing.ts";
import type { Finding } from "../../steps/step.ts";
import { switchOrString } from "../../steps/options/schema.ts";

type Shape = {
  readonly [Name in keyof TypingOptions]-?: z.ZodOptional<
    z.ZodType<NonNullable<TypingOptions[Name]>>
  >;
};

const TYPE = z.string().refine((text) => parseType(text) !== undefined, {
  error: `must be one of ${TYPE_NAMES}`,
});
const WORD = z.string({ error: 'must be a string in quotes, such as "NULL" or "-999"' });

export const TYPING: Shape = {
  detectTypes: z.boolean().optional().meta({
    description: "Whether a first pass [detects the types](../formats.md#types-of-csv) of columns",
  }),
  types: z.record(z.string().min(1), TYPE).optional().meta({
    description: "[Types](../formats.md#types-of-columns) by column, such as `zip: string`",
  }),
  nulls: z.array(WORD).max(100).optional().meta({
    description: "Values that mean null, such as `NA`",
  }),
  dateOrder: z.enum(["dmy", "mdy"]).optional().meta({
    description: "Whether the day or the month is first in `03/04/2026`",
  }),
  dateFormat: z.string().min(1).superRefine((pattern, context) => {
    const message = patternError(pattern) ??
      (/%[-_0]?[YyFDs]/.test(pattern) ? undefined : "has no year; add %Y or %y");
    if (message !== undefined) context.addIssue({ code: "custom", message });
  }).optional().meta({
    description:
      "[Pattern](../expressions.md#times) of dates or timestamps in another notation, such as `%d.%m.%y`",
  }),
  decimalMark: z.enum([".", ","]).optional().meta({
    description: "Decimal mark of numbers, which decides what `1,234` is",
  }),
  snakeCase: z.boolean().optional().meta({
    description: "Whether a column such as `Order ID` becomes `order_id`",
  }),
  tables: z.boolean().optional().meta({
    description: "Whether each file or sheet is [a table of its own](../formats.md#several-tables)",
  }),
  flatten: switchOrString("must be true, or the separator between the names, such as __").optional()
    .meta({
      description:
        "Whether [nested objects become columns](../formats.md#nested-json); a string replaces the `_` in their names",
    }),
  fileColumn: z.string().min(1).optional().meta({
    description: "Name of an added column that has the path of the file",
  }),
};

export function checkTyping(written: Readonly<Record<string, unknown>>): Finding[] {
  const findings: Finding[] = [];
  const refuse = (paths: readonly string[], message: string): void => {
    for (const path of paths) {
      if (written[path]) findings.push({ severity: "error", path, message });
    }
  };
  if (written.follow === true) {
    refuse(
      ["detectTypes"],
      "needs all of the input, so it cannot be combined with follow; set types",
    );
    refuse(["tables"], "needs all of the input, so it cannot be combined with follow; remove one");
  }
  if (written.format === "raw") {
    const message = "needs columns, which format: raw does not have; remove one";
    refuse(["detectTypes", "types", "nulls", "snakeCase", "flatten", "fileColumn"], message);
  }
  if (!written.detectTypes && written.types === undefined) {
    refuse(["dateOrder", "dateFormat", "decimalMark"], "needs detectTypes or types");
  }
  return findings;
}
