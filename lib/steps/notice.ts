/** What a running step reports to the user. `describe`, the web page, the log and a job show it. */
import type { Clock, Message, Millis, Warning } from "../base/mod.ts";

/** Identifies a notice among those of its kind and stage. A number is the partition of a source. */
export type NoticeKey = string | number | symbol;

/** A notice that stays until the step withdraws it, by reporting its key without a text. */
type Standing = Omit<Message, "text"> & {
  readonly key: NoticeKey;
  readonly text: string | undefined;
};

type Coded = Pick<Warning, "code" | "remedy">;

export type Notice =
  /** The stage is blocked for this reason. With `isPermanent`, no retry can help, so a job ends. */
  | Standing & { readonly kind: "wait"; readonly isPermanent?: boolean }
  /** The stage works, but its results may not be what the user expects. */
  | Standing & Coded & {
    readonly kind: "warning";
    /** A later record can disprove the warning, so a job does not print it at once. */
    readonly isProvisional?: true;
    /** The warning describes an event, not a state. Each report is a new occurrence. */
    readonly isEvent?: boolean;
  }
  /** Withdraws a warning. */
  | Standing & { readonly kind: "warning"; readonly text: undefined }
  /** A source cannot read `count` records any more. The count is the total for the key. */
  | Standing & Coded & { readonly kind: "skipped"; readonly count: number }
  /** A warning with a running total. With the unit `value` and the text "rounded", it reads "3 values were rounded". */
  | Warning & {
    readonly kind: "count";
    readonly key: string;
    /** Is added to the total. */
    readonly count: number;
    readonly unit: "value" | "record" | "delete";
    /** Replaces the text of the key. By default the first text stays, with its example. */
    readonly isLatest?: true;
  }
  /**
   * Input has vanished before the source read it. Await the report before pushing a later position. The
   * notice stays until the user dismisses it, so a restart must find the same key for the same loss.
   * Its code is always `input_vanished`.
   */
  | Message & { readonly kind: "vanished"; readonly key: string }
  /** A write of a sink got no answer, so the target may have stored it. The engine warns of the repeat. */
  | Omit<Message, "text"> & { readonly kind: "unanswered"; readonly text?: undefined }
  /** A result that is no warning, such as detected types. A job prints it, and a node logs it. */
  | Message & { readonly kind: "note" }
  /** The cause and options of an error. The error itself travels as text, in a dead letter or a status. */
  | Message & { readonly kind: "error" };

export interface Reporter {
  /** Only a `vanished` notice returns a promise. */
  report(notice: Notice): Promise<void> | void;
}

const RENEWAL_MS: Millis = 1_000;

/** Returns a function for the warnings of expressions, which can occur for every record. */
export function warnOnce(status: Reporter, clock: Clock): (text: string) => void {
  const reportedAt = new Map<string, Millis>();
  return (text) => {
    const now = clock.monotonic();
    if (now - (reportedAt.get(text) ?? -Infinity) < RENEWAL_MS) return;
    reportedAt.set(text, now);
    status.report({ kind: "warning", code: "expression_doubtful", isEvent: true, key: text, text });
  };
}
