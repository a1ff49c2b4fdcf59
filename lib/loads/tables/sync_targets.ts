/** What a sync asks of its sinks, and the targets that none of its tables has claimed. */
import type { ComparableTarget } from "../../databases/tables/table_difference.ts";
import type { JobSink } from "../../engine/mod.ts";
import { NO_SHAPE } from "../../model/record/mod.ts";
import type { InputTable, ListedTarget, TableDefinition, TableLink } from "../../steps/mod.ts";
import { isDatabase } from "../job/loaded_source.ts";
import type { LoadParts } from "../parts.ts";

export class SyncTargets {
  /** By sink and name: the targets that no group has planned or filled. */
  readonly #unclaimed = new Map<string, Map<string, ListedTarget>>();

  constructor(private readonly parts: LoadParts) {}

  get unclaimed(): ListedTarget[] {
    return [...this.#unclaimed.values().flatMap((it) => it.values())];
  }

  /** Claims these targets, keeps other syncs from them until the commit, and returns their foreign keys. Throws Refusal. */
  async hold(stageId: string, names: readonly string[]): Promise<readonly TableLink[]> {
    const { sinks } = this.parts;
    if (!this.#unclaimed.has(stageId)) {
      const listed = await sinks.use(stageId, (sink, signal) => sink.listTargets(signal));
      this.#unclaimed.set(stageId, new Map(listed.map((it) => [it.name, it])));
    }
    this.claim(stageId, names);
    return names.length === 0
      ? []
      : await sinks.use(stageId, (sink, signal) => sink.hold(names, signal));
  }

  claim(stageId: string, names: readonly string[]): void {
    for (const name of names) this.#unclaimed.get(stageId)?.delete(name);
  }

  /** A read of the target is not retried. After its failure, the table is replaced, and that waits for an outage. */
  toComparable(
    stageId: string,
    name: string,
    definition: TableDefinition,
    { metadata }: InputTable,
  ): ComparableTarget {
    const { sinks, job } = this.parts;
    const sink = sinks.all.get(stageId) as JobSink;
    return {
      ...definition,
      describe: (shape) =>
        sink.run(
          job.signal,
          (step, signal) => step.withReplica((it) => it.describe(metadata, shape, signal, name)),
        ),
      read: (task) =>
        sink.run(job.signal, (step, signal) => step.withReplica((it) => task(it.reader(signal)))),
    };
  }

  /** Returns a target of the table that has old rows, unless one of its targets is among `filled`. Throws Refusal. */
  async findUnwritten(
    { metadata }: InputTable,
    filled: ReadonlySet<string>,
  ): Promise<string | undefined> {
    const { source, sinks } = this.parts;
    const tables = [{ metadata, shape: NO_SHAPE, isTransformed: true }];
    let found: string | undefined;
    for (const stage of source.sinks) {
      const plan = await sinks.use(stage.id, (sink, signal) => sink.plan({ tables }, signal));
      for (const { name } of plan.tables) {
        if (filled.has(name)) return undefined;
        const hasRows = isDatabase(stage)
          ? await this.#hasRows(stage.id, name)
          : this.#unclaimed.get(stage.id)?.has(name);
        if (hasRows) found ??= name;
      }
    }
    return found;
  }

  async #hasRows(stageId: string, name: string): Promise<boolean> {
    const counts = await this.parts.sinks.use(
      stageId,
      (sink, signal) => sink.withLoads((it) => it.countRows([name], 1), signal),
    );
    return counts?.[0] !== 0;
  }
}
