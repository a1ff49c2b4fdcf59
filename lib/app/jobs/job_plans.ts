/** Has the sinks of a job make their plans, and lets them start only if none refuses. */
import { type Clock, messageOf, type Millis, type Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { traceTables } from "../../engine/catalog/mod.ts";
import {
  type DeclaredTables,
  type JobSink,
  type LoadPlan,
  NO_PLAN,
  PermanentError,
  type TablePlan,
} from "../../steps/mod.ts";
import type { JobGuard, UseSink } from "./job_guard.ts";
import type { JobListener } from "./job_listener.ts";
import { toProblem } from "./job_problems.ts";
import type { Blockage } from "./job_state.ts";

const RETRY_MS: Millis = 500;

export type SinkPlan = LoadPlan & { readonly pipelineId: string; readonly stageId: string };

export type PlanOptions = {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Whether the job ends with its plans. */
  readonly isDryRun: boolean;
  readonly guard: JobGuard | undefined;
  /** Gets the permanent errors of a sink, by `PIPELINE/STAGE`. */
  readonly onRefusal: (stage: string, messages: readonly string[]) => void;
  readonly listener: JobListener;
};

export class JobPlans {
  readonly plans: SinkPlan[] = [];
  /** The sinks by `PIPELINE/STAGE`. */
  readonly #sinks = new Map<string, PromiseWithResolvers<JobSink>>();
  readonly #blockages = new Map<string, Blockage>();
  /** Aborted when the job has ended. */
  readonly #ended = new AbortController();

  constructor(
    private readonly specs: readonly PipelineSpec[],
    private readonly options: PlanOptions,
  ) {
    options.guard?.onStarted?.(this.#useSink);
  }

  addSink(pipelineId: string, stageId: string, sink: JobSink): void {
    this.#sinkOf(`${pipelineId}/${stageId}`).resolve(sink);
  }

  /** See `JobContext.declare`. */
  async declare(
    pipelineId: string,
    sourceId: string,
    input: DeclaredTables,
  ): Promise<readonly TablePlan[]> {
    const spec = this.specs.find(({ id }) => id === pipelineId);
    if (spec === undefined) return [];
    const directSink = findDirectSink(spec, sourceId);
    const { guard, isDryRun } = this.options;
    const plans: SinkPlan[] = [];
    const reached = await traceTables(spec, sourceId, input.tables);
    // The guard also looks at the target of a run without new input.
    if (guard && directSink !== undefined) reached.set(directSink, input.tables);
    for (const [stageId, tables] of reached) {
      if (!spec.stages.some(({ id, builtin }) => id === stageId && builtin !== "")) continue;
      const traced = { ...input, ...guard?.inputTraits, tables, isDirect: stageId === directSink };
      const plan = await this.#call(
        pipelineId,
        stageId,
        (sink, signal) => sink.plan(traced, signal),
      );
      const found = await guard?.check(plan.tables);
      const refusals = [...plan.refusals, ...found?.refusals ?? []];
      const warnings = [...plan.warnings, ...found?.warnings ?? []];
      plans.push({ ...plan, refusals, warnings, pipelineId, stageId });
    }
    this.plans.push(...plans);
    this.#report(plans);
    for (const { stageId, tables } of isDryRun ? [] : plans) {
      await guard?.onPlanned(tables).catch(
        (error: unknown) => {
          throw new PermanentError(messageOf(error));
        },
      );
      await this.#call(pipelineId, stageId, (sink, signal) => sink.expect(tables, signal));
    }
    return plans.find(({ stageId }) => stageId === directSink)?.tables ?? [];
  }

  /** Has the guard check its targets. Returns false after a failure, which is reported as a refusal. */
  async checkReplay(): Promise<boolean> {
    const { guard, onRefusal } = this.options;
    if (guard?.listTargets === undefined) return true;
    const { pipelineId, stageId } = this.#guardedSink;
    try {
      const targets = await guard.listTargets();
      this.#report([{ ...NO_PLAN, ...await guard.check(targets), pipelineId, stageId }]);
      await guard.onPlanned(targets);
      return true;
    } catch (error) {
      if (!this.#ended.signal.aborted) onRefusal(`${pipelineId}/${stageId}`, [messageOf(error)]);
      return false;
    }
  }

  /** See `JobContext.waitForStart`. */
  async waitForStart(): Promise<void> {
    while (this.options.isDryRun) await sleep(this.options.timers, RETRY_MS, this.#ended.signal);
  }

  /** Has a sink prepare its fixed target. One that has got no record then empties it. */
  async open(stage: string): Promise<void> {
    const sink = await this.#sinkOf(stage).promise;
    await sink.expect([], new AbortController().signal).finally(sink.close);
  }

  /** Sinks that keep a source waiting in `declare`. */
  get blockages(): Blockage[] {
    return [...this.#blockages.values()];
  }

  /** Ends the waits of `declare`. */
  stop(): void {
    this.#ended.abort();
  }

  /** A job with a guard has one pipeline with one sink. */
  get #guardedSink(): Pick<SinkPlan, "pipelineId" | "stageId"> {
    const spec = this.specs[0] as PipelineSpec;
    const sink = spec.stages.find(({ stageType }) => stageType === "sink");
    return { pipelineId: spec.id, stageId: sink?.id as string };
  }

  /** Throws PermanentError if a plan has a refusal. */
  #report(plans: readonly SinkPlan[]): void {
    const { listener, onRefusal } = this.options;
    const refusing = plans.filter(({ refusals }) => refusals.length > 0);
    for (const plan of refusing) {
      for (const message of plan.refusals) listener.onError(plan.stageId, message);
      onRefusal(`${plan.pipelineId}/${plan.stageId}`, plan.refusals.map(({ text }) => text));
    }
    const [first] = refusing.flatMap(({ refusals }) => refusals);
    if (first !== undefined) throw new PermanentError(first.text);
    for (const { pipelineId, stageId, notes, warnings } of plans) {
      for (const { text, options } of notes) listener.onNote(text, { stageId, options });
      for (const warning of warnings) listener.onWarning(toProblem(pipelineId, stageId, warning));
    }
  }

  readonly #useSink: UseSink = async (task) => {
    const { pipelineId, stageId } = this.#guardedSink;
    if (!this.#ended.signal.aborted) return await this.#call(pipelineId, stageId, task);
    const sink = await this.#sinkOf(`${pipelineId}/${stageId}`).promise;
    return await task(sink, new AbortController().signal).finally(sink.close);
  };

  /** Waits while the system behind the sink is unavailable. */
  async #call<T>(
    pipelineId: string,
    stageId: string,
    task: (sink: JobSink, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const { clock, timers, onRefusal } = this.options;
    const { signal } = this.#ended;
    const stage = `${pipelineId}/${stageId}`;
    const sink = await this.#sinkOf(stage).promise;
    for (;; await sleep(timers, RETRY_MS, signal)) {
      try {
        const result = await task(sink, signal);
        this.#blockages.delete(stage);
        return result;
      } catch (error) {
        if (error instanceof PermanentError) {
          onRefusal(stage, [error.message]);
          throw error;
        }
        const since = this.#blockages.get(stage)?.since ?? clock.wall();
        this.#blockages.set(stage, { stage, reason: messageOf(error), since });
      }
    }
  }

  #sinkOf(stage: string): PromiseWithResolvers<JobSink> {
    const sink = this.#sinks.get(stage) ?? Promise.withResolvers();
    this.#sinks.set(stage, sink);
    return sink;
  }
}

/** Returns the stage after the source, if it is the only one and gets all records. */
function findDirectSink({ edges, stages }: PipelineSpec, sourceId: string): string | undefined {
  const [edge, other] = edges.filter(({ fromStage }) => fromStage === sourceId);
  const isSink = stages.some(({ id, stageType }) => id === edge?.toStage && stageType === "sink");
  return isSink && other === undefined ? edge?.toStage : undefined;
}
