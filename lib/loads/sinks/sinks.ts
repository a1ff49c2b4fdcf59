/** The built-in sinks of one pipeline, as a job plans, prepares and commits them. */
import {
  createProblem,
  type Message,
  messageOf,
  type Millis,
  type Problem,
  type Warning,
} from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { type OpenStep, traceTables } from "../../engine/catalog/mod.ts";
import type { Isolation, JobSink, StepService } from "../../engine/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { NO_SHAPE } from "../../model/record/mod.ts";
import {
  adviceOf,
  type DeclaredTables,
  findFailureKind,
  type InputTable,
  type JobOutput,
  type LoadPlan,
  PermanentError,
} from "../../steps/mod.ts";
import type { Job } from "../job/job.ts";
import { type Blockage, toProblem } from "../job/problems.ts";
import { commitOutputs, type CommitState } from "./commit.ts";
import { findLostColumns } from "./lost_columns.ts";
import { optionsFor, type SinkKeys } from "./sink_options.ts";

export type SinkPlan = LoadPlan & {
  readonly stageId: string;
  /** In a dry run: the rows that each replaced table has now, by its name. */
  readonly oldRows?: ReadonlyMap<string, number | undefined>;
};

export type Commit = {
  readonly state: CommitState;
  /** Says why the state is not `committed`, unless a table has its own error. */
  readonly errors: readonly Warning[];
  /** The committed outputs, by their stage. */
  readonly outputs: ReadonlyMap<string, JobOutput>;
};

type StageMessage = Message & { readonly stageId: string };

/** The permanent errors of sinks before their first record. */
export class Refusal extends PermanentError {
  constructor(
    private readonly pipelineId: string,
    private readonly messages: readonly StageMessage[],
  ) {
    super(messages[0]?.text);
  }

  /** Returns the errors that end the job. */
  toProblems(): Problem[] {
    const { pipelineId } = this;
    return this.messages.map(({ stageId, text, failureKind = "setup" }) =>
      createProblem("job_failed", { pipelineId, stageId, text, failureKind })
    );
  }

  /** Returns the errors that fail a table. */
  toWarnings(): Warning[] {
    return this.messages.map((it) =>
      toWarning(this.pipelineId, { ...it, failureKind: it.failureKind ?? "setup" })
    );
  }
}

const RETRY_MS: Millis = 500;

export class Sinks {
  /** The sinks that `use` waits for, by their stage. */
  readonly blockages: Map<string, Blockage> = new Map();
  /** The sinks by their stage, with the `dlq`. */
  readonly all: ReadonlyMap<string, JobSink>;
  readonly #notes = new Set<string>();

  constructor(
    readonly spec: PipelineSpec,
    readonly steps: ReadonlyMap<string, StepService>,
    private readonly job: Job,
  ) {
    this.all = new Map(
      steps.entries().flatMap(([id, { sink }]) => sink ? [[id, sink] as const] : []),
    );
  }

  /** Waits while the system behind the sink is unavailable. After the end of the job, it tries once. Throws Refusal. */
  async use<T>(
    stageId: string,
    task: (sink: OpenStep, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const { spec: { id: pipelineId }, job: { clock, timers, signal } } = this;
    const sink = this.all.get(stageId) as JobSink;
    if (signal.aborted) {
      return await sink.run(new AbortController().signal, task).finally(() => sink.close());
    }
    try {
      for (;; await sleep(timers, RETRY_MS, signal)) {
        const since = this.blockages.get(stageId)?.since;
        try {
          return await sink.run(signal, task);
        } catch (error) {
          if (error instanceof PermanentError) {
            throw new Refusal(pipelineId, [{ ...error.data, stageId }]);
          }
          const cause = { reason: messageOf(error), failureKind: findFailureKind(error) };
          this.blockages.set(stageId, {
            pipelineId,
            stageId,
            ...cause,
            since: since ?? clock.wall(),
          });
        }
      }
    } finally {
      this.blockages.delete(stageId);
    }
  }

  /**
   * Returns the plan of each sink that the tables are known to reach, and changes nothing. With `namesAll`, a sink behind a
   * step that hides the fields also names its targets. Throws Refusal.
   */
  async plan(sourceId: string, input: DeclaredTables, namesAll: boolean): Promise<SinkPlan[]> {
    const { spec } = this;
    const reached = traceTables(spec, sourceId, input.tables);
    const unknown = namesAll
      ? input.tables.map(({ metadata }) => ({ metadata, shape: NO_SHAPE, isTransformed: true }))
      : undefined;
    const plans: SinkPlan[] = [];
    for (const sink of spec.stages.filter(({ id }) => this.all.has(id))) {
      const tables = reached.get(sink.id) ?? unknown;
      if (tables === undefined) continue;
      const traced = { ...input, tables, isDirect: sink.id === findDirectSink(spec, sourceId) };
      const plan = await this.use(sink.id, (it, signal) => it.plan(traced, signal));
      const lost = await findLostColumns(
        { spec, sourceId, sink, inputs: input.tables, advice: adviceOf({ job: this.job }) },
        plan.tables,
      );
      plans.push({ ...plan, stageId: sink.id, refusals: [...plan.refusals, ...lost] });
    }
    return plans;
  }

  /** Throws Refusal if a plan has one. */
  refuse(plans: readonly SinkPlan[]): void {
    const messages = plans.flatMap(({ stageId, refusals }) =>
      refusals.map((it) => ({ ...it, stageId }))
    );
    for (const message of messages) this.job.listener.onError(message.stageId, message);
    if (messages.length > 0) throw new Refusal(this.spec.id, messages);
  }

  /** Shows the warnings of the plans, and the notes that no earlier plan has had. */
  report(plans: readonly SinkPlan[]): void {
    const { spec, job: { listener } } = this;
    for (const { stageId, notes, warnings } of plans) {
      for (const { text, options } of notes) {
        if (this.#notes.size < this.#notes.add(text).size) {
          listener.onNote(text, { stageId, options });
        }
      }
      for (const warning of warnings) {
        listener.onWarning({ ...toProblem(spec.id, stageId, warning), subject: warning.subject });
      }
    }
  }

  /** Adds the rows that the replaced tables of a plan have now. */
  async countOldRows(plan: SinkPlan): Promise<SinkPlan> {
    const names = plan.tables.flatMap(({ name, action }) => action === "replace" ? name : []);
    if (names.length === 0) return plan;
    const counts = await this.use(
      plan.stageId,
      (sink, signal) => sink.withLoads((it) => it.countRows(names), signal),
    );
    return { ...plan, oldRows: new Map(names.map((name, i) => [name, counts?.[i]])) };
  }

  /** Gives the sinks these keys, or `replace`, until the next `commit`. No record may wait. */
  reopen(keys: SinkKeys, replaces: boolean): void {
    for (const stage of this.spec.stages.filter(({ id }) => this.all.has(id))) {
      const options = optionsFor(stage, keys[stage.id], replaces);
      if (options !== undefined) this.all.get(stage.id)?.reopen(options);
    }
  }

  /** See `JobSink.isolation`. */
  isolate(isolation: Isolation | undefined): void {
    for (const { id } of this.spec.stages) {
      const sink = this.all.get(id);
      if (sink !== undefined) sink.isolation = isolation;
    }
  }

  /** Fails the table that blocks a sink, and returns true, unless the cause is in the whole server. */
  async giveUp({ stageId, failureKind }: Blockage, reason: string): Promise<boolean> {
    const sink = this.all.get(stageId);
    if (sink?.isolation === undefined || failureKind === "server") return false;
    const isReachable = await sink.own.step.probe(this.job.signal).then(() => true, () => false);
    if (isReachable) sink.giveUp(reason);
    return isReachable;
  }

  /** Commits what the sinks have written since `reopen`, or else takes it back. */
  async commit(commits: boolean): Promise<Commit> {
    const outputs = new Map(
      this.all.entries().flatMap(([id, { output }]) =>
        output && commits ? [[id, output] as const] : []
      ),
    );
    const { states, failure } = await commitOutputs(outputs, this.job.beforeWrite);
    for (const sink of this.all.values()) await sink.restore();
    const open = states.values().find((it) => it !== "committed");
    return {
      state: commits ? open ?? "committed" : "rolled_back",
      errors: failure ? [toWarning(this.spec.id, { ...failure, stageId: failure.key })] : [],
      outputs: new Map(outputs.entries().filter(([id]) => states.get(id) === "committed")),
    };
  }
}

/** The error of a table names the stage in its text. */
export function toWarning(
  pipelineId: string,
  { stageId, text, cause, failureKind }: StageMessage,
): Warning {
  return { code: "job_failed", text: `${pipelineId}/${stageId}: ${text}`, cause, failureKind };
}

/** Returns the stage after the source, if it is the only one and a sink. */
export function findDirectSink(
  { edges, stages }: PipelineSpec,
  sourceId: string,
): string | undefined {
  const [edge, other] = edges.filter(({ fromStage }) => fromStage === sourceId);
  const isSink = stages.some(({ id, stageType }) => id === edge?.toStage && stageType === "sink");
  return isSink && other === undefined ? edge?.toStage : undefined;
}

/** In a dry run: the rows that the replaced targets of a table have now. Undefined if it has none, or they cannot be counted. */
export function countDeleted(
  plans: readonly SinkPlan[],
  { metadata }: InputTable,
): number | undefined {
  const counts = plans.flatMap(({ tables, oldRows }) =>
    tables.flatMap(({ input, name }) =>
      input?.metadata === metadata ? oldRows?.get(name) ?? [] : []
    )
  );
  return counts.length === 0 ? undefined : counts.reduce((a, b) => a + b);
}
