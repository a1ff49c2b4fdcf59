/** The sinks' side of a sync: a `replace` of several tables, which can keep the rows that are equal. */

import { type Message, messageOf } from "../../../base/mod.ts";
import { skipsTable } from "../../../engine/catalog/mod.ts";
import type { Stage } from "../../../model/pipeline/mod.ts";
import { NO_SHAPE } from "../../../model/record/mod.ts";
import {
  type ComparableTarget,
  findFailureKind,
  type JobSink,
  type ListedTarget,
  type SyncedTable,
  type SyncRound,
  type TableLink,
  type TablePatch,
  type TablePlan,
} from "../../../steps/mod.ts";
import { type JobPlans, Refusal, type SinkPlan } from "../job_plans.ts";
import { isDatabase, type ListedSource } from "./listed_source.ts";
import { addError, type RunningTable } from "./running_table.ts";
import { optionsFor } from "./sink_options.ts";
import type { TableSink } from "./table_sink.ts";

export type RoundParts = {
  readonly source: ListedSource;
  readonly plans: JobPlans;
  readonly sinks: ReadonlyMap<Stage, TableSink>;
  readonly signal: AbortSignal;
  /** The notes of earlier rounds. */
  readonly noted: Set<string>;
  /** By sink: the targets that no round has planned or filled. */
  readonly unclaimed: Map<string, Map<string, ListedTarget>>;
  /** Runs `push`, and waits until its records are finished. */
  run(table: RunningTable, push: () => Promise<void>): Promise<void>;
  onEnded(isCommitted: boolean): void;
};

export class Round implements SyncRound {
  readonly links: TableLink<RunningTable>[] = [];
  error: Message | undefined;
  firedTriggers: SyncRound["firedTriggers"];
  #plans: readonly SinkPlan[] = [];
  #written: readonly RunningTable[] = [];

  constructor(private readonly parts: RoundParts, readonly tables: readonly RunningTable[]) {}

  async open(): Promise<void> {
    const { sinks, plans, unclaimed, noted } = this.parts;
    for (const [stage, sink] of sinks) await sink.use(optionsFor(stage, undefined, true));
    await this.#plan();
    plans.plans.push(...this.#plans);
    // A later round plans the same tables again.
    plans.report(this.#plans.map((plan) => {
      return { ...plan, notes: plan.notes.filter(({ text }) => noted.size < noted.add(text).size) };
    }));
    for (const [{ id }, sink] of sinks) {
      const tables = this.#plansOf(id);
      await this.#attempt(async () => {
        if (!unclaimed.has(id)) {
          const listed = await this.#use(id, (it, signal) => it.listTargets(signal));
          unclaimed.set(id, new Map(listed.map((it) => [it.name, it])));
        }
        this.#claim(id, tables.map(({ name }) => name));
        await this.#hold(id, tables);
      });
      for (const plan of tables) this.#describeTarget(sink, plan);
    }
  }

  async start(writes: ReadonlyMap<SyncedTable, TablePatch | "whole">): Promise<void> {
    this.#written = this.tables.filter((it) => writes.has(it));
    this.#checkFaults();
    for (const { id } of writes.size === 0 ? [] : this.parts.sinks.keys()) {
      const tables = this.#plansOf(id).flatMap((plan) => {
        const write = writes.get(this.#tableOf(plan));
        return write === undefined ? [] : write === "whole" ? plan : { ...plan, patch: write };
      });
      await this.#attempt(() => this.#use(id, (sink, signal) => sink.expect(tables, signal)));
    }
  }

  write(table: SyncedTable, push: () => Promise<void>): Promise<void> {
    return this.parts.run(table as RunningTable, push);
  }

  async end(isComplete: boolean): Promise<boolean> {
    const { sinks, source: { spec }, onEnded } = this.parts;
    this.#checkFaults();
    const isClean = this.#written.every(({ errors, dead }) => errors.length + dead === 0);
    const commits = (): boolean => isComplete && isClean && this.error === undefined;
    const filled = new Set<string>();
    for (const [{ id }, sink] of sinks) {
      try {
        const output = await sink.end(commits() && this.#written.length > 0);
        this.#claim(id, output?.filledTargets ?? []);
        for (const name of output?.filledTargets ?? []) filled.add(name);
        if (output?.hasFiredTriggers) {
          this.firedTriggers = output.acceptsTriggers ? "accepted" : "unexpected";
        }
      } catch (error) {
        const text = `${spec.id}/${id}: ${messageOf(error)}`;
        this.error ??= { text, failureKind: findFailureKind(error) };
      }
    }
    onEnded(commits());
    for (const table of commits() ? this.#written : []) {
      await this.#checkUnplanned(table, filled).catch((error) =>
        addError(table, describeRefusal(error), "setup")
      );
    }
    return commits();
  }

  #checkFaults(): void {
    const { plans, source: { spec } } = this.parts;
    const fault = this.#written.length > 0 ? plans.findFault(spec.id) : undefined;
    if (fault !== undefined) this.error ??= { text: `nothing is committed after ${fault.code}` };
  }

  /** Behind a route, only a row empties a target. Fails a table that has sent none, if its target keeps old rows. */
  async #checkUnplanned(table: RunningTable, filled: ReadonlySet<string>): Promise<void> {
    const { metadata } = table.input;
    const isPlanned = this.#plans.some(({ tables }) =>
      tables.some((it) => it.input?.metadata === metadata)
    );
    if (isPlanned || table.rows > 0) return;
    const tables = [{ metadata, shape: NO_SHAPE, isTransformed: true }];
    const stale: string[] = [];
    for (const stage of this.parts.sinks.keys()) {
      const plan = await this.#use(stage.id, (sink, signal) => sink.plan({ tables }, signal));
      for (const { name } of plan.tables) {
        if (filled.has(name)) return;
        if (await this.#hasRows(stage, name)) stale.push(name);
      }
    }
    if (stale.length === 0) return;
    const text =
      `it is not written, since no row has passed the steps, and ${stale[0]} keeps its ` +
      "old rows; correct the `when` or filter that drops them, exclude the table, or remove its target";
    addError(table, text, "setup");
  }

  async #hasRows(stage: Stage, name: string): Promise<boolean> {
    if (!isDatabase(stage)) return this.parts.unclaimed.get(stage.id)?.has(name) === true;
    const counts = await this.#use(
      stage.id,
      (sink, signal) => sink.withLoads((it) => it.countRows([name], 1), signal),
    );
    return counts?.[0] !== 0;
  }

  /** After a refusal, the tables are planned one by one to find its cause. */
  async #plan(): Promise<void> {
    const first = await this.#planTogether(this.tables);
    if (first.length === 0) return;
    for (const table of this.tables) {
      for (const text of await this.#planTogether([table])) addError(table, text, "setup");
    }
    const rest = this.tables.filter(({ errors }) => errors.length === 0);
    for (const text of await this.#planTogether(rest)) {
      for (const table of rest) addError(table, text, "setup");
    }
  }

  /** Returns the refusals. */
  async #planTogether(tables: readonly RunningTable[]): Promise<string[]> {
    const { plans, source: { spec, stage } } = this.parts;
    this.#plans = [];
    if (tables.length === 0) return [];
    try {
      const found = await plans.plan(spec, stage.id, { tables: tables.map((it) => it.input) });
      const refusals = found.flatMap(({ stageId, refusals }) =>
        refusals.map(({ text }) => `${spec.id}/${stageId}: ${text}`)
      );
      if (refusals.length === 0) this.#plans = found;
      return refusals;
    } catch (error) {
      return [describeRefusal(error)];
    }
  }

  async #hold(stageId: string, plans: readonly TablePlan[]): Promise<void> {
    const tables = new Map(plans.map((it) => [it.name, this.#tableOf(it)]));
    if (tables.size === 0) return;
    const links = await this.#use(stageId, (sink, signal) => sink.hold([...tables.keys()], signal));
    for (const { child, parent, isImmediate } of links) {
      this.links.push({ child: tables.get(child)!, parent: tables.get(parent)!, isImmediate });
    }
  }

  /** A read of the target is not retried. After its failure, the table is replaced, and that waits for an outage. */
  #describeTarget(sink: JobSink, plan: TablePlan): void {
    const { source: { spec: { stages, edges } }, signal } = this.parts;
    const { definition, action, name } = plan;
    const table = this.#tableOf(plan);
    table.isNew ||= action === "create";
    const { metadata, shape } = table.input;
    const isDirect = stages.filter((it) => !skipsTable(it, metadata)).length === 2 &&
      edges.every(({ condition }) => condition === undefined);
    if (definition === undefined || !isDirect) return;
    table.target = {
      ...definition,
      describe: () => sink.withReplica((it) => it.describe(metadata, shape, signal, name)),
      read: (task) => sink.withReplica((it) => task(it.reader(signal))),
    } satisfies ComparableTarget;
  }

  #claim(stageId: string, names: readonly string[]): void {
    for (const name of names) this.parts.unclaimed.get(stageId)?.delete(name);
  }

  async #attempt(task: () => Promise<void>): Promise<void> {
    if (this.error !== undefined) return;
    await task().catch((error: unknown) => {
      this.error = { text: describeRefusal(error), failureKind: "setup" };
    });
  }

  #use<T>(stageId: string, task: (sink: JobSink, signal: AbortSignal) => Promise<T>): Promise<T> {
    return this.parts.plans.use(this.parts.source.spec.id, stageId, task);
  }

  #plansOf(stageId: string): readonly TablePlan[] {
    return this.#plans.find((it) => it.stageId === stageId)?.tables ?? [];
  }

  #tableOf({ input }: TablePlan): RunningTable {
    return this.tables.find((it) => it.input.metadata === input?.metadata) ?? this.tables[0]!;
  }
}

/** Throws any other error. */
function describeRefusal(error: unknown): string {
  if (!(error instanceof Refusal)) throw error;
  return `${error.pipelineId}/${error.stageId}: ${error.message}`;
}
