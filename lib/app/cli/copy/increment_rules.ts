/** What a copy that continues needs of its flags. */
import type { Origin, Target, WrittenStep } from "../../../steps/mod.ts";
import { UsageError } from "../errors.ts";
import type { IncrementState } from "./increment_state.ts";
import type { CopySteps } from "./manifest.ts";
import type { CopyRequest } from "./request.ts";

export type Route = Pick<IncrementState, "from" | "to" | "pattern">;

/** Throws UsageError if such a copy could not continue. */
export function checkIncrement(origin: Origin, target: Target, request: CopyRequest): void {
  if (origin.kind === "files") {
    if (origin.readWholeAs === undefined) return;
    throw new UsageError(
      `--data-dir: ${origin.readWholeAs} is always read whole; remove the flag and use --key, or ` +
        "put its files into a folder",
    );
  }
  const { cursor, query, tables: [table = "*", ...others], exclude, existing } = request;
  if (query === undefined && (/[*?]/.test(table) || others.length + exclude.length > 0)) {
    throw new UsageError(
      "--data-dir: continues one table or query; choose it with --table or --query, and give each " +
        "its own directory",
    );
  }
  if (cursor.length === 0) {
    throw new UsageError(
      "--data-dir: needs --cursor COLUMN, which rises with every new or changed row, such as " +
        "updated_at or a serial id",
    );
  }
  if (target.kind === "database" && existing.kind !== "update") {
    throw new UsageError(
      "--cursor: needs --key COLUMNS, such as the primary key, so that a row which has changed or " +
        "is read again is not written twice",
    );
  }
}

/**
 * Says what must stay the same between runs. That is not the address of a server, which can move: the source notices
 * another database by itself, and `judgeTarget` another target.
 */
export function routeOf(origin: Origin, { source, sink }: CopySteps): Route {
  const isPattern = origin.kind === "files" && origin.id === undefined && "path" in source.options;
  const from = describeStep(source);
  return {
    // A file keeps its offset under every pattern that spells its folder the same way.
    from: isPattern ? from.replace(/[^/]*$/, "*") : from,
    to: describeStep(sink),
    pattern: isPattern && /^\*[.\w]+$/.test(origin.name) ? origin.name : undefined,
  };
}

function describeStep(
  { name, options: { bucket, prefix = "", path, table } }: WrittenStep,
): string {
  const place = bucket === undefined ? `${path ?? name}` : `s3://${bucket}/${prefix}`;
  return table === undefined ? place : `table ${table} of ${place}`;
}

/** Says why the offsets of `earlier` do not apply; undefined if they do. */
export function findRouteChange(earlier: Route, now: Route, dataDir: string): string | undefined {
  const side = (["from", "to"] as const).find((it) => earlier[it] !== now[it]);
  if (side === undefined) return undefined;
  const show = (text: string): string => text.replaceAll("${record.metadata.table}", "*");
  return `${dataDir} continues a copy ${side} ${show(earlier[side])}, not ${side} ${
    show(now[side])
  }; write that as before, give this copy its own --data-dir, or add --from-start`;
}
