/** Has the sinks of a job make their plans, and lets them start only if none refuses. */
import {
  type Backoff,
  backoffPause,
  type Clock,
  type Message,
  messageOf,
  type Millis,
  type Problem,
  type Timers,
} from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { traceTables } from "../../engine/catalog/mod.ts";
import {
  type DeclaredTables,
  type JobSink,
  type LoadPlan,
  PermanentError,
  type TablePlan,
} from "../../steps/mod.ts";
import type { JobListener } from "./job_listener.ts";
import { toProblem } from "./job_problems.ts";
import type { Blockage } from "./job_state.ts";
import { findLostColumns } from "./lost_columns.ts";

const RETRY_MS: Millis = 500;
const SETTLE: Backoff = { initial: 1, max: 8 };

export type SinkPlan = LoadPlan & { readonly pipelineId: string; readonly stageId: string };

/** What a list of loads adds to the plans of its source. */
export interface PlanGuard {
  readonly replaces: boolean;
  /** See `DeclaredTables`. */
  readonly asksForData: boolean;
  /** Returns the plan with what the list says about its targets. */
  check(plan: SinkPlan): Promise<SinkPlan>;
  /** The targets are about to get their first row. */
  onPlanned(plans: readonly SinkPlan[]): Promise<void>;
}

/** The permanent errors of a sink. */
export class Refusal extends PermanentError {
  constructor(
    readonly pipelineId: string,
    readonly stageId: string,
    readonly messages: readonly Message[],
  ) {
    super(messages[0]?.text);
  }
}

export type PlanOptions = {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Whether the job ends with its plans. */
  readonly isDryRun: boolean;
  /** Resolves with whether all records of the pipeline are finished, and its dead letters are stored. */
  readonly isSettled: (pipelineId: string) => Promise<boolean>;
  /** Returns a problem after which the pipeline must replace nothing. */
  readonly findFault: (pipelineId: string) => Problem | undefined;
  /** Gets each refusal before it is thrown. */
  readonly onRefusal: (refusal: Refusal) => void;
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
  ) {}

  findFault(pipelineId: string): Problem | undefined {
    return this.options.findFault(pipelineId);
  }

  addSink(pipelineId: string, stageId: string, sink: JobSink): void {
    this.#sinkOf(`${pipelineId}/${stageId}`).resolve(sink);
  }

  /** See `JobContext.declare`. Throws Refusal. */
  async declare(
    pipelineId: string,
    sourceId: string,
    input: DeclaredTables,
    guard?: PlanGuard,
  ): Promise<readonly TablePlan[]> {
    const spec = this.specs.find(({ id }) => id === pipelineId);
    if (spec === undefined) return [];
    const plans = await this.plan(spec, sourceId, input, guard);
    this.plans.push(...plans);
    this.report(plans);
    if (!this.options.isDryRun) await this.#start(plans, guard);
    const directSink = findDirectSink(spec, sourceId);
    return plans.find(({ stageId }) => stageId === directSink)?.tables ?? [];
  }

  /** Reports and starts nothing. Throws Refusal if a sink cannot make a plan. */
  async plan(
    spec: PipelineSpec,
    sourceId: string,
    input: DeclaredTables,
    guard?: PlanGuard,
  ): Promise<SinkPlan[]> {
    const { id: pipelineId } = spec;
    const directSink = findDirectSink(spec, sourceId);
    const plans: SinkPlan[] = [];
    const reached = traceTables(spec, sourceId, input.tables);
    // A guard needs the names of the targets also behind a step that hides the fields. Such a step can keep a
    // table from the sink, so only a record may empty its target.
    const unknown = guard?.replaces !== false ? undefined : input.tables.map(({ metadata }) => {
      return { metadata, shape: { fields: [], key: [] }, isTransformed: true };
    });
    const traits = guard && { widensToText: true, asksForData: guard.asksForData };
    for (const stage of spec.stages) {
      const { id: stageId, stageType, builtin } = stage;
      const tables = reached.get(stageId) ?? unknown;
      if (stageType !== "sink" || builtin === "" || tables === undefined) continue;
      const traced = { ...input, ...traits, tables, isDirect: stageId === directSink };
      const found = await this.use(
        pipelineId,
        stageId,
        (sink, signal) => sink.plan(traced, signal),
      );
      const plan = { ...found, pipelineId, stageId };
      const checked = await guard?.check(plan) ?? plan;
      const planned = { spec, sourceId, sink: stage, inputs: input.tables };
      const lost = await findLostColumns(planned, found.tables);
      plans.push({ ...checked, refusals: [...checked.refusals, ...lost] });
    }
    return plans;
  }

  /** Resolves when all records of the pipeline are finished. Throws if the job ends first. */
  async settle(pipelineId: string): Promise<void> {
    const { timers, isSettled } = this.options;
    for (let attempts = 1; !await isSettled(pipelineId); attempts++) {
      await sleep(timers, backoffPause(SETTLE, attempts), this.#ended.signal);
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

  /** Throws Refusal if a plan has one. */
  report(plans: readonly SinkPlan[]): void {
    const { listener } = this.options;
    const refusals = plans.flatMap(({ pipelineId, stageId, refusals }) => {
      for (const message of refusals) listener.onError(stageId, message);
      return refusals.length === 0 ? [] : new Refusal(pipelineId, stageId, refusals);
    });
    this.#refuse(refusals);
    for (const { pipelineId, stageId, notes, warnings } of plans) {
      for (const { text, options } of notes) listener.onNote(text, { stageId, options });
      for (const warning of warnings) listener.onWarning(toProblem(pipelineId, stageId, warning));
    }
  }

  /** Waits while the system behind the sink is unavailable. After the end of the job, it tries once. Throws Refusal. */
  async use<T>(
    pipelineId: string,
    stageId: string,
    task: (sink: JobSink, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const { clock, timers } = this.options;
    const { signal } = this.#ended;
    const stage = `${pipelineId}/${stageId}`;
    const sink = await this.#sinkOf(stage).promise;
    if (signal.aborted) return await task(sink, new AbortController().signal).finally(sink.close);
    try {
      for (;; await sleep(timers, RETRY_MS, signal)) {
        try {
          return await task(sink, signal);
        } catch (error) {
          if (error instanceof PermanentError) {
            this.#refuse([new Refusal(pipelineId, stageId, [error.data])]);
          }
          const since = this.#blockages.get(stage)?.since ?? clock.wall();
          this.#blockages.set(stage, { stage, reason: messageOf(error), since });
        }
      }
    } finally {
      this.#blockages.delete(stage);
    }
  }

  async #start(plans: readonly SinkPlan[], guard: PlanGuard | undefined): Promise<void> {
    await guard?.onPlanned(plans).catch((error: unknown) => {
      throw new PermanentError(messageOf(error));
    });
    for (const { pipelineId, stageId, tables } of plans) {
      await this.use(pipelineId, stageId, (sink, signal) => sink.expect(tables, signal));
    }
  }

  #refuse(refusals: readonly Refusal[]): void {
    refusals.forEach(this.options.onRefusal);
    if (refusals.length > 0) throw refusals[0];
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
