/** Warnings that count the records that may be repeated or out of order. */
import type { ProblemCode } from "../../../base/mod.ts";
import type { StepStatus } from "../../../steps/step.ts";

/** Each text follows "3 records were". */
const TEXTS = {
  halved: "sent again in halves of a refused batch; set `halve: false` if the service stores a " +
    "part of such a batch, or else `halve: true`.",
  rekeyed: "sent again with another Idempotency-Key, since their unanswered request could not be " +
    "repeated unchanged; check the service for duplicates",
  overtaken: "retried after the service had stored later records of the same batch; if the order " +
    "matters, send a version with each record, otherwise set `ordering: none`",
} as const;

const CODES: Readonly<Record<keyof typeof TEXTS, ProblemCode>> = {
  halved: "repeats_possible",
  rekeyed: "records_sent_again",
  overtaken: "out_of_order",
};

/** The warning keeps its first example. */
export function countRecords(
  status: StepStatus,
  key: keyof typeof TEXTS,
  count: number,
  example?: string,
): void {
  const text = example === undefined ? TEXTS[key] : `${TEXTS[key]} ${example}`;
  status.report({ kind: "count", code: CODES[key], key, count, unit: "record", text });
}
