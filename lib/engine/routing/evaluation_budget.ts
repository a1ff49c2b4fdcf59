import { type Clock, PIPELINE_LIMITS, type Timers } from "../../base/mod.ts";
import { yieldToIo } from "../../base/wait.ts";
import { type ConditionRecord, EvaluationContext, type Warn } from "../../model/expressions/mod.ts";
import type { StepRecord } from "../../model/record/mod.ts";
import { inSlices } from "../../steps/mod.ts";

/** Keeps conditions on many records from blocking the event loop. */
export class EvaluationBudget {
  #usedSteps = 0;

  constructor(private readonly timers: Timers, private readonly clock: Clock) {}

  /** For the conditions on a record. */
  contextOf(record: ConditionRecord, warn?: Warn): EvaluationContext {
    return new EvaluationContext(record, this.clock.wall(), warn);
  }

  /** Parses a large payload with pauses, which a condition cannot make. */
  prepare(record: StepRecord): Promise<void> {
    return inSlices({ clock: this.clock, timers: this.timers }, record.prepareJson());
  }

  /** Adds the cost of the conditions on a record. Returns true if the caller must `yield` now. */
  consume({ usedSteps }: EvaluationContext): boolean {
    this.#usedSteps += usedSteps;
    return this.#usedSteps > PIPELINE_LIMITS.sliceSteps;
  }

  /** Lets other work run, and starts a new slice. */
  async yield(): Promise<void> {
    this.#usedSteps = 0;
    await yieldToIo(this.timers);
  }
}
