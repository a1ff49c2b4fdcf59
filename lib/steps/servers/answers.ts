import type { Targeted, Template } from "../options/template.ts";
import {
  PermanentError,
  rejected,
  type Reporter,
  type StepResult,
  StepUnavailableError,
} from "../step.ts";

/** Collects the results of a call to a server that answers each record by itself, so that no write is halved. */
export class Answers {
  readonly results: Targeted["results"];
  readonly targetAt: Targeted["targetAt"];
  /** Counts the writes that are sent and have no answer yet. */
  openCount = 0;
  readonly #refusals = new Map<number, string>();

  constructor({ results, targetAt }: Targeted, private readonly target: Template) {
    this.results = results;
    this.targetAt = targetAt;
  }

  /** Notes that the record's target is missing or forbidden. An outage must not be passed here. */
  refuseTarget(position: number, error: string): void {
    this.#refusals.set(position, error);
  }

  /** Waits for `writing`, and applies the rule of all sinks for targets that refuse. Throws StepUnavailableError. */
  async settle(writing: Promise<void>, status: Reporter): Promise<readonly StepResult[]> {
    const { results } = this;
    try {
      await writing;
    } catch (error) {
      if (this.openCount > 0) status.report({ kind: "unanswered" });
      if (!(error instanceof StepUnavailableError)) throw error;
      const Kind = error instanceof PermanentError ? PermanentError : StepUnavailableError;
      throw new Kind(error.data, [...results]);
    }
    const [refusal] = this.#refusals.values();
    if (refusal === undefined) return results as StepResult[];
    if (this.target.fixed !== undefined) throw new PermanentError(refusal, results);
    const refusing = new Set(this.#refusals.keys().map(this.targetAt));
    const hasOther = results.some((it, i) =>
      it?.kind === "done" && !refusing.has(this.targetAt(i))
    );
    for (const [position, error] of this.#refusals) {
      results[position] = hasOther
        ? rejected(error)
        : { kind: "failed", error, isRetryable: true, isOfTarget: true };
    }
    if (hasOther) return results as StepResult[];
    throw new StepUnavailableError(refusal, results);
  }
}
