import type { Cancel } from "../../../base/mod.ts";
import type { PartitionId } from "../../state/mod.ts";
import type { OwnershipListener } from "../api.ts";

/** Sends changes of owners to the listeners of this node as entries are applied. */
export class OwnershipHub {
  readonly #listeners = new Set<OwnershipListener>();

  watch(listener: OwnershipListener): Cancel {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  onChange(partitions: readonly PartitionId[]): void {
    if (partitions.length === 0) return;
    for (const listener of this.#listeners) listener.changed(partitions);
  }

  /** Call when a snapshot has replaced the state. */
  onStateReplaced(): void {
    for (const listener of this.#listeners) listener.replaced();
  }
}
