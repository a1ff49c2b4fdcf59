import type { Command } from "../../../lib/cluster/state/mod.ts";
import { identify, isUnique } from "../commands.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { CommittedEntry } from "../ledger.ts";

/** A write is committed at most once, and never after the client got an error that excludes it. */
export class AtMostOnce implements Invariant {
  readonly name = "writes are committed at most once";
  /** Log indexes by command. */
  readonly #committed = new Map<string, number>();
  readonly #refused = new Set<string>();

  constructor(readonly world: SimulationView) {}

  onCommit({ entry, command }: CommittedEntry): void {
    if (command === undefined || !isUnique(command)) return;
    const id = identify(command);
    const previous = this.#committed.get(id);
    if (previous !== undefined) {
      this.world.fail(this.name, `${id} is committed at ${previous} and at ${entry.index}`);
    }
    if (this.#refused.has(id)) {
      this.world.fail(this.name, `${id} is committed at ${entry.index}, although it was refused`);
    }
    this.#committed.set(id, entry.index);
  }

  onRefused(command: Command): void {
    if (!isUnique(command)) return;
    const id = identify(command);
    const index = this.#committed.get(id);
    if (index !== undefined) {
      this.world.fail(this.name, `${id} is refused, although it is committed at ${index}`);
    }
    this.#refused.add(id);
  }
}
