/** The idempotency keys of posted records, which need one since they have no number. */
import { Buffer } from "node:buffer";
import { randomUUID } from "node:crypto";
import { mapYielding, type Work } from "../../base/mod.ts";
import type { SourceRecord } from "../../model/record/mod.ts";

/**
 * Generates a key with `prefix` for each record that has none, and adds the creation of the pipeline to all keys.
 * Absent nodes and late copies can still have the keys of a deleted pipeline with the same id.
 */
export function completeKeys(
  records: readonly SourceRecord[],
  prefix: string,
  createdRevision: number,
): Work<SourceRecord[]> {
  const scope = createdRevision === 0 ? "" : `@${createdRevision.toString(36)}`;
  let scopeBytes: Uint8Array | undefined;
  let postId: string | undefined;
  return mapYielding(records, (record, i) => ({
    ...record,
    idempotencyKey: record.idempotencyKey === undefined
      ? Buffer.from(`${prefix}${postId ??= randomUUID()}/${i}${scope}`)
      : Buffer.concat([record.idempotencyKey, scopeBytes ??= Buffer.from(scope)]),
  }));
}
