import { pauseProcess } from "../faults/process_faults.ts";
import type { Invariant } from "../invariant.ts";
import type { CommittedEntry } from "../ledger.ts";
import { crashProcess, stopProcess } from "../lifecycle.ts";
import type { NodeProcess } from "../machine.ts";
import type { Random } from "../random.ts";
import type { World } from "../world.ts";

const MOMENTS = ["memory", "writing", "copying", "commit", "claim"] as const;

/** Strikes an owner in the short states that a random fault nearly always misses. An invariant only to be notified. */
export class OwnerFaults implements Invariant {
  readonly name = "owner faults";
  readonly #random: Random;
  /** A phase of its newest records, or one of its commands. */
  #awaited: (typeof MOMENTS)[number] | undefined;

  constructor(private readonly world: World) {
    this.#random = world.random(this.name);
  }

  /** Chooses the moment of the next fault. */
  arm(): void {
    this.#awaited = this.#random.pick(MOMENTS);
  }

  onCommit({ command }: CommittedEntry): void {
    const type = this.#awaited === "commit" ? "commit_partition_offsets" : "claim_partitions";
    if (command?.type !== type || (this.#awaited !== "commit" && this.#awaited !== "claim")) return;
    this.#strike(this.world.processOf(command.nodeId));
  }

  onEventDone(): void {
    if (this.#awaited === undefined) return;
    this.#strike(
      this.world.servingProcesses.find(({ records }) =>
        records?.router.buffer.provisional.entries().some(({ run }) =>
          run.provisional?.phase === this.#awaited
        )
      ),
    );
  }

  #strike(process: NodeProcess | undefined): void {
    const { world } = this;
    const random = this.#random;
    if (process === undefined) return;
    const reason = `fault of an owner at ${this.#awaited}`;
    this.#awaited = undefined;
    world.time.after(random.pick([0, random.exponential(10)]), () => {
      if (world.isHealed || !process.isServing) return;
      world.coverage.count(reason);
      if (random.chance(0.5)) crashProcess(world, process, reason);
      else if (random.chance(0.3)) void stopProcess(world, process);
      else pauseProcess(world, random, process, world.settings.ownerTimeout * random.between(1, 3));
    });
  }
}
