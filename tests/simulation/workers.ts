/** Adds, stops and destroys workers. The event loop of the world has to run meanwhile. */
import type { Incarnation, Millis } from "../../lib/base/mod.ts";
import { sleep } from "../../lib/base/wait.ts";
import { startProcess, stopProcess, switchOff } from "./lifecycle.ts";
import type { Machine } from "./machine.ts";
import type { World } from "./world.ts";

const RETRY_MS: Millis = 100;

/** Resolves once the worker has its id, and its process has started to join. */
export async function addWorker(world: World): Promise<Machine> {
  world.coverage.count("workers added");
  const incarnation = `worker-${world.coverage.of("workers added")}` as Incarnation;
  for (;;) {
    // A machine has one id, so it is created after the enrollment.
    const members = world.ledger.members.filter(({ worker }) => !worker).map(({ id }) => id);
    await world.leader?.call((plane) =>
      plane.propose({ type: "enroll_worker", incarnation, members })
    );
    const { current } = world.ledger.reference.removedNodes.workers;
    const nodeId = current.find((it) => it.incarnation === incarnation)?.nodeId;
    if (nodeId !== undefined) {
      const machine = world.addMachine({ nodeId, incarnation });
      machine.peers = world.activeVoters;
      startProcess(world, machine);
      return machine;
    }
    await sleep(world.time, RETRY_MS);
  }
}

/** As SIGTERM, without a later start. Never resolves if the process crashes meanwhile. */
export async function stopWorker(world: World, machine: Machine): Promise<void> {
  const { process } = machine;
  machine.isOff = true;
  if (process !== undefined && !process.isStopping) await stopProcess(world, process);
}

/** The worker vanishes with its disk. */
export function destroyWorker(world: World, machine: Machine): void {
  world.trace.note(`n${machine.nodeId} is destroyed`);
  world.coverage.count("workers destroyed");
  switchOff(world, machine);
}
