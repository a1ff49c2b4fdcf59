/** How a file is read, whatever its transport. */
import * as z from "zod";
import { FORMAT_NAMES, type FormatName, JSON_FORMATS } from "../formats.ts";
import { MAX_HEADER_ROWS } from "../header/find_header.ts";
import type { Finding } from "../../steps/step.ts";
import { checkPath, fieldPath, PAYLOAD } from "../../steps/options/field_paths.ts";
import { encoding, field, integer, switchOrString } from "../../steps/options/schema.ts";

const DELIMITER = `must be one character in quotes, such as ";", or "\\t" for a tab`;
const QUOTE = `must be one punctuation mark, such as "'", or none`;
const ESCAPE = "must be one punctuation mark, or backslash";
const COMMENT = 'must be ASCII text in quotes, such as "#"';

export const FORMAT_DESCRIPTION =
  "See [formats](file.md#formats); by default detected from the name, the first bytes or the options, else `json`";

const SHEET = z.string({ error: 'must be a name in quotes, such as "2026"' }).min(1);

/** The options that only CSV has, and those that it shares with workbooks. */
const CSV_OPTIONS = ["delimiter", "quote", "escape", "comment", "padShortRows"];
const HEADER_OPTIONS = ["columns", "header", "headerRows"];

type Shape = {
  readonly format: z.ZodType<FormatName | undefined>;
  readonly encoding: z.ZodType<string | undefined>;
  readonly skipRows: z.ZodType<number>;
  readonly delimiter: z.ZodType<string | undefined>;
  readonly columns: z.ZodType<string[] | undefined>;
  readonly header: z.ZodType<boolean | undefined>;
  readonly sheet: z.ZodType<string | undefined>;
};

export const FORMAT_OPTIONS: Shape = {
  format: z.enum(FORMAT_NAMES).optional().meta({ description: FORMAT_DESCRIPTION }),
  encoding: encoding(),
  skipRows: integer(0, 1_000).default(0).meta({
    description: "Number of lines to ignore at the start of each file, such as a title",
  }),
  delimiter: z.string({ error: DELIMITER }).regex(/^(.|\\t|tab)$/s, { error: DELIMITER })
    .transform((text) => text.length === 1 ? text : "\t").optional().meta({
      description:
        "Character between the values of a CSV row; comma, semicolon, tab and bar are detected",
    }),
  columns: z.array(z.string().min(1)).min(1).optional().meta({
    description: "Names of the CSV columns, in place of those in the file",
  }),
  header: z.boolean().optional().meta({
    description:
      "Whether the first CSV row has names; by default it has, unless `columns` gives others",
  }),
  sheet: SHEET.optional().meta({
    description: "Name of the sheet, for a [workbook](../formats.md#excel) that has several",
  }),
};

type DialectShape = {
  readonly headerRows: z.ZodType<number | undefined>;
  readonly skipFooter: z.ZodType<number | undefined>;
  readonly footer: z.ZodType<"always" | "optional" | undefined>;
  readonly quote: z.ZodType<string | undefined>;
  readonly escape: z.ZodType<string | undefined>;
  readonly comment: z.ZodType<string | undefined>;
  readonly padShortRows: z.ZodType<boolean | undefined>;
  readonly allowMissingColumns: z.ZodType<boolean | undefined>;
  readonly sheets: z.ZodType<string[] | undefined>;
  readonly excludeSheets: z.ZodType<string[] | undefined>;
  readonly items: z.ZodType<string | undefined>;
};

/** The dialect options of the `file` and `s3` sources. A default would change the checksum of options in stored positions. */
export const FILE_DIALECT: DialectShape = {
  headerRows: integer(1, MAX_HEADER_ROWS).optional().meta({
    description: "Number of rows that are joined to [the header](../formats.md#the-header)",
  }),
  skipFooter: integer(0, 1_000).optional().meta({
    description: "Number of lines to ignore at the end of each file, not counting empty ones",
  }),
  footer: z.enum(["always", "optional"]).optional().meta({
    description: "Whether each file has [the footer](../formats.md#the-footer) of `skipFooter`",
    since: 9,
  }),
  quote: z.string({ error: QUOTE }).regex(/^([!-/:-@[-`{-~]|none)$/, { error: QUOTE }).optional()
    .meta({
      description: 'Character around CSV values, `"` by default; `none` if quotes are plain text',
    }),
  escape: z.string({ error: ESCAPE }).regex(/^([!-/:-@[-`{-~]|backslash)$/, { error: ESCAPE })
    .transform((text) => text.length === 1 ? text : "\\").optional().meta({
      description:
        "Character before a quote, delimiter or line break that is part of a CSV value, such as `backslash`",
    }),
  comment: z.string({ error: COMMENT }).regex(/^[!-~][ -~]*$/, { error: COMMENT }).optional().meta({
    description: 'Start of the CSV lines to ignore, such as `"#"`',
  }),
  padShortRows: z.boolean().optional().meta({
    description: "Whether a CSV row with too few values gets empty ones; else it is a dead letter",
  }),
  allowMissingColumns: z.boolean().optional().meta({
    description:
      "Whether a file can lack [a column of all earlier files](../formats.md#several-tables)",
    since: 9,
  }),
  sheets: z.array(SHEET).min(1).optional().meta({
    description: "Names or patterns of [sheets](../formats.md#sheets), which can be one table",
  }),
  excludeSheets: z.array(SHEET).optional().meta({
    description: "Names or patterns of sheets to leave out",
  }),
  items: field().transform(fieldPath).optional().meta({
    description: "Field of a JSON document with [the list of records](../formats.md#nested-json)",
  }),
};

export const UNZIP: z.ZodType<boolean | string | undefined> = switchOrString(
  "must be true, or a pattern such as '*.csv'",
).optional().meta({
  description:
    "For `once`: `true` reads the files of a [zip archive](../copy-reference.md#urls-and-zip-archives), and a pattern chooses them",
});

export const PARTITIONS: z.ZodType<boolean | undefined> = z.boolean().optional().meta({
  description:
    "Whether records get the [columns in their path](../lake.md#read-partitions), such as `country=DE/`; by default they do",
});

export const IGNORE_TABLE_LOG: z.ZodType<boolean | undefined> = z.boolean().optional().meta({
  description:
    "Whether to read all files of [a table with a log](../lake.md#what-is-not-read), also those with deleted rows",
  since: 9,
});

/** Checks the options of `FILE_DIALECT` and of the formats. */
export function checkFileDialect(written: Readonly<Record<string, unknown>>): Finding[] {
  return [...checkCsvOptions(written), ...checkItems(written), ...checkUnzip(written)];
}

function checkUnzip(written: Readonly<Record<string, unknown>>): Finding[] {
  const message = "cannot be combined with follow; unpack the archive, or remove follow";
  return written.unzip && written.follow ? [{ severity: "error", path: "unzip", message }] : [];
}

function checkItems(written: Readonly<Record<string, unknown>>): Finding[] {
  const { items, format = "json" } = written;
  if (items === undefined) return [];
  const refuse = (message: string): Finding[] => [{ severity: "error", path: "items", message }];
  if (typeof format === "string" && !JSON_FORMATS.includes(format)) {
    return refuse(`needs JSON, not format: ${format}; remove one`);
  }
  // With `follow`, the `s3` source still reads whole objects.
  const others = ["skipRows", "skipFooter", ..."path" in written ? ["follow"] : []];
  const other = others.find((name) => written[name]);
  if (other) return refuse(`needs a whole document, so it cannot be combined with ${other}`);
  return items === PAYLOAD ? [] : checkPath("items", items);
}

export function checkCsvOptions(written: Readonly<Record<string, unknown>>): Finding[] {
  const { format, delimiter } = written;
  const findings: Finding[] = [];
  if (typeof delimiter === "string" && /^["\r\n]$/.test(delimiter)) {
    findings.push({ severity: "error", path: "delimiter", message: DELIMITER });
  }
  const refuse = (path: string, message: string): void => {
    findings.push({ severity: "error", path, message });
  };
  for (const path of ["quote", "escape"]) {
    const isSame = delimiter !== undefined && written[path] === delimiter;
    if (isSame) refuse(path, "is the delimiter too; choose another character");
  }
  if (written.skipFooter && written.follow === true && "path" in written) {
    refuse("skipFooter", "needs the end of the file, so it cannot be combined with follow");
  }
  if (written.footer !== undefined && !written.skipFooter) {
    refuse("footer", "needs skipFooter, which has the number of its lines");
  }
  if ("sheet" in written && ("sheets" in written || "excludeSheets" in written)) {
    refuse("sheet", "cannot be combined with sheets or excludeSheets; list it in sheets");
  }
  if (written.headerRows !== undefined && written.header === false) {
    refuse("headerRows", "cannot be combined with header: false; remove one");
  }
  if (written.skipFooter && (format === "parquet" || format === "avro")) {
    refuse("skipFooter", `needs lines or a sheet, which format: ${format} does not have`);
  }
  if (typeof format === "string" && format !== "xlsx" && "sheet" in written) {
    findings.push({ severity: "error", path: "sheet", message: "needs format: xlsx" });
  }
  if (typeof format !== "string" || format === "csv" || format === "tsv") return findings;
  const unused = format === "xlsx" ? CSV_OPTIONS : [...CSV_OPTIONS, ...HEADER_OPTIONS];
  for (const path of unused.filter((name) => name in written)) {
    findings.push({ severity: "warning", path, message: `has no effect with format: ${format}` });
  }
  return findings;
}
