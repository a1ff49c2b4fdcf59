/** The table of formats, which all transports share. */
import type { Buffer } from "node:buffer";
import type { BlockFile } from "./block_reader.ts";
import { withoutCompression } from "./compression.ts";
import { csvRows } from "./csv/csv_format.ts";
import type { DetectFormat } from "./file_text.ts";
import { withDocumentHints } from "./items/document_hints.ts";
import { JSON_LIST_OUTPUT } from "./json/json_list_output.ts";
import { ITEM_LINES, jsonValues } from "./json/json_format.ts";
import { linesOf } from "./lines/joined_lines.ts";
import { CSV_OUTPUT, type FormatOutput, JSON_LINES_OUTPUT } from "./output.ts";
import type { ReadableFile } from "./input.ts";
import type { FormatOptions } from "./read_options.ts";
import { typedBlocks, typedLines } from "./typing/typed_formats.ts";
import type { Typing } from "./typing/typing.ts";

export type FormatChoice = FormatOptions & { readonly format?: FormatName | undefined };

type Format =
  & {
    /** Of names that choose it when it is read. */
    readonly extensions: readonly string[];
    readonly contentType?: RegExp;
    /** What a record is, for the manual. */
    readonly record: string;
    readonly output?: FormatOutput;
  }
  & (
    | {
      readonly kind: "text";
      cut(options: FormatOptions & { readonly name: string }): DetectFormat;
    }
    | {
      readonly kind: "blocks";
      /** Matches the first 8 bytes in hex. */
      readonly magic: RegExp;
      /** Loads its library. Throws FileError if no row of the file can be read. */
      open(file: ReadableFile, options: FormatOptions): Promise<BlockFile>;
    }
  );

export const FORMAT_NAMES = [
  ...["json", "jsonl", "ndjson", "csv", "tsv", "text", "raw"],
  ...["parquet", "avro", "xlsx"],
] as const;

export const JSON_FORMATS: readonly unknown[] = ["json", "jsonl", "ndjson"] satisfies FormatName[];

export type FormatName = typeof FORMAT_NAMES[number];

const JSON_LINES: Format = {
  ...{ kind: "text", extensions: [], contentType: /nd-?json|json-?l/i },
  record: "each value, also an array",
  cut: (options) => {
    const lines = options.items ? ITEM_LINES : jsonValues("never");
    return withTyping(lines, options.typing);
  },
};

export const FORMATS: Readonly<Record<FormatName, Format>> = {
  json: {
    ...{ kind: "text", extensions: [] },
    record: "each value, on one line or indented; each item if the file is one array",
    // A log of arrays looks like a list of records while it has one line.
    cut: (options) => {
      const { follow, name, items, typing } = options;
      if (items) return withTyping(ITEM_LINES, typing);
      const isLog = follow && extensionOf(name) !== "json";
      const values = jsonValues(isLog ? "several_lines" : "whole_file");
      return withTyping(options.offersItems ? withDocumentHints(values, options) : values, typing);
    },
    output: JSON_LIST_OUTPUT,
  },
  jsonl: { ...JSON_LINES, output: JSON_LINES_OUTPUT },
  ndjson: { ...JSON_LINES, record: "as `jsonl`" },
  csv: {
    // The delimiter of a `.tsv` file is detected too.
    ...{ kind: "text", extensions: ["csv", "tsv"], contentType: /\bcsv\b/i },
    record:
      "each row, as an object with strings, or with [detected types](../formats.md#types-of-csv)",
    cut: csvRows,
    output: CSV_OUTPUT,
  },
  tsv: {
    ...{ kind: "text", extensions: ["tab"], contentType: /tab-separated/i },
    record: "as `csv`, with tabs",
    cut: (options) => csvRows({ ...options, delimiter: options.delimiter ?? "\t" }),
  },
  text: {
    ...{ kind: "text", extensions: [] },
    record: 'each line, as `{"line": "…"}`',
    cut: (options) => withTyping(linesOf("text", options), options.typing),
  },
  raw: {
    ...{ kind: "text", extensions: [] },
    record: "each line as it is, unchecked",
    cut: (options) => withTyping(linesOf("raw", options), options.typing),
  },
  parquet: {
    ...{ kind: "blocks", extensions: ["parquet"], contentType: /parquet/i },
    record: "each row, as an object with [exact values](../formats.md#parquet)",
    magic: /^50415231(15|$)/,
    open: async (file, options) =>
      withOptions(await (await import("./parquet/read.ts")).openParquet(file), options),
    output: {
      ...{ extension: ".parquet", contentType: "application/vnd.apache.parquet", isBinary: true },
      async load(options, missing) {
        const { ParquetEncoder } = await import("./parquet/write.ts");
        return (shape) => new ParquetEncoder(options, shape, missing);
      },
    },
  },
  avro: {
    ...{ kind: "blocks", extensions: ["avro"], contentType: /avro/i },
    record: "each value of a container file, as [JSON](../kafka.md#reading)",
    magic: /^4f626a01/,
    open: async (file, options) =>
      withOptions(await (await import("./avro_file.ts")).openAvro(file), options),
  },
  xlsx: {
    kind: "blocks",
    extensions: ["xlsx", "xlsm"],
    contentType: /spreadsheetml/i,
    record: "each row of a sheet of an [Excel workbook](../formats.md#excel), as an object",
    // Also any other zip archive, and the container of old and encrypted workbooks. `open` tells them apart.
    magic: /^(504b0304|d0cf11e0)/,
    open: async (file, options) => await (await import("./xlsx/read.ts")).openXlsx(file, options),
  },
};

function withOptions(
  blocks: BlockFile,
  { typing, notices, checkColumns }: FormatOptions,
): BlockFile {
  if (blocks.shape) checkColumns?.(blocks.shape.fields.map(({ name }) => name), false);
  return typing ? typedBlocks(blocks, typing, notices) : blocks;
}

function withTyping(lines: DetectFormat, typing: Typing | undefined): DetectFormat {
  return typing ? typedLines(lines, typing) : lines;
}

/** The formats that have an `output`. */
export const OUTPUT_NAMES = [
  "jsonl",
  "json",
  "csv",
  "parquet",
] as const satisfies readonly FormatName[];

/** The formats of the `file` and `s3` sinks. A workbook has a sink of its own, since it holds several tables. */
export const FILE_OUTPUT_NAMES = [...OUTPUT_NAMES, "xlsx"] as const;

export const WORKBOOK_FILE: Pick<FormatOutput, "extension" | "contentType" | "isBinary"> = {
  extension: ".xlsx",
  contentType: "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
  isBinary: true,
};

/** Whether a record's fields become columns, in which an absent field looks like null. */
export function hasColumns(name: typeof FILE_OUTPUT_NAMES[number]): boolean {
  return name !== "jsonl" && name !== "json";
}

export function outputOf(name: typeof OUTPUT_NAMES[number]): FormatOutput {
  return FORMATS[name].output as FormatOutput;
}

export function formatOf(path: string, options: FormatChoice): FormatName {
  const { format, delimiter, columns, header, headerRows, quote, escape, comment } = options;
  const named = FORMAT_NAMES.find((it) => FORMATS[it].extensions.includes(extensionOf(path)));
  const isCsv = [
    delimiter,
    columns,
    header,
    headerRows,
    quote,
    escape,
    comment,
    options.padShortRows,
  ].some((option) => option !== undefined);
  return format ?? named ?? (isCsv ? "csv" : "json");
}

/** The block format that a file with these first bytes has. */
export function blockFormatOf(head: Buffer): FormatName | undefined {
  const hex = head.toString("hex", 0, 8);
  return FORMAT_NAMES.find((name) => {
    const format = FORMATS[name];
    return format.kind === "blocks" && format.magic.test(hex);
  });
}

export function formatOfContentType(type: string): FormatName | undefined {
  return FORMAT_NAMES.find((name) => FORMATS[name].contentType?.test(type));
}

/** In lower case, before that of a compression; "" if there is none. */
export function extensionOf(path: string): string {
  return /\.(\w+)$/.exec(withoutCompression(path.toLowerCase()))?.[1] ?? "";
}

/** As a table in Markdown. */
export function describeFormats(): string {
  const rows = FORMAT_NAMES.map((name) => [`\`${name}\``, FORMATS[name].record]);
  const all = [["Format", "Record"], ...rows];
  const widths = [0, 1].map((i) => Math.max(...all.map((row) => row[i]?.length ?? 0)));
  return all.toSpliced(1, 0, widths.map((width) => "-".repeat(width)))
    .map((row) => `| ${row.map((cell, i) => cell.padEnd(widths[i] ?? 0)).join(" | ")} |`).join(
      "\n",
    );
}
