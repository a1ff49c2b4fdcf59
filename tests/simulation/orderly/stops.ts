import type { Millis } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { Client } from "../clients/client.ts";
import { stopProcess } from "../lifecycle.ts";
import type { NodeProcess } from "../machine.ts";
import type { World } from "../world.ts";

/** When all nodes stop, the last one can be alone for so long. */
const SPREAD_MS: Millis = 700;

/** Stops one node or all of them, as SIGTERM does. The supervisor starts them again. */
export class Stops extends Client {
  constructor(world: World) {
    super(world, 0, "stops");
  }

  protected override get meanPause(): number {
    return 1_500;
  }

  protected async runOnce(): Promise<void> {
    const { world, random } = this;
    const processes = world.servingProcesses;
    if (processes.length === 0) return;
    if (random.chance(0.6)) return await this.#stop(random.pick(processes));
    world.coverage.count("stops of all nodes");
    await Promise.all(processes.map(async (process) => {
      await sleep(world.time, random.pick([0, random.between(0, SPREAD_MS)]));
      await this.#stop(process);
    }));
  }

  async #stop(process: NodeProcess): Promise<void> {
    // Before it has records, a simulated process has no orderly end.
    if (!process.isServing || process.records === undefined) return;
    this.world.coverage.count("faults");
    this.world.coverage.count("orderly stops");
    await stopProcess(this.world, process);
  }
}
