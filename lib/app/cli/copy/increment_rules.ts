/** What a copy that continues needs of its flags. */
import { resolve } from "@std/path";
import { FatalError, type Millis } from "../../../base/mod.ts";
import type { NightRules, Origin, Target, WrittenStep } from "../../../steps/mod.ts";
import type { Route } from "../../nightly/mod.ts";
import { UsageError } from "../errors.ts";
import type { CopySteps } from "./manifest.ts";
import { type CopyRequest, hasSeveralTables } from "./request.ts";

/** Throws UsageError if such a copy could not continue. */
export function checkIncrement(origin: Origin, target: Target, request: CopyRequest): void {
  const { cursors, query, existing, into, overlapMs, read, write } = request;
  if (write.replace || read.unzip) {
    throw new UsageError(
      `--data-dir: copies only what is new; remove the option ${
        write.replace ? "replace" : "unzip"
      }`,
    );
  }
  if (origin.kind === "files") {
    if (read.format === "container" || read.since === "latest") {
      throw new UsageError(
        "--data-dir: format=container and since=latest are for logs; read those with a pipeline",
      );
    }
    if (origin.readWholeAs === undefined) return;
    throw new UsageError(
      `--data-dir: ${origin.readWholeAs} is always read whole; remove the flag and use --key, or ` +
        "put its files into a folder",
    );
  }
  if (cursors.length === 0) {
    throw new UsageError(
      "--data-dir: needs --cursor COLUMN, which rises with every new or changed row, such as " +
        "updated_at or a serial id",
    );
  }
  if (
    hasSeveralTables(request) &&
    (target.kind === "file" || into?.includes("record.metadata.table") === false)
  ) {
    throw new UsageError(
      "--data-dir: each table needs a target of its own; choose one with --table, or copy them into " +
        "a database or a folder under their names",
    );
  }
  if (target.kind !== "database" && overlapMs > 0) {
    throw new UsageError(
      "--overlap: would write rows twice to a file, which has no key; copy into a database",
    );
  }
  if (target.kind === "database" && query !== undefined && existing.kind !== "update") {
    throw new UsageError(
      "--cursor: needs --key COLUMNS for a query, so that a row which has changed or is read again " +
        "is not written twice",
    );
  }
}

/** Throws UsageError if `once` could not continue such a copy of a database. */
export function checkPrintable(target: Target, request: CopyRequest): void {
  const lacksKey = target.kind === "database" && request.existing.kind !== "update";
  if (!hasSeveralTables(request) && request.overlapMs === 0 && !lacksKey) return;
  throw new UsageError(
    "--print: a manifest continues one table or query, has no --overlap, and needs --key COLUMNS for a database",
  );
}

export function rulesOf(
  origin: Origin,
  target: Target,
  request: CopyRequest,
  timeoutMs: Millis,
): NightRules {
  const { existing, hasAppend, cursors, overlapMs, into } = request;
  return {
    isDatabase: target.kind === "database",
    key: existing.kind === "update" ? existing.key : [],
    hasAppend,
    hasSeveralTables: origin.kind === "database" && hasSeveralTables(request),
    namesSchemas: into?.includes("record.metadata.schema") === true,
    cursors,
    overlapMs,
    timeoutMs,
  };
}

/**
 * Says what must stay the same between runs. That is not the address of a server, which can move: the source notices
 * another database by itself, and another target lacks the list of loads.
 */
export function routeOf(origin: Origin, { source, sink }: CopySteps): Route {
  const isPattern = origin.kind === "files" && origin.id === undefined && "path" in source.options;
  const describe = (toPath: (path: string) => string): Pick<Route, "from" | "to"> => {
    const from = describeStep(source, toPath);
    // The pattern for the names in a folder can change.
    return { from: isPattern ? from.replace(/[^/]*$/, "*") : from, to: describeStep(sink, toPath) };
  };
  return {
    ...describe(String),
    resolved: describe(resolve),
    pattern: isPattern && /^\*[.\w]+$/.test(origin.name) ? origin.name : undefined,
  };
}

function describeStep(
  { name, options: { bucket, prefix = "", path, table } }: WrittenStep,
  toPath: (path: string) => string,
): string {
  const place = bucket !== undefined
    ? `s3://${bucket}/${prefix}`
    : path === undefined
    ? name
    : toPath(`${path}`);
  return table === undefined ? place : `table ${table} of ${place}`;
}

/** Throws FatalError unless each side is written as before, or has the same absolute path. */
export function checkRoute(earlier: Route, now: Route, dataDir: string): void {
  const side = (["from", "to"] as const).find((it) => {
    // 0.6.0 has not stored the working directory.
    const resolved = earlier.resolved?.[it] ??
      earlier[it].replace(
        /^(table .+? of )?(.*)$/s,
        (_, table, path) => (table ?? "") + resolve(path),
      );
    return earlier[it] !== now[it] && resolved !== now.resolved?.[it];
  });
  if (side === undefined) return;
  const show = (route: Route): string =>
    `${side} ${route[side].replaceAll("${record.metadata.table}", "*")}`;
  throw new FatalError(
    `${dataDir} continues a copy ${show(earlier)}, not ${show(now)}; write that as before, give ` +
      "this copy its own --data-dir, or add --from-start",
  );
}
