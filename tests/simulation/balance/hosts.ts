import type { Millis, Timers } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import type { Machine, NodeProcess } from "../machine.ts";
import type { Host } from "../records/record_environment.ts";
import type { World } from "../world.ts";

export const SECRET = "valid";

type Thread = { queuedMs: Millis; freeAt: Millis };

/** What the machines give their processes: a core, the variable `AUTH`, and a count of crashes. */
export class Hosts {
  prefersWorkers = false;
  /** Other machines have `SECRET`. */
  readonly secrets = new Map<Machine, string | undefined>();
  readonly crashCounts = new Map<Machine, number>();
  /** By the timers of their processes. */
  readonly #threads = new Map<Timers | undefined, Thread>();

  constructor(private readonly world: World) {}

  of({ machine, clock }: NodeProcess): Host {
    const thread: Thread = { queuedMs: 0, freeAt: 0 };
    this.#threads.set(clock, thread);
    return {
      prefersWorkers: this.prefersWorkers,
      env: (name) => name === "AUTH" ? this.#secretOf(machine) : undefined,
      readThreadTimes: () => ({
        cpuMs: thread.queuedMs - Math.max(0, thread.freeAt - this.world.now),
      }),
      crashCounter: {
        read: () => this.crashCounts.get(machine) ?? 0,
        write: (count) => void this.crashCounts.set(machine, count),
      },
    };
  }

  /** Resolves when the thread of the process has done this work, after all that came before. */
  compute(timers: Timers, workMs: Millis): Promise<void> {
    const thread = this.#threads.get(timers)!;
    thread.queuedMs += workMs;
    thread.freeAt = Math.max(thread.freeAt, this.world.now) + workMs;
    return sleep(timers, thread.freeAt - this.world.now);
  }

  #secretOf(machine: Machine): string | undefined {
    return this.secrets.has(machine) ? this.secrets.get(machine) : SECRET;
  }
}
