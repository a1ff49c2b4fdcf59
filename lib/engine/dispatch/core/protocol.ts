/** Inputs and effects of the core. `R` is the type of records. */
import type { Backoff, FailureKind, Millis } from "../../../base/mod.ts";
import type { Outcome, Receipt, Status } from "../../buffer/mod.ts";
import type { Listed, RecordList, Result, UnansweredRequest } from "../../../model/record/mod.ts";
import type { Doubt } from "./repeat_reasons.ts";

/** What the core knows of a record. */
export type Item = Listed & {
  /** The stage of the tail at which a replayed record enters a pass. */
  readonly entry?: string | undefined;
  /** Equal for the changes of one transaction. */
  readonly transaction?: string | undefined;
};

export type Instant = { readonly monotonic: Millis; readonly wall: Millis };

/** Identifies a source partition. */
export type LaneKey = object;

export type StagePlan = {
  readonly id: string;
  /** Stays while the stage does the same or writes to the same place, whatever its id. */
  readonly key: string;
  /** Changes if other records can arrive, or in another form. */
  readonly input: string;
  /** Stays while records with the same id are the same part of their source record. */
  readonly partsVersion: string;
  /** For messages. */
  readonly serviceName: string;
  readonly isSink: boolean;
  /** Whether the records of a partition must reach it in order. */
  readonly isOrdered: boolean;
  /** It never gets a record again that it has confirmed. It keeps the order by stopping at a failure. */
  readonly isBuiltInSink?: boolean;
  /** Whether a call exceeds its limits in order to end with a transaction. */
  readonly keepsTransactions?: boolean;
  readonly upstreamIds: readonly string[];
  readonly maxCalls: number;
  readonly batchRecords: number;
  /** 0 for no limit. */
  readonly maxRecordsPerSecond: number;
  readonly pausedBecause: string | undefined;
  /** The transforms behind it that run in the same call, in their order. They have no queue of their own. */
  readonly tail: readonly Pick<StagePlan, "id" | "pausedBecause">[];
};

/** Stage id of the dead-letter sink. Other ids have no control characters. */
export const DEAD_LETTER_STAGE = "\0dead letters";

export type RetryPolicy = {
  /** Attempts after the first one. */
  readonly maxRetries: number;
  readonly backoff: Backoff;
};

export type Plan = {
  /** Changes with every edit that can change what becomes of a record. */
  readonly processing: string;
  /** Transforms and sinks in topological order, then `DEAD_LETTER_STAGE` if there is such a sink. */
  readonly stages: readonly StagePlan[];
  readonly retry: RetryPolicy;
  /** Whether the node also stores what the dead-letter sink has written. */
  readonly keepsDeadLetters: boolean;
  /** Longest `maxWaitMs` and largest `maxRecords` of the stages that wait for full batches. */
  readonly gathering: { readonly timeMs: Millis; readonly records: number };
};

/** What a stage has made of a record, after all retries. */
export type StageResult<R> =
  | Exclude<Result<R>, { readonly kind: "failed" }>
  | { readonly kind: "dead"; readonly error: string; readonly attempts: number };

/** A record that failed for good in a stage, as it arrived there. */
export type DeadLetter<R> = {
  readonly record: R;
  readonly stageId: string;
  readonly error: string;
  readonly attempts: number;
};

/** Where records go next. */
export type Routed<R extends Item> = {
  /** By stage, in order. */
  readonly next: ReadonlyMap<string, RecordList<R>>;
  readonly dead: readonly DeadLetter<R>[];
};

/** `probe` asks for any response; a batch without records is `records` with none. */
export type CallKind = "records" | "probe";

/** Why a call has no answer for some of its records. */
export type CallFailure = {
  /** `unreachable`: no record is its cause. `broken`: one may be. `refused`: one is. */
  readonly kind: "unreachable" | "broken" | "refused";
  readonly error: string;
  /** `error` with the name of the service. */
  readonly reason: string;
  readonly failureKind?: FailureKind | undefined;
  /** A smaller call may succeed. */
  readonly isTooLarge: boolean;
  readonly isTimeout: boolean;
  /** Set if it is that of a stage in the tail. */
  readonly stageId?: string;
  /** Only the targets of these records are known to fail. Later records can have others. */
  readonly isOfTargets?: boolean;
};

export type CallOutcome<R> = {
  /** In the order of the call. Complete unless there is a failure, or the outputs of a transform fill a round. */
  readonly verdicts: readonly (Result<R> | undefined)[];
  readonly failure?: CallFailure;
  readonly unanswered?: readonly UnansweredRequest[] | undefined;
  readonly doubt?: Doubt | undefined;
  /** A fault of the service that concerns no record of the call. */
  readonly warning?: string;
  /** Of the stage and its tail. */
  readonly counts?: readonly { readonly processed: number }[];
};

/** Why a call cannot start. It is made again at `until`, or after the input `wake`. */
export type Deferral =
  & { readonly until: Millis }
  & (
    | { readonly kind: "busy" | "no_service" | "no_majority" }
    | { readonly kind: "unreachable" } & Pick<CallFailure, "reason" | "failureKind">
  );

export type BatchResult<R> = {
  /** One outcome for all records, or one for each. At a stop, some can be `waiting`. */
  readonly outcomes: Outcome | readonly Status[];
  /** Those that the node has to store. */
  readonly deadLetters: readonly DeadLetter<R>[];
};

export type TakeRequest = {
  readonly records: number;
  /** Fewer records of the pipeline wait for more. */
  readonly minRecords: number;
  readonly isOrdered: boolean;
  /** A pipeline without batches gets one even if the node has too many. */
  readonly isFirst: boolean;
};

export type BatchSize = { readonly count: number; readonly bytes: number };

/** `empty`: the lane has no records now. `later`: no lane can start a batch. */
export type Refusal = "empty" | "later" | "too_few";

export type Effect<R extends Item> =
  /** Answered at once, by `taken` or `not_taken`. */
  | { readonly type: "take"; readonly lane: LaneKey; readonly request: TakeRequest }
  /** Answered by `loaded` or `ended`. */
  | { readonly type: "load"; readonly batch: number }
  /** Answered at once by `call_deferred` or `call_started`; the latter is followed by `call_ended`. */
  | {
    readonly type: "call";
    readonly call: number;
    readonly stageId: string;
    readonly kind: CallKind;
    readonly records: RecordList<R>;
    readonly batches: readonly number[];
  }
  /** Answered by `routed`. */
  | {
    readonly type: "route";
    readonly batch: number;
    readonly stageId: string;
    readonly records: RecordList<R>;
    readonly results: readonly StageResult<R>[];
  }
  /** Answered by `ended`, or by `no_space`. */
  | { readonly type: "settle"; readonly batch: number; readonly result: BatchResult<R> }
  /** The records of `batch` now follow those of `into`, and `batch` is gone. Not answered. */
  | { readonly type: "merge"; readonly batch: number; readonly into: number }
  /** Answered by `still_full`, or not at all. */
  | { readonly type: "check_full" }
  /** Turns one batch of records that no stage has got into dead letters. Answered by `discarded`. */
  | { readonly type: "discard"; readonly lanes: readonly LaneKey[]; readonly error: string }
  /**
   * Too many records in a row have failed. Without `lane`, the whole stage is paused. During the pause of a lane, each
   * `take` is to be refused, and each `load` answered by `ended`.
   */
  | {
    readonly type: "pause";
    readonly stageId: string;
    readonly reason: string;
    readonly lane: LaneKey | undefined;
  }
  | { readonly type: "warn"; readonly stageId: string; readonly error: string };

export type Input<R extends Item> =
  | { readonly type: "plan"; readonly plan: Plan }
  /** The lane may have new records. */
  | { readonly type: "records"; readonly lane: LaneKey }
  /** `receipts`: of earlier attempts at its records. */
  | {
    readonly type: "taken";
    readonly batch: number;
    readonly size: BatchSize;
    readonly receipts?: readonly Receipt[] | undefined;
    /** Equal for the batches of a lane that can be merged; its own number by default. */
    readonly series?: number;
  }
  | { readonly type: "not_taken"; readonly refusal: Refusal }
  /** `unreadable` are not sent to the dead-letter sink. Replayed records never pause a stage. */
  | {
    readonly type: "loaded";
    readonly batch: number;
    readonly entered: Routed<R>;
    readonly unreadable: readonly DeadLetter<R>[];
    readonly isReplay: boolean;
  }
  | { readonly type: "call_deferred"; readonly call: number; readonly deferral: Deferral }
  | { readonly type: "call_started"; readonly call: number }
  | { readonly type: "call_ended"; readonly call: number; readonly outcome: CallOutcome<R> }
  /** `dead`: records whose outputs a condition has failed on. */
  | {
    readonly type: "routed";
    readonly batch: number;
    readonly stageId: string;
    readonly routed: Routed<R>;
  }
  /** The batch is settled, or no longer this pipeline's. */
  | { readonly type: "ended"; readonly batch: number }
  /** The node cannot store the dead letters of the batch before the input `wake`. */
  | { readonly type: "no_space"; readonly batch: number; readonly reason: string }
  /** The unfinished batches of the lane, or of all, have to be loaded again. */
  | { readonly type: "go_back"; readonly lane?: LaneKey }
  /** A source waits for room, and the pipeline makes dead letters of its overflow. */
  | { readonly type: "full" }
  | { readonly type: "still_full"; readonly error: string }
  | { readonly type: "discarded" }
  /** What was deferred may be possible now. */
  | { readonly type: "wake" }
  | { readonly type: "tick" };
