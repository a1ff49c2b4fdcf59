import type { StepStatus } from "../../../steps/step.ts";

/** Counts the records that may be lost, repeated or out of order. Each warning keeps its first example. */
export class SinkWarnings {
  readonly #counts = new Map<string, { readonly count: number; readonly text: string }>();

  constructor(private readonly status: StepStatus) {}

  addRefused(count: number, example: string): void {
    this.#add(
      "refused",
      count,
      "counted as delivered, although the response looks like a refusal; set `response` to " +
        `read the results. ${example}`,
    );
  }

  addHalved(count: number, example: string): void {
    this.#add(
      "halved",
      count,
      "sent again in halves of a refused batch; set `halve: false` if the service stores a part " +
        `of such a batch, or else \`halve: true\`. ${example}`,
    );
  }

  addRekeyed(count: number): void {
    this.#add(
      "rekeyed",
      count,
      "sent again with another Idempotency-Key, since their unanswered request could not be " +
        "repeated unchanged; check the service for duplicates",
    );
  }

  addOvertaken(count: number): void {
    this.#add(
      "overtaken",
      count,
      "retried after the service had stored later records of the same batch; if the order " +
        "matters, send a version with each record, otherwise set `ordering: none`",
    );
  }

  #add(key: string, added: number, given: string): void {
    if (added === 0) return;
    const { count: before = 0, text = given } = this.#counts.get(key) ?? {};
    const count = before + added;
    this.#counts.set(key, { count, text });
    this.status.setWarning(key, `${count} ${count === 1 ? "record was" : "records were"} ${text}`);
  }
}
