import type { RecordRun } from "./record_run.ts";

/** The stored form of `InheritedDead`: a count for each log. */
export type InheritedCounts = readonly (readonly [log: string, count: number])[];

/**
 * The stored records that were dead before their pipeline was created again. The new ledger leaves them out,
 * since it counts the replay of their dead letters as accepted.
 *
 * Only their number is kept, so the first dead records of a run stand for them; after a restart, those of a log.
 */
export class InheritedDead {
  readonly #runs = new Map<RecordRun, { readonly log: string; count: number }>();
  /** Stored counts for which `restore` has found no records yet. */
  readonly #unrestored: Map<string, number>;
  #count = 0;

  constructor(stored: InheritedCounts = []) {
    this.#unrestored = new Map(stored);
  }

  get count(): number {
    return this.#count;
  }

  add(partitionKey: string, run: RecordRun, count: number): void {
    if (count === 0) return;
    const known = this.#runs.get(run)?.count ?? 0;
    this.#runs.set(run, { log: logOf(partitionKey, run), count: known + count });
    this.#count += count;
  }

  /** Call for each run that the store had when the node started. */
  restore(partitionKey: string, run: RecordRun, deadCount: number): void {
    const log = logOf(partitionKey, run);
    const left = this.#unrestored.get(log);
    if (left === undefined) return;
    const count = Math.min(left, deadCount);
    this.#unrestored.set(log, left - count);
    this.add(partitionKey, run, count);
  }

  /** How many of the next `deadCount` dead records of the run are inherited. */
  countAmong(run: RecordRun, deadCount: number): number {
    return Math.min(deadCount, this.#runs.get(run)?.count ?? 0);
  }

  /** Forgets the inherited records among `deadCount` that leave the store, and returns their number. */
  take(run: RecordRun, deadCount: number): number {
    const entry = this.#runs.get(run);
    if (entry === undefined) return 0;
    const count = Math.min(deadCount, entry.count);
    entry.count -= count;
    this.#count -= count;
    if (entry.count === 0) this.#runs.delete(run);
    return count;
  }

  toStored(): InheritedCounts {
    if (this.#count === 0) return [];
    const counts = new Map<string, number>();
    for (const { log, count } of this.#runs.values()) {
      counts.set(log, (counts.get(log) ?? 0) + count);
    }
    return [...counts];
  }
}

function logOf(partitionKey: string, { first, audience }: RecordRun): string {
  const kind = first > 0n ? "numbered" : audience.stageId === undefined ? "unnumbered" : "replayed";
  return `${kind} ${partitionKey}`;
}
