/** What a connector provides so that `lookup` can ask its system. */
import type { z } from "zod";
import { STEP_LIMITS } from "../../base/mod.ts";
import type { EvaluationContext } from "../../model/expressions/mod.ts";
import type { FieldType } from "../../model/record/mod.ts";
import type { RecordKey } from "../../steps/options/record_key.ts";
import type { Finding, StepContext, Written } from "../../steps/step.ts";

export type LookupSystem<Options = unknown> = {
  /** The option of `lookup` that selects the system, and holds `options`. */
  readonly name: string;
  readonly options: z.ZodType<Options>;
  /** Matches the paths within `options` that must be references. Each alternative starts with `^`. */
  readonly secrets?: RegExp;
  /** Finds likely mistakes, with paths within `options`. */
  readonly check?: (written: Written) => readonly Finding[];
  /** Whether the step needs `column` and `key`. Otherwise it refuses them. */
  readonly hasColumns: boolean;
  /** As `inspect` of a step. */
  inspect?(options: Options, context: StepContext, signal: AbortSignal): Promise<void>;
  open(options: Options, match: Match, context: StepContext): Promise<Finder>;
};

/** The options `column` and `key`; empty for a system without columns. */
export type Match = { readonly columns: readonly string[]; readonly key: RecordKey | undefined };

export type Answer =
  /** `type` keeps its identity for as long as it stays the same. */
  | { readonly kind: "found"; readonly json: string; readonly type?: FieldType }
  | { readonly kind: "missing" }
  /** The records with this key fail. The cache never holds such an answer. */
  | { readonly kind: "failed"; readonly error: string; readonly isRetryable?: boolean };

export const MISSING: Answer = { kind: "missing" };

/** A larger answer fits into no record, so it is not read. */
export const ANSWER_BYTES: number = STEP_LIMITS.sourceRecordBytes;

export interface Finder {
  /** The columns of a database, which a miss lacks. It is undefined until the first `find` or `probe`. */
  readonly rowType?: FieldType | undefined;
  /** Returns the key of a record, or undefined if it can match nothing. Throws RecordError or EvaluationError. */
  keyOf(values: EvaluationContext): string | undefined;
  /** Says what was not found, for a dead letter. */
  describeMiss(key: string | undefined): string;
  /** Calls `take` for each of the distinct keys. Throws StepUnavailableError, possibly after some answers. */
  find(
    keys: readonly string[],
    take: (key: string, answer: Answer) => void,
    signal: AbortSignal,
  ): Promise<void>;
  probe(signal: AbortSignal): Promise<void>;
  close(): Promise<void>;
}
