/** What the source of a database gets of a job. Its tables pass the pipeline one after another. */

import { appendFile } from "node:fs/promises";
import { join } from "../../../base/paths/mod.ts";
import { lowerBound, type Message, messageOf, type Millis } from "../../../base/mod.ts";
import { hidesAny } from "../../../engine/catalog/mod.ts";
import type { Stage } from "../../../model/pipeline/mod.ts";
import { type RecordList, StepRecord } from "../../../model/record/mod.ts";
import {
  findFailureKind,
  type JobOutput,
  type JobSink,
  type ListedTarget,
  type OpenSink,
  type SyncRound,
  type TableColumns,
  type TableIncrement,
  type TableLoad,
  type TableOutcome,
  type TablePlan,
  type TableStart,
} from "../../../steps/mod.ts";
import type { JobNode } from "../job_node.ts";
import { Refusal, type SinkPlan } from "../job_plans.ts";
import type { ListedSource } from "./listed_source.ts";
import type { Convert } from "./open_list.ts";
import { addError, type RunningTable, startRunning } from "./running_table.ts";
import { lendKeys, NO_KEYS, optionsFor } from "./sink_options.ts";
import { SourceLoads } from "./source_loads.ts";
import { Round, type RoundParts } from "./sync_round.ts";
import { TableSink, type TableSlice } from "./table_sink.ts";
import type { Targets } from "./targets.ts";

const DELETED_FILE = "deleted.jsonl";
/** The metadata of a dead letter with the key that each sink has got from the source. */
const KEYS_STAMP = "load_keys";

export class TableLoads extends SourceLoads implements TableIncrement {
  readonly kind = "tables";
  replay: TableIncrement["replay"];
  readonly #sinks = new Map<Stage, TableSink>();
  readonly #replayed = new Set<StepRecord | undefined>();
  /** The tables between `startTables` and `endTables`, and those of them that are being planned. */
  #running: readonly RunningTable[] = [];
  #planned: readonly RunningTable[] = [];
  #lent = NO_KEYS;
  #round: Round | undefined;
  readonly #noted = new Set<string>();
  readonly #unclaimed: RoundParts["unclaimed"] = new Map();
  /** The ledger at the start of the running tables. */
  #before = { delivered: 0, dead: 0, discarded: 0 };

  /** A step can have changed the key of a dead letter, and another sink can have its row already. */
  static readsKeysAgain({ specs }: JobNode, { reads, spec, rules }: ListedSource): boolean {
    return reads !== "files" && rules.updates && specs.length === 1 && spec.stages.length === 2;
  }

  override get replaysLetters(): boolean {
    return super.replaysLetters && !TableLoads.readsKeysAgain(this.node, this.source);
  }

  override get replaces(): boolean {
    return super.replaces || this.#running[0]?.replaces === true;
  }

  override get countsKeys(): boolean {
    return this.#lent.mayChange;
  }

  /** A refusal then fails only its table. */
  get isPlanning(): boolean {
    return this.#planned.length > 0 || this.rules.syncs;
  }

  get timeoutMs(): Millis {
    return this.kept.options.job.timeoutMs;
  }

  /** Returns the sink that the job uses in place of `plain`. */
  addSink(stageId: string, plain: JobSink, open: OpenSink): JobSink {
    const stage = this.source.sinks.find(({ id }) => id === stageId);
    if (stage === undefined) return plain;
    const sink = new TableSink(plain, open, (records) => this.#split(stage, records));
    this.#sinks.set(stage, sink);
    return sink;
  }

  async open(convert: Convert): Promise<readonly TableLoad[]> {
    const { input } = this.kept.options.job;
    await this.openList(convert);
    if (input.kind === "replay") {
      const letters = await Array.fromAsync(input.read(), (it) => new StepRecord(it.record));
      this.replay ??= { letters, remove: (...it) => this.#onReplayed(...it) };
    }
    return this.kept.list.ofKind("table");
  }

  onCursor(table: TableColumns): void {
    const { spec, stage } = this.source;
    this.kept.hasHiddenValues ||= hidesAny(spec, stage.id, table);
  }

  async findChangedTargets(): ReturnType<TableIncrement["findChangedTargets"]> {
    const changed = new Map<string, "empty" | "changed">();
    for (const targets of this.targets.values()) {
      for (const [id, change] of await targets.findChanged()) {
        if (changed.get(id) !== "empty") changed.set(id, change);
      }
    }
    return changed;
  }

  async readTargetColumns(name: string): Promise<readonly string[] | undefined> {
    const { spec, rules } = this.source;
    // With a key, a column that a step removes only has the table read once more.
    if (spec.stages.length > 2 && !rules.updates) return undefined;
    return await this.kept.withTable((table) => table.readColumns(name));
  }

  async startTables(all: readonly TableStart[]): Promise<readonly TableOutcome[]> {
    const { kept: { list, options: { plans } }, source: { spec, reads, isDirect } } = this;
    const first = all[0] as TableStart;
    const { keys } = this.#lent = lendKeys(this.source, first);
    // The next run could not tell which options a waiting record needs.
    if (reads === "tables" || Object.keys(keys).length > 0) {
      await plans.settle(spec.id);
      this.mayStore = false;
    }
    const isLike = ({ replaces, input }: TableStart): boolean =>
      isDirect && !replaces && !first.replaces &&
      `${input.shape.key}` === `${first.input.shape.key}`;
    const count = all.findIndex((it) => it !== first && !isLike(it));
    this.#running = all.slice(0, count < 0 ? undefined : count)
      .map((table) => startRunning(table, list.get(table.load.id) === undefined));
    this.#before = { ...this.#ledger, discarded: this.discardedCount };
    for (const [stage, sink] of this.#sinks) {
      await sink.use(optionsFor(stage, keys[stage.id], first.replaces));
    }
    await this.#plan(this.#running);
    return this.#running;
  }

  async endTables(): Promise<void> {
    const { kept: { list, isStarted, options: { plans, job } }, progress } = this;
    await plans.settle(this.source.spec.id);
    progress.finishUpTo(Infinity);
    const first = this.#running[0] as RunningTable;
    // A `dlq` takes dead letters that the job never sees.
    const dead = this.#ledger.dead - this.#before.dead;
    if (first.replaces && dead > 0) {
      const reason = first.refusal ?? "see the dlq";
      addError(first, `it is not replaced, since ${dead} of its rows were refused: ${reason}`);
    }
    await this.#commit(job.input.kind !== "dry_run");
    if (!isStarted) return;
    await this.endTargets();
    // A service, or a sink of several sources, does not count the rows of a table.
    if (this.#sinks.size === 0) first.rows = (list.get(first.load.id)?.rows ?? 0) - first.load.rows;
  }

  async startSync(all: readonly TableStart[]): Promise<SyncRound> {
    const { kept: { options: { plans, job } }, source } = this;
    await plans.settle(source.spec.id);
    this.mayStore = false;
    this.#lent = NO_KEYS;
    this.#before = { ...this.#ledger, discarded: this.discardedCount };
    const round = this.#round = new Round({
      source,
      plans,
      sinks: this.#sinks,
      signal: job.signal,
      noted: this.#noted,
      unclaimed: this.#unclaimed,
      run: (table, push) => this.#runAlone(table, push),
      onEnded: (isCommitted) => {
        this.#round = undefined;
        this.#running = [];
        if (!isCommitted) this.#discardRunning();
      },
    }, all.map((it) => startRunning(it, false)));
    await round.open();
    return round;
  }

  listUnclaimed(): ListedTarget[] {
    return [...this.#unclaimed.values().flatMap((it) => it.values())];
  }

  override check(plan: SinkPlan): Promise<SinkPlan> {
    return super.check(plan, (it) => this.#tableOf(it)?.isNew === true);
  }

  override async onPlanned(plans: readonly SinkPlan[]): Promise<void> {
    for (const { load } of this.#planned) this.kept.list.put(load);
    for (const { stageId, tables } of plans) {
      for (const plan of tables) {
        const id = this.#tableOf(plan)?.load.id;
        if (id !== undefined) this.targets.get(stageId)?.assign(id, plan.name);
      }
    }
    await super.onPlanned(plans);
  }

  /** Gets the errors of the sinks with their causes. */
  onError({ cause }: Message): void {
    for (const table of this.#planned) table.isReferred ||= cause === "target_is_referred";
  }

  /** Fails the table that blocks a sink, and returns true, unless the sink's system is unreachable. */
  async giveUp(stageId: string, reason: string, signal: AbortSignal): Promise<boolean> {
    const [, sink] = this.#sinks.entries().find(([{ id }]) => id === stageId) ?? [];
    if (sink === undefined || !this.#isolates || this.#running.length === 0) return false;
    const isReachable = await sink.plain.probe(signal).then(() => true, () => false);
    if (isReachable) sink.giveUp(reason);
    return isReachable;
  }

  /** A replaced table is read whole in every run, so its dead letters need no replay. */
  override stamp(record: StepRecord, error: string): ReturnType<SourceLoads["stamp"]> {
    const table = this.#findRunning(record);
    if (table === undefined) return {};
    table.dead++;
    table.refusal ??= error;
    // Without a directory, the command prints the dead letters of a sync.
    if (table.replaces) return this.kept.options.job.dataDir === undefined ? {} : undefined;
    const { keys } = this.#lent;
    return {
      ...super.stamp(record, error),
      ...Object.keys(keys).length > 0 && { [KEYS_STAMP]: JSON.stringify(keys) },
    };
  }

  override async end(isFinished: boolean): Promise<void> {
    const { source: { sinks, rules }, kept } = this;
    const unfinished = this.#running;
    await this.#round?.end(false);
    await this.#commit(isFinished);
    for (const { load: { name }, rows, dead } of unfinished) {
      this.addResult({ name, action: "failed", rows, dead });
    }
    const hasRest = this.discardedCount > 0 || unfinished.length > 0;
    const canRepeat = this.storage === "never" && sinks.length > 1 && !rules.updates;
    if (hasRest && canRepeat && kept.isStarted) {
      kept.warn(
        "records_sent_again",
        "the next run reads the last rows of a failed table again, and a sink without a key can have them already",
      );
    }
    await super.end(isFinished);
  }

  protected async removeLetters(): Promise<void> {
    const { replay, kept: { options: { job } }, source: { spec } } = this;
    if (replay === undefined) return;
    await job.rejects?.remove(spec.id, (index) => this.#replayed.has(replay.letters[index]));
  }

  /** The keys of `dedupe` would hide the dropped rows from the next run. */
  get #isolates(): boolean {
    return this.source.reads === "tables" && !this.source.keepsKeys;
  }

  get #ledger(): { readonly delivered: number; readonly dead: number } {
    return this.node.records.buffer.backlog(this.source.spec.id).ledger.counts;
  }

  /** After a refusal, the tables are planned one by one to find its cause. */
  async #plan(tables: readonly RunningTable[]): Promise<void> {
    const { kept: { options: { plans, job } }, source: { spec, stage } } = this;
    const earlierCount = plans.plans.length;
    try {
      this.#planned = tables;
      await plans.declare(spec.id, stage.id, { tables: tables.map(({ input }) => input) }, this);
      if (tables[0]?.replaces && job.input.kind !== "dry_run") {
        await this.#expectReplaced(tables[0]!);
      }
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      if (tables.length === 1) {
        for (const message of error.messages) {
          this.onError(message);
          addError(tables[0]!, `${spec.id}/${error.stageId}: ${message.text}`, "setup");
        }
        return;
      }
      plans.plans.length = earlierCount;
      for (const table of tables) await this.#plan([table]);
    } finally {
      this.#planned = [];
    }
  }

  /** Behind a route, a `split` or a computed name, a target of the last run can get no row, and must still be emptied. */
  async #expectReplaced({ load }: RunningTable): Promise<void> {
    const { kept: { options: { plans } }, source: { spec } } = this;
    for (const [stageId, targets] of this.targets) {
      const tables = targets.listReplaced(load.id);
      if (tables.length === 0) continue;
      await plans.use(spec.id, stageId, (sink, signal) => sink.expect(tables, signal));
    }
  }

  #tableOf({ input }: TablePlan): RunningTable | undefined {
    return this.#planned.find((it) => input === undefined || it.input.metadata === input.metadata);
  }

  /** Ends the running tables. A replaced one keeps its old rows after any error. */
  async #commit(isComplete: boolean): Promise<void> {
    const tables = this.#running;
    const replaced = tables.find(({ replaces }) => replaces);
    const commits = (): boolean => isComplete && !replaced?.errors.length;
    for (const [{ id }, sink] of this.#sinks) {
      try {
        const output = await sink.end(commits());
        if (output !== undefined) this.#onCommitted(id, output, replaced);
      } catch (error) {
        const text = `${this.source.spec.id}/${id}: ${messageOf(error)}`;
        if (replaced === undefined) this.addError(text);
        else addError(replaced, text, findFailureKind(error));
      }
    }
    this.#running = [];
    if (replaced === undefined || commits()) return;
    replaced.rows = 0;
    this.#discardRunning();
  }

  #discardRunning(): void {
    this.discardedCount = this.#before.discarded + this.#ledger.delivered - this.#before.delivered;
  }

  /** With one table at a time, each dead letter is known to be of that table, whatever the steps do. */
  async #runAlone(table: RunningTable, push: () => Promise<void>): Promise<void> {
    const { dead } = this.#ledger;
    this.#running = [table];
    await push().finally(() => this.kept.options.plans.settle(this.source.spec.id));
    this.progress.finishUpTo(Infinity);
    table.dead = this.#ledger.dead - dead;
    this.#running = [];
  }

  #onCommitted(stageId: string, output: JobOutput, replaced: RunningTable | undefined): void {
    const targets = this.targets.get(stageId) as Targets;
    if (replaced !== undefined) {
      return targets.noteReplaced(replaced.load.id, output.filledTargets ?? []);
    }
    targets.addOutput(output);
    // A sink accepts equal rows of one key, but these were different rows of the source.
    const count = output.repeatedKeyCount ?? 0;
    if (count === 0) return;
    this.kept.warn(
      "target_lost_rows",
      `${this.source.spec.id}/${stageId}: the steps give several rows the same key, so ` +
        `${count} of them are overwritten; keep keys distinct, as a mask with a hash does, or give the sink a key`,
    );
  }

  #findRunning(record: StepRecord): RunningTable | undefined {
    if (this.#running.length < 2) return this.#running[0];
    const id = this.progress.entryOf(this.progress.numberOf(record));
    return this.#running.find(({ load }) => load.id === id);
  }

  #split(stage: Stage, records: RecordList): TableSlice[] {
    const stampAt = (index: number): string => records.at(index).metadata.get(KEYS_STAMP) ?? "{}";
    const tableAt = (index: number) => this.#findRunning(records.at(index));
    const slices: TableSlice[] = [];
    for (let start = 0; start < records.length;) {
      const table = tableAt(start);
      const stamp = stampAt(start);
      let end = start + 1;
      if (this.replaysLetters) { while (end < records.length && stampAt(end) === stamp) end++; }
      else end = lowerBound(start + 1, records.length, (index) => tableAt(index) === table);
      const isAll = end - start === records.length;
      const own = isAll
        ? records
        : records.pick(Array.from({ length: end - start }, (_, i) => start + i));
      const slice = this.#sliceOf(stage, table, own);
      const useKey = async (): Promise<void> =>
        await this.#sinks.get(stage)?.use(optionsFor(stage, JSON.parse(stamp)[stage.id], false));
      slices.push(this.replaysLetters ? { ...slice, prepare: useKey } : slice);
      start = end;
    }
    return slices;
  }

  #sliceOf(stage: Stage, table: RunningTable | undefined, records: RecordList): TableSlice {
    const { progress, source: { spec }, kept: { options: { sink: counted } } } = this;
    return {
      records,
      get hasFailed() {
        return table?.isDropped === true;
      },
      onResults: (results, error) => {
        if (table === undefined) return false;
        if (stage === counted) {
          for (const it of results) {
            table.rows += Number(it?.kind === "done");
          }
        }
        if (error !== undefined && this.#isolates) {
          addError(table, `${spec.id}/${stage.id}: ${error.message}`, findFailureKind(error));
          table.isDropped = true;
        }
        if (!table.isDropped) return false;
        const dropped = [...records].filter((_, i) => results[i] === undefined);
        this.discardedCount += progress.drop(
          table.load.id,
          dropped.map((it) => progress.numberOf(it)),
        );
        return true;
      },
    };
  }

  async #onReplayed(letters: readonly StepRecord[], deleted: readonly StepRecord[]): Promise<void> {
    if (deleted.length > 0) {
      const path = join(this.kept.options.dataDir, DELETED_FILE);
      const lines = deleted.map(({ payload }) => `${new TextDecoder().decode(payload)}\n`);
      const name = deleted[0]?.metadata.get("table") ?? "the query";
      await appendFile(path, lines.join(""), { mode: 0o600, flush: true });
      this.kept.warn(
        "earlier_state",
        `${name} no longer has the rows of ${deleted.length} dead letters, so they are not ` +
          `replayed; they were added to ${path}`,
      );
    }
    for (const letter of letters) this.#replayed.add(letter);
  }
}
