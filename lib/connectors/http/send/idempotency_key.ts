import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import type { StepRecord } from "../../../model/record/mod.ts";

/** Hexadecimal digits: 128 bits. */
const KEY_CHARS = 32;

export type RequestContent = {
  readonly records: readonly StepRecord[];
  /** The URL if it depends on the records. A fixed one can have a secret that is rotated. */
  readonly target: string;
  readonly body: Uint8Array;
};

/** Returns the key of one request; undefined if a record has no number or key to identify it. */
export function idempotencyKey(
  { records, target, body }: RequestContent,
  scope: string | undefined,
): string | undefined {
  if (records.length === 0 || records.some(lacksId)) return undefined;
  const ids = records.map((it) => `${idOf(it)} ${it.branch}`);
  const head = JSON.stringify([scope, target, ids]);
  return createHash("sha256").update(head).update(body).digest("hex").slice(0, KEY_CHARS);
}

function lacksId({ sequenceNumber, idempotencyKey }: StepRecord): boolean {
  return sequenceNumber === 0n && idempotencyKey.length === 0;
}

function idOf({ sourceId, partition, sequenceNumber, idempotencyKey }: StepRecord): string {
  const part = idempotencyKey.length === 0 ? "" : `/${Buffer.from(idempotencyKey).toString("hex")}`;
  return `${sourceId}/${partition}/${sequenceNumber}${part}`;
}
