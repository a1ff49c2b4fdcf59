/** The loop of every load: survey, plan, begin, read, deliver, commit. */
import type { Warning } from "../base/mod.ts";
import type { Isolation } from "../engine/mod.ts";
import type { Offer } from "../steps/mod.ts";
import type { BatchOrigin, Deliveries } from "./deliveries.ts";
import type { Ending, Group, Input, Targets, Unit } from "./group.ts";
import type { Faults } from "./job/faults.ts";
import type { LoadParts } from "./parts.ts";
import { Refusal, type SinkPlan } from "./sinks/sinks.ts";

/** `error` has ended the work on a group early. */
type Work = { units: readonly Unit[]; hasBegun: boolean; error?: unknown };

export class Loader {
  /** The batches that were read, and those of them that a restart does not read again. */
  readCount = 0;
  lastingCount = 0;

  constructor(
    private readonly parts: LoadParts,
    private readonly deliveries: Deliveries,
    private readonly faults: Faults,
  ) {}

  /** Throws Refusal, and the errors of the source. */
  async load(input: Input, offer: Offer): Promise<void> {
    for await (const group of input.survey(offer)) {
      const work: Work = { units: group.units, hasBegun: false };
      try {
        await this.#open(group);
        const plans = await this.#plan(group, work);
        const targets = await group.adopt(plans);
        if (targets !== undefined && this.parts.job.input.kind !== "dry_run") {
          work.hasBegun = true;
          await this.#begin(group, targets);
          for (const unit of work.units) await this.#deliver(group, unit);
        }
      } catch (error) {
        if (group.writes === "with_job") throw error;
        work.error = error;
      }
      if (group.writes === "with_job") continue;
      const ending = await this.#commit(group, work);
      await group.end?.(ending);
      if (ending.cutShort) throw work.error ?? this.parts.job.signal.reason;
    }
  }

  /** Gives the sinks the options of the group. */
  async #open(group: Group): Promise<void> {
    const { sinks, list, journal, source } = this.parts;
    const { keys = {}, mayChange = false } = group.lent ?? {};
    const needsOptions = isAtomic(group) || Object.keys(keys).length > 0;
    if (group.writes === "with_job" || (source.reads === "table" && !needsOptions)) return;
    // The next run could not tell which options a waiting record needs.
    await this.deliveries.settle();
    this.parts.job.signal.throwIfAborted();
    list?.kept.storeNothing();
    journal.countsKeys = mayChange;
    sinks.reopen(keys, isAtomic(group));
    if (group.writes !== "sync") this.#isolate();
  }

  /** After a refusal, the tables are planned one by one, and those that are refused fail alone. */
  async #plan(group: Group, work: Work): Promise<SinkPlan[]> {
    const { job, sinks, report } = this.parts;
    const planAlone = (unit: Unit): Promise<unknown> =>
      this.#planTogether(group, [unit]).catch((error: unknown) => {
        if (!(error instanceof Refusal)) throw error;
        unit.errors.push(...error.toWarnings());
      });
    let plans = await this.#planTogether(group, work.units).catch(async (error: unknown) => {
      if (!(error instanceof Refusal) || group.writes === "with_job" || work.units.length === 1) {
        throw error;
      }
      for (const unit of work.units) await planAlone(unit);
      work.units = work.units.filter(({ errors }) => errors.length === 0);
      return work.units.length === 0 ? [] : await this.#planTogether(group, work.units);
    });
    if (job.input.kind === "dry_run") {
      plans = await Array.fromAsync(plans, (it) => sinks.countOldRows(it));
    }
    report.plans.push(...plans);
    sinks.report(plans);
    return plans;
  }

  /** Throws Refusal. */
  async #planTogether(group: Group, units: readonly Unit[]): Promise<SinkPlan[]> {
    const { job, source, sinks, list, report } = this.parts;
    const declared = group.declare(units);
    if (declared === undefined) return [];
    // The job empties a fixed target also if no known table reaches it.
    const namesAll = job.input.kind === "dry_run" && group.writes === "with_job";
    const plans = list && group.writes !== "sync"
      ? await list.plan(declared, group)
      : await sinks.plan(source.stage.id, declared, namesAll);
    // A dry run shows a refused plan too.
    const isRefused = plans.some(({ refusals }) => refusals.length > 0);
    if (isRefused && group.writes === "with_job") report.plans.push(...plans);
    sinks.refuse(plans);
    return plans;
  }

  async #begin(group: Group, all: readonly Targets[]): Promise<void> {
    const { sinks, list } = this.parts;
    if (group.writes !== "sync") await list?.begin(all, group);
    for (const { stageId, tables } of all) {
      await sinks.use(stageId, (sink, signal) => sink.expect(tables, signal));
    }
  }

  /** The first batch of a table is read while the sinks write the last ones of the table before. */
  async #deliver(group: Group, unit: Unit): Promise<void> {
    let origin: BatchOrigin | undefined;
    for await (const batch of unit.read()) {
      if (origin === undefined) {
        if (group.writes !== "with_job" && group.units.length > 1) await this.deliveries.settle();
        origin = {
          group,
          unit,
          isolation: group.writes === "with_job" ? undefined : this.#isolate(),
        };
      }
      await this.deliveries.add(batch, origin);
      this.readCount++;
      if (!isAtomic(group)) this.lastingCount++;
      if (origin.isolation?.failure !== undefined) break;
    }
  }

  async #commit(group: Group, { units, hasBegun, error }: Work): Promise<Ending> {
    const { job: { signal }, source, sinks, report } = this.parts;
    await this.deliveries.settle();
    sinks.isolate(undefined);
    const isRefused = error instanceof Refusal;
    const cutShort = signal.aborted
      ? "stop"
      : error !== undefined && !isRefused
      ? "outage"
      : undefined;
    const fault = isAtomic(group) && hasBegun
      ? this.faults.findForAllTables(source.spec.id)
      : undefined;
    const errors: Warning[] = isRefused ? error.toWarnings() : [];
    if (fault !== undefined) {
      errors.push({
        code: "job_failed",
        text:
          `it is left as it was, since the job has the problem ${fault.code}; follow its remedy, and run the job again`,
      });
    }
    const isClean = error === undefined && units.every((it) => it.errors.length + it.dead === 0);
    const isDue = cutShort !== "stop" && errors.length === 0 && (isClean || !isAtomic(group));
    const commit = await sinks.commit(isDue && hasBegun);
    const state = isDue && !hasBegun ? "committed" : commit.state;
    const rows = isAtomic(group) ? units.reduce((sum, it) => sum + it.rows, 0) : 0;
    if (state === "rolled_back") report.discardedCount += rows;
    if (state === "unknown") report.unconfirmedCount += rows;
    if (state === "committed" && !cutShort) this.lastingCount++;
    return { ...commit, state, errors: [...errors, ...commit.errors], isRefused, cutShort };
  }

  /** A table then fails alone. With `dedupe` it cannot, since the keys would hide the dropped rows from the next run. */
  #isolate(): Isolation | undefined {
    const { source: { reads, keepsKeys }, sinks } = this.parts;
    const isolation = reads === "tables" && !keepsKeys ? { dropped: new Set<bigint>() } : undefined;
    sinks.isolate(isolation);
    return isolation;
  }
}

function isAtomic({ writes }: Group): boolean {
  return writes === "replace" || writes === "sync";
}
