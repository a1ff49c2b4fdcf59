import type { RecordError } from "../../model/record/mod.ts";
import type { StepStatus } from "../step.ts";
import type { CsvOptions } from "./csv_header.ts";
import type { Typing, TypingOptions } from "./typing/typing.ts";

/** What the reader of one input reports. */
export type ReadNotices = {
  /** A part of the input is not read. The warning names the last input with the same text. */
  onSkipped(text: string): void;
  /** A record becomes a dead letter. */
  onError(error: RecordError): void;
};

export function noticesFor(status: StepStatus, input: string): ReadNotices {
  return {
    onSkipped: (text) =>
      status.report({ kind: "warning", key: `skipped ${text}`, text: `${input}: ${text}` }),
    onError: ({ data }) => data.options && status.report({ kind: "error", ...data }),
  };
}

/** What a format gets to read a file. */
export type FormatOptions = CsvOptions & TypingOptions & {
  readonly follow?: boolean;
  /** Lines at the start of the file that are ignored. */
  readonly skipRows?: number;
  /** Of a workbook. */
  readonly sheet?: string | undefined;
  /** Lowers the limit of what a workbook keeps in memory. */
  readonly maxMemoryBytes?: number;
  /** Applies the options of `TypingOptions`. */
  readonly typing?: Typing | undefined;
  /** With a `typing`, that notes what was skipped instead. */
  readonly notices?: ReadNotices | undefined;
  /** Ends a first pass, which can read for long without a record. */
  readonly signal?: AbortSignal | undefined;
};
