import type { Millis } from "../../../lib/base/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { NodeProcess } from "../machine.ts";

/** Election timeouts until a leader steps down: six, and one until its next heartbeat. */
const STEP_DOWN_TIMEOUTS = 7;

/** A node checks its write once a second. */
const CHECK_DELAY_MS: Millis = 1_100;

/** A leader whose disk hangs steps down, and a node whose disk hangs for long stops. */
export class HungDisks implements Invariant {
  readonly name = "a node with a hung disk steps down and stops";
  /** The last time at which a process with a running write had no leadership to give up. */
  readonly #exemptAt = new WeakMap<NodeProcess, Millis>();

  constructor(readonly world: SimulationView) {}

  /** Whether the running write has taken so long that the process may stop. */
  hasTimedOut({ logWrite }: NodeProcess): boolean {
    const { now, settings: { drift, limits } } = this.world;
    return logWrite !== undefined && (now - logWrite.since) * (1 + drift) >= limits.writeMs;
  }

  onExit(process: NodeProcess): void {
    if (process.fatalError === undefined || !this.hasTimedOut(process)) return;
    this.world.coverage.count("nodes stopped by a hung disk");
  }

  onEventDone(): void {
    for (const { process } of this.world.machines) if (process?.isServing) this.#check(process);
  }

  #check(process: NodeProcess): void {
    const { logWrite, status, resumedAt, name } = process;
    if (logWrite === undefined) return;
    const { now, settings: { cluster, drift, limits } } = this.world;
    const hungMs = (from: Millis) =>
      (now - Math.max(from, logWrite.since, resumedAt)) * (1 - drift);
    const hang = () => `its write has hung since ${logWrite.since.toFixed(0)}`;
    if (hungMs(0) > limits.writeMs + CHECK_DELAY_MS) {
      this.world.fail(this.name, `${name} still runs; ${hang()}`);
    }
    if (status.role !== "leader" || process.voters.length === 1 || !logWrite.isAppend) {
      this.#exemptAt.set(process, now);
    }
    if (hungMs(this.#exemptAt.get(process) ?? 0) > STEP_DOWN_TIMEOUTS * cluster.electionTimeout) {
      this.world.fail(this.name, `${name} still leads; ${hang()}`);
    }
  }
}
