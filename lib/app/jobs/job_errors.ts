/** What the notices and blockages of its stages mean for a job. */
import { createProblem, type FailureKind, type Millis, type Problem } from "../../base/mod.ts";
import { type Blockage, type Job, type Sinks, toProblem } from "../../loads/mod.ts";
import type { Notice } from "../../steps/mod.ts";

type Place = Pick<Problem, "pipelineId" | "stageId">;

/** A stage that is blocked for less time is not mentioned. */
const NOTICE_MS: Millis = 2_000;

export class JobErrors {
  /** These three are by `keyOf`. */
  readonly #permanent = new Map<string, Problem>();
  /** When the table that has blocked a sink was given up. */
  readonly #unblockedAt = new Map<string, Millis>();
  /** The kind of the last failure, which an alert has in place of its text. */
  readonly #failureKinds = new Map<string, FailureKind | undefined>();

  constructor(private readonly job: Job) {}

  /** The errors of transforms and sinks that no retry can mend. */
  get permanent(): Problem[] {
    return [...this.#permanent.values()];
  }

  onNotice(pipelineId: string, stageId: string, notice: Notice): void {
    const { listener, signal } = this.job;
    if (notice.text === undefined) return;
    const { kind, text, cause, options } = notice;
    const key = keyOf({ pipelineId, stageId });
    if (kind === "note") listener.onNote(text, { stageId, options });
    if (kind === "error" || kind === "wait") {
      if (options !== undefined || kind === "error") {
        listener.onError(stageId, { text, cause, options });
      }
      this.#failureKinds.set(key, notice.failureKind);
    }
    if (notice.kind === "wait" && notice.isPermanent) {
      this.#permanent.set(key, createProblem("job_failed", { pipelineId, stageId, text }));
    }
    // The statistics are no longer read while the sinks stop and commit.
    if (notice.kind === "warning" && signal.aborted) {
      listener.onWarning(toProblem(pipelineId, stageId, { ...notice, text }));
    }
  }

  /** A table that blocks its sink fails alone. The sink then gets time to show that it works again. */
  async findTimedOut(
    blockages: readonly Blockage[],
    sinks: ReadonlyMap<string, Sinks>,
  ): Promise<Problem[]> {
    const { clock, timeoutMs } = this.job;
    const errors = new Map<string, Problem>();
    for (const blockage of blockages) {
      const key = keyOf(blockage);
      const since = Math.max(blockage.since, this.#unblockedAt.get(key) ?? 0);
      if (this.#permanent.has(key) || clock.wall() - since < timeoutMs) continue;
      const problem = describe(blockage, "is blocked for longer than --timeout");
      if (!await sinks.get(blockage.pipelineId)?.giveUp(blockage, problem.text)) {
        errors.set(key, problem);
      }
      this.#unblockedAt.set(key, clock.wall() + NOTICE_MS);
    }
    return [...errors.values()];
  }

  reportBlocked(blockages: readonly Blockage[]): void {
    const { clock, listener } = this.job;
    for (const it of blockages) {
      if (clock.wall() - it.since >= NOTICE_MS) listener.onBlocked(describe(it, "is blocked"));
    }
  }

  withFailureKind(problem: Problem): Problem {
    return {
      ...problem,
      failureKind: problem.failureKind ?? this.#failureKinds.get(keyOf(problem)),
    };
  }
}

function keyOf({ pipelineId, stageId }: Place): string {
  return `${pipelineId}/${stageId}`;
}

function describe({ reason, ...details }: Blockage, state: string): Problem {
  return createProblem("stage_blocked", { ...details, text: `${state}: ${reason}` });
}
