/** What every built-in source and sink has to do, whatever system is behind it. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { STEP_LIMITS, type Timers } from "../../../lib/base/mod.ts";
import { systemClock, systemTimers } from "../../../lib/base/system.ts";
import {
  callAndFlush,
  record,
  SourceRun,
  testContext,
  withFolder,
} from "../../../lib/steps/fixtures_test.ts";
import { findStep, openSource, type OpenStep, openStep } from "../../../lib/engine/catalog/mod.ts";
import {
  type FullContext,
  ON_NODE,
  type ResumePoint,
  StageNotices,
  type StepResult,
  StepUnavailableError,
} from "../../../lib/steps/mod.ts";
import { until } from "../../support/until.ts";

export const TEXT = "Zoë 😀 'a' \"b\" \\ \n\t; -- %s $1";
export const AMOUNT = "12345678901234567890.123456789";

/** From this id on, the text of a record has as many characters as its id says. */
const LARGE_ID = 1_000_000;

export function textOf(id: number): string {
  return id >= LARGE_ID ? TEXT.padEnd(id, "x") : TEXT;
}

export function payloadOf(id: number): string {
  return `{"id":${id},"text":${JSON.stringify(textOf(id))},"amount":${AMOUNT}}`;
}

/** Causes a fault, and returns what ends it. */
export type Fault = () => Promise<() => Promise<unknown>>;

/** The parts that a step cannot have, each with the reason. */
export type Lacks = Partial<Record<"outage" | "hang" | "resume", string>>;

type System = {
  readonly options: unknown;
  readonly outage?: Fault;
  readonly hang?: Fault;
  readonly close?: () => Promise<unknown>;
};

export type SinkSystem = System & {
  /** What was written, in order, as `payloadOf` writes it. */
  readonly read: () => Promise<string[]>;
  /** A payload that the system refuses. */
  readonly badPayload: string;
};

export type SourceSystem = System & {
  /** Adds `payloadOf(id)`, or something that cannot be a record. */
  readonly add: (ids: readonly (number | "bad")[]) => Promise<unknown>;
  /** Whether the source refuses a bad record to its client, and makes no dead letter. */
  readonly refusesBad?: boolean;
  /** Set if the source has a lower limit than others. */
  readonly maxRecordBytes?: number;
  /** Where a first run starts. */
  readonly from?: ResumePoint;
};

export type Open<T> = (folder: string, context: FullContext) => Promise<T>;

/** Registers a part of the contract; a real server needs only one start for all of them. */
export type Register = (name: string, body: () => Promise<void>) => unknown;

/** Time limits are 20 times shorter while `hasShortLimits` is set. */
class TestTimers implements Timers {
  hasShortLimits = false;

  after(ms: number, callback: () => void) {
    const isLimit = this.hasShortLimits && ms >= STEP_LIMITS.slowCallMs;
    return systemTimers.after(isLimit ? ms / 20 : ms, callback);
  }
}

/** Polling can miss a wait that ends at a time limit. */
class TestNotices extends StageNotices {
  readonly shownWaits: string[] = [];

  override report(notice: Parameters<StageNotices["report"]>[0]): Promise<void> | void {
    if (notice.kind !== "wait") return super.report(notice);
    super.report(notice);
    if (this.wait !== undefined) this.shownWaits.push(this.wait.reason);
  }
}

type Setting<T> = { system: T; context: FullContext; status: TestNotices; timers: TestTimers };

function partsOf<T extends System>(name: string, open: Open<T>, register: Register) {
  return (what: string, body: (setting: Setting<T>) => Promise<void>) =>
    register(`${name}: ${what}`, () =>
      withFolder(async (folder) => {
        const [status, timers] = [new TestNotices(systemClock), new TestTimers()];
        const context = testContext({ folder, status, timers, mode: ON_NODE });
        const system = await open(folder, context);
        try {
          await body({ system, context, status, timers });
        } finally {
          await system.close?.();
        }
      }));
}

const range = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, i) => from + i);
const NEVER = new AbortController().signal;

function write(sink: OpenStep, ids: readonly number[], signal = NEVER) {
  return callAndFlush(
    sink,
    ids.map((sequence) => record(payloadOf(sequence), { sequence })),
    signal,
  );
}

/** Repeats a call as delivery does: only the records without a result. */
async function deliver(sink: OpenStep, ids: readonly number[]): Promise<void> {
  let open = ids;
  await until("the records are written", async () => {
    const results: readonly (StepResult | undefined)[] = await write(sink, open).catch((error) => {
      assert(error instanceof StepUnavailableError, String(error));
      return error.results;
    });
    for (const result of results) assert(result?.kind !== "failed" || result.isRetryable);
    open = open.filter((_, i) => results[i]?.kind !== "done");
    return open.length === 0 || undefined;
  });
}

export async function testSink(
  name: string,
  open: Open<SinkSystem>,
  register: Register,
  lacks: Lacks = {},
): Promise<void> {
  const part = partsOf(`sink ${name}`, open, register);
  const withSink = (
    what: string,
    body: (sink: OpenStep, it: Setting<SinkSystem>) => Promise<void>,
  ) =>
    part(what, async (it) => {
      const sink = openStep(findStep("sink", name)!, it.system.options, it.context);
      try {
        await body(sink, it);
      } finally {
        await sink.close();
      }
    });
  /** A call whose outcome is unknown can be repeated. */
  const assertAtLeastOnce = async (system: SinkSystem, ids: readonly number[]) =>
    assert.deepEqual([...new Set(await system.read())], ids.map(payloadOf));

  await withSink("values are exact and in order, also after a restart", async (sink, it) => {
    await deliver(sink, range(1, 30));
    // The first one is not closed, as after a crash.
    const next = openStep(findStep("sink", name)!, it.system.options, it.context);
    await deliver(next, range(31, 40)).finally(() => next.close());
    assert.deepEqual(await it.system.read(), range(1, 40).map(payloadOf));
  });

  await withSink("a bad record costs itself, and the others are written once", async (sink, it) => {
    await deliver(sink, [1]);
    const payloads = [payloadOf(2), payloadOf(3), it.system.badPayload, payloadOf(4)];
    const results = await callAndFlush(
      sink,
      payloads.map((one, i) => record(one, { sequence: i + 2 })),
      NEVER,
    );
    assert.deepEqual(
      results.map((one) => one.kind === "failed" && !one.isRetryable ? "dead" : one.kind),
      ["done", "done", "dead", "done"],
    );
    assert.deepEqual(await it.system.read(), range(1, 4).map(payloadOf));
  });

  if (!lacks.outage) {
    await withSink("an outage blocks the stage and costs no record", async (sink, { system }) => {
      await deliver(sink, [1]);
      const end = await system.outage!();
      await assert.rejects(write(sink, [2, 3]), StepUnavailableError).finally(end);
      await deliver(sink, [2, 3]);
      await assertAtLeastOnce(system, [1, 2, 3]);
    });
  }

  if (!lacks.hang) {
    await withSink(
      "a call that hangs is shown, ends at its limit, and can be stopped",
      async (sink, it) => {
        const { system, status, timers } = it;
        await deliver(sink, [1]);
        const end = await system.hang!();
        try {
          timers.hasShortLimits = true;
          const { length } = status.shownWaits;
          await assert.rejects(write(sink, [2]), StepUnavailableError);
          assert.match(status.shownWaits[length] ?? "no wait", /^waiting for /);
          timers.hasShortLimits = false;
          const stop = new AbortController();
          const stopped = assert.rejects(write(sink, [2], stop.signal));
          systemTimers.after(50, () => stop.abort());
          await stopped;
        } finally {
          await end();
        }
        await deliver(sink, [2, 3]);
        await assertAtLeastOnce(system, [1, 2, 3]);
      },
    );
  }
}

export async function testSource(
  name: string,
  open: Open<SourceSystem>,
  register: Register,
  lacks: Lacks = {},
): Promise<void> {
  const part = partsOf(`source ${name}`, open, register);
  const withRuns = (
    what: string,
    body: (start: (from?: ResumePoint) => SourceRun, it: Setting<SourceSystem>) => Promise<void>,
  ) =>
    part(what, async (it) => {
      const runs: SourceRun[] = [];
      const start = (from = it.system.from) => {
        const source = openSource(findStep("source", name)!, it.system.options, it.context);
        runs.push(new SourceRun(source, { from }));
        return runs.at(-1)!;
      };
      try {
        await body(start, it);
      } finally {
        for (const run of runs) await run.stop().catch(() => {});
      }
    });
  const read = async (run: SourceRun, count: number) => {
    await until(`${count} records`, () => {
      if (run.error !== undefined) throw run.error;
      return run.records.length >= count || undefined;
    });
    // The node makes a dead letter of a record above the limit.
    return run.records.map(({ error, payload }) =>
      error || payload.length > STEP_LIMITS.sourceRecordBytes
        ? "dead"
        : String(Buffer.from(payload))
    );
  };

  await withRuns("values are exact and in order, and a bad one costs itself", async (start, it) => {
    const run = start();
    await it.system.add([...range(1, 20), "bad", 22]);
    const expected = [...range(1, 20).map(payloadOf), "dead", payloadOf(22)];
    const results = await read(run, it.system.refusesBad ? 21 : 22);
    // A client that is refused keeps its record.
    assert.deepEqual(results, expected.filter((one) => one !== "dead" || !it.system.refusesBad));
    await run.stop();
  });

  await withRuns("the largest record arrives whole", async (start, { system }) => {
    const run = start();
    // The rest is for its other fields, its key and its metadata.
    const id = (system.maxRecordBytes ?? STEP_LIMITS.sourceRecordBytes) - 1_024;
    await system.add([id]);
    const [payload = ""] = await read(run, 1);
    // A table numbers its rows itself.
    const numbered = payload.replace('{"id":1,', `{"id":${id},`);
    assert.ok(numbered === payloadOf(id), payload.slice(0, 200));
  });

  if (!lacks.resume) {
    await withRuns(
      "a restart resumes behind any record, with its numbers",
      async (start, { system }) => {
        await system.add(range(1, 5));
        const first = start();
        await read(first, 5);
        await first.stop();
        await system.add([6]);
        const second = start(first.resumeAfter(1));
        assert.deepEqual(await read(second, 4), range(3, 6).map(payloadOf));
        const numbers = [...first.records.slice(0, 2), ...second.records].map((one) =>
          one.sequence
        );
        assert(numbers.every((number, i) => i === 0 || number > numbers[i - 1]!));
      },
    );
  }

  for (const kind of ["outage", "hang"] as const) {
    if (lacks[kind]) continue;
    await withRuns(`${kind}: it says why it waits, stops, and skips nothing`, async (start, it) => {
      const { system, status, timers } = it;
      await system.add([1]);
      const first = start();
      await read(first, 1);
      await first.stop();
      await system.add([2]);
      const end = await system[kind]!();
      try {
        timers.hasShortLimits = true;
        const blocked = start(first.resumeAfter(0));
        await until("a reason", () => status.wait ?? blocked.error);
        await blocked.stop().catch((error) => assert(error instanceof StepUnavailableError));
        assert.deepEqual(blocked.records, []);
      } finally {
        timers.hasShortLimits = false;
        await end();
      }
      await system.add([3]);
      assert.deepEqual(await read(start(first.resumeAfter(0)), 2), [2, 3].map(payloadOf));
    });
  }
}
