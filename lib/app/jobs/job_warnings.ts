import type { Millis } from "../../base/mod.ts";
import type { StageStats } from "../../engine/mod.ts";

type StageWarnings = Pick<StageStats, "warnings" | "problems">;

/** A provisional warning waits this long, so that a long job names a misspelled field before its end. */
const PROVISIONAL_MS: Millis = 10_000;

/** Decides when a job prints the warnings of its stages. */
export class JobWarnings {
  /** When each standing warning was first seen, by `PIPELINE/STAGE`. */
  readonly #since = new Map<string, ReadonlyMap<string, Millis>>();

  /** Returns the lines that are due, also those of earlier calls. Counts wait for the end. */
  update(stage: string, { warnings, problems }: StageWarnings, now: Millis): string[] {
    const totals = problems.filter((it) => it.isTotal).map(({ text }) => text);
    const provisional = problems.filter((it) => it.isProvisional).map(({ text }) => text);
    const before = this.#since.get(stage);
    const sinceOf = (text: string): Millis => before?.get(text) ?? now;
    this.#since.set(stage, new Map(warnings.map((text) => [text, sinceOf(text)])));
    const recent = provisional.filter((text) => now - sinceOf(text) < PROVISIONAL_MS);
    const held = new Set([...totals, ...recent]);
    return warnings.filter((text) => !held.has(text)).map((text) => `${stage}: ${text}`);
  }

  /** The lines that are due at the end of the job. */
  get standing(): string[] {
    return [...this.#since].flatMap(([stage, texts]) =>
      [...texts.keys()].map((text) => `${stage}: ${text}`)
    );
  }
}
