// The transform `directory`, which calls out, and the system that it calls.

import * as z from "zod";
import { sleep } from "../../../lib/base/wait.ts";
import { STEPS } from "../../../lib/engine/catalog/mod.ts";
import type { StepRecord } from "../../../lib/model/record/mod.ts";
import { transform } from "../../../lib/steps/define_step.ts";
import {
  DONE,
  rejected,
  type StepKind,
  type StepResult,
  StepUnavailableError,
} from "../../../lib/steps/step.ts";

/** The system that the transform calls. The catalog has the transform until this is disposed. */
export class Directory implements Disposable {
  readonly #kind: StepKind = defineTransform(this);
  isDown = false;
  /** Whether calls fail with an error that does not say whose fault it is. */
  isCrashing = false;
  /** A call with more records ends in an outage, with the results of the first ones. */
  recordsPerCall = Infinity;
  openCount = 0;
  probeCount = 0;
  /** The field `id` of every record that was sent, and the time of its call. */
  readonly asked: { readonly id: string; readonly atMs: number }[] = [];
  /** What the stages have put into `context.keep`. */
  readonly states: WeakRef<object>[] = [];

  constructor() {
    (STEPS as StepKind[]).push(this.#kind);
  }

  [Symbol.dispose](): void {
    (STEPS as StepKind[]).splice(STEPS.indexOf(this.#kind), 1);
  }

  countCalls(id: string): number {
    return this.asked.filter((it) => it.id === id).length;
  }

  throwIfDown(): void {
    if (this.isDown) throw new StepUnavailableError("the directory is down");
    if (this.isCrashing) throw new Error("connection reset");
  }

  answer(record: StepRecord): StepResult {
    const { id } = record.json as { id: string };
    const isBusy = id === "always busy" || (id === "busy once" && this.countCalls(id) === 1);
    if (isBusy) return { kind: "failed", error: "try again", isRetryable: true };
    if (id === "poison") throw new Error("cannot decode the answer");
    if (id === "invalid") return rejected("no such id");
    if (id === "hidden") return DONE;
    const { object } = record;
    object.set("name", JSON.stringify(`name of ${id}`));
    return { kind: "outputs", records: [record.withPayload(object)] };
  }
}

function defineTransform(directory: Directory): StepKind {
  return transform({
    name: "directory",
    summary: "",
    details: "",
    example: "",
    options: z.strictObject({ version: z.number().default(0) }),
    callsOut: true,
    create(_options, { keep, timers }) {
      directory.openCount++;
      keep("state", () => {
        const state = {};
        directory.states.push(new WeakRef(state));
        return state;
      });
      return {
        async call(records, signal) {
          const atMs = performance.now();
          for (const { json } of records) directory.asked.push({ ...json as { id: string }, atMs });
          await sleep(timers, 2, signal);
          directory.throwIfDown();
          const answered = [...records].slice(0, directory.recordsPerCall);
          const results = answered.map((record) => directory.answer(record));
          if (results.length < records.length) {
            throw new StepUnavailableError("overloaded", results);
          }
          return results;
        },
        async probe(signal) {
          directory.probeCount++;
          await sleep(timers, 2, signal);
          directory.throwIfDown();
        },
      };
    },
  });
}
