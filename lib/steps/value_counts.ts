/** Counts the values that a step has left as text, for one warning per field. */
import type { Warning } from "../base/mod.ts";
import type { StepStatus } from "./step.ts";

export class ValueCounts {
  readonly #counts = new Map<string, Warning & { count: number }>();

  constructor(private readonly code: "text_unparsed" | "type_doubtful") {}

  /** `describe` is called for the first value of a key. Its result follows "3 values were". */
  note(key: string, describe: () => string): void {
    const known = this.#counts.get(key);
    if (known !== undefined) return void known.count++;
    this.#counts.set(key, { code: this.code, text: describe(), count: 1 });
  }

  /** Call it once the values are written. */
  report(status: StepStatus): void {
    for (const [key, warning] of this.#counts) {
      status.report({ kind: "count", key, unit: "value", ...warning });
    }
    this.#counts.clear();
  }
}
