/** What a copy that continues needs of its flags. */
import type { Origin, Target } from "../../../steps/mod.ts";
import { UsageError } from "../errors.ts";
import { type CopyRequest, hasSeveralTables } from "./request.ts";

/** Throws UsageError if such a copy could not continue. `flag` is the one that makes it continue. */
export function checkIncrement(
  origin: Origin,
  target: Target,
  request: CopyRequest,
  flag: string,
): void {
  const { cursors, query, existing, into, overlapMs, read, write } = request;
  const whole = ["replace", "replaceWhere"].find((it) => write[it]) ?? (read.unzip && "unzip");
  if (whole) throw new UsageError(`${flag}: copies only what is new; remove the option ${whole}`);
  if (origin.kind === "files") {
    if (read.format === "container" || read.since === "latest") {
      throw new UsageError(
        `${flag}: format=container and since=latest are for logs; read those with a pipeline`,
      );
    }
    if (origin.readWholeAs === undefined) return;
    throw new UsageError(
      `${flag}: ${origin.readWholeAs} is always read whole; remove the flag and use --key, or ` +
        "put its files into a folder",
    );
  }
  if (cursors.length === 0 && !request.syncs) {
    throw new UsageError(
      `${flag}: needs --cursor COLUMN, which rises with every new or changed row, such as ` +
        "updated_at or a serial id; or use --sync, which needs no directory",
    );
  }
  if (
    hasSeveralTables(request) &&
    (target.kind === "file" || into?.includes("record.metadata.table") === false)
  ) {
    throw new UsageError(
      `${flag}: each table needs a target of its own; choose one with --table, or copy them into ` +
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
