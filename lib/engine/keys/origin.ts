import { Buffer } from "node:buffer";
import type { StepRecord } from "../../model/record/mod.ts";

/** The id of a record. `part` tells the outputs of a `split` apart, such as `2/0`. */
export type Origin = {
  readonly sourceId: string;
  readonly partition: number;
  readonly sequence: bigint;
  readonly part: string;
};

export function originOf(
  { sourceId, partition, sequenceNumber, idempotencyKey }: StepRecord,
): Origin {
  const part = idempotencyKey.length === 0 ? "" : Buffer.from(idempotencyKey).toString("latin1");
  return { sourceId, partition, sequence: sequenceNumber, part };
}

export function idOf({ sourceId, partition, sequence, part }: Origin): string {
  return `${partition} ${sequence} ${sourceId} ${part}`;
}
