import { Buffer } from "node:buffer";
import { systemClock, systemTimers } from "../../../base/system.ts";
import { SourceRun, testContext } from "../../../steps/fixtures_test.ts";
import {
  fromStageConfig,
  type FullContext,
  PermanentError,
  type ReadMemory,
  type ResumePoint,
  StageNotices,
  toStageConfig,
} from "../../../steps/mod.ts";
import { openSource } from "../../../engine/catalog/mod.ts";
import { POLL } from "./source.ts";

type Respond = (query: URLSearchParams, request: Request) => unknown;

/** `respond` returns a response, or its JSON. */
export function serve(respond: Respond): { url: string } & AsyncDisposable {
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const result = await respond(new URL(request.url).searchParams, request);
    return result instanceof Response ? result : Response.json(result);
  });
  return {
    url: `http://127.0.0.1:${server.addr.port}/api`,
    [Symbol.asyncDispose]: () => server.shutdown(),
  };
}

export const rows = (from: number, to: number): { id: number }[] =>
  Array.from({ length: Math.max(0, to - from + 1) }, (_, i) => ({ id: from + i }));

export type Outcome = {
  readonly payloads: string[];
  readonly ids: unknown[];
  readonly dead: string[];
  readonly warnings: string;
  /** The message of a PermanentError. */
  readonly failure: string;
};

/** Runs of `once` with one data directory. Pauses before retries take no time. */
export class Job {
  point: ResumePoint | undefined;
  /** The sum of the pauses. */
  nowMs = 0;
  memory: ReadMemory | undefined;

  constructor(
    public options: Record<string, unknown>,
    public context: Parameters<typeof testContext>[0] = {},
  ) {}

  /** `keptCount`: as after a crash, only so many records count. */
  async run(keptCount?: number): Promise<Outcome> {
    const status = new StageNotices(systemClock);
    const timers: FullContext["timers"] = {
      after: (ms, callback) =>
        ms === 5_000 || ms === 30_000
          ? systemTimers.after(ms, callback)
          : systemTimers.after(0, () => (this.nowMs += ms, callback())),
    };
    const clock = { wall: systemClock.wall, monotonic: () => this.nowMs };
    const mode = { kind: "continuing_job", job: {} } as const;
    const context = testContext({ status, timers, clock, mode, ...this.context });
    let mark: { position: Uint8Array; count: number } | undefined;
    const source = openSource(POLL, fromStageConfig(toStageConfig(this.options)), context);
    const run: SourceRun = new SourceRun(source, {
      from: this.point,
      memory: this.memory,
      progress: {
        usedUpTo: 0n,
        rebase: () => {},
        committed: () => ({ offset: 0n, position: undefined }),
        mark: (position) => mark = { position, count: run.records.length },
      },
    });
    await run.finished;
    if (run.error !== undefined && !(run.error instanceof PermanentError)) throw run.error;
    const records = run.records.slice(0, keptCount);
    this.point = records.at(-1) ?? this.point;
    if (this.point && mark?.count === records.length && keptCount === undefined) {
      this.point = { sequence: this.point.sequence, position: mark.position };
    }
    const payloads = records.filter(({ error }) => !error)
      .map(({ payload }) => Buffer.from(payload).toString());
    return {
      payloads,
      ids: payloads.map((it) => JSON.parse(it).id),
      dead: records.flatMap(({ error }) => error ?? []),
      warnings: status.warnings.join("\n"),
      failure: run.error?.message ?? "",
    };
  }

  /** Throws if the run fails or warns. */
  async ids(keptCount?: number): Promise<unknown[]> {
    const { ids, warnings, failure } = await this.run(keptCount);
    if (warnings || failure) throw new Error(warnings + failure);
    return ids;
  }
}
