/** The flags of `copy`. */
import { parse } from "@std/yaml";
import type { Existing, WrittenStep } from "../../../steps/mod.ts";
import type { Invocation } from "../command.ts";
import { UsageError } from "../errors.ts";
import type { FlagName } from "../flags.ts";
import { parseTimeFlag } from "../parse_time_flag.ts";
import { type MaskRequest, parseMasks } from "./masks.ts";

type Options = WrittenStep["options"];

type TableCursor = { readonly table?: string; readonly columns: readonly string[] };

export type CopyRequest = {
  readonly into: string | undefined;
  readonly tables: readonly string[];
  readonly exclude: readonly string[];
  readonly query: string | undefined;
  readonly masks: MaskRequest;
  readonly cursors: readonly TableCursor[];
  readonly overlapMs: number;
  readonly hasAppend: boolean;
  readonly syncs: boolean;
  /** Whether the copy has `--data-dir`, or is printed as a job that continues. */
  readonly continues: boolean;
  readonly existing: Existing;
  /** Of the source and of the sink. They replace those that `copy` chooses. */
  readonly read: Options;
  readonly write: Options;
};

/** Flags for a source that is a database, and for one that is files. */
export const DATABASE_FLAGS: readonly FlagName[] = [
  "table",
  "exclude-column",
  "query",
  "cursor",
  "overlap",
];
export const FILE_FLAGS: readonly FlagName[] = [
  "sheet",
  "type",
  "null",
  "snake-case",
  "flatten",
  "file-column",
  "http-header",
];

const EXAMPLES: Partial<Record<FlagName, string>> = {
  type: "zip=string",
  convert: "jobs.duration=microseconds",
};

/** Throws UsageError. */
export function parseRequest(
  { flagValues }: Pick<Invocation, "flagValues">,
  continues: boolean = flagValues.has("data-dir"),
): CopyRequest {
  const all = (name: FlagName) => flagValues.get(name) ?? [];
  if (continues) refuseReplace(flagValues);
  else {
    refuseWithoutDataDir(flagValues);
    refuseSeveral(flagValues, ["append", "key", "replace"]);
  }
  for (
    const name of [
      "append",
      "replace",
      ...flagValues.has("cursor") ? [] : ["key", "replay"] as const,
    ] as const
  ) {
    refuseSeveral(flagValues, ["sync", name]);
  }
  refuseSeveral(flagValues, ["dry-run", "replay"]);
  refuseSeveral(flagValues, ["dry-run", "print"]);
  refuseSeveral(flagValues, ["table", "query"]);
  refuseSeveral(flagValues, ["exclude", "query"]);
  refuseSeveral(flagValues, ["exclude-column", "query"]);
  for (const name of ["into", "query", "file-column"] as const) {
    if (all(name).length > 1) throw new UsageError(`--${name}: can be given only once`);
  }
  if (/^\S+\.sql$/i.test(all("query")[0] ?? "")) {
    throw new UsageError('--query: must be SQL, not the name of a file; write "$(cat FILE)"');
  }
  const key = all("key").flatMap(columnsOf);
  const selection = { tables: all("table"), exclude: all("exclude"), query: all("query")[0] };
  const kind = (["append", "replace"] as const).find((name) => flagValues.has(name)) ?? "refuse";
  if (flagValues.has("replay") && kind !== "append" && key.length === 0 && !continues) {
    const remedy = kind === "replace" ? "copy again without --replay" : "add --append or --key";
    throw new UsageError(`--replay: adds to the data of the first run; ${remedy}`);
  }
  // The name of a column can have the sign, and that of a type cannot.
  const types = all("type").map((text) => splitAt("type", text, text.lastIndexOf("=")));
  const conversions = all("convert").map((text) => splitAt("convert", text, text.lastIndexOf("=")));
  const optionsOf = (flag: "read" | "write"): Options =>
    toOptions(all(flag).map((text) => splitAt(flag, text, text.indexOf("="))));
  return {
    into: all("into")[0],
    ...selection,
    masks: parseMasks(flagValues),
    cursors: all("cursor").map((text) => parseCursor(text, selection)),
    overlapMs: parseTimeFlag("overlap", all("overlap").at(-1) ?? "0s"),
    hasAppend: flagValues.has("append"),
    syncs: flagValues.has("sync"),
    continues,
    existing: key.length > 0 ? { kind: "update", key } : { kind: continues ? "continue" : kind },
    read: {
      ...sheetOptionsOf(all("sheet"), all("exclude")),
      types: types.length > 0 ? Object.fromEntries(types) : undefined,
      excludeColumns: flagValues.get("exclude-column"),
      nulls: flagValues.get("null"),
      snakeCase: flagValues.has("snake-case") || undefined,
      flatten: flagValues.has("flatten") || undefined,
      fileColumn: all("file-column")[0],
      headers: parseHeaders(all("http-header")),
      ...optionsOf("read"),
    },
    write: {
      convert: conversions.length > 0 ? Object.fromEntries(conversions) : undefined,
      ...optionsOf("write"),
    },
  };
}

type Selection = Pick<CopyRequest, "tables" | "exclude" | "query">;

export function hasSeveralTables(
  { query, tables: [table = "*", ...others], exclude }: Selection,
): boolean {
  return query === undefined && (/[*?]/.test(table) || others.length + exclude.length > 0);
}

/** In the only table of a copy, the name of a column can have the sign. */
function parseCursor(text: string, selection: Selection): TableCursor {
  const [, table, columns = ""] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
  const isNamed = table !== undefined &&
    (hasSeveralTables(selection) || table === selection.tables[0]);
  return isNamed ? { table, columns: columnsOf(columns) } : { columns: columnsOf(text) };
}

function columnsOf(list: string): string[] {
  return list.split(",").map((name) => name.trim());
}

/** `tls.ca=FILE` and the like set one field of `tls`. */
function toOptions(pairs: readonly (readonly [string, string])[]): Options {
  const options = new Map<string, unknown>();
  for (const [name, text] of pairs) {
    const [, field] = /^tls\.(.+)/.exec(name) ?? [];
    const isPath = /^(ca|cert|key)$/.test(field ?? "") && !text.startsWith("{");
    const value = isPath ? { file: text } : parseValue(text);
    if (field === undefined) options.set(name, value);
    else options.set("tls", { ...Object(options.get("tls")), [field]: value });
  }
  return Object.fromEntries(options);
}

function sheetOptionsOf(names: readonly string[], exclude: readonly string[]): Options {
  const [only, ...others] = names;
  const isOne = others.length === 0 && exclude.length === 0 && !/[*?]/.test(only ?? "");
  return isOne || only === undefined ? { sheet: only } : { sheets: names };
}

/** A value such as `env:TOKEN` becomes a reference. No message shows a value. */
function parseHeaders(given: readonly string[]): Options | undefined {
  const headers = given.map((text) => {
    const [, name, value] = /^([\w-]+)[:=]\s*(.+)$/s.exec(text) ?? [];
    if (name === undefined || value === undefined) {
      throw new UsageError("--http-header: must be NAME=VALUE, such as Authorization=env:TOKEN");
    }
    if (value.startsWith("env:")) return [name, { env: value.slice("env:".length) }];
    if (!/authorization|cookie|api-?key|token|secret|password/i.test(name)) return [name, value];
    throw new UsageError(
      `--http-header: ${name} is a secret, which other users can see in a command line; put it ` +
        `into a variable, and write ${name}=env:VARIABLE`,
    );
  });
  return headers.length > 0 ? Object.fromEntries(headers) : undefined;
}

function refuseReplace(given: Invocation["flagValues"]): void {
  if (!given.has("replace")) return;
  throw new UsageError(
    "--replace: cannot be combined with --data-dir, which copies only what is new; remove one",
  );
}

function refuseWithoutDataDir(given: Invocation["flagValues"]): void {
  const flag = (["cursor", "overlap", "from-start"] as const).find((name) => given.has(name));
  if (flag === undefined) return;
  throw new UsageError(`--${flag}: needs --data-dir DIR, which keeps the position between runs`);
}

function refuseSeveral(given: Invocation["flagValues"], names: readonly FlagName[]): void {
  const [first, second] = names.filter((name) => given.has(name));
  if (second === undefined) return;
  throw new UsageError(`--${first}: cannot be combined with --${second}; remove one`);
}

function splitAt(flag: FlagName, text: string, at: number): [name: string, value: string] {
  if (at > 0 && at < text.length - 1) return [text.slice(0, at), text.slice(at + 1)];
  const example = EXAMPLES[flag] ?? "delimiter=tab";
  throw new UsageError(`--${flag}: must be NAME=VALUE, such as ${example}`);
}

/** YAML would refuse or change a string such as `,` or `|`. */
function parseValue(text: string): unknown {
  if (!/^(true|false|0|[1-9]\d*|\[.*\]|\{.*\}|".*")$/s.test(text)) return text;
  try {
    return parse(text);
  } catch {
    return text;
  }
}
