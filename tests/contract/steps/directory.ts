// The transform `directory`, which a connector declares. Import this file before anything that loads the catalog.

import * as z from "zod";
import { sleep } from "../../../lib/base/wait.ts";
import { CONNECTOR_STEPS } from "../../../lib/connectors/mod.ts";
import type { StepRecord } from "../../../lib/model/record/mod.ts";
import { transform } from "../../../lib/steps/define_step.ts";
import {
  DONE,
  rejected,
  type StepKind,
  type StepResult,
  StepUnavailableError,
} from "../../../lib/steps/step.ts";

/** The system that the transform calls. */
export class Directory {
  static readonly byName = new Map<string, Directory>();
  readonly name: string = `directory-${Directory.byName.size}`;
  isDown = false;
  /** Whether calls fail with an error that does not say whose fault it is. */
  isCrashing = false;
  openCount = 0;
  probeCount = 0;
  /** The field `id` of every record that was sent, and the time of its call. */
  readonly asked: { readonly id: string; readonly atMs: number }[] = [];
  /** What the stages have put into `context.keep`. */
  readonly states: WeakRef<object>[] = [];

  constructor() {
    Directory.byName.set(this.name, this);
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

const DIRECTORY = transform({
  name: "directory",
  since: 1,
  summary: "",
  details: "",
  example: "",
  options: z.strictObject({ name: z.string(), version: z.number().default(0) }),
  callsOut: true,
  create({ name }, { keep, timers }) {
    const directory = Directory.byName.get(name) as Directory;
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
        return Array.from(records, (record) => directory.answer(record));
      },
      async probe(signal) {
        directory.probeCount++;
        await sleep(timers, 2, signal);
        directory.throwIfDown();
      },
    };
  },
});

(CONNECTOR_STEPS as StepKind[]).push(DIRECTORY);
