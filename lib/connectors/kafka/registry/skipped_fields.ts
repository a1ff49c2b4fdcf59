import type { StepStatus } from "../../../steps/step.ts";

/** Counts the keys and values that have fields which their schema lacks, over all partitions of a topic. */
export class SkippedFields {
  readonly #counts = new Map<string, number>();

  report(topic: string, id: number, field: string, status: StepStatus): void {
    const count = (this.#counts.get(topic) ?? 0) + 1;
    this.#counts.set(topic, count);
    status.report({
      kind: "warning",
      code: "values_missing",
      isEvent: true,
      key: `unknown fields ${topic}`,
      text:
        `fields that their schema lacks were skipped in ${count} of the values and keys of ${topic}, last ` +
        `${field} in schema ${id}; to keep them, have the producer register the schema that it uses`,
    });
  }
}
