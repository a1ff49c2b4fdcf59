/** What the name of a file or object says about its format. */
import { extensionOf } from "../formats.ts";
import { isReadByName, READ_BY_NAME } from "../known_names.ts";
import { WRITTEN_BY_NAME } from "../output_names.ts";
import {
  asLiteral,
  type Existing,
  PlaceError,
  type WrittenStep,
} from "../../steps/places/place.ts";

type Options = WrittenStep["options"];

/** The source refuses them with a remedy. */
const OTHER_WORKBOOKS = ["xls", "xlsb", "ods"];

/** The formats whose files cannot grow, with what to do in place of `--append`. */
const NOT_APPENDED: Readonly<Record<string, { readonly noun: string; readonly remedy: string }>> = {
  json: { noun: "a JSON list", remedy: "use --replace, or JSON lines with --write format=jsonl" },
  xlsx: {
    noun: "a workbook",
    remedy: "use --replace, which writes all its sheets, or another name",
  },
};

/** Throws PlaceError if neither the name nor `given` has the format. */
export function checkReadable(name: string, given: Options): void {
  const extension = extensionOf(name);
  if (isReadByName(name)) return;
  // Documents such as `.geojson` and `.har` are JSON.
  if (given.items !== undefined) return;
  const isOpen = name === "" || /[*?\]}]$/.test(name);
  if (isOpen || given.format !== undefined || OTHER_WORKBOOKS.includes(extension)) return;
  throw unknownFormat(name, READ_BY_NAME, "--read format=csv");
}

export type FileTarget = {
  readonly kind: "folder" | "file";
  /** The part before the table's name, or the whole path. */
  readonly start: string;
  readonly end: string;
};

/** `out/` and `out/*.csv` have a file per table. */
export function parseFileTarget(path: string, isFolder: boolean): FileTarget {
  const [, start, end] = /^((?:.*\/)?[^/*]*)\*([^/*]*)$/s.exec(path) ?? [];
  if (start !== undefined && end !== undefined) return { kind: "folder", start, end };
  if (!isFolder) return { kind: "file", start: path, end: "" };
  return { kind: "folder", start: path.replace(/(?<=[^/])$/, "/"), end: "" };
}

/** Whether the one file of a target can have several tables. */
export function isWorkbook({ kind, start }: FileTarget, given: Options): boolean {
  return kind === "file" && (given.format ?? extensionOf(start)) === "xlsx";
}

/** The template for the path, and the name that its files have. Throws PlaceError. */
export function planFile(
  { kind, start, end }: FileTarget,
  table: string,
  existing: Existing,
  given: Options,
): { readonly path: string; readonly name: string; readonly options: Options } {
  if (existing.kind === "update") {
    throw new PlaceError("--key needs a database, since a file has no key; use --replace");
  }
  const { format: wanted = "parquet" } = given;
  const ending = end || `.${WRITTEN_BY_NAME.has(String(wanted)) ? wanted : "parquet"}`;
  const name = kind === "file" ? start : `*${ending}`;
  const extension = extensionOf(name);
  if (!WRITTEN_BY_NAME.has(extension) && given.format === undefined) {
    const known = [...WRITTEN_BY_NAME.keys()];
    throw unknownFormat(name, known, "--write format=jsonl; a folder ends with /");
  }
  const path = asLiteral(start) + (kind === "file" ? "" : table + asLiteral(ending));
  const format = String(given.format ?? WRITTEN_BY_NAME.get(extension));
  refuseGrowth(format, existing);
  const sheet = format === "xlsx" && table !== "" ? table : undefined;
  return { path, name, options: { sheet } };
}

function refuseGrowth(format: string, { kind }: Existing): void {
  if (!Object.hasOwn(NOT_APPENDED, format)) return;
  const { noun, remedy } = NOT_APPENDED[format] ?? {};
  if (kind === "append") throw new PlaceError(`${noun} cannot be appended to; ${remedy}`);
  if (kind !== "continue") return;
  throw new PlaceError(`${noun} cannot grow, as --data-dir needs; write .csv, .jsonl or .parquet`);
}

function unknownFormat(name: string, known: readonly string[], flag: string): PlaceError {
  if (/["'\s]$/.test(name)) {
    return new PlaceError(
      "the name ends with a quote or a space; in cmd.exe, use double quotes, and no backslash before the last one",
    );
  }
  const extension = extensionOf(name);
  const problem = extension === "" ? "the name has no extension" : `.${extension} is not supported`;
  const extensions = known.map((it) => `.${it}`).join(", ");
  return new PlaceError(
    `${problem}; use ${extensions} or .db for SQLite, or name the format with ${flag}`,
  );
}
