import type { RecordBuffer } from "./record_buffer.ts";
import { type Audience, RecordRun, STATUS } from "./record_run.ts";

export const SETTINGS = { maxTotalRecords: 100, maxPerStage: 50, backpressureThreshold: 0.8 };

/** Records that enter these pipelines. */
export function audienceOf(...pipelineIds: string[]): Audience {
  return { id: 1, pipelineIds, stageId: undefined };
}

/** A run with these numbers, in ascending order; 0 for records without one. Each has `bytes`. */
export function runOf(
  numbers: readonly (number | bigint)[],
  audience: Audience = audienceOf("p"),
  bytes = 1,
): RecordRun {
  const first = BigInt(numbers[0] ?? 0);
  const distances = Float64Array.from(numbers, (number) => Number(BigInt(number) - first));
  const isConsecutive = first === 0n || distances.every((distance, i) => distance === i);
  const sizes = new Uint32Array(numbers.length).fill(bytes);
  return new RecordRun(
    audience,
    { first, distances: isConsecutive ? undefined : distances },
    sizes,
  );
}

let position = 1;

/** Marks a run as stored, at consecutive positions. */
export function store(run: RecordRun): RecordRun {
  run.markStored(Array.from({ length: run.count }, () => position++), 0);
  return run;
}

/** Stores `count` records, numbered from `first`, that wait for the pipelines. */
export function fill(
  buffer: RecordBuffer,
  pipelineIds: readonly string[],
  count: number,
  first = 1,
): void {
  const audience = audienceOf(...pipelineIds);
  buffer.accept(audience, count);
  const run = runOf(Array.from({ length: count }, (_, i) => first + i), audience);
  buffer.source("s").partition(0).add(store(run));
}

/** Delivers records of source `s` to a pipeline. Returns how many. */
export function deliver(buffer: RecordBuffer, pipelineId: string, count: number): number {
  const slice = buffer.source("s").partition(0).take(pipelineId, { records: count, bytes: 1e9 });
  if (slice === undefined) return 0;
  buffer.settle(slice, STATUS.delivered);
  slice.log.markWritten(slice);
  return slice.count;
}
