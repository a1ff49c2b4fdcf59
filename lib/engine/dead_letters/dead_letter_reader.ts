import type { Buffer } from "node:buffer";
import { DELIVERY_LIMITS, type NodeId } from "../../base/mod.ts";
import { ProtobufReader, ProtobufWriter, tagOf, WIRE_TYPE } from "../../base/protobuf/mod.ts";
import {
  type DeadLetterCount,
  type DeadLetterKey,
  type DeadLetterQuery,
  originOfCopy,
  type RecordStore,
  type StoredDeadLetter,
} from "../../cluster/storage/mod.ts";
import { decodeDeadLetterInfo, recordIdOf } from "../store/dead_letter_info.ts";
import { withWholeId } from "../wire/record.ts";
import { encodeFullRecordId, splitAnnotation, writeTimestamp } from "../../model/record/mod.ts";
import { reasonOf } from "./reason.ts";
import { RecordSelection } from "./record_selection.ts";

/** Selects dead letters; "" matches every pipeline or stage. Nodes exchange this type as JSON. */
export type DeadLetterFilter = {
  readonly pipelineId: string;
  readonly stageId: string;
  /** As in `ReasonCount`. */
  readonly reason?: string | undefined;
  /** Replays also those that would pass parts of two versions of their pipeline. */
  readonly isForced?: true;
  /** Replays none that the next owner of their partition would deliver again. */
  readonly needsCommit?: true;
};

export type DeadLetterPage = {
  /** Encoded `router.DeadRecord` messages. */
  readonly records: readonly Uint8Array[];
  readonly keys: readonly DeadLetterKey[];
  /** The last one on this page; undefined if no more follow. */
  readonly next: DeadLetterKey | undefined;
};

/** Dead letters per read. They are all in memory at the same time. */
export const READ_COUNT = 20;
const ALL_RECORDS = new RecordSelection(undefined);

/** Lists the dead letters of one node. */
export class DeadLetterReader {
  constructor(private readonly store: Pick<RecordStore, "deadLetterCounts" | "listDeadLetters">) {}

  counts(only?: string): readonly DeadLetterCount[] {
    return this.store.deadLetterCounts(only).filter(({ pipelineId }) => !originOfCopy(pipelineId));
  }

  /** In order of pipeline, stage and age. `after` is the `next` of the previous page. */
  async list(
    filter: DeadLetterFilter,
    after: DeadLetterKey | undefined,
    limit: number,
    nodeId: NodeId,
    selection = ALL_RECORDS,
  ): Promise<DeadLetterPage> {
    const records: Uint8Array[] = [];
    const keys: DeadLetterKey[] = [];
    let last: DeadLetterKey | undefined;
    let [bytes, scanned] = [0, 0];
    for await (const deadLetter of this.read(filter, after)) {
      if (select(filter, selection, deadLetter) === undefined) {
        last = keyOf(deadLetter);
        if (++scanned >= DELIVERY_LIMITS.deadLettersPerScan) return { records, keys, next: last };
        continue;
      }
      const encoded = encodeDeadRecord(deadLetter, nodeId);
      bytes += encoded.length;
      const isFull = records.length >= limit || bytes > DELIVERY_LIMITS.deadLetterPageBytes;
      if (isFull && records.length > 0) return { records, keys, next: last };
      records.push(encoded);
      keys.push(last = keyOf(deadLetter));
    }
    return { records, keys, next: undefined };
  }

  async *read(
    { pipelineId, stageId }: DeadLetterFilter,
    after: DeadLetterKey | undefined,
    size: Pick<DeadLetterQuery, "limit" | "maxBytes"> = { limit: READ_COUNT },
  ): AsyncGenerator<StoredDeadLetter> {
    const { store } = this;
    const pipelineIds = new Set(this.counts(pipelineId || undefined).map((it) => it.pipelineId));
    for (const id of [...pipelineIds].sort()) {
      if (after !== undefined && id < after.pipelineId) continue;
      let position: DeadLetterQuery["after"] = id === after?.pipelineId ? after : undefined;
      for (;;) {
        const found = await store.listDeadLetters({
          pipelineId: id,
          stageId: stageId === "" ? undefined : stageId,
          after: position,
          ...size,
        });
        yield* found;
        const last = found.at(-1);
        const isEnd = found.length < size.limit && size.maxBytes === undefined;
        if (last === undefined || isEnd) break;
        position = last;
      }
    }
  }
}

/** The record to go on with; undefined if it isn't selected. */
export function select(
  { reason }: DeadLetterFilter,
  selection: RecordSelection,
  deadLetter: StoredDeadLetter,
): Uint8Array | undefined {
  const { info } = deadLetter;
  const isOther = reason !== undefined && reason !== reasonOf(decodeDeadLetterInfo(info).error);
  return isOther ? undefined : selection.match(deadLetter);
}

export function keyOf({ pipelineId, stageId, position }: DeadLetterKey): DeadLetterKey {
  return { pipelineId, stageId, position };
}

/** `router.DeadRecord`. A record that is damaged on disk consists of its id only. */
export function encodeDeadRecord(
  { pipelineId, stageId, info, payload }: StoredDeadLetter,
  nodeId: NodeId,
): Buffer {
  const decoded = decodeDeadLetterInfo(info);
  const { error, attempts, failedAt } = decoded;
  const writer = new ProtobufWriter((payload?.length ?? 0) + 1_024);
  if (payload !== undefined && payload.length > 0) {
    writer.bytes(1, withWholeId(splitAnnotation(payload).record));
  } else {
    const id = encodeFullRecordId(recordIdOf(decoded));
    writer.message(1, () => writer.bytes(1, id));
  }
  writer.string(2, pipelineId);
  writer.string(3, stageId);
  writer.string(4, error);
  writer.number(5, attempts);
  writeTimestamp(writer, 6, failedAt);
  writer.number(7, nodeId);
  return writer.finish();
}

export type Failure = { pipelineId: string; stageId: string; error: string; attempts: number };

/** The record of a `router.DeadRecord`, and why it has failed. */
export function decodeDeadRecord(bytes: Uint8Array): Failure & { record: Uint8Array | undefined } {
  const reader = new ProtobufReader(bytes);
  const failure = { pipelineId: "", stageId: "", error: "", attempts: 0 };
  let record: Uint8Array | undefined;
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(1, WIRE_TYPE.bytes)) record = reader.delimited();
    else if (tag === tagOf(2, WIRE_TYPE.bytes)) failure.pipelineId = reader.string();
    else if (tag === tagOf(3, WIRE_TYPE.bytes)) failure.stageId = reader.string();
    else if (tag === tagOf(4, WIRE_TYPE.bytes)) failure.error = reader.string();
    else if (tag === tagOf(5, WIRE_TYPE.varint)) failure.attempts = reader.varint32();
    else reader.skip(tag);
  }
  return { record, ...failure };
}
