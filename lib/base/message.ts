/** Messages as data. Code decides by a message's cause and options; its text is only for people. */
import type { FailureKind, ProblemCode } from "./problems/mod.ts";

/** An option of a step that a message names as a remedy, with the value that it proposes. */
export type NamedOption = readonly [name: string, value?: string | undefined];

/** The causes that some caller handles in its own way. */
export type MessageCause =

  /** A table cannot be replaced, since the rows of another one refer to it. */
  | "target_is_referred"
  /** A value is no date or time in a format that the sink reads. */
  | "unknown_date_format"
  /** A column would round or cut a value. */
  | "inexact_value"
  /** The content is above a limit once it is unpacked. */
  | "unpacked_too_large"
  /** A topic or table does not exist. */
  | "not_found";

export type Message = {
  readonly text: string;
  readonly cause?: MessageCause | undefined;
  readonly failureKind?: FailureKind | undefined;
  /** The table, file or field that the message is about. */
  readonly subject?: string | undefined;
  readonly options?: readonly NamedOption[] | undefined;
};

/** A message that becomes a problem. */
export type Warning = Message & {
  readonly code: ProblemCode;
  /** Replaces the remedy that the code declares. */
  readonly remedy?: string | undefined;
};

/** An error that keeps the data of its message. */
export class MessageError extends Error {
  readonly data: Message;

  constructor(message: string | Message = "") {
    const data = typeof message === "string" ? { text: message } : message;
    super(data.text);
    this.data = data;
  }
}

/** Returns the first message with a cause or options in an error and its causes. */
export function findMessage(error: unknown): Message | undefined {
  if (!(error instanceof Error)) return undefined;
  const data = error instanceof MessageError ? error.data : undefined;
  return data?.cause ?? data?.options ? data : findMessage(error.cause);
}
