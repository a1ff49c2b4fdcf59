import { Buffer } from "node:buffer";
import { ProtobufWriter } from "../base/protobuf/mod.ts";
import { silentLogger } from "../base/telemetry/mod.ts";
import { seededRng } from "../base/mod.ts";
import { systemClock, systemTimers } from "../base/system.ts";
import { until } from "../../tests/support/until.ts";
import { makeTempFolder } from "../../tests/support/temp_folder.ts";
import { hideFalseCreationTimes } from "../../tests/support/creation_times.ts";
import { AllowedFiles } from "../formats/files/allowed_files.ts";
import { holdOf } from "./hold.ts";
import { openSource, type OpenStep, openStep } from "../engine/catalog/open_step.ts";
import { type FieldType, RecordList, StepRecord, writeTimestamp } from "../model/record/mod.ts";
import { parseType } from "../model/values/mod.ts";
import { StageNotices } from "./stage_notices.ts";
import {
  type FullContext,
  type HttpHandler,
  IN_TRIAL,
  type Progress,
  type ReadMemory,
  type ResumePoint,
  type SinkKind,
  type SourceKind,
  type SourceRecord,
  type SourceStep,
  type StepResult,
  type TransformKind,
} from "./step.ts";
import { keepState } from "./keep_state.ts";

/** Runs `body` with a new folder, which steps may use. */
export async function withFolder(body: (folder: string) => Promise<void>): Promise<void> {
  hideFalseCreationTimes();
  const folder = await makeTempFolder("conveyor-steps-");
  try {
    await body(folder);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

export function testContext(
  { folder = "/nonexistent", env = {}, ...rest }: Partial<Omit<FullContext, "env">> & {
    readonly folder?: string;
    readonly env?: Readonly<Record<string, string>>;
  } = {},
): FullContext {
  return {
    pipelineId: "orders",
    stageId: "stage",
    clock: systemClock,
    timers: systemTimers,
    rng: seededRng(1),
    logger: silentLogger(),
    files: new AllowedFiles({ folders: [folder], dataDir: `${folder}/data` }),
    http: new TestRoutes(),
    env: (name) => env[name],
    mode: IN_TRIAL,
    keep: keepState(),
    status: new StageNotices(systemClock),
    ...rest,
  };
}

/** HTTP routes without a server. */
export class TestRoutes {
  readonly handlers = new Map<string, HttpHandler>();

  add(path: string, handler: HttpHandler): () => void {
    this.handlers.set(path, handler);
    return () => this.handlers.delete(path);
  }
}

type Fields = {
  readonly sequence?: number;
  readonly recordType?: string;
  readonly key?: string;
  readonly idempotencyKey?: string;
  readonly eventTimeMs?: number;
  readonly metadata?: Readonly<Record<string, string>>;
};

/** A record with `payload` as JSON; a string is used as it is. */
export function record(
  payload: unknown,
  { sequence = 1, recordType = "", key = "", idempotencyKey = "", metadata = {}, eventTimeMs }:
    Fields = {},
): StepRecord {
  const text = typeof payload === "string" ? payload : JSON.stringify(payload);
  const writer = new ProtobufWriter();
  writer.message(1, () => {
    writer.string(1, "orders/source");
    writer.number(3, sequence);
    writer.bytes(4, Buffer.from(idempotencyKey));
  });
  writer.string(2, recordType);
  writer.bytes(3, Buffer.from(key));
  writer.bytes(4, Buffer.from(text));
  for (const [name, value] of Object.entries(metadata)) writer.entry(5, name, value);
  if (eventTimeMs !== undefined) writeTimestamp(writer, 6, eventTimeMs);
  return new StepRecord(writer.finish());
}

/** By field: a type, or its name as in the option `schema`. */
export type FieldTypes = Readonly<Record<string, string | FieldType>>;

/** A record of a source that knows these types. */
export function typedRecord(payload: string, types?: FieldTypes): StepRecord {
  const result = record(payload);
  const fields = types && Object.entries(types).map(([name, type]) => {
    return { name, type: typeof type === "string" ? parseType(type)! : type, isNullable: true };
  });
  result.adoptShape(fields && { fields, key: [] });
  return result;
}

/** A row of PostgreSQL with JSON null, an array that starts at 0, and -0. */
export function recordWithLiterals(): StepRecord {
  const result = typedRecord('{"id":1,"j":null,"a":[1,2],"f":-0}', {
    id: "int32",
    j: "json",
    a: { kind: "list", items: { kind: "integer", bits: 32, isSigned: true } },
    f: "double",
  });
  const own: Record<string, object> = {
    j: { literal: "null", native: { dialect: "postgres", name: "jsonb" } },
    a: { literal: "[0:1]={1,2}", native: { dialect: "postgres", name: "integer[]" } },
  };
  const fields = result.shape!.fields.map((field) => ({ ...field, ...own[field.name] }));
  result.adoptShape({ fields, key: [] });
  return result;
}

const NEVER = new AbortController().signal;

/** Waits until the records that the sink holds are written. Fails as a call does while they cannot be. */
export async function callAndFlush(
  sink: OpenStep,
  records: readonly StepRecord[],
  signal: AbortSignal = NEVER,
): Promise<readonly StepResult[]> {
  const results = await sink.call(RecordList.of(records), signal);
  for (const hold of new Set(results.flatMap((it) => holdOf(it) ?? []))) {
    hold.flush();
    await until("the hold ends", async () => {
      signal.throwIfAborted();
      if (hold.state === "failing") await sink.call(RecordList.of([]), signal);
      return hold.state === "written" || undefined;
    });
  }
  return results;
}

/** Results as short texts: the payloads of outputs, `done`, or the error. */
export async function call(step: OpenStep, records: readonly StepRecord[]): Promise<string[]> {
  const results = await callAndFlush(step, records);
  return results.map((result) => {
    switch (result.kind) {
      case "done":
        return "done";
      case "outputs":
        return result.records.map(({ bytes }) => new StepRecord(bytes).text).join(" ");
      case "failed":
        return `${result.isRetryable ? "retryable: " : ""}${result.error}`;
    }
  });
}

/** What `kind` makes of payloads. */
export async function transform(
  kind: TransformKind,
  options: unknown,
  ...payloads: unknown[]
): Promise<string[]> {
  const step = openStep(kind, options, testContext());
  return await call(step, payloads.map((payload) => record(payload)));
}

/** Runs `body` with a sink, and closes it. */
export async function withSink(
  kind: SinkKind,
  options: unknown,
  context: FullContext,
  body: (sink: OpenStep) => Promise<void>,
): Promise<void> {
  const sink = openStep(kind, options, context);
  try {
    await body(sink);
  } finally {
    await sink.close();
  }
}

/** A partition of a source while it runs. */
export class SourceRun {
  readonly records: SourceRecord[] = [];
  readonly #controller = new AbortController();
  readonly finished: Promise<void>;
  error: unknown;

  constructor(source: SourceStep, { partition = 0, from, onPush, progress, memory }: {
    readonly memory?: ReadMemory | undefined;
    readonly progress?: Progress;
    readonly partition?: number;
    readonly from?: ResumePoint | undefined;
    readonly onPush?: () => Promise<void>;
  } = {}) {
    const push = async (records: Iterable<SourceRecord>) => {
      await onPush?.();
      this.records.push(...records);
    };
    const { signal } = this.#controller;
    this.finished = source.run({ partition, from, push, signal, progress, memory })
      .catch((error: unknown) => void (this.error = error));
  }

  get payloads(): string[] {
    return this.records.map(({ payload }) => Buffer.from(payload).toString());
  }

  /** Where a restart after the record at `index` resumes. */
  resumeAfter(index: number): ResumePoint {
    const record = this.records.at(index);
    if (record === undefined) throw new Error(`no record ${index}`);
    return record;
  }

  async waitFor(count: number): Promise<string[]> {
    await until(`${count} records`, () => {
      if (this.error !== undefined) throw this.error;
      return this.records.length >= count || undefined;
    }, { state: () => this.payloads.join(" ") });
    return this.payloads;
  }

  async stop(): Promise<string[]> {
    this.#controller.abort();
    await this.finished;
    if (this.error !== undefined) throw this.error;
    return this.payloads;
  }
}

/** All records of a source that comes to an end. */
export async function readAll(
  kind: SourceKind,
  options: unknown,
  context: FullContext,
  from?: ResumePoint,
): Promise<string[]> {
  const run = new SourceRun(openSource(kind, options, context), { from });
  await run.finished;
  if (run.error !== undefined) throw run.error;
  return run.payloads;
}

/** A record that a source has read, as the next steps see it. */
export function encode({ payload, sequence }: SourceRecord): StepRecord {
  const writer = new ProtobufWriter(payload.length + 64);
  writer.message(1, () => {
    writer.string(1, "orders/source");
    writer.numberOrZero(3, sequence);
  });
  writer.bytes(4, payload);
  return new StepRecord(writer.finish());
}

/** Sends records through all steps. Returns how many the last one has taken. */
export async function deliver(
  steps: readonly OpenStep[],
  records: readonly StepRecord[],
): Promise<number> {
  const [step, ...rest] = steps;
  if (step === undefined || records.length === 0) return records.length;
  const results = await step.call(RecordList.of(records), NEVER);
  if (rest.length === 0) {
    const failed = results.find(({ kind }) => kind !== "done");
    if (failed !== undefined) throw new Error(JSON.stringify(failed));
    return results.length;
  }
  const outputs = results.flatMap((result) => {
    if (result.kind === "failed") throw new Error(result.error);
    return result.kind === "outputs"
      ? result.records.map(({ bytes }) => new StepRecord(bytes))
      : [];
  });
  return await deliver(rest, outputs);
}

/** Returns since when the first records of a source have waited in it. */
export async function findWaitingSince(source: SourceStep): Promise<number | undefined> {
  let since: number | undefined;
  const pushed = Promise.withResolvers<number | undefined>();
  const progress: Progress = {
    usedUpTo: 0n,
    committed: () => ({ offset: 0n, position: undefined }),
    rebase() {},
    mark() {},
    setWaitingSince: (at) => since = at,
  };
  const onPush = () => Promise.resolve(pushed.resolve(since));
  const run = new SourceRun(source, { progress, onPush });
  await Promise.race([pushed.promise, run.finished]);
  await run.stop();
  return pushed.promise;
}
