import type { CodeDeclaration } from "./effect.ts";

/** The codes of steps and jobs that a healthy pipeline can have. */
export const ADVICE_CODES = {
  backpressure: {
    effect: "advice",
    meaning: "Records wait for a slower or blocked stage. None is lost.",
    remedy: "if it lasts, check the slowest stage",
  },
  work_in_progress: {
    effect: "advice",
    meaning: "A step is busy with a long task, such as the first read of a table.",
    remedy: "wait for its end",
  },
  table_read_again: {
    effect: "advice",
    meaning: "A mirror reads a table again, on request or to keep its target equal.",
    remedy: "no action is needed",
  },
  posts_refused_earlier: {
    effect: "advice",
    meaning: "A webhook source has refused requests within the last hour, and no longer does.",
    remedy: "check that their sender has repeated them",
  },
  input_empty: {
    effect: "advice",
    meaning: "A path, stream or database has nothing to read.",
    remedy: "check its name if you expect records",
  },
  input_left_out: {
    effect: "advice",
    meaning: "A source leaves out a part of its input, as its options or privileges demand.",
    remedy: "if you need that part, change the options or privileges",
  },
  line_incomplete: {
    effect: "advice",
    meaning:
      "A file ends within a line or a record, or a long entry of a log has arrived in parts.",
    remedy: "check the program that writes the file",
  },
  format_doubtful: {
    effect: "advice",
    meaning:
      "The header, footer, encoding or structure of the input may not be what the source assumes.",
    remedy: "check the first records, and set the option that the warning names",
  },
  type_doubtful: {
    effect: "advice",
    meaning: "The type of a column is ambiguous, or has changed.",
    remedy: "check the column, and state its type",
  },
  text_unparsed: {
    effect: "advice",
    meaning:
      "Text fits no format of `parse`, and has passed unchanged because of `otherwise: keep`.",
    remedy: "if you need its fields, add a format",
  },
  expression_doubtful: {
    effect: "advice",
    meaning: "An expression has met a value that is ambiguous.",
    remedy: "check the expression against the records",
  },
  field_missing: {
    effect: "advice",
    meaning: "No record so far had a field that a step names.",
    remedy: "check the name of the field",
  },
  option_doubtful: {
    effect: "advice",
    meaning: "An option has no effect, or may not have the intended one.",
    remedy: "check the option that the warning names",
  },
  index_missing: {
    effect: "advice",
    meaning: "A table or collection has no index for a cursor or key, so each access scans it.",
    remedy: "create the index",
  },
  cursor_doubtful: {
    effect: "advice",
    meaning: "The cursor works now, but can miss rows in the case that the warning names.",
    remedy: "if that case applies, choose another cursor",
  },
  repeats_possible: {
    effect: "advice",
    meaning: "Records can arrive twice in the case that the warning names, such as a restart.",
    remedy: "if duplicates matter, give the sink a key",
  },
  repeats_absorbed: {
    effect: "advice",
    meaning: "Records were sent again, and the target has recognized them.",
    remedy: "no action is needed",
  },
  database_setup: {
    effect: "advice",
    meaning: "A setting, privilege or definition of a database limits what a step can do.",
    remedy: "change it if the case in the warning applies",
  },
  transaction_split: {
    effect: "advice",
    meaning: "A transaction was applied in parts. The target is complete after the last part.",
    remedy: "if readers must not see parts, use smaller transactions",
  },
  target_layout: {
    effect: "advice",
    meaning: "The files, tables or columns of the target may not be those that you expect.",
    remedy: "check the target, and the options of the sink",
  },
  check_unavailable: {
    effect: "advice",
    meaning: "A step cannot make one of its checks or reports. Records are not affected.",
    remedy: "correct the cause that the warning names",
  },
  connection_doubtful: {
    effect: "advice",
    meaning: "A connection has failed to start, or has a problem with a certificate or secret.",
    remedy: "check the certificates and secrets of both sides",
  },
  earlier_state: {
    effect: "advice",
    meaning: "Offsets, dead letters or rows of an earlier run or pipeline affect this one.",
    remedy: "check that this is intended",
  },
} as const satisfies Record<string, CodeDeclaration>;
