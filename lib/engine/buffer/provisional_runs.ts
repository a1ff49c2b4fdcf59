import type { Partition } from "./partition.ts";
import type { RecordRun } from "./record_run.ts";

type Entry = { readonly partition: Partition; bytes: number; isHeld: boolean };

/** The runs that are not accepted yet, oldest first. In each log they are the last ones. */
export class ProvisionalRuns {
  /** Called when a run is accepted or dropped. */
  onEnded: (run: RecordRun, isAccepted: boolean) => void = () => {};
  readonly #runs = new Map<RecordRun, Entry>();
  readonly #bytesBySource = new Map<string, number>();
  readonly #totalBySource = new Map<string, number>();
  #bytes = 0;

  /** The size of their batches. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Without held runs: an object can be larger than what a source reads ahead. */
  bytesOf(sourceId: string): number {
    return this.#bytesBySource.get(sourceId) ?? 0;
  }

  /** With held runs. */
  totalBytesOf(sourceId: string): number {
    return this.#totalBySource.get(sourceId) ?? 0;
  }

  *entries(): Generator<{ readonly run: RecordRun; readonly partition: Partition }> {
    for (const [run, { partition }] of this.#runs) yield { run, partition };
  }

  canStore(run: RecordRun): boolean {
    return this.#runs.get(run)?.partition.isUnstored !== true;
  }

  add(partition: Partition, run: RecordRun, bytes: number): void {
    this.#runs.set(run, { partition, bytes, isHeld: false });
    this.#bytes += bytes;
    addTo(this.#bytesBySource, partition, bytes);
    addTo(this.#totalBySource, partition, bytes);
  }

  onHeld(run: RecordRun): void {
    const entry = this.#runs.get(run);
    if (entry?.isHeld !== false) return;
    entry.isHeld = true;
    addTo(this.#bytesBySource, entry.partition, -entry.bytes);
    // Nothing else would free the memory. The records cannot be delivered again then.
    if (!entry.partition.isUnstored) return;
    run.freeMemory();
    this.#bytes -= entry.bytes;
    addTo(this.#totalBySource, entry.partition, -entry.bytes);
    entry.bytes = 0;
  }

  /** Frees the records of a finished run that is never stored. Its commit needs only the position. */
  onSettled(run: RecordRun): void {
    const isUnstored = this.#runs.get(run)?.partition.isUnstored === true;
    if (isUnstored && run.isWhollyFinished) this.onHeld(run);
  }

  end(run: RecordRun, isAccepted: boolean): void {
    const entry = this.#runs.get(run);
    if (entry === undefined) return;
    this.#runs.delete(run);
    this.#bytes -= entry.bytes;
    if (!entry.isHeld) addTo(this.#bytesBySource, entry.partition, -entry.bytes);
    addTo(this.#totalBySource, entry.partition, -entry.bytes);
    run.provisional = undefined;
    // The log drops its removed runs only now and then, and so does the map above.
    if (run.memory !== undefined && run.isWhollyFinished) run.freeMemory();
    this.onEnded(run, isAccepted);
  }
}

function addTo(sums: Map<string, number>, { sourceId }: Partition, bytes: number): void {
  const sum = (sums.get(sourceId) ?? 0) + bytes;
  if (sum > 0) sums.set(sourceId, sum);
  else sums.delete(sourceId);
}
