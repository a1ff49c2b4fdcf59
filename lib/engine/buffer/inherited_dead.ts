import type { RunPart } from "./record_log.ts";
import { type RecordRun, STATUS } from "./record_run.ts";

/** The numbers of the first and the last of consecutive records, in decimal notation. */
type Span = readonly [first: string, last: string];

/** The stored form of `InheritedDead`. Without spans, the first dead records of the log stand for them. */
export type InheritedCounts =
  readonly (readonly [log: string, count: number, spans?: readonly Span[]])[];

type Unrestored = { count: number; readonly spans: (readonly [bigint, bigint])[] | undefined };

/**
 * The stored records that were dead before their pipeline was created again. The new ledger leaves them out,
 * since it counts the replay of their dead letters as accepted.
 *
 * Their number is not enough: of two dead records, one can be committed here while the other moves.
 */
export class InheritedDead {
  readonly #runs = new Map<RecordRun, { readonly log: string; indexes: readonly number[] }>();
  /** Stored counts for which `restore` has found no records yet. */
  readonly #unrestored = new Map<string, Unrestored>();
  #count = 0;
  /** The result of `toStored`, which every write of the ledger needs. */
  #stored: InheritedCounts | undefined;

  constructor(stored: InheritedCounts = []) {
    for (const [log, count, spans] of stored) {
      const numbers = spans?.map(([first, last]) => [BigInt(first), BigInt(last)] as const);
      this.#unrestored.set(log, { count, spans: numbers });
    }
  }

  get count(): number {
    return this.#count;
  }

  /** Adds the dead records of the part. */
  add(partitionKey: string, part: RunPart, slot: number): void {
    this.#add(logOf(partitionKey, part.run), part.run, findDead(part, slot));
  }

  /** Call for each run that the store had when the node started. */
  restore(partitionKey: string, run: RecordRun, slot: number): void {
    const log = logOf(partitionKey, run);
    const left = this.#unrestored.get(log);
    if (left === undefined) return;
    const isInherited = (index: number): boolean => {
      const number = run.numberAt(index);
      return left.spans?.some(([first, last]) => first <= number && number <= last) ?? true;
    };
    const dead = findDead({ run, from: 0, to: run.count }, slot);
    const indexes = dead.filter(isInherited).slice(0, left.count);
    left.count -= indexes.length;
    this.#add(log, run, indexes);
  }

  countIn({ run, from, to }: RunPart): number {
    return this.#runs.get(run)?.indexes.filter((index) => index >= from && index < to).length ?? 0;
  }

  /** Forgets the inherited records of a part that leaves the store, and returns their number. */
  take({ run, from, to }: RunPart): number {
    const entry = this.#runs.get(run);
    if (entry === undefined) return 0;
    const rest = entry.indexes.filter((index) => index < from || index >= to);
    const count = entry.indexes.length - rest.length;
    entry.indexes = rest;
    if (rest.length === 0) this.#runs.delete(run);
    this.#count -= count;
    this.#stored = undefined;
    return count;
  }

  toStored(): InheritedCounts {
    this.#stored ??= Array.from(Map.groupBy(this.#runs, ([, { log }]) => log), ([log, runs]) => {
      const count = runs.reduce((sum, [, { indexes }]) => sum + indexes.length, 0);
      const spans = runs.flatMap(([run, { indexes }]) => spansOf(run, indexes));
      return spans.length === 0 ? [log, count] : [log, count, spans];
    });
    return this.#stored;
  }

  #add(log: string, run: RecordRun, indexes: readonly number[]): void {
    if (indexes.length === 0) return;
    this.#runs.set(run, { log, indexes: [...this.#runs.get(run)?.indexes ?? [], ...indexes] });
    this.#count += indexes.length;
    this.#stored = undefined;
  }
}

function findDead({ run, from, to }: RunPart, slot: number): number[] {
  return Array.from({ length: to - from }, (_, i) => from + i)
    .filter((index) => run.statusOf(index, slot) === STATUS.dead);
}

/** Records without numbers have no spans, and need none: they do not move once they are dead. */
function spansOf(run: RecordRun, indexes: readonly number[]): Span[] {
  if (run.first === 0n) return [];
  const firsts = indexes.filter((index, i) => indexes[i - 1] !== index - 1);
  const lasts = indexes.filter((index, i) => indexes[i + 1] !== index + 1);
  return firsts.map((first, i) => [`${run.numberAt(first)}`, `${run.numberAt(lasts[i]!)}`]);
}

function logOf(partitionKey: string, { first, audience }: RecordRun): string {
  const kind = first > 0n ? "numbered" : audience.stageId === undefined ? "unnumbered" : "replayed";
  return `${kind} ${partitionKey}`;
}
