/** `router.TapEvent` messages. */
import type { Buffer } from "node:buffer";
import { type Millis, type NodeId, TAP_LIMITS } from "../../base/mod.ts";
import { ProtobufReader, ProtobufWriter, tagOf, WIRE_TYPE } from "../../base/protobuf/mod.ts";
import { writeTimestamp } from "../../model/record/mod.ts";
import { type SearchCounts, writeCounts } from "../search/record_search.ts";

/** What a stage has made of a record. */
export type TappedResult = {
  readonly kind: "sent" | "filtered" | "written" | "dead";
  readonly outputs?: readonly Uint8Array[];
  readonly nextStages?: readonly string[];
  readonly error?: string;
};

export type TapEvent = {
  readonly nodeId: NodeId;
  readonly stageId: string;
  /** Wall-clock time. */
  readonly at: Millis;
  /** The record as it arrived at the stage. */
  readonly input: Uint8Array;
  readonly result: TappedResult;
  /** Records that are not in the sample. */
  readonly skipped: number;
  /** Of a tap with an expression. */
  readonly search?: SearchCounts | undefined;
};

const RESULTS = { sent: 1, filtered: 2, written: 3, dead: 4 } as const;

export function encodeTapEvent(event: TapEvent): Buffer {
  const { nodeId, stageId, at, input, skipped } = event;
  const { kind, outputs = [], nextStages = [], error } = event.result;
  const shown = outputs.slice(0, TAP_LIMITS.outputs);
  const writer = new ProtobufWriter();
  writer.number(1, nodeId);
  writer.string(2, stageId);
  writeTimestamp(writer, 3, at);
  writer.number(4, RESULTS[kind]);
  writeRecord(writer, 5, input);
  for (const output of shown) writeRecord(writer, 6, output);
  writer.number(7, outputs.length);
  for (const id of nextStages) writer.string(8, id);
  if (error !== undefined) writer.string(9, error);
  writer.number(10, [input, ...shown].some(isLarge) ? 1 : 0);
  writer.number(11, skipped);
  if (event.search !== undefined) writeCounts(writer, 12, event.search);
  return writer.finish();
}

/** Says what a tap has searched without a match. */
export function encodeSearchProgress(nodeId: NodeId, counts: SearchCounts): Buffer {
  const writer = new ProtobufWriter();
  writer.number(1, nodeId);
  writeCounts(writer, 12, counts);
  return writer.finish();
}

/** Says why the records of a node are missing. */
export function encodeMissingNode(nodeId: NodeId, error: string): Buffer {
  const writer = new ProtobufWriter();
  writer.number(1, nodeId);
  writer.string(9, error);
  return writer.finish();
}

export function isLarge({ length }: Uint8Array): boolean {
  return length > TAP_LIMITS.recordBytes;
}

function writeRecord(writer: ProtobufWriter, field: number, record: Uint8Array): void {
  const shown = isLarge(record) ? truncate(record) : record;
  writer.delimited(field, shown.length);
  writer.append(shown);
}

/** The id and the start of the payload of a large record. */
export function truncate(record: Uint8Array): Uint8Array {
  const { recordBytes } = TAP_LIMITS;
  const reader = new ProtobufReader(record);
  const writer = new ProtobufWriter(recordBytes);
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(1, WIRE_TYPE.bytes)) {
      const id = reader.delimited();
      writer.delimited(1, id.length);
      writer.append(id);
    } else if (tag === tagOf(4, WIRE_TYPE.bytes)) {
      writer.bytes(4, reader.delimited().subarray(0, recordBytes));
    } else reader.skip(tag);
  }
  return writer.finish();
}

/** Events of one node, as it sends them to another. */
export function joinEvents(events: readonly Uint8Array[]): Buffer {
  const writer = new ProtobufWriter(events.reduce((sum, { length }) => sum + length + 16, 16));
  for (const event of events) writer.bytes(1, event);
  return writer.finish();
}

export function splitEvents(bytes: Uint8Array): readonly Uint8Array[] {
  const reader = new ProtobufReader(bytes);
  const events: Uint8Array[] = [];
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(1, WIRE_TYPE.bytes)) events.push(reader.delimited());
    else reader.skip(tag);
  }
  return events;
}
