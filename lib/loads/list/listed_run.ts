/** What one run does with the list of loads of a source, at each step of the loop. */
import { messageOf, type Millis, NO_BYTES } from "../../base/mod.ts";
import type { Feed } from "../../engine/mod.ts";
import { type DeclaredTables, type FileLoad, PermanentError } from "../../steps/mod.ts";
import type { Group, Targets } from "../group.ts";
import type { LoadReport } from "../report.ts";
import type { SinkPlan } from "../sinks/sinks.ts";
import { KeptList, type KeptListOptions } from "./kept_list.ts";
import { type Convert, openList } from "./open_list.ts";
import { encodePosition } from "./state_file.ts";
import { SinkTargets } from "./targets.ts";
import { replacedBy } from "../../engine/catalog/mod.ts";

type Options = KeptListOptions & { readonly feed: Feed; readonly report: LoadReport };

/** A list in the data directory is saved this often. After a crash, the rows since then are repeated. */
const SAVE_EVERY_MS: Millis = 250;

export class ListedRun {
  readonly kept: KeptList;
  /** The targets of each built-in sink, by its id. */
  readonly targets: ReadonlyMap<string, SinkTargets>;
  /** The offset from which this run reads each file, by the id of its entry. */
  readonly fileStarts: Map<string, number> = new Map();
  #opened: Promise<void> | undefined;
  #savedAt: Millis = -Infinity;
  /** The list has the stored records up to this number. */
  #storedUpTo = 0;

  constructor(private readonly options: Options) {
    const kept = this.kept = new KeptList(options);
    this.targets = new Map(options.source.sinks.map((it) => [it.id, new SinkTargets(kept, it)]));
  }

  /** Reads the list. Only the first call counts. Throws PermanentError. */
  open(convert: Convert): Promise<void> {
    const { earlier, feed } = this.options;
    return this.#opened ??= openList(this.kept, convert).then(async () => {
      for (const targets of this.targets.values()) await targets.checkUnplanned();
      // The records that wait under earlier positions have other partitions, and must come first.
      if (earlier !== undefined) await feed.whenIdle();
    });
  }

  /** Returns the plans of the sinks, with what the list says about their targets. */
  async plan(declared: DeclaredTables, group: Group): Promise<SinkPlan[]> {
    const { source: { stage, rules }, sinks } = this.options;
    const adds = !this.#replaces(group);
    const input = {
      ...declared,
      widensToText: true,
      asksForData: adds && rules.checks === "refuse",
    };
    // A step that hides the fields can keep a table from the sink, so only a record may empty its target.
    const plans = await sinks.plan(stage.id, input, adds);
    const check = (plan: SinkPlan) =>
      this.targets.get(plan.stageId)?.check(plan, (it) => group.isNew?.(it) === true) ?? plan;
    return adds ? await Array.fromAsync(plans, check) : plans;
  }

  /** Call it before the first row of a group. Throws PermanentError. */
  async begin(all: readonly Targets[], group?: Group): Promise<void> {
    const { kept } = this;
    const isFirst = !kept.isStarted;
    try {
      await kept.start();
      for (const { stageId, tables } of this.#replaces(group) ? [] : all) {
        this.targets.get(stageId)?.start(tables);
      }
      // A list in the target gets later entries with their rows.
      if (isFirst || !kept.isInTarget) await this.#save();
    } catch (error) {
      throw error instanceof PermanentError ? error : new PermanentError(messageOf(error));
    }
  }

  /** A replay makes no plan, so it checks the targets of earlier runs. Throws PermanentError. */
  async startReplay(): Promise<void> {
    const { sinks } = this.options;
    await this.open(() => []);
    const plans = await Promise.all(this.targets.values().map((it) => it.planReplay()));
    sinks.refuse(plans);
    sinks.report(plans);
    await this.begin(plans);
  }

  /** Saves a list in the data directory, if that is due. Throws FatalError. */
  async saveProgress(): Promise<void> {
    const { kept } = this;
    if (!kept.isStarted || kept.isInTarget) return;
    this.#advance();
    const isDue = this.options.job.clock.monotonic() - this.#savedAt >= SAVE_EVERY_MS;
    if (isDue && !kept.list.isSaved) await this.#save();
  }

  /** A record that is stored first carries what the saved list lacks, so that no crash gives it a second number. */
  positionAt(number: number): Uint8Array {
    const { kept: { list, storage }, options: { journal: { progress } } } = this;
    if (storage !== "first") return NO_BYTES;
    const loads = [...list.listUnsaved(), ...progress.findChangeUpTo(number).loads];
    return encodePosition([...new Map(loads.map((it) => [it.id, it])).values()]);
  }

  /** Notes the sizes of the targets. No call to a sink may be open. */
  async endTargets(): Promise<void> {
    const { kept, options: { job, feed, needsStore, journal: { progress } } } = this;
    if (kept.list.isInDoubt) {
      await kept.withTable((table) =>
        table.transaction(async (it) => void await kept.list.resolve(it))
      );
    }
    this.#advance();
    const lacksRows = kept.storage === "never" && !kept.isInTarget &&
      progress.unfinishedCount > feed.waitingCount;
    if (lacksRows) return;
    const hasWritten = !progress.isEmpty || job.replaysLetters || needsStore;
    for (const targets of this.targets.values()) await targets.end(hasWritten);
  }

  /** After `hasFailedAtEnd`, the next run reads the files again if a key makes that safe. So a refusal stays until its cause is gone. */
  async end(hasFailedAtEnd: boolean): Promise<void> {
    const { kept, kept: { list }, options: { job, source: { spec, stage, rules }, report } } = this;
    try {
      try {
        await this.endTargets();
        const unread = { settled: 0, written: [], mark: undefined, isComplete: false };
        for (const id of hasFailedAtEnd && rules.key.length > 0 ? this.fileStarts.keys() : []) {
          const load = list.get(id) as FileLoad | undefined;
          if (load) list.put({ ...load, ...unread });
        }
      } finally {
        if (!job.replaysLetters) kept.noteFiles();
        await this.#save();
      }
    } catch (error) {
      const text = `the end of this run is not noted: ${messageOf(error)}`;
      const place = { pipelineId: spec.id, stageId: stage.id };
      // A list in the target has all rows already.
      if (kept.isInTarget) kept.warn("check_unavailable", text);
      else report.addError({ code: "job_failed", text }, place);
    }
  }

  #replaces(group: Group | undefined): boolean {
    return group?.writes === "replace" ||
      this.options.source.sinks.some(replacedBy);
  }

  /** Without the list in its transactions, a sink has written what the engine has finished, and will get what it has stored. */
  #advance(): void {
    const { kept: { list, isInTarget, storage }, options: { feed, journal: { progress } } } = this;
    if (storage !== "never") {
      this.#storedUpTo = Math.max(0, Number(feed.findLastStored() - progress.base));
    }
    list.apply(isInTarget ? progress.findChange([]) : progress.findChangeUpTo(this.#storedUpTo));
  }

  async #save(): Promise<void> {
    const { kept, options: { job, journal: { progress: { base } } } } = this;
    await kept.save(() => kept.storage === "never" ? undefined : base + BigInt(this.#storedUpTo));
    this.#savedAt = job.clock.monotonic();
  }
}
