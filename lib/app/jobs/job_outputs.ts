/** What the sinks of a job write at its end. Targets are replaced only after a success. */
import { createProblem, messageOf, type Problem } from "../../base/mod.ts";
import type { JobSink } from "../../engine/mod.ts";
import { commitOutputs, type CommitState, type JobSettings, type Sinks } from "../../loads/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { replacedBy, standardInputOf } from "../../engine/catalog/mod.ts";

/** Why a job replaces nothing. */
const CAUSES = {
  failed: "has not finished",
  bad_input: "has not read all its input",
  dead_letters: "has dead letters",
  fault: "has lost or changed records",
  vanished_input: "lacks input that has vanished",
  no_input: "has read no header and no record",
} as const;

export type Ending = "succeeded" | keyof typeof CAUSES;

type Output = {
  readonly place: { readonly pipelineId: string; readonly stageId: string };
  readonly sinks: Sinks;
  readonly sink: JobSink;
  /** The target that it replaces. */
  readonly replaced: string | undefined;
  /** The targets that needed the commit for their records. */
  pending: readonly string[];
  state: CommitState;
};

export class JobOutputs {
  readonly #all: readonly Output[];

  constructor(
    private readonly pipelines: readonly Sinks[],
    private readonly job: Pick<JobSettings, "listener" | "beforeWrite">,
  ) {
    this.#all = pipelines.flatMap((sinks) =>
      Array.from(sinks.all, ([stageId, sink]): Output => {
        const stage = sinks.spec.stages.find(({ id }) => id === stageId);
        const place = { pipelineId: sinks.spec.id, stageId };
        return {
          place,
          sinks,
          sink,
          replaced: stage && replacedBy(stage),
          pending: [],
          state: "rolled_back",
        };
      })
    );
  }

  /**
   * Returns the errors. Outputs that replace nothing are written also after dead letters, and after a failure if they
   * have records of standard input. A stage with an error among `permanent` writes nothing.
   */
  async commit(ending: Ending, permanent: readonly Problem[]): Promise<Problem[]> {
    for (const output of this.#all) output.pending = output.sink.unwrittenTargets;
    const isOnlyCopy = ({ place, sinks, replaced, pending }: Output): boolean =>
      replaced === undefined && pending.length > 0 && standardInputOf(sinks.spec) !== undefined &&
      !permanent.some((it) => it.pipelineId === place.pipelineId && it.stageId === place.stageId);
    const errors: Problem[] = [];
    // These outputs are written one by one, so that the error of one sink loses no records of another.
    for (const output of this.#all.filter(isOnlyCopy)) errors.push(...await this.#write([output]));
    if (ending !== "failed" && errors.length === 0) {
      const isDue = (it: Output): boolean =>
        it.replaced === undefined ? !isOnlyCopy(it) : ending === "succeeded";
      errors.push(...await this.#write(this.#all.filter(isDue)));
    }
    if (ending !== "succeeded" || errors.length > 0) {
      this.#warn(CAUSES[ending === "succeeded" ? "failed" : ending]);
    }
    return errors;
  }

  /** Removes what was not committed. */
  async close(): Promise<void> {
    for (const { sink } of this.#all) await sink.own.ending.output?.close();
  }

  /** Returns what the commit has made of the delivered records of a pipeline. If only some are known to be lacking, all count as committed. */
  stateOf(pipelineId: string): CommitState {
    const { spec } = this.pipelines.find((it) => it.spec.id === pipelineId) as Sinks;
    const open = this.#findOpen(spec);
    const isWhole = open.length === countSinks(spec) || haveSameRecords(spec);
    if (open.length === 0 || !isWhole) return "committed";
    return open.some(({ state }) => state === "unknown") ? "unknown" : "rolled_back";
  }

  /** Returns the number of rows of a pipeline that had the key of an earlier row. */
  countRepeatedKeys(pipelineId: string): number {
    const own = this.#all.filter(({ place }) => place.pipelineId === pipelineId);
    return Math.max(0, ...own.map(({ sink }) => sink.own.ending.output?.repeatedKeyCount ?? 0));
  }

  async #write(due: readonly Output[]): Promise<Problem[]> {
    // A sink that has got no record must still empty its fixed target.
    for (const { place, sinks } of due.filter(({ replaced }) => replaced !== undefined)) {
      try {
        await sinks.use(place.stageId, (sink, signal) => sink.expect([], signal));
      } catch (error) {
        return [createProblem("job_failed", { ...place, text: messageOf(error) })];
      }
    }
    const outputs = due.flatMap((it) =>
      it.sink.own.ending.output ? [[it, it.sink.own.ending.output] as const] : []
    );
    const { states, failure } = await commitOutputs(new Map(outputs), this.job.beforeWrite);
    for (const output of due) {
      output.state = states.get(output) ?? (failure ? "rolled_back" : "committed");
      output.sink.isCommitted = output.state === "committed";
    }
    if (failure === undefined) return [];
    const { key: { place }, text, failureKind } = failure;
    return [createProblem("job_failed", { ...place, text, failureKind })];
  }

  /** Returns the sinks of a pipeline that lack their records, or may do so. */
  #findOpen(spec: PipelineSpec): Output[] {
    return this.#all.filter(({ place, sinks, replaced, pending, state }) =>
      sinks.spec === spec && spec.stages.some(({ id }) => id === place.stageId) &&
      state !== "committed" &&
      (replaced !== undefined || pending.length > 0)
    );
  }

  /** Names the targets that lack their records. */
  #warn(cause: string): void {
    const warn = (place: Partial<Output["place"]>, text: string): void =>
      this.job.listener.onWarning(createProblem("target_not_written", { ...place, text }));
    for (const { place, replaced, pending: [first, ...others], state } of this.#all) {
      if (state !== "rolled_back") continue;
      if (replaced !== undefined) {
        warn(place, `${replaced} is not replaced, since the job ${cause}`);
      }
      if (replaced !== undefined || first === undefined) continue;
      const targets = others.length === 0 ? first : `${first} and ${others.length} more`;
      const counted = this.stateOf(place.pipelineId) === "committed"
        ? "count as delivered, but "
        : "";
      warn(
        place,
        `the records for ${targets} ${counted}are not written, since the job ${CAUSES.failed}`,
      );
    }
    for (const { spec } of this.pipelines) {
      if (
        this.stateOf(spec.id) !== "rolled_back" || this.#findOpen(spec).length === countSinks(spec)
      ) continue;
      warn(
        { pipelineId: spec.id },
        "the records count as discarded, although the other sinks have them",
      );
    }
  }
}

function countSinks({ stages }: PipelineSpec): number {
  return stages.filter(({ stageType }) => stageType === "sink").length;
}

/** Whether all sinks get the same records. Otherwise it is not known how many of them one sink lacks. */
function haveSameRecords({ stages, edges }: PipelineSpec): boolean {
  if (stages.some(({ routingRules }) => routingRules.length > 0)) return false;
  const inputs = edges.filter(({ toStage }) =>
    stages.some((it) => it.id === toStage && it.stageType === "sink")
  );
  return inputs.every((it) => it.condition === undefined && it.fromStage === inputs[0]?.fromStage);
}
