// Files as targets, with options from a seed.

import { Buffer } from "node:buffer";
import { gunzipSync } from "node:zlib";
import { join } from "@std/path";
import { decompressZstd } from "hyparquet-compressors";
import type { Rng } from "../../../../lib/base/rng.ts";
import { pick } from "../pick.ts";
import { emptyFolder } from "../places.ts";
import { chance } from "../table.ts";
import { describeParquet } from "./describe_parquet.ts";
import type { Target, TargetRequest } from "./target.ts";

type Choices = Readonly<Record<string, readonly string[]>>;

const CSV_VALUE_OPTIONS: Choices = { quoteEmpty: ["false"], escapeFormulas: ["false"] };
const CSV_OPTIONS: Choices = {
  ...CSV_VALUE_OPTIONS,
  delimiter: [";", "tab", "|"],
  decimalMark: [","],
};
const PARQUET_OPTIONS: Choices = { compression: ["none", "snappy", "gzip"] };
const PARQUET_TYPES: Choices = {
  c_int64: ["int32", "double", "string"],
  c_amount: ["decimal(5,2)", "double", "string"],
  c_code: ["int32"],
  c_double: ["float", "decimal(18,4)"],
  c_date: ["string"],
  c_instant: ["timestamp(3)", "string"],
  c_json: ["string"],
};

export function newCsv(request: TargetRequest): Target {
  return newFile(request, `csv${chooseCompression(request)}`, chooseOptions(request, CSV_OPTIONS));
}

export function newJsonLines(request: TargetRequest): Target {
  return newFile(request, `jsonl${chooseCompression(request)}`, []);
}

export function newParquet(request: TargetRequest): Target {
  const { rng, table } = request;
  const flags = chooseOptions(request, PARQUET_OPTIONS);
  const schema = table.columns.flatMap(({ name }) => {
    const types = PARQUET_TYPES[name];
    return types === undefined ? [] : [[name, pick(rng, types)]];
  });
  if (table.level !== "plain" && schema.length > 0 && chance(rng, 0.3)) {
    flags.push("--write", `types=${JSON.stringify(Object.fromEntries(schema))}`);
  }
  return newFile(request, "parquet", flags);
}

export function existingCsv(request: TargetRequest): Target {
  const { rng, table } = request;
  const names = table.columns.map(({ name }) => name);
  const isPlain = table.level === "plain";
  const header = isPlain ? names : varyHeader(rng, names);
  const delimiter = isPlain || header.length === 1 ? "," : pick(rng, [",", ";", "\t"]);
  const newline = isPlain ? "\n" : pick(rng, ["\n", "\r\n"]);
  const row = header.map(() => delimiter === ";" ? "1,5" : "1.5");
  const before = [header, row].map((it) => it.join(delimiter) + newline).join("");
  const flags = ["--append", ...chooseOptions(request, CSV_VALUE_OPTIONS)];
  return fileTarget(request, "csv", flags, before);
}

export function existingJsonLines(request: TargetRequest): Target {
  return fileTarget(request, "jsonl", ["--append"], '{"id":0}\n');
}

function varyHeader(rng: Rng, names: readonly string[]): readonly string[] {
  return pick(rng, [
    names,
    names.toReversed(),
    names.map((name) => name.toUpperCase()),
    ["old", ...names],
    names.slice(0, Math.max(1, names.length - 1)),
  ]);
}

function chooseCompression({ rng, table }: TargetRequest): string {
  return table.level === "plain" ? "" : pick(rng, ["", "", ".gz", ".zst"]);
}

function chooseOptions({ rng, table }: TargetRequest, choices: Choices): string[] {
  if (table.level === "plain") return [];
  return Object.entries(choices).filter(() => chance(rng, 0.35))
    .flatMap(([name, values]) => ["--write", `${name}=${pick(rng, values)}`]);
}

function newFile(request: TargetRequest, extension: string, flags: readonly string[]): Target {
  const isReplaced = request.table.level === "awkward" && chance(request.rng, 0.3);
  return isReplaced
    ? fileTarget(request, extension, [...flags, "--replace"], "old\n")
    : fileTarget(request, extension, flags, "");
}

function fileTarget(
  { places }: TargetRequest,
  extension: string,
  flags: readonly string[],
  before: string,
): Target {
  const folder = join(places.folder, "out");
  const location = join(folder, `target.${extension}`);
  return {
    location,
    flags,
    before,
    async reset() {
      await emptyFolder(folder);
      if (before !== "") await Deno.writeTextFile(location, before);
    },
    async read() {
      const names = Array.from(Deno.readDirSync(folder), ({ name }) => name).sort();
      const files = await Promise.all(names.map((name) => readFile(join(folder, name), before)));
      return [`${names.length} files`, ...files.flat()];
    },
  };
}

/** Each character of a line is one byte. */
async function readFile(path: string, before: string): Promise<string[]> {
  const bytes = await Deno.readFile(path);
  const linesOf = (text: Uint8Array): string[] => Buffer.from(text).toString("latin1").split("\n");
  if (Buffer.from(before).equals(bytes)) return linesOf(bytes);
  if (path.endsWith(".parquet")) return await describeParquet(bytes.buffer);
  // Compressed bytes depend on the sizes of the writes.
  if (path.endsWith(".gz")) return linesOf(gunzipSync(bytes));
  return linesOf(path.endsWith(".zst") ? decompressZstd(bytes) : bytes);
}
