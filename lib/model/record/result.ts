import type { Message } from "../../base/mod.ts";
import type { StepRecord } from "./record.ts";

/** What a step or a service says about one record. */
export type Result<R> =
  /** Written by a sink, or filtered out by a transform. */
  | { readonly kind: "done" }
  /** What a transform, or a pass of several, has made from it. */
  | {
    readonly kind: "outputs";
    readonly records: readonly R[];
    /** Of a pass: the steps that have failed behind its first one, and for a tap all steps. */
    readonly inner?: readonly InnerStep<R>[];
    /** Of a pass: the record had several outputs on the way. */
    readonly isSplit?: boolean;
  }
  | {
    readonly kind: "failed";
    readonly error: string;
    readonly isRetryable: boolean;
    /** The options that `error` names. They are not stored. */
    readonly options?: Message["options"];
    /** The system broke on the record, and may break on any other as well. */
    readonly isInconclusive?: true;
    /** Its table, topic, URL or file refuses records. It waits, and no attempt is counted. */
    readonly isOfTarget?: true;
    /** The sink has not sent it, since an earlier record has to be retried first. No attempt is counted. */
    readonly isUnsent?: true;
    /** The system may have stored it all the same, under the idempotency key of a request of `size` records. */
    readonly request?: { readonly key: string; readonly size: number };
  };

export type InnerStep<R> = {
  readonly stageId: string;
  readonly record: R;
  readonly result: Result<R>;
};

export type StepResult = Result<StepRecord>;

export const DONE: { readonly kind: "done" } = { kind: "done" };

/** The record is at fault: it would fail again. */
export function rejected(error: string, options?: Message["options"]): StepResult {
  return { kind: "failed", error, isRetryable: false, ...options && { options } };
}

/** A request with an idempotency key whose outcome is unknown. `positions`: of its records in the call. */
export type UnansweredRequest = { readonly key: string; readonly positions: readonly number[] };

/** Whether a stage has written, filtered or transformed the record. */
export function isSuccess(result: Result<unknown> | undefined): boolean {
  return result !== undefined && result.kind !== "failed";
}
