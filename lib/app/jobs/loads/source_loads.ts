/** Keeps the list of loads of one source in step with its records. */

import {
  createProblem,
  messageOf,
  type Millis,
  NO_BYTES,
  type Problem,
  type ProblemCode,
} from "../../../base/mod.ts";
import type { Partition } from "../../../engine/buffer/mod.ts";
import { SourceBatch, type SourceRecords, type StepRecord } from "../../../model/record/mod.ts";
import {
  baseNumber,
  type Load,
  type LoadPart,
  type LoadResult,
  type LoadRules,
  STAMP_KEY,
  type Storage,
  type TablePlan,
} from "../../../steps/mod.ts";
import type { JobNode } from "../job_node.ts";
import type { PlanGuard, SinkPlan } from "../job_plans.ts";
import type { KeptList } from "./kept_list.ts";
import { ListWrites } from "./list_writes.ts";
import type { ListedSource } from "./listed_source.ts";
import { LoadProgress } from "./load_progress.ts";
import { type Convert, openList } from "./open_list.ts";
import { encodePosition } from "./state_file.ts";
import { Targets } from "./targets.ts";

/** A list in the data directory is saved this often. After a crash, the rows since then are repeated. */
const SAVE_EVERY_MS: Millis = 250;

export abstract class SourceLoads implements PlanGuard {
  abstract readonly kind: "files" | "tables";
  readonly source: ListedSource;
  readonly rules: LoadRules;
  readonly writes: ListWrites;
  readonly progress: LoadProgress;
  /** The targets of each built-in sink, by its id. */
  readonly targets: ReadonlyMap<string, Targets>;
  readonly results: Map<string, LoadResult> = new Map();
  /** By their text. */
  readonly errors: Map<string, Problem> = new Map();
  /** The records that count as delivered, but are in no target. */
  discardedCount = 0;
  /** Whether the directory may keep records that wait. The next run reads them again otherwise. */
  protected mayStore: boolean;
  #opened: Promise<void> | undefined;
  #savedAt: Millis = -Infinity;
  /** The list has the stored records up to this number. */
  #storedUpTo = 0;

  constructor(protected readonly node: JobNode, readonly kept: KeptList) {
    const { source, needsStore, job: { clock } } = kept.options;
    this.source = source;
    this.rules = source.rules;
    this.mayStore = needsStore || !(source.rules.syncs || (source.isDirect && source.rules.isCopy));
    const committed = node.plane.localState.offsets.get(this.sourceId)?.get(0)?.offset ?? 0n;
    const usedUpTo = this.#partition?.nextNumber ?? 0n;
    const base = baseNumber("records", clock.wall(), { sequence: committed }, { usedUpTo });
    this.progress = new LoadProgress(base, (id) => kept.list.get(id));
    this.targets = new Map(source.sinks.map((it) => [it.id, new Targets(kept, it)]));
    this.writes = new ListWrites(this);
  }

  get sourceId(): string {
    return this.source.stage.selector.serviceName;
  }

  get storage(): Storage {
    const { isStarted, isInTarget, canBeInTarget } = this.kept;
    if (!this.mayStore || (isStarted ? isInTarget : canBeInTarget)) return "never";
    return this.source.needsIds ? "first" : "late";
  }

  /** Whether the records of the job are dead letters of earlier runs. */
  get replaysLetters(): boolean {
    return this.kept.options.job.input.kind === "replay";
  }

  get replaces(): boolean {
    return this.source.sinks.some(({ config }) => config.get("replace") === "true");
  }

  /** See `LoadWrites.countsKeys`. */
  get countsKeys(): boolean {
    return true;
  }

  get asksForData(): boolean {
    return this.rules.checks === "refuse" && !this.replaces;
  }

  /** Whether all records of this run are finished, and their dead letters are stored. */
  get isFinished(): boolean {
    const own = this.#partition;
    return own === undefined || this.progress.isEmpty ||
      own.finishedOffset() >= own.nextNumber - 1n;
  }

  get committedOffset(): bigint {
    return this.#partition?.committedOffset ?? 0n;
  }

  /** Keeps the gaps that a filter leaves in an entry few: the offset follows much later. */
  catchUp(): void {
    if (this.node.store.deadLetterCounts().length > 0) return;
    this.progress.finishUpTo(
      Number((this.#partition?.finishedOffset() ?? 0n) - this.progress.base),
    );
  }

  /** The numbers are consecutive, so a sink sees which records it has not got. */
  readonly addPart = <L extends Load>(
    part: LoadPart<L>,
    records: SourceRecords = [],
  ): SourceRecords => {
    const start = this.progress.add(part);
    const base = this.progress.base + BigInt(start);
    const positionAt = (index: number): Uint8Array => this.#positionAt(start + index + 1);
    if (records instanceof SourceBatch) {
      const numbers = new Float64Array(records.length);
      for (let i = 0; i < numbers.length; i++) numbers[i] = i + 1;
      return new SourceBatch({ ...records.parts, base, numbers, positionAt });
    }
    return records.map(({ payload, shape, metadata, error }, i) => ({
      payload,
      shape,
      metadata,
      error,
      sequence: base + BigInt(i + 1),
      get position() {
        return positionAt(i);
      },
    }));
  };

  addResult(result: LoadResult): void {
    // Two schemas can have a table of one name.
    this.results.set(result.action === "failed" ? `\0${result.name}` : result.name, result);
  }

  addError(
    text: string,
    code: ProblemCode = "job_failed",
    about: Pick<Problem, "subject" | "failureKind"> = {},
  ): void {
    const { spec, stage } = this.source;
    // The error of a table names its stage itself.
    const place = this.kind === "files" ? { pipelineId: spec.id, stageId: stage.id } : {};
    this.errors.set(text, createProblem(code, { ...place, ...about, text }));
  }

  async check(plan: SinkPlan, isNewInput?: (table: TablePlan) => boolean): Promise<SinkPlan> {
    const targets = this.replaces ? undefined : this.targets.get(plan.stageId);
    return await targets?.check(plan, isNewInput) ?? plan;
  }

  async onPlanned(plans: readonly SinkPlan[]): Promise<void> {
    const isFirst = !this.kept.isStarted;
    await this.kept.start();
    for (const { stageId, tables } of this.replaces ? [] : plans) {
      this.targets.get(stageId)?.start(tables);
    }
    // A list in the target gets later entries with their rows.
    if (isFirst || !this.kept.isInTarget) await this.#save();
  }

  /** A replay makes no plan, so it checks the targets of earlier runs. Throws PermanentError. */
  async startReplay(): Promise<void> {
    await this.openList(() => []);
    const plans = await Promise.all(this.targets.values().map((it) => it.planReplay()));
    this.kept.options.plans.report(plans);
    await this.onPlanned(plans);
  }

  /** Returns the metadata to add to the dead letter of a record; undefined if that needs no replay. */
  stamp(record: StepRecord, _error: string): Readonly<Record<string, string>> | undefined {
    const stamp = this.progress.stampOf(this.progress.numberOf(record), record.payload);
    return stamp === undefined ? {} : { [STAMP_KEY]: stamp };
  }

  /** Call it when the dead letters of these records are in their file. */
  async onDeadLetters(records: readonly StepRecord[]): Promise<void> {
    if (this.replaysLetters || records.length === 0) return;
    await this.kept.countDeadLetters(records.length);
    this.progress.addDead(records.map((it) => this.progress.numberOf(it)));
  }

  /** The records up to this offset are delivered or filtered, or their dead letters are in their file. */
  async onFinished(offset: bigint): Promise<void> {
    const { kept, progress } = this;
    progress.finishUpTo(Number(offset - progress.base));
    if (!kept.isStarted || kept.isInTarget) return;
    this.#advance();
    const isDue = kept.options.job.clock.monotonic() - this.#savedAt >= SAVE_EVERY_MS;
    if (isDue && !kept.list.isSaved) await this.#save();
  }

  /** Stores what the job has done. Call it after the sinks have written their outputs. */
  async end(isFinished: boolean): Promise<void> {
    const { kept } = this;
    if (!kept.isStarted) return;
    try {
      try {
        await this.endTargets();
      } finally {
        if (!this.replaysLetters) kept.noteFiles();
        await this.#save();
      }
    } catch (error) {
      const text = `the end of this run is not noted: ${messageOf(error)}`;
      // A list in the target has all rows already.
      if (kept.isInTarget) kept.warn("check_unavailable", text);
      else this.addError(text);
    }
    await this.removeLetters(isFinished && kept.list.isSaved);
  }

  /** Removes the dead letters of earlier runs whose rows this run has read again. */
  protected abstract removeLetters(isFinished: boolean): Promise<void>;

  protected openList(convert: Convert): Promise<void> {
    const { options: { earlier, plans, source } } = this.kept;
    return this.#opened ??= openList(this.kept, convert).then(async () => {
      for (const targets of this.targets.values()) await targets.checkUnplanned();
      // The records that wait under earlier positions have other partitions, and must come first.
      if (earlier !== undefined) await plans.settle(source.spec.id);
    });
  }

  /** Notes the sizes of the targets. No call to a sink may be open. */
  protected async endTargets(): Promise<void> {
    const { kept, progress } = this;
    if (kept.list.isInDoubt) {
      await kept.withTable((table) =>
        table.transaction(async (it) => void await kept.list.resolve(it))
      );
    }
    this.#advance();
    const { ledger } = this.node.records.buffer.backlog(this.source.spec.id);
    const lacksRows = this.storage === "never" && !kept.isInTarget &&
      progress.unfinishedCount > ledger.waiting;
    if (lacksRows) return;
    const hasWritten = !progress.isEmpty || this.replaysLetters || kept.options.needsStore;
    for (const targets of this.targets.values()) await targets.end(hasWritten);
  }

  get #partition(): Partition | undefined {
    return this.node.records.buffer.findPartition(this.sourceId, 0);
  }

  /** Without the list in its transactions, a sink has written what the engine has finished, and will get what it has stored. */
  #advance(): void {
    const { kept: { list, isInTarget }, progress } = this;
    if (this.storage !== "never") this.#storedUpTo = this.#findLastStored();
    list.apply(isInTarget ? progress.findChange([]) : progress.findChangeUpTo(this.#storedUpTo));
  }

  async #save(): Promise<void> {
    const { kept, progress: { base } } = this;
    await kept.save(() => this.storage === "never" ? undefined : base + BigInt(this.#storedUpTo));
    this.#savedAt = kept.options.job.clock.monotonic();
  }

  /** Returns the number up to which all records are finished or stored. */
  #findLastStored(): number {
    const own = this.#partition;
    const unstored = this.node.records.buffer.provisional.entries()
      .find(({ partition, run }) => partition === own && !run.isStored);
    const next = unstored?.run.first ?? own?.nextNumber ?? 0n;
    return Math.max(0, Number(next - 1n - this.progress.base));
  }

  /** A record that is stored first carries what the saved list lacks, so that no crash gives it a second number. */
  #positionAt(number: number): Uint8Array {
    if (this.storage !== "first") return NO_BYTES;
    const { kept: { list }, progress } = this;
    const loads = [...list.listUnsaved(), ...progress.findChangeUpTo(number).loads];
    return encodePosition([...new Map(loads.map((it) => [it.id, it])).values()]);
  }
}
