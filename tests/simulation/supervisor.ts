import type { Millis } from "../../lib/base/mod.ts";
import type { Invariant } from "./invariant.ts";
import { startProcess } from "./lifecycle.ts";
import type { Machine, NodeProcess } from "./machine.ts";
import type { Random } from "./random.ts";
import type { World } from "./world.ts";

/** Starts the processes and restarts them after they exit. An invariant only to be notified. */
export class Supervisor implements Invariant {
  readonly name = "supervisor";
  readonly #world: World;
  readonly #random: Random;
  #restartsImmediately = false;
  #isSuspended = false;

  constructor(world: World) {
    this.#world = world;
    this.#random = world.random("supervisor");
  }

  /** Starts all nodes, at the same time or some seconds apart. */
  startAll(): void {
    const spread = this.#random.pick([0, 500, 10_000]);
    for (const machine of this.#world.machines) {
      this.#startAfter(machine, this.#random.next() * spread);
    }
  }

  onExit({ machine, fatalError }: NodeProcess): void {
    // The cluster rejects a node with a new disk, so a restart is pointless.
    if (fatalError !== undefined && machine.diskLosses > 0) return;
    const delay = () => this.#random.exponential(this.#random.pick([50, 1_500, 5_000]));
    this.#startAfter(machine, this.#restartsImmediately ? 1 : delay());
  }

  /** Starts all nodes that can run, now and after later exits without a delay. */
  startImmediately(): void {
    this.#restartsImmediately = true;
    this.#isSuspended = false;
    for (const machine of this.#world.machines) {
      if (machine.process?.fatalError === undefined || machine.diskLosses === 0) {
        this.#startAfter(machine, 0);
      }
    }
  }

  /** Undoes `startImmediately` for later exits. */
  delayRestarts(): void {
    this.#restartsImmediately = false;
  }

  /** Starts no node until `startImmediately`. */
  suspendStarts(): void {
    this.#isSuspended = true;
  }

  #startAfter(machine: Machine, delay: Millis): void {
    this.#world.time.after(delay, () => {
      if (this.#isSuspended) return;
      if (!machine.isRunning && !machine.isOff) startProcess(this.#world, machine);
    });
  }
}
