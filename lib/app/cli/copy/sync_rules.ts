/** What `--sync` means for the two sides of a copy. */
import type { Origin, Target } from "../../../steps/mod.ts";
import { UsageError } from "../errors.ts";
import { type CopyRequest, hasSeveralTables } from "./request.ts";

/** Returns a request with `--replace` if there are no tables to take one by one. Throws UsageError. */
export function resolveSync(origin: Origin, target: Target, request: CopyRequest): CopyRequest {
  const { syncs, cursors, into, write, continues } = request;
  if (!syncs) return request;
  if (target.id === undefined && target.kind === "file") {
    throw new UsageError("--sync: needs a database, a folder or a file as TO");
  }
  if (cursors.some(({ table }) => table === undefined || !hasSeveralTables(request))) {
    throw new UsageError(
      "--cursor: beside --sync, it chooses some of several tables that only grow; write " +
        "TABLE=COLUMN, or remove it",
    );
  }
  const isShared = hasSeveralTables(request) && into?.includes("record.metadata.table") === false;
  const isOneFile = target.kind === "file" || write.format === "xlsx" || write.format === "json";
  if (origin.kind === "database" && !isOneFile && !isShared) {
    return { ...request, existing: continues ? request.existing : { kind: "append" } };
  }
  if (continues) throw new UsageError("--data-dir: this sync replaces its target; remove the flag");
  return { ...request, syncs: false, existing: { kind: "replace" } };
}
