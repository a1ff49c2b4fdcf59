import { KeyWindow } from "./key_window.ts";
import { Partition } from "./partition.ts";

/** State of one source on this node. */
export class SourceState {
  readonly keys: KeyWindow;
  readonly #partitions = new Map<number, Partition>();

  constructor(readonly id: string, onTransientKey: (window: KeyWindow) => void) {
    this.keys = new KeyWindow(id, onTransientKey);
  }

  partitions(): Iterable<Partition> {
    return this.#partitions.values();
  }

  find(number: number): Partition | undefined {
    return this.#partitions.get(number);
  }

  get isEmpty(): boolean {
    return this.#partitions.size === 0;
  }

  /** Forgets a partition that this node does not own, unless it has records. */
  removeIfUnused(number: number): void {
    const partition = this.#partitions.get(number);
    const isUnused = partition?.epoch === 0 && partition.isHandedOver && partition.replayed.isEmpty;
    if (isUnused) this.#partitions.delete(number);
  }

  /** Creates the partition if it is new. */
  partition(number: number): Partition {
    let partition = this.#partitions.get(number);
    if (partition === undefined) {
      this.#partitions.set(number, partition = new Partition(this.id, number));
    }
    return partition;
  }
}
