import { z } from "zod";
import { type Millis, NO_BYTES, type Timers } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { sink, source } from "../../../lib/steps/define_step.ts";
import { held, type Hold } from "../../../lib/steps/hold.ts";
import { DONE, type Push, type StepContext, type StepKind } from "../../../lib/steps/step.ts";
import type { BalanceOracle } from "./oracle.ts";

const DECLARATION = { since: 1, summary: "", details: "", example: "" };
const READ_INTERVAL_MS: Millis = 1_500;
/** Longer than a move may hold pushes, so a move has to write the object early. */
const OBJECT_MS: Millis = 8_000;

/** The systems that the simulated steps read and write. */
export class Systems {
  isProducing = true;
  /** By the timers of a process, and by pipeline. */
  readonly webhooks = new Map<Timers | undefined, Map<string, Push>>();

  constructor(private readonly oracle: BalanceOracle) {}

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
      }),
      input: () => "stable",
      create: ({ partitions, batch, ends, stays }, { timers }) => ({
        ...partitions > 1 && { partitions: () => Promise.resolve([...Array(partitions).keys()]) },
        run: async ({ partition, from, push, signal, progress }) => {
          progress?.stayWhile?.(() => stays);
          for (let last = from?.sequence ?? 0n; !ends || last === 0n;) {
            await sleep(timers, this.isProducing ? READ_INTERVAL_MS : 1e9, signal);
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
      options: z.strictObject({ name: z.string(), callMs: z.number(), holds: z.boolean() }),
      create: ({ callMs, holds }, context) => {
        let object: OpenObject | undefined;
        return {
          call: async (records) => {
            const texts = Array.from(records, ({ text }) => text);
            // Before the answer, so that a call which is cut short shows as a repeat.
            if (!holds) this.oracle.onWritten(context, texts);
            await sleep(context.timers, callMs);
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
