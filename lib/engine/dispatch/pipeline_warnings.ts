import { NO_PROBLEMS, type StageProblem } from "../../steps/mod.ts";
import { isExactlyOnce } from "../../model/pipeline/mod.ts";
import type { RecordRouter } from "../record_router.ts";
import { StageWarnings } from "../routing/stage_warnings.ts";
import type { ServicePool } from "../services/service_pool.ts";
import { type CallFailure, describeRepeat, type Doubt, type StageStatus } from "./core/mod.ts";
import type { NodeParts } from "../node_parts.ts";

export type PipelineWarningsOptions = Pick<NodeParts, "clock" | "logger"> & {
  readonly records: Pick<RecordRouter, "suspensionCount" | "callSignal">;
  /** Aborted when the node stops. */
  readonly signal: AbortSignal;
};

/** Call at the end of a call. */
export type FindDoubt = (failure: CallFailure | undefined) => Doubt | undefined;

/** The warnings of a running pipeline that no step raises: those of conditions, and of repeats. */
export class PipelineWarnings {
  /** An edit clears them. */
  readonly conditions: StageWarnings;
  readonly #repeats: StageWarnings;
  /** The last reported count, by reason and stage. */
  readonly #repeatCounts = new Map<string, number>();

  constructor(
    private readonly pipelineId: string,
    private readonly options: PipelineWarningsOptions,
  ) {
    const log = (stage: string, text: string): void =>
      options.logger.warn(text, { pipeline: pipelineId, stage });
    this.conditions = new StageWarnings(options.clock, log);
    this.#repeats = new StageWarnings(options.clock, log);
  }

  /** Returns the warnings of a sink with their current counts, and logs the first of each reason. */
  reportRepeats(stageId: string, { repeats }: StageStatus["health"]): readonly StageProblem[] {
    if (repeats.size === 0) return NO_PROBLEMS;
    for (const [reason, count] of repeats) {
      const id = `${reason} ${stageId}`;
      if (this.#repeatCounts.get(id) === count) continue;
      this.#repeatCounts.set(id, count);
      const isLate = reason === "overtaken" || reason === "rerouted";
      this.#repeats.set(stageId, reason, {
        code: isLate ? "out_of_order" : "records_sent_again",
        text: describeRepeat(reason, count),
        isEvent: true,
        isTotal: true,
      });
    }
    return this.#repeats.of(stageId);
  }

  /** Call at the start of a call that sends `count` records to another system. */
  watchCall(stageId: string, { stage, notices }: ServicePool, count: number): FindDoubt {
    const { records, logger, signal } = this.options;
    const { suspensionCount, callSignal } = records;
    const unansweredCount = notices?.unansweredCount;
    return (failure) => {
      const wasSuspended = records.suspensionCount > suspensionCount;
      if (wasSuspended) {
        const fields = { pipeline: this.pipelineId, stage: stageId, records: count };
        logger.warn(describeRepeat("suspended", count), fields);
      }
      if (stage.stageType !== "sink" || isExactlyOnce(stage)) return undefined;
      if (wasSuspended) return "suspended";
      // A built-in sink knows whether a write was open. It can also have repeated it within the call.
      const isUnanswered = notices?.unansweredCount !== unansweredCount;
      if (failure !== undefined) {
        if (signal.aborted) return isUnanswered || stage.builtin === "" ? "stopped" : undefined;
        if (callSignal.aborted) return "cancelled";
        if (failure.isTimeout) return "timeout";
      }
      return isUnanswered ? "unanswered" : undefined;
    };
  }
}
