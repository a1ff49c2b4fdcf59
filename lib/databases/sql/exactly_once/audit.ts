/** Compares every head with its witness, and takes the sources back to where a restored database is. */
import {
  type ClusterMemory,
  PermanentError,
  type SourcePartition,
  type StepContext,
} from "../../../steps/step.ts";
import type { Column } from "../table_shape.ts";
import { generationOf, resumeOffsetOf } from "./head.ts";
import type { ProgressTable } from "./progress_table.ts";
import {
  type Comparison,
  decide,
  describeBlockage,
  describeWarning,
  findCause,
  isBehind,
} from "./setbacks.ts";
import type { Witness, Witnesses } from "./witnesses.ts";

export type InTransaction<C extends Column> = <T>(
  body: (table: ProgressTable<C>) => Promise<T>,
) => Promise<T>;

type Audited = Comparison & { readonly partition: SourcePartition };
type Known = Pick<Audited, "witness" | "partition" | "finishedOffset">;

export class Audit<C extends Column> {
  /** By list. After a crash a source goes back once more, which does no harm. */
  readonly #rewinds = new Map<string, { isDone: boolean }>();

  constructor(
    private readonly witnesses: Witnesses,
    private readonly memory: ClusterMemory,
    private readonly context: StepContext,
  ) {}

  /** `known` must be older than the transaction. Throws PermanentError while the operator has to decide. */
  async run(known: readonly Witness[], inTransaction: InTransaction<C>): Promise<void> {
    const { status, pipelineId } = this.context;
    const current = known.flatMap((witness): Known[] => {
      const partition = this.memory.findPartition(witness);
      return partition ? [{ witness, partition, finishedOffset: partition.finishedOffset() }] : [];
    });
    const cluster = await this.memory.clusterId();
    const all = current.length === 0
      ? []
      : await inTransaction((table) => this.#update(table, current, cluster));
    this.witnesses.add(all.flatMap(({ witness, stored }) => {
      const writes = stored?.head.writes ?? 0;
      return writes > witness.writes ? { ...witness, writes } : [];
    }));
    for (const audited of all) this.#followUp(audited);
    const blockage = describeBlockage(all, pipelineId);
    status.report({
      kind: "warning",
      code: "target_differs",
      key: "restore",
      text: describeWarning(all, pipelineId),
    });
    status.report({ kind: "wait", key: "restore", text: blockage });
    if (blockage !== undefined) throw new PermanentError(blockage);
  }

  async #update(
    table: ProgressTable<C>,
    known: readonly Known[],
    cluster: string,
  ): Promise<Audited[]> {
    const heads = await table.readHeads(known.map(({ witness }) => witness.list));
    const all = known.map(({ witness, partition, finishedOffset }): Audited => {
      const numbering = { ...witness, generation: partition.generation };
      return {
        finishedOffset,
        earliestOffset: partition.earliestOffset,
        witness,
        partition,
        stored: heads.get(witness.list),
        generation: generationOf({ numbering, cluster }),
        canRewind: partition.rewind !== undefined,
        isRewound: this.#rewinds.get(witness.list)?.isDone === true,
      };
    });
    const cause = findCause(all, this.memory.sinkKey());
    const updated: Audited[] = [];
    // In the order of the writers, so that transactions do not deadlock.
    for (const audited of all.sort((a, b) => a.witness.list.localeCompare(b.witness.list))) {
      const { list } = audited.witness;
      const locked = decide(audited, cause) && { ...audited, stored: await table.lockHead(list) };
      const stored = locked && decide(locked, cause);
      if (locked && isBehind(locked)) this.#rewinds.delete(list);
      if (stored) await table.writeHead(list, stored, locked?.stored === undefined);
      updated.push(stored ? { ...audited, stored } : locked ?? audited);
    }
    return updated;
  }

  /** If a rewind fails, the next audit repeats it. */
  #followUp({ witness: { list }, stored, partition }: Audited): void {
    if (stored?.head.setback !== "rewind") return void this.#rewinds.delete(list);
    if (!partition.isOwned || this.#rewinds.has(list)) return;
    const rewind = { isDone: false };
    this.#rewinds.set(list, rewind);
    partition.rewind?.(resumeOffsetOf(stored.head))
      .then(() => rewind.isDone = true, () => this.#rewinds.delete(list));
  }
}
