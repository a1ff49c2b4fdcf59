import { ConveyorError, createProblem, type Millis, type Problem } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { withLosses } from "../../cluster/state/mod.ts";
import { hasDeadLetterSink } from "../../model/pipeline/mod.ts";
import { OldestLetters } from "../dead_letters/oldest_letters.ts";
import type { PipelineStats, StageStats } from "../dispatch/pipeline_stats.ts";
import type { NodeParts } from "../node_parts.ts";

export type LocalProblemsOptions = Pick<NodeParts, "nodeId" | "clock"> & {
  readonly plane: Pick<ControlPlane, "localState" | "propose">;
  /** A problem that consists of single events ends after this time without one. */
  readonly quietMs: Millis;
};

/** The latest series of failed records in a stage. `before` and `total` are counts of the stage. */
type Failures = {
  readonly before: number;
  readonly total: number;
  readonly since: Millis;
  readonly lastAt: Millis;
};

export function describeDeadLetters(stageId: string | undefined, count: number): Problem {
  const text = count === 1 ? "1 dead letter" : `${count} dead letters`;
  return createProblem("dead_letters", { stageId, text });
}

/** Finds the problems of pipelines on this node, and stores their losses in the replicated state. */
export class LocalProblems {
  readonly oldestLetters: OldestLetters = new OldestLetters();
  /** By pipeline and stage. */
  readonly #failures = new Map<string, Map<string, Failures>>();

  constructor(private readonly options: LocalProblemsOptions) {}

  find({ pipelineId, stages }: PipelineStats): Problem[] {
    const { nodeId } = this.options;
    const found: Problem[] = [];
    for (const stage of stages) {
      const { stageId, blockedBy, blockedSince: since, isPaused, dead, lastError: detail } = stage;
      const place = { pipelineId, stageId, nodeId };
      // The replicated state has the pauses.
      if (blockedBy !== undefined && !isPaused) {
        const reason = { text: blockedBy, failureKind: stage.failureKind };
        found.push(createProblem("stage_blocked", { ...place, since, ...reason }));
      }
      const failures = this.#countFailures(pipelineId, stage);
      if (dead > 0) {
        const oldest = this.oldestLetters.get(place);
        found.push({
          ...describeDeadLetters(stageId, dead),
          ...place,
          since: oldest?.failedAt,
          // The last error of the stage can be that of a later outage.
          detail: oldest?.error ?? detail,
        });
      }
      if (failures !== undefined && this.#hasDlq(pipelineId)) {
        const { before, total, since, lastAt } = failures;
        const text = total - before === 1 ? "1 record failed" : `${total - before} records failed`;
        found.push(createProblem("records_failing", { ...place, since, lastAt, text, detail }));
      }
      for (const { key, text, ...problem } of stage.problems) {
        // A text that was cut within a character would differ from its stored form.
        found.push({ ...problem, ...place, key: key?.toWellFormed(), text: text.toWellFormed() });
      }
    }
    return found;
  }

  /** Call it regularly with all pipelines. Without a leader, a later call stores the losses. */
  async keepLosses(pipelines: readonly PipelineStats[]): Promise<void> {
    const { plane } = this.options;
    for (const id of this.#failures.keys()) {
      if (plane.localState.pipelines.get(id) === undefined) this.#failures.delete(id);
    }
    const writes: Promise<unknown>[] = [];
    for (const stats of pipelines) {
      const { pipelineId } = stats;
      const problems = this.find(stats).filter(({ effect }) => effect === "loss");
      if (problems.length === 0) continue;
      const kept = plane.localState.losses.get(pipelineId)?.kept ?? [];
      const added = withLosses(kept, problems).filter((it) => !kept.includes(it));
      if (added.length === 0) continue;
      writes.push(
        plane.propose({ type: "keep_losses", pipelineId, problems: added.map((it) => it.problem) }),
      );
    }
    await Promise.all(writes).catch((error: unknown) => {
      if (!(error instanceof ConveyorError)) throw error;
    });
  }

  #hasDlq(pipelineId: string): boolean {
    const pipeline = this.options.plane.localState.pipelines.get(pipelineId);
    return pipeline !== undefined && hasDeadLetterSink(pipeline.spec);
  }

  #countFailures(pipelineId: string, stage: StageStats): Failures | undefined {
    const { stageId, deadLettered: total } = stage;
    const known = this.#failures.get(pipelineId)?.get(stageId);
    if (total === (known?.total ?? 0)) return known;
    // The count starts again with the pipeline's runner.
    if (known !== undefined && total < known.total) {
      this.#failures.get(pipelineId)?.delete(stageId);
      return this.#countFailures(pipelineId, stage);
    }
    const lastAt = this.options.clock.wall();
    const since = stage.lastErrorAt ?? lastAt;
    const failures = known !== undefined && lastAt - known.lastAt < this.options.quietMs
      ? { ...known, total, lastAt }
      : { before: known?.total ?? 0, total, since, lastAt };
    const ofPipeline = this.#failures.getOrInsertComputed(pipelineId, () => new Map());
    ofPipeline.set(stageId, failures);
    return failures;
  }
}
