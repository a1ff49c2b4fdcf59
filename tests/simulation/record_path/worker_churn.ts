import { BALANCE_LIMITS, type NodeId } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { findPartitions } from "../../../lib/cluster/state/sources/source_offset_table.ts";
import { Client } from "../clients/client.ts";
import { stopProcess } from "../lifecycle.ts";
import type { Machine } from "../machine.ts";
import { all, patchValue } from "../mutants/mutant.ts";
import { addWorker, destroyWorker, stopWorker } from "../workers.ts";
import type { World } from "../world.ts";
import { CHECKS } from "./oracle/audit.ts";
import type { Scenario } from "./scenario.ts";

const MAX_WORKERS = 4;
const RETIREMENT_MS = 1_200;
const JOIN_MS = 120_000;

/** Lets partitions move to new workers within a short run. Returns a function that undoes it. */
export function hastenBalance({ features }: Scenario): () => void {
  if (!features.has("workers")) return () => {};
  return all(
    patchValue(BALANCE_LIMITS, "settleMs", 300),
    patchValue(BALANCE_LIMITS, "retryMs", 4_000),
  );
}

/** Adds and stops workers, and destroys any number of them at once. No operator removes one. */
export class WorkerChurn extends Client {
  constructor(world: World, readonly scenario: Scenario) {
    super(world, 0, "workers");
  }

  protected override get meanPause(): number {
    return 600;
  }

  /** So that workers claim the first partitions too. */
  async addFirst(): Promise<void> {
    const { world, random } = this;
    const machines = await Promise.all(
      Array.from({ length: random.pick([0, 2, 3, 4]) }, () => addWorker(world)),
    );
    const deadline = world.now + JOIN_MS;
    while (machines.some(({ isOff, process }) => !isOff && !process?.records)) {
      if (world.now > deadline) return world.fail(CHECKS.progress, "a worker does not start");
      await sleep(world.time, 50);
    }
  }

  /** What the cluster still has to do about its workers. */
  findWork(): string | undefined {
    const { world } = this;
    const gone = world.ledger.members.find(({ id, worker }) =>
      worker && world.machineOf(id)?.isOff
    );
    if (gone !== undefined) return `worker ${gone.id} is gone, and is not removed`;
    // A holder waits some seconds for an absent voter, and lists name the worker as unreachable meanwhile.
    const lacksVoter = world.ledger.members.some(({ id }) => world.machineOf(id)?.isOff);
    if (lacksVoter && world.processes.some((it) => it.records?.router.copies.letters.isAdopting)) {
      return "dead letters are not adopted";
    }
    return this.isBusy ? "a worker gets no id" : undefined;
  }

  protected async runOnce(): Promise<void> {
    const { world, random, scenario } = this;
    const workers = world.activeMachines.filter(({ isWorker }) => isWorker);
    const { offsets } = world.ledger.reference;
    const owners = workers.filter(({ nodeId }) => offsets.ownedCount(nodeId) > 0);
    const lacksOwners = workers.length > 0 && owners.length === 0;
    if (lacksOwners && !scenario.settings.isOrderly && random.chance(0.6)) {
      return await this.#moveToWorkers(workers);
    }
    if (random.chance(1 - workers.length / MAX_WORKERS)) return void await addWorker(world);
    const candidates = owners.length > 0 && random.chance(0.5) ? owners : workers;
    const chosen = random.shuffle(candidates).slice(0, random.pick([1, 1, 2, MAX_WORKERS]));
    // `BadDisks` destroys workers itself.
    const mayVanish = !scenario.settings.isOrderly && !scenario.features.has("bad disks");
    if (mayVanish && random.chance(0.6)) return this.#destroy(chosen);
    // A bad disk waits until all nodes serve.
    if (scenario.features.has("bad disks") && random.chance(0.9)) return;
    for (const machine of chosen) {
      const { process } = machine;
      if (!process?.isServing || process.records === undefined) continue;
      void (mayVanish ? stopWorker(world, machine) : stopProcess(world, process));
    }
  }

  /** The plan leaves a single partition where it is, and moves none whose delivery has begun. */
  async #moveToWorkers(workers: readonly Machine[]): Promise<void> {
    const successors = workers.filter(({ process }) => process?.records).map(({ nodeId }) =>
      nodeId
    );
    if (successors.length === 0) return;
    for (const { process } of this.world.activeVoters) {
      const router = process?.isServing ? process.records?.router : undefined;
      if (router === undefined) continue;
      void process?.call(() => router.partitions.retire(successors));
      this.world.time.after(
        RETIREMENT_MS,
        () => process?.run(() => router.copies.claims.retire([])),
      );
    }
    await this.#claimReleased(successors);
  }

  /** Comes before the plan, which may choose a voter again. */
  async #claimReleased(workers: readonly NodeId[]): Promise<void> {
    const { world, random } = this;
    const { offsets } = world.ledger.reference;
    for (const end = world.now + RETIREMENT_MS; world.now < end; await sleep(world.time, 50)) {
      if (workers.some((id) => offsets.ownedCount(id) > 0)) return;
      for (
        const { sourceId, partition } of findPartitions(offsets, ({ owner }) => owner === undefined)
      ) {
        const process = world.processOf(random.pick(workers));
        const partitions = process?.records?.router.partitions;
        if (partitions) void process.call(() => partitions.claim([{ sourceId, partition }]));
      }
    }
  }

  #destroy(machines: readonly Machine[]): void {
    const { world } = this;
    const owners = machines.filter(({ nodeId }) =>
      world.ledger.reference.offsets.ownedCount(nodeId) > 0
    );
    if (owners.length > 0) world.coverage.count("owning workers destroyed");
    if (owners.length > 1) world.coverage.count("owning workers destroyed together");
    for (const machine of machines) destroyWorker(world, machine);
  }
}
