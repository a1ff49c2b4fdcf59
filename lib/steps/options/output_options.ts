/** How records are written, whatever the transport. */
import * as z from "zod";
import { type DeclaredTypes, parseType, TYPE_NAMES } from "../../model/values/mod.ts";
import type { Finding } from "../step.ts";
import { fields, integer } from "./schema.ts";
import { checkTemplate, type Template, template } from "./template.ts";

type Shape = {
  readonly columns: z.ZodType<string[] | undefined>;
  readonly delimiter: z.ZodType<string | undefined>;
  readonly decimalMark: z.ZodType<"." | "," | undefined>;
  readonly escapeFormulas: z.ZodType<boolean | undefined>;
  readonly quoteEmpty: z.ZodType<boolean>;
  readonly byteOrderMark: z.ZodType<boolean | undefined>;
  readonly types: z.ZodType<DeclaredTypes | undefined>;
  readonly typeSet: z.ZodType<"all" | "spark" | undefined>;
  readonly compression: z.ZodType<"none" | "gzip" | "zstd" | "snappy" | undefined>;
};

const TYPE = z.string().refine((text) => parseType(text) !== undefined, {
  error: `must be one of ${TYPE_NAMES}`,
});

export const OUTPUT_OPTIONS: Shape = {
  columns: fields().optional().meta({
    description: "Fields that become the CSV columns, also paths such as `customer.name`",
  }),
  delimiter: z.string().regex(/^([\t,;|:]|\\t|tab)$/, { error: "must be one of , ; | : and tab" })
    .transform((text) => text.length === 1 ? text : "\t").optional().meta({
      description: "Character between the values of a CSV row; `,`, or `;` with a decimal comma",
    }),
  decimalMark: z.enum([".", ","]).optional().meta({
    description: "Decimal mark of numbers in CSV; a point by default",
  }),
  escapeFormulas: z.boolean().optional().meta({
    description:
      "Whether a [formula](../formats.md#formulas-in-csv) in CSV gets a leading `'`; if unset, it is a dead letter",
  }),
  quoteEmpty: z.boolean().default(true).meta({
    description: 'Whether an empty string is `""` in CSV, and so differs from null',
  }),
  byteOrderMark: z.boolean().optional().meta({
    description: "Whether a new CSV file starts with a byte order mark, so that Excel reads UTF-8",
  }),
  types: z.record(z.string().min(1), TYPE)
    .transform((types) =>
      new Map(Object.entries(types).map(([name, it]) => [name, parseType(it)!]))
    )
    .optional().meta({
      description: "[Types](../formats.md#types-of-columns) of Parquet columns, by field",
    }),
  typeSet: z.enum(["all", "spark"]).optional().meta({
    description: "`spark` writes only [Parquet types that Spark reads](../formats.md#spark)",
  }),
  compression: z.enum(["none", "gzip", "zstd", "snappy"]).optional().meta({
    description: "See [compression](../formats.md#compression)",
  }),
};

/** `option` is the one that chooses `format`, which is not a string if it is a reference. */
export function checkOutput(
  written: Readonly<Record<string, unknown>>,
  format: unknown,
  option = "format",
): Finding[] {
  const { columns, compression } = written;
  const repeated = Array.isArray(columns) && columns.find((it, i) => columns.indexOf(it) < i);
  if (repeated) return [{ severity: "error", path: "columns", message: `has ${repeated} twice` }];
  if (typeof format !== "string") return [];
  const needs = (wanted: string, names: readonly string[]) =>
    format === wanted ? [] : names.filter((name) => name in written)
      .map((path): Finding => ({ severity: "error", path, message: `needs ${option}: ${wanted}` }));
  return [
    ...needs("csv", [
      "columns",
      "delimiter",
      "decimalMark",
      "escapeFormulas",
      "quoteEmpty",
      "byteOrderMark",
    ]),
    ...needs("parquet", ["types", "typeSet", ...compression === "snappy" ? ["compression"] : []]),
  ];
}

export const SHEET: z.ZodType<Template | undefined> = template().optional().meta({
  description: "Name of the sheet in a [workbook](../formats.md#writing-excel); it can have `${…}`",
});

export const DROP_SHEETS: z.ZodType<boolean | undefined> = z.boolean().optional().meta({
  description: "Whether `replace` may drop the sheets of a workbook that the job does not write",
  since: 9,
});

/** Checks the options of a sink that can write workbooks. */
export function checkWorkbook(written: Readonly<Record<string, unknown>>): Finding[] {
  const { format = "jsonl", sheet, compression = "none", replace, requireEmpty } = written;
  const refuse = (
    path: string,
    message: string,
  ): Finding[] => [{ severity: "error", path, message }];
  if (typeof format !== "string") return [];
  if (format !== "xlsx") return sheet === undefined ? [] : refuse("sheet", "needs format: xlsx");
  if (compression !== "none") {
    return refuse("compression", "is not for a workbook, which is compressed already; remove it");
  }
  if (!replace && !requireEmpty) return refuse("format", WHOLE_WORKBOOK);
  return checkTemplate("sheet", sheet);
}

export const WHOLE_WORKBOOK =
  "a workbook cannot be appended to; set replace or requireEmpty, and run the pipeline with once";

const SIZE = /^([1-9]\d{0,14}(?:\.\d+)?) ?(?:([kmgt])(i?))?b?$/i;

/** Such as `10MB` or `1GiB`, as bytes. */
export function size(): z.ZodType<number, number | string> {
  return z.union([integer(1, Number.MAX_SAFE_INTEGER), z.string().regex(SIZE).transform(toBytes)], {
    error: "must be a number of bytes, or a size such as 10MB or 1GiB",
  });
}

function toBytes(size: string): number {
  const [, count, prefix = " ", binary] = SIZE.exec(size) ?? [];
  return Math.ceil(
    Number(count) * (binary ? 1_024 : 1_000) ** " kmgt".indexOf(prefix.toLowerCase()),
  );
}
