import { ADVICE_CODES } from "./advice_codes.ts";
import type { CodeDeclaration } from "./effect.ts";

/** The problems that steps, the delivery of records and jobs report. A released code never gets another meaning. */
export const STEP_CODES = {
  input_vanished: {
    effect: "loss",
    meaning: "Input was deleted or overwritten before its source read it.",
    remedy: "supply the input again if you can, and keep it longer",
    quotesNoRecord: true,
  },
  input_missed: {
    effect: "loss",
    meaning: "A source has passed over files, objects or items, or cannot rule that out. It " +
      "does not return to them.",
    remedy: "compare the target with the input, and supply what is missing again",
  },
  records_dropped: {
    effect: "loss",
    meaning: "A source has dropped records that were invalid, or that arrived faster than it " +
      "could accept them.",
    remedy: "correct the cause, and send the records again",
  },
  cursor_misses_rows: {
    effect: "loss",
    meaning: "The cursor of a table does not rise in the order in which rows are committed, so" +
      " some rows are never read.",
    remedy: "correct the cursor or its column, then read the table from its start",
  },
  delivery_unconfirmed: {
    effect: "loss",
    meaning:
      "Records count as delivered, although another service at the same address may have got them.",
    remedy: "check both services, and send missing records again",
  },
  target_lost_rows: {
    effect: "loss",
    meaning: "The target has lost rows that were delivered, and they are not delivered again.",
    remedy:
      "restore the rows or send them again; a source that still has them can read from its start",
  },
  input_read_again: {
    effect: "repeat",
    meaning: "A source reads input that it has read before, so records can arrive twice.",
    remedy: "check the target for duplicates; a sink with a key absorbs them",
  },
  records_sent_again: {
    effect: "repeat",
    meaning:
      "A sink gets records a second time, for example after a write whose outcome is unknown.",
    remedy: "check the target for duplicates; a sink with a key or exactlyOnce absorbs them",
  },
  duplicates_pass: {
    effect: "repeat",
    meaning: "A dedupe step has forgotten keys too early, so it lets duplicates pass.",
    remedy: "check the target for duplicates, and the limits of the step",
  },
  key_type_differs: {
    effect: "repeat",
    meaning:
      "The key of a record has another type than the stored keys, so it matches none of them.",
    remedy: "convert the key to the stored type, and remove the duplicates from the target",
  },
  values_missing: {
    effect: "changed",
    meaning: "Records were written without some of their values.",
    remedy: "correct the cause, then load these rows again",
  },
  line_split: {
    effect: "changed",
    meaning:
      "A last line was continued after it was read, so its first part has arrived as a record too.",
    remedy: "join or remove the partial records in the target",
  },
  out_of_order: {
    effect: "changed",
    meaning:
      "Records were delivered after later ones, so an older value can have replaced a newer one.",
    remedy: "check the target if the order matters",
  },
  target_differs: {
    effect: "changed",
    meaning: "The rows of a target differ from those of its source, or can differ.",
    remedy:
      "correct the cause, then load the rows again, as with copy --sync; for a mirror, run verify --repair",
  },
  input_refused: {
    effect: "stalled",
    meaning: "A source refuses connections. Their records arrive only if they are " +
      "sent again.",
    remedy: "correct the sender, or the options of the source",
  },
  posts_refused: {
    effect: "stalled",
    meaning: "A webhook source refuses requests. Many senders do not repeat them.",
    remedy: "correct the token, signature or body, then have the requests repeated",
  },
  rows_refused: {
    effect: "stalled",
    meaning: "A database refuses rows until its table is changed.",
    remedy: "alter the table, then write the rows again",
  },
  table_not_read: {
    effect: "stalled",
    meaning: "A source cannot read a table that it has selected.",
    remedy: "correct the table, or exclude it",
  },
  job_failed: {
    effect: "stalled",
    meaning: "An error or a signal has ended a job, or a part of it.",
    remedy: "correct the cause that the output of the job names, then run the job again",
  },
  target_not_written: {
    effect: "stalled",
    meaning:
      "A target that is written at the end of a job is unchanged, since the job has not succeeded.",
    remedy: "correct the other problems, then run the job again",
  },
  ...ADVICE_CODES,
} as const satisfies Record<string, CodeDeclaration>;
