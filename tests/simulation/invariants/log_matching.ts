import { crc32 } from "node:zlib";
import type { Effect, Entry } from "../../../lib/cluster/raft/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { NodeProcess } from "../machine.ts";

/**
 * Two logs with an entry of the same index and term are equal up to it (Raft paper 5.3). By induction
 * it is sufficient that these entries and the terms before them are equal.
 */
export class LogMatching implements Invariant {
  readonly name = "log matching";
  readonly #digests = new Map<string, string>();

  constructor(readonly world: SimulationView) {}

  onEffect(process: NodeProcess, effect: Effect): void {
    if (effect.type !== "persist") return;
    const first = effect.entries[0];
    if (first === undefined) return;
    let previousTerm = this.world.ledger.shadow(process).termAt(first.index - 1);
    if (previousTerm === undefined) {
      return this.world.fail(
        this.name,
        `${process.name} leaves a gap before entry ${first.index}`,
      );
    }
    for (const entry of effect.entries) {
      this.#compare(process, entry, previousTerm);
      previousTerm = entry.term;
    }
  }

  #compare(process: NodeProcess, entry: Entry, previousTerm: number): void {
    const { index, term } = entry;
    if (term < previousTerm) {
      this.world.fail(
        this.name,
        `${process.name} appends entry ${index} of term ${term} after one of term ${previousTerm}`,
      );
    }
    const key = `${index}/${term}`;
    const found = digest(entry, previousTerm);
    const expected = this.#digests.get(key) ?? found;
    if (expected !== found) {
      this.world.fail(
        this.name,
        `entry ${key} is ${found} on ${process.name}, but ${expected} on another node`,
      );
    }
    this.#digests.set(key, found);
  }
}

function digest({ kind, data }: Entry, previousTerm: number): string {
  return `${kind} after term ${previousTerm} with checksum ${crc32(data)}`;
}
