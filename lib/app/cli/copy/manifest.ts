/** The manifest of a copy. */
import { formatDuration } from "../../../base/mod.ts";
import { checkReadable, isReadByName } from "../../../formats/mod.ts";
import {
  asLiteral,
  type Existing,
  type Origin,
  type Target,
  type WrittenStep,
} from "../../../steps/mod.ts";
import { UsageError } from "../errors.ts";
import { explainFor } from "./locations.ts";
import { type Naming, planMasks } from "./masks.ts";
import { type CopyRequest, hasSeveralTables } from "./request.ts";
import type { Schedule } from "../../../model/job/mod.ts";

type Options = WrittenStep["options"];

/** `table`: a template for the name of the target. */
type Reading = { readonly options: Options; readonly table: string };

export type CopySteps = {
  readonly source: WrittenStep;
  readonly transforms: readonly WrittenStep[];
  readonly sink: WrittenStep;
};

export type JobFields = { readonly schedule: Schedule; readonly continue: boolean };

const SOURCE_TABLE = "${record.metadata.table}";
/** In a database and in a path, such a name needs no escape. */
const PLAIN_NAME = /^[\p{L}\p{N}_][\p{L}\p{N}_ -]*$/u;

/** Throws UsageError. */
export function planCopy(origin: Origin, given: Target, request: CopyRequest): CopySteps {
  const target: Target = hasNamedSheets(origin, given, request)
    ? { ...given, kind: "folder" }
    : given;
  if (target.kind === "file" && request.into !== undefined) {
    throw new UsageError("--into: names a table, but TO is one file; remove the flag");
  }
  const { options, table } = origin.kind === "database"
    ? withCursor(planTables(target, request), request)
    : planFiles(origin, target, request);
  if (origin.id !== undefined && origin.id === target.id) refuseSame(origin, request);
  const { name, options: own } = origin.step;
  if (request.read.headers !== undefined && own.url === undefined) {
    throw new UsageError("--http-header: needs a URL of http:// or https:// as FROM");
  }
  const source = {
    name,
    options: merge(
      own,
      options,
      { sync: request.syncs || undefined },
      { loadChecks: request.continues && request.hasAppend ? "none" : undefined },
      request.read,
    ),
  };
  const transforms = planMasks(request.masks, namingOf(origin, source.options, request));
  try {
    const sink = target.stepFor(table, existingFor(origin, target, request), request.write);
    const written = merge(sink.options, request.write);
    return { source, transforms, sink: { name: sink.name, options: written } };
  } catch (error) {
    throw explainFor("TO", error);
  }
}

export function manifestOf({ source, transforms, sink }: CopySteps, job?: JobFields): unknown {
  // Only a pipeline with the name `copy` has these checks by default, and a job has another name.
  const checks = job?.continue ? { loadChecks: "refuse" } : {};
  return {
    apiVersion: "conveyor.etl/v1",
    kind: job === undefined ? "Pipeline" : "Job",
    metadata: { name: job === undefined ? "copy" : nameJob(sink) },
    spec: {
      ...job,
      source: { id: "from", [source.name]: merge(checks, source.options) },
      ...transforms.length > 0 &&
        { steps: transforms.map(({ name, options }) => ({ [name]: options })) },
      sink: { id: "to", [sink.name]: sink.options },
    },
  };
}

/** Names a job after its table or file, so that one printed job does not replace another. */
function nameJob({ options: { table, path } }: CopySteps["sink"]): string {
  const target = [table, path].find((it) => typeof it === "string" && !it.includes("${"));
  const stem = String(target ?? "").split("/").at(-1)?.replace(/[^\p{L}\p{N}_]+/gu, "-");
  return stem ? `copy-${stem.slice(0, 60)}` : "copy-tables";
}

function namingOf(origin: Origin, read: Options, { query, into }: CopyRequest): Naming {
  const hasTables = origin.kind === "database" ? query === undefined : read.tables === true;
  if (hasTables) return { kind: "tables" };
  const stem = origin.kind === "files" ? origin.name.split(".")[0] : undefined;
  return { kind: "nameless", names: [stem, into].filter((it) => it !== undefined) };
}

/** A workbook takes tables as a folder does. Only the rows of a query or of standard input have no name. */
function hasNamedSheets(origin: Origin, target: Target, request: CopyRequest): boolean {
  const hasNames = origin.kind === "database" ? request.query === undefined : origin.name !== "" ||
    origin.id === undefined;
  return target.isWorkbook?.(request.write) === true && (hasNames || request.into !== undefined);
}

function planTables(target: Target, { query, tables, exclude, into }: CopyRequest): Reading {
  if (query !== undefined) {
    if (into !== undefined || target.kind === "file") {
      return { options: { query }, table: into ?? "" };
    }
    throw new UsageError("--query: its rows need the name of a table; add --into NAME");
  }
  const [only, ...others] = tables;
  if (only !== undefined && others.length === 0 && exclude.length === 0 && !/[*?]/.test(only)) {
    return { options: { table: only }, table: into ?? SOURCE_TABLE };
  }
  if (only === undefined && (target.kind === "file" || into?.includes("${") === false)) {
    const remedy = target.kind === "file" ? "give a folder, such as out/" : "remove --into";
    throw new UsageError(
      `no table is chosen; choose one with --table or --query, or ${remedy}`,
    );
  }
  return {
    options: {
      tables: only === undefined ? ["*"] : tables,
      exclude: exclude.length > 0 ? exclude : undefined,
    },
    table: into ?? SOURCE_TABLE,
  };
}

/** A table that continues is updated by its own key. Among several, `--key` holds only for those that have none. */
function existingFor(origin: Origin, target: Target, request: CopyRequest): Existing {
  const { continues, existing } = request;
  const hasOwnKeys = continues && origin.kind === "database" && target.kind === "database" &&
    (hasSeveralTables(request) || existing.kind !== "update");
  return hasOwnKeys ? { kind: "append" } : existing;
}

/** The key tells apart rows with the same cursor, also those of a query or a table without a primary key. */
function withCursor(reading: Reading, { cursors, existing, overlapMs }: CopyRequest): Reading {
  const cursor = cursors.flatMap(({ columns }) => columns);
  if (cursor.length === 0) return reading;
  const options = {
    ...reading.options,
    overlap: overlapMs > 0 ? formatDuration(overlapMs) : undefined,
  };
  const key = existing.kind === "update" ? existing.key : undefined;
  if ("tables" in options) return { ...reading, options: { ...options, cursors, key } };
  const given = new Set(cursor.map((name) => name.toLowerCase()));
  const rest = key?.filter((name) => !given.has(name.toLowerCase())) ?? [];
  return { ...reading, options: { ...options, cursor: [...cursor, ...rest] } };
}

function planFiles(
  { id, name }: Extract<Origin, { kind: "files" }>,
  target: Target,
  { into, read, exclude }: CopyRequest,
): Reading {
  const mayBeWorkbook = !isReadByName(name) || /\.xls.$/i.test(name) || read.format === "xlsx";
  if (exclude.length > 0 && !mayBeWorkbook) {
    throw new UsageError("--exclude: needs a database or a workbook as FROM");
  }
  checkName(name, read);
  const joinsSheets = mayBeWorkbook && into?.includes("${") === false && read.sheet === undefined &&
    (read.format ?? "xlsx") === "xlsx";
  const options = {
    detectTypes: true,
    sheets: joinsSheets ? ["*"] : undefined,
    excludeSheets: exclude.length > 0 ? exclude : undefined,
  };
  if (target.kind === "file" || into?.includes("${") === false) {
    return { options, table: into ?? "" };
  }
  if (id !== undefined && name === "") {
    throw new UsageError("standard input has no name for the table; add --into NAME");
  }
  const [, stem = "", extension = ""] = /^([^.]*)\.(\w+)(\.gz|\.zst)?$/.exec(name) ?? [];
  const canHaveSheets = /^xls/i.test(extension) || read.format !== undefined;
  const isNamed = id !== undefined && into === undefined && PLAIN_NAME.test(stem) &&
    !canHaveSheets && !read.snakeCase;
  return isNamed
    ? { options, table: asLiteral(stem) }
    : { options: { ...options, tables: true }, table: into ?? SOURCE_TABLE };
}

function checkName(name: string, read: Options): void {
  try {
    checkReadable(name, read);
  } catch (error) {
    throw explainFor("FROM", error);
  }
}

/** FROM and TO are one file or one database. */
function refuseSame({ kind }: Origin, { query, tables, into }: CopyRequest): void {
  if (kind === "files") throw new UsageError("FROM and TO are the same file; give TO another name");
  const fold = (name: string) => name.toLowerCase().replace(/^(public|main)\./, "");
  const isSame = into === undefined || into === SOURCE_TABLE ||
    tables.some((name) => fold(name) === fold(into));
  if (query !== undefined || !isSame) return;
  throw new UsageError("FROM and TO are the same table; name another one with --into");
}

/** The last value that is defined wins. */
function merge(...all: readonly Options[]): Options {
  return Object.fromEntries(all.flatMap(Object.entries).filter(([, value]) => value !== undefined));
}
