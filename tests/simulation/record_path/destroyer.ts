import type { Millis } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import {
  getOwnedPartitions,
  getOwnership,
  getUnsettledPartitions,
  isOnTwoDisks,
} from "../../../lib/cluster/state/mod.ts";
import { startProcess, switchOff } from "../lifecycle.ts";
import type { Machine } from "../machine.ts";
import type { Random } from "../random.ts";
import { destroyWorker } from "../workers.ts";
import type { World } from "../world.ts";
import { ClusterClient } from "./cluster_client.ts";
import type { Surroundings } from "./surroundings.ts";

const RETRY_MS: Millis = 100;
const POLL_MS: Millis = 3;

/**
 * Destroys a voter and any workers with their disks, removes it without `--force` and adds another. Once the cluster
 * reports that everything is on two disks again, it destroys the next. With the feature `members`, it also replaces
 * a node that runs, and adds and removes one that never starts.
 */
export class Destroyer extends ClusterClient {
  /** What it waits for; undefined if it is between two steps. */
  waitsFor: string | undefined;
  /** The node that is destroyed and still a member. */
  absent: Machine | undefined;
  /** Whether the last node stays a member until `replace` is called. */
  readonly #leavesAbsent: boolean;
  readonly #unstartedRandom: Random;
  #remaining = 2;

  constructor(
    world: World,
    readonly surroundings: Pick<Surroundings, "scenario"> & Partial<Surroundings>,
  ) {
    super(world, 0, "destroyer");
    this.#leavesAbsent = this.random.chance(0.7);
    this.#unstartedRandom = world.random("unstarted nodes");
  }

  get isDone(): boolean {
    return this.#remaining === 0 && !this.isBusy;
  }

  protected override get meanPause(): number {
    return 1_000;
  }

  protected async runOnce(): Promise<void> {
    if (this.#remaining === 0) return;
    const { random, world } = this;
    await sleep(world.time, random.between(0, 3_000));
    const changesMembers = () =>
      this.surroundings.scenario.features.has("members") && random.chance(0.5);
    for (;;) {
      if (changesMembers()) await this.#replaceRunning();
      await this.#destroy();
      if (--this.#remaining === 0 && this.#leavesAbsent) return;
      await sleep(world.time, random.exponential(random.pick([10, 1_500])));
      const addsFirst = changesMembers();
      if (addsFirst) await this.#add();
      await this.#remove();
      // Four nodes can lose another one.
      if (
        !addsFirst &&
        (world.ledger.members.filter((it) => !it.worker).length < 4 || random.chance(0.5))
      ) await this.#add();
      await this.waitForProtection();
      if (this.#remaining === 0) return;
      if (random.chance(0.5)) await sleep(world.time, random.between(0, 2_000));
    }
  }

  /** Replaces the absent node. */
  async replace(): Promise<void> {
    await this.#remove();
    await this.#add();
    await this.waitForProtection();
  }

  /** The node stays if it has replays, or a pipeline belongs to it. */
  async #replaceRunning(): Promise<void> {
    const { world, random } = this;
    const machine = random.pick(world.activeVoters);
    const { nodeId: id } = machine;
    world.hasChangedMembers = true;
    await this.#add();
    let refusals = 0;
    await this.#until(`n${id} is not removed while it runs`, async () => {
      if (world.ledger.reference.removedNodes.has(id)) {
        return !world.ledger.members.some((member) => member.id === id);
      }
      if (refusals >= 3) return true;
      const result = await this.call(({ cluster }, signal) =>
        cluster.removal.remove(id, false, { signal })
      );
      const isRefused = result.type === "answered" ||
        (result.type === "failed" && result.error.code === "failed_precondition");
      refusals = isRefused ? refusals + 1 : 0;
      return false;
    });
    if (world.ledger.reference.removedNodes.has(id)) {
      world.coverage.count("nodes replaced before a loss");
      switchOff(world, machine);
    }
    await this.waitForProtection();
  }

  /** Prefers an owner, right after an ack. */
  async #destroy(): Promise<void> {
    const { world, random } = this;
    const countAcks = () =>
      world.coverage.of("records accepted") + world.coverage.of("records duplicate");
    const [acks, end] = [countAcks(), world.now + random.pick([0, 1_000])];
    while (countAcks() === acks && world.now < end) await sleep(world.time, POLL_MS);
    const { activeVoters: all, ledger: { reference } } = world;
    const owners = all.filter(({ nodeId }) => reference.offsets.ownedCount(nodeId) > 0);
    const machine = random.pick(owners.length > 0 && random.chance(0.6) ? owners : all);
    world.trace.note(`n${machine.nodeId} is destroyed`);
    world.coverage.count(`nodes destroyed in a cluster of ${world.settings.nodes}`);
    if (owners.includes(machine)) world.coverage.count("owners destroyed");
    world.hasChangedMembers = true;
    if (this.surroundings.history) this.surroundings.history.hasLostWrites = true;
    switchOff(world, this.absent = machine);
    this.#destroyWorkers();
  }

  /** Any workers can share the machine of the voter. */
  #destroyWorkers(): void {
    const { world, random } = this;
    for (const worker of world.activeMachines.filter((it) => it.isWorker && random.chance(0.7))) {
      const isOwner = world.ledger.reference.offsets.ownedCount(worker.nodeId) > 0;
      if (isOwner) world.coverage.count("owning workers destroyed with a voter");
      destroyWorker(world, worker);
    }
  }

  async #remove(): Promise<void> {
    if (this.surroundings.scenario.features.has("members") && this.#unstartedRandom.chance(0.5)) {
      await this.#removeMember(await this.#addMember());
      this.world.coverage.count("unstarted nodes removed after a loss");
    }
    await this.#removeMember(this.absent!);
    this.absent = undefined;
  }

  async #removeMember({ nodeId: id }: Machine): Promise<void> {
    await this.#until(`n${id} is not removed`, async () => {
      if (this.world.ledger.reference.removedNodes.has(id)) return true;
      const result = await this.call(({ cluster }, signal) =>
        cluster.removal.remove(id, false, { signal })
      );
      return result.type === "failed" ? result.error.message : false;
    });
  }

  /** Returns the machine, which is switched off. */
  async #addMember(): Promise<Machine> {
    const { world } = this;
    const machine = world.addMachine();
    const { nodeId: id, address } = machine;
    machine.isOff = true;
    await this.#until(`n${id} is not added`, async () => {
      await this.pickProcess()?.call((plane) => plane.changeMembers({ type: "add", id, address }));
      return world.ledger.members.some((member) => member.id === id);
    });
    return machine;
  }

  async #add(): Promise<void> {
    const { world } = this;
    const machine = await this.#addMember();
    const { nodeId: id } = machine;
    const member = () => world.ledger.members.find((member) => member.id === id);
    machine.peers = world.activeVoters;
    machine.isOff = false;
    startProcess(world, machine);
    await this.#until(`n${id} does not vote`, () => member()?.voter === true);
  }

  async waitForProtection(): Promise<void> {
    const { world } = this;
    const hasCopies = ({ nodeId, process }: Machine) => {
      const { reference: state } = world.ledger;
      const { router } = process?.isAlive ? process.records ?? {} : {};
      const isWorkerLeaving = process?.machine.isWorker && process.isStopping;
      return router?.copies.driver.core.letters.isComplete === true && !isWorkerLeaving &&
        !router.copies.letters.isAdopting &&
        [...getOwnedPartitions(state, nodeId), ...getUnsettledPartitions(state, nodeId)]
          .filter(({ sourceId }) => router.copies.placement.needsCopies(sourceId))
          .every((id) => isOnTwoDisks(state, getOwnership(state, id)));
    };
    await this.#until("protection does not come back", () => {
      const { current } = world.ledger.reference.removedNodes.workers;
      const lost = current.find(({ nodeId }) => world.machineOf(nodeId)?.isOff);
      if (lost !== undefined) return `worker ${lost.nodeId} is gone, and is not removed`;
      const machine = world.activeMachines.find((machine) => !hasCopies(machine));
      return machine === undefined || `n${machine.nodeId} has records on one disk`;
    }, 10 * POLL_MS);
    this.surroundings.twoDisks?.checkLetters();
  }

  /** `attempt` returns true, or why it has failed. */
  async #until(
    problem: string,
    attempt: () => Promise<boolean | string> | boolean | string,
    pauseMs = RETRY_MS,
  ): Promise<void> {
    this.waitsFor = problem;
    for (let result; (result = await attempt()) !== true;) {
      this.waitsFor = result === false ? problem : `${problem}: ${result}`;
      await sleep(this.world.time, pauseMs);
    }
    this.waitsFor = undefined;
  }
}
