import type { StepStatus } from "../step.ts";
import type { CsvOptions } from "./csv_header.ts";
import type { Typing, TypingOptions } from "./typing/typing.ts";

/** For `FormatOptions.warn`. A warning names the last input of which the same was skipped. */
export function warnOfSkipped(status: StepStatus, input: string): (text: string) => void {
  return (text) => status.setWarning(`skipped ${text}`, `${input}: ${text}`);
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
  /** Gets what was skipped, if there is no `typing` to note it. */
  readonly warn?: ((text: string) => void) | undefined;
  /** Ends a first pass, which can read for long without a record. */
  readonly signal?: AbortSignal | undefined;
};
