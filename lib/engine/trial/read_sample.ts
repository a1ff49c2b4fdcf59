import { systemClock, systemRng, systemTimers } from "../../base/system.ts";
import { ProtobufWriter } from "../../base/protobuf/mod.ts";
import {
  ReadBatch,
  type SourceRecord,
  type SourceRecords,
  toSourceBatch,
} from "../../model/record/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { findStep, openSource } from "../catalog/mod.ts";
import { fromStageConfig, StageNotices } from "../../steps/mod.ts";
import { silentLogger } from "../../base/telemetry/mod.ts";
import { TRIAL_ACCESS } from "./pipeline_trial.ts";
import { findSampleSource } from "./sample_source.ts";

/** Makes the records the same in every run. */
export type FixedSample = {
  readonly nowMs: number;
  readonly metadata: ReadonlyMap<string, string>;
};

/**
 * Reads a file as the source `file` does, with the options of the stage if it is one. Passes encoded
 * records, numbered from 1, to `onRecords` in parts. Returns the warnings of the source.
 */
export async function readSample(
  { id: pipelineId }: PipelineSpec,
  source: Stage,
  path: string,
  onRecords: (records: readonly Uint8Array[]) => Promise<void>,
  fixed?: FixedSample,
): Promise<readonly string[]> {
  const kind = findSampleSource();
  const options = source.builtin === kind.name ? fromStageConfig(source.config) : {};
  const status = new StageNotices(systemClock);
  const file = openSource(kind, { ...options as object, ...kind.samples?.options?.(path) }, {
    ...TRIAL_ACCESS,
    ...{ pipelineId, stageId: source.id },
    ...{ clock: systemClock, timers: systemTimers, rng: systemRng, logger: silentLogger() },
    status,
  });
  const encode = sampleEncoder(source, fixed?.nowMs ?? systemClock.wall());
  // The step replaces errors, so that they contain no secrets.
  let failure: unknown;
  const push = (records: SourceRecords) => {
    const samples = Array.from(records, (it) => fixed ? fix(it, fixed) : it)
      .flatMap((it) => path.endsWith(".json") ? itemsOfResponse(source, it, status) : [it]);
    return onRecords(encode(samples)).catch((error) => {
      failure = error;
      throw error;
    });
  };
  const { signal } = new AbortController();
  try {
    for (const partition of await file.partitions(signal)) {
      await file.run({ partition, from: undefined, push, signal });
    }
  } catch (error) {
    throw failure ?? error;
  }
  return status.warnings.map((warning) => `${source.id}: ${warning}`);
}

/** Returns a function that encodes records as those of `source`, numbered from 1. */
export function sampleEncoder(
  source: Stage,
  wallMs: number,
): (records: readonly Omit<SourceRecord, "sequence">[]) => Uint8Array[] {
  const origin = { sourceId: source.selector.serviceName, partition: 0, wallMs };
  const isChange = findStep("source", source.builtin)?.changes === true;
  let count = 0n;
  return (records) => {
    const numbered = records.map((record) => ({
      ...record,
      ...(isChange && { metadata: asInsert(record.metadata ?? new Map()) }),
      sequence: ++count,
    }));
    const batch = new ReadBatch(toSourceBatch(numbered), origin);
    return numbered.map(({ payload }, i) => {
      const writer = new ProtobufWriter(payload.length + 1_024);
      batch.write(writer, i);
      return writer.finish();
    });
  };
}

/** The record itself unless it is a whole response to its source. */
function itemsOfResponse(
  { builtin, config }: Stage,
  record: SourceRecord,
  status: StageNotices,
): SourceRecord[] {
  if (record.error !== undefined || record.metadata?.has("array_item")) return [record];
  const json = new TextDecoder().decode(record.payload);
  const { items, warning } =
    findStep("source", builtin)?.samples?.items?.(json, fromStageConfig(config)) ?? {};
  if (warning !== undefined) {
    status.report({ kind: "warning", code: "format_doubtful", key: "items", text: warning });
  }
  return items?.map((item) => ({ ...record, payload: new TextEncoder().encode(item) })) ?? [record];
}

/** A sample of changes has inserts into a table with the name of its file, unless its metadata differ. */
function asInsert(metadata: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const table = nameOf(metadata.get("file") ?? "sample").replace(/\..*/, "");
  return new Map([["op", "insert"], ["schema", "public"], ["table", table], ...metadata]);
}

/** Names the file without its folder, which differs between machines. */
function fix(record: SourceRecord, { metadata }: FixedSample): SourceRecord {
  const path = record.metadata?.get("file") ?? "";
  const name = nameOf(path);
  return {
    ...record,
    metadata: new Map([...record.metadata ?? [], ["file", name], ...metadata]),
    error: record.error?.replaceAll(path, () => name),
  };
}

function nameOf(path: string): string {
  return path.replace(/^.*[\\/]/, "");
}
