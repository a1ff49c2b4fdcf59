import { DELIVERY_LIMITS, NO_BYTES, type NodeId } from "../../base/mod.ts";
import type { HandOverPart, RunPart } from "../buffer/mod.ts";
import { ProtobufWriter } from "../../base/protobuf/mod.ts";
import type { ResultRange } from "../intake/push.ts";
import { positionsOf, type RecordWriter } from "../store/record_writer.ts";
import { type BatchWatermark, encodeWatermark } from "../wire/record_batch.ts";
import type { PushTo } from "./remote_push.ts";

export type HandOverSenderOptions = {
  readonly writer: Pick<RecordWriter, "read">;
  readonly pushTo: PushTo;
};

/** What the owner of a partition gets next. */
export type Transfer = {
  readonly owner: NodeId;
  /** They enter the same pipelines. */
  readonly parts?: readonly HandOverPart[] | undefined;
  readonly watermark?: BatchWatermark | undefined;
};

type Request = Transfer & PromiseWithResolvers<readonly ResultRange[]>;

/** In parallel, so that the owner commits their writes together. */
const CONCURRENT_PUSHES = 32;

/** Sends records to their new owners. Those of many partitions share a push. */
export class HandOverSender {
  #waiting: Request[] = [];
  #isSending = false;

  constructor(private readonly options: HandOverSenderOptions) {}

  /** Resolves with the results of the first records: the others have to wait. */
  send(transfer: Transfer): Promise<readonly ResultRange[]> {
    const request = { ...transfer, ...Promise.withResolvers<readonly ResultRange[]>() };
    this.#waiting.push(request);
    if (!this.#isSending) void this.#sendWaiting();
    return request.promise;
  }

  async #sendWaiting(): Promise<void> {
    this.#isSending = true;
    while (this.#waiting.length > 0) {
      const groups = Map.groupBy(
        this.#waiting.splice(0),
        ({ owner, parts }) =>
          JSON.stringify([owner, parts?.[0]?.pipelineIds, !parts?.[0]?.run.keys]),
      );
      const batches = [...groups.values()].flatMap(splitIntoBatches);
      while (batches.length > 0) {
        await Promise.all(batches.splice(0, CONCURRENT_PUSHES).map((batch) => this.#push(batch)));
      }
    }
    this.#isSending = false;
  }

  async #push(requests: readonly Request[]): Promise<void> {
    const { writer, pushTo } = this.options;
    const { owner, parts: [part] = [], watermark } = requests.at(-1) as Request;
    try {
      const parts = requests.flatMap(({ parts = [] }) => parts);
      const records = await writer.read(positionsOf(parts));
      const batch = encodeBatch(records, watermark);
      const [pipelineIds, numbers] = [part?.pipelineIds, internalNumbersOf(parts)];
      const response = await pushTo(owner, { batch, resumed: [], pipelineIds, numbers });
      const results = response.results.toReversed();
      for (const request of requests) request.resolve(takeResults(results, countOf(request)));
    } catch (error) {
      for (const { reject } of requests) reject(error);
    }
  }
}

/** A batch has at most one watermark, which follows its records. */
function splitIntoBatches(requests: readonly Request[]): Request[][] {
  const { batchRecords, batchBytes } = DELIVERY_LIMITS;
  const batches: Request[][] = [];
  let [records, bytes] = [0, 0];
  for (const request of requests) {
    const last = batches.at(-1);
    const isFull = records + countOf(request) > batchRecords ||
      bytes + bytesOf(request) > batchBytes;
    if (last === undefined || isFull || last.at(-1)?.watermark !== undefined) {
      batches.push([request]);
      [records, bytes] = [0, 0];
    } else last.push(request);
    records += countOf(request);
    bytes += bytesOf(request);
  }
  return batches;
}

function countOf({ parts = [] }: Transfer): number {
  return parts.reduce((sum, { from, to }) => sum + to - from, 0);
}

function bytesOf({ parts = [] }: Transfer): number {
  const sizes = parts.flatMap(({ run, from, to }) => [...run.sizes.subarray(from, to)]);
  return sizes.reduce((sum, size) => sum + size, 0);
}

/** Removes the results of up to `count` records from `stack`, whose last range is the next one. */
function takeResults(stack: ResultRange[], count: number): ResultRange[] {
  const taken: ResultRange[] = [];
  for (let rest = count; rest > 0 && stack.length > 0;) {
    const range = stack.pop() as ResultRange;
    if (range.count > rest) stack.push({ ...range, count: range.count - rest });
    taken.push({ ...range, count: Math.min(range.count, rest) });
    rest -= range.count;
  }
  return taken;
}

/** Undefined unless the records have such numbers. */
export function internalNumbersOf(parts: readonly RunPart[]): string[] | undefined {
  if (parts[0]?.run.keys === undefined) return undefined;
  return parts.flatMap(({ run, from, to }) =>
    Array.from({ length: to - from }, (_, i) => `${run.numberAt(from + i)}`)
  );
}

export function encodeBatch(
  records: readonly (Uint8Array | undefined)[],
  watermark?: BatchWatermark,
): Uint8Array {
  const bytes = records.reduce((sum, record) => sum + (record?.length ?? 0) + 8, 64);
  const writer = new ProtobufWriter(bytes);
  // The owner rejects a damaged record, so that it doesn't hold up the others.
  for (const record of records) writer.message(2, () => writer.append(record ?? NO_BYTES));
  if (watermark !== undefined) encodeWatermark(writer, 3, watermark);
  return writer.finish();
}
