import { Buffer } from "node:buffer";
import { createHash, hash } from "node:crypto";
import type { StepRecord } from "../../../model/record/mod.ts";
import type { RequestScope } from "../../../steps/step.ts";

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
  scope: RequestScope | undefined,
): string | undefined {
  const [first] = records;
  if (first === undefined || records.some(lacksId)) return undefined;
  if (scope?.mayPredateContentKeys(first)) return keyOfIds(records);
  const ids = records.map((it) => `${idOf(it)} ${it.branch}`);
  const head = JSON.stringify([scope?.name, target, ids]);
  return createHash("sha256").update(head).update(body).digest("hex").slice(0, KEY_CHARS);
}

/** The key that versions up to 0.5.0 send. */
function keyOfIds(records: readonly StepRecord[]): string {
  const ids = records.map(idOf);
  return ids.length === 1 ? encodeURI(ids.join()) : hash("sha256", ids.join("\n"), "hex");
}

function lacksId({ sequenceNumber, idempotencyKey }: StepRecord): boolean {
  return sequenceNumber === 0n && idempotencyKey.length === 0;
}

function idOf({ sourceId, partition, sequenceNumber, idempotencyKey }: StepRecord): string {
  const part = idempotencyKey.length === 0 ? "" : `/${Buffer.from(idempotencyKey).toString("hex")}`;
  return `${sourceId}/${partition}/${sequenceNumber}${part}`;
}
