import type { Message, ProblemCode } from "../base/mod.ts";
import type { RecordError } from "../model/record/mod.ts";
import { withoutQuoted } from "../steps/quoted_values.ts";
import { DoubtError } from "./file_text.ts";
import type { ReadMemory, StepStatus } from "../steps/step.ts";
import type { Multiline } from "./lines/multiline.ts";
import type { Typing, TypingOptions } from "./typing/typing.ts";

/** What the reader of one input reports. */
export type ReadNotices = {
  /** The records may not be what the user expects. The warning names the last input with the same text. */
  onWarning(code: ProblemCode, message: Message & { readonly isEvent?: boolean }): void;
  /** Says what was left out, as the options or the format demand. */
  onNote(text: string): void;
  /** A record becomes a dead letter. */
  onError(error: RecordError): void;
};

export function noticesFor(status: StepStatus, input: string): ReadNotices {
  return {
    onWarning: (code, message) => {
      const { text } = message;
      status.report({
        ...message,
        kind: "warning",
        code,
        key: `read ${text}`,
        text: `${input}: ${text}`,
      });
    },
    onNote: (text) => status.report({ kind: "note", text: `${input}: ${text}` }),
    onError: ({ data }) => data.options && status.report({ kind: "error", ...data }),
  };
}

/** Returns the refusal of a file whose message can quote its rows. */
export function doubtOf(
  message: Message,
  { hidesRows }: Pick<FormatOptions, "hidesRows">,
): DoubtError {
  return new DoubtError(hidesRows ? { ...message, text: withoutQuoted(message.text) } : message);
}

export type CsvOptions = {
  readonly delimiter?: string | undefined;
  /** The character that quotes values, or `none`. */
  readonly quote?: string | undefined;
  readonly escape?: string | undefined;
  readonly comment?: string | undefined;
  readonly padShortRows?: boolean | undefined;
  readonly columns?: readonly string[] | undefined;
  readonly header?: boolean | undefined;
  readonly headerRows?: number | undefined;
};

/** What a format gets to read a file. */
export type FormatOptions = CsvOptions & TypingOptions & {
  /** The name of the file. Its extension can choose the format, and a table can get it. */
  readonly name?: string;
  readonly follow?: boolean;
  /** Lines at the start of the file that are ignored. */
  readonly skipRows?: number;
  /** Lines with a value at its end that are ignored. */
  readonly skipFooter?: number | undefined;
  /** Whether all files have those lines. Without it, a file is refused if they look like data. */
  readonly footer?: "always" | "optional" | undefined;
  readonly allowMissingColumns?: boolean | undefined;
  readonly multiline?: Multiline | undefined;
  /** The path of the list in a JSON document whose items are the records. */
  readonly items?: string | undefined;
  /** Whether the step has the options of `FILE_DIALECT`, such as `items`, so that a message can name them. */
  readonly offersItems?: boolean | undefined;
  /** Whether this is the first pass of a job, which makes no records. */
  readonly isFirstPass?: boolean;
  /** Whether a later step hides data. A message then quotes no row. */
  readonly hidesRows?: boolean | undefined;
  /** Whether the input cannot be read a second time. */
  readonly isForwardOnly?: boolean;
  /** Gets the columns of a header or schema. `isResumed`: the file has had records. Throws FileError. */
  readonly checkColumns?: ((names: readonly string[], isResumed: boolean) => void) | undefined;
  /** A file is an error if it ends within a value, or with `line` also within a last line that is no record. */
  readonly refusesOpenEnd?: "value" | "line" | undefined;
  /** Of a workbook. */
  readonly sheet?: string | undefined;
  /** Names of sheets, with `*` and `?`. */
  readonly sheets?: readonly string[] | undefined;
  readonly excludeSheets?: readonly string[] | undefined;
  /** Lowers the limit of what a workbook keeps in memory. */
  readonly maxMemoryBytes?: number;
  /** Applies the options of `TypingOptions`. */
  readonly typing?: Typing | undefined;
  /** Not set in a first pass. */
  readonly notices?: ReadNotices | undefined;
  /** The memory of the run, for the reader whose records a source pushes. */
  readonly memory?: ReadMemory | undefined;
  /** Ends a first pass, which can read for long without a record. */
  readonly signal?: AbortSignal | undefined;
};

/** Says what was skipped above a header: in the first pass, if there is one. */
export function noteSkipped(text: string, { typing, notices }: FormatOptions): void {
  if (typing === undefined) notices?.onNote(text);
  else typing.note(text);
}
