import { Buffer } from "node:buffer";
import { DELIVERY_LIMITS, type Millis, NO_BYTES, type NodeId } from "../../base/mod.ts";
import { ProtobufWriter } from "../../base/protobuf/mod.ts";
import { isInternalSource, publicSourceOf } from "../../cluster/state/mod.ts";
import type { RecordId } from "../../model/record/mod.ts";
import { decodeJson, encodeJson } from "./notes.ts";

/** Stored as JSON with every dead letter. */
export type DeadLetterInfo = {
  readonly error: string;
  readonly attempts: number;
  /** Wall-clock time. */
  readonly failedAt: Millis;
  /** Of the source record. */
  readonly sourceId: string;
  readonly partition: number;
  /** In decimal notation. */
  readonly sequence: string;
  /** Of the partition at that time. Nodes of 0.2.0 omit it. */
  readonly epoch?: number | undefined;
  /** The ledger counts the source record by another dead letter, of another branch or output. */
  readonly isUncounted?: true | undefined;
  /** Finds its stage after an edit; see `findPlacement`. From feature version 4 on. */
  readonly place?: string | undefined;
  /** The `letterIdOf` of the dead letter whose replay has failed. From feature version 5 on. */
  readonly replaces?: string | undefined;
  /** The `createdRevision` of the ledger that counts the dead letter. From feature version 6 on. */
  readonly createdRevision?: number | undefined;
};

/** A node with an older disk can use a position again, but only later. */
export function letterIdOf(nodeId: NodeId, position: number, failedAt: Millis): string {
  return `${nodeId}/${position}/${failedAt}`;
}

export function encodeDeadLetterInfo(info: DeadLetterInfo): Uint8Array {
  return encodeJson({ ...info, error: truncateError(info.error) });
}

export function decodeDeadLetterInfo(bytes: Uint8Array): DeadLetterInfo {
  return decodeJson<DeadLetterInfo>(bytes);
}

/** The id that clients know. A record with an internal number has none. */
export function recordIdOf({ sourceId, partition, sequence }: DeadLetterInfo): RecordId {
  const number = isInternalSource(sourceId) ? 0n : BigInt(sequence);
  return { sourceId: publicSourceOf(sourceId), partition, sequence: number, key: NO_BYTES };
}

/** Adds metadata about the failure to a record. It replaces metadata with the same names. */
export function addFailureMetadata(
  record: Uint8Array,
  pipelineId: string,
  stageId: string,
  error: string,
  attempts: number,
): Uint8Array {
  const writer = new ProtobufWriter(record.length + 1_024);
  writer.append(record);
  writer.entry(5, "conveyor.error", truncateError(error));
  writer.entry(5, "conveyor.pipeline", pipelineId);
  writer.entry(5, "conveyor.stage", stageId);
  writer.entry(5, "conveyor.attempts", String(attempts));
  return writer.finish();
}

export function truncateError(error: string): string {
  const { errorBytes } = DELIVERY_LIMITS;
  if (Buffer.byteLength(error) <= errorBytes) return error;
  const truncated = Buffer.from(error).subarray(0, errorBytes - 3).toString("utf8");
  // The cut can split a character.
  return `${truncated.replace(/\uFFFD+$/, "")}…`;
}
