import * as z from "zod";
import { type Millis, NO_BYTES, type Timers } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { sink, source } from "../../../lib/steps/define_step.ts";
import { held, type Hold } from "../../../lib/steps/hold.ts";
import {
  DONE,
  type Push,
  type StepContext,
  type StepKind,
  StepUnavailableError,
} from "../../../lib/steps/step.ts";
import { type Hosts, SECRET } from "./hosts.ts";
import type { BalanceOracle } from "./oracle.ts";

const DECLARATION = { since: 1, summary: "", details: "", example: "" };
const READ_INTERVAL_MS: Millis = 1_500;
/** Longer than a move may hold pushes, so a move has to write the object early. */
const OBJECT_MS: Millis = 8_000;

/** The systems that the simulated steps read and write. */
export class Systems {
  isProducing = true;
  /** Time that each new call of a sink takes in addition. */
  callDelayMs: Millis = 0;
  /** Pipelines whose sources have no new records for now. */
  silent: ReadonlySet<string> = new Set();
  /** By the timers of a process, and by pipeline. */
  readonly webhooks = new Map<Timers | undefined, Map<string, Push>>();

  constructor(private readonly oracle: BalanceOracle, private readonly hosts: Hosts) {}

  defineSteps(): StepKind[] {
    return [this.#defineCounter(), this.#definePosted(), this.#defineSink()];
  }

  #defineCounter(): StepKind {
    return source({
      ...DECLARATION,
      name: "counter",
      options: z.strictObject({
        partitions: z.number(),
        batch: z.number(),
        ends: z.boolean(),
        stays: z.boolean().default(false),
        waits: z.boolean().default(true),
        password: z.string().default(SECRET),
      }),
      input: () => "stable",
      create: ({ partitions, batch, ends, stays, waits, password }, { timers, pipelineId }) => ({
        ...partitions > 1 && { partitions: () => Promise.resolve([...Array(partitions).keys()]) },
        run: async ({ partition, from, push, signal, progress }) => {
          // The source behaves like `poll` before its first answer.
          progress?.stayWhile?.(() => stays || password !== SECRET);
          if (password !== SECRET) throw new Error("wrong password");
          for (let last = from?.sequence ?? 0n; !ends || last === 0n;) {
            if (!this.isProducing) await sleep(timers, 1e9, signal);
            if (waits) await sleep(timers, READ_INTERVAL_MS, signal);
            if (this.silent.has(pipelineId)) continue;
            await push(Array.from({ length: batch }, () => ({
              sequence: ++last,
              position: NO_BYTES,
              payload: new TextEncoder().encode(`${partition} ${last}`),
            })));
          }
        },
      }),
    });
  }

  #definePosted(): StepKind {
    return source({
      ...DECLARATION,
      name: "posted",
      options: z.strictObject({}),
      input: () => "transient",
      push: { path: (_, pipelineId) => pipelineId },
      create: (_, { timers, pipelineId }) => ({
        run: async ({ push, signal }) => {
          const own = this.webhooks.get(timers) ?? new Map();
          this.webhooks.set(timers, own.set(pipelineId, push));
          await sleep(timers, 1e9, signal).finally(() => own.delete(pipelineId));
        },
      }),
    });
  }

  #defineSink(): StepKind {
    return sink({
      ...DECLARATION,
      name: "simulated",
      options: z.strictObject({
        name: z.string(),
        callMs: z.number(),
        holds: z.boolean(),
        recordMs: z.number().default(0),
        password: z.string().default(SECRET),
      }),
      create: ({ callMs, holds, recordMs, password }, context) => {
        let object: OpenObject | undefined;
        return {
          call: async (records) => {
            if (password !== SECRET) throw new StepUnavailableError("wrong password");
            const texts = Array.from(records, ({ text }) => text);
            // Before the answer, so that a call which is cut short shows as a repeat.
            if (!holds) this.oracle.onWritten(context, texts);
            if (recordMs > 0) await this.hosts.compute(context.timers, recordMs * texts.length);
            await sleep(context.timers, callMs + this.callDelayMs);
            if (!holds) return texts.map(() => DONE);
            if (!object?.isOpen) object = new OpenObject(context, this.oracle);
            object.texts.push(...texts);
            return texts.map(() => held(object!));
          },
        };
      },
    });
  }
}

class OpenObject implements Hold {
  readonly stageId: string;
  readonly texts: string[] = [];
  readonly ended: Promise<void>;
  state: Hold["state"] = "pending";
  isOpen = true;
  readonly #isKept = Promise.withResolvers<boolean>();

  constructor(context: StepContext, oracle: BalanceOracle) {
    this.stageId = context.stageId;
    context.timers.after(OBJECT_MS, () => this.flush());
    this.ended = this.#isKept.promise.then(async (isKept) => {
      this.isOpen = false;
      if (isKept) oracle.onWritten(context, this.texts);
      await sleep(context.timers, 50);
      this.state = isKept ? "written" : "lost";
    });
  }

  flush(): void {
    this.#isKept.resolve(true);
  }

  abandon(): void {
    this.#isKept.resolve(false);
  }
}
