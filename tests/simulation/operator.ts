import type { Millis, NodeId } from "../../lib/base/mod.ts";
import { sleep } from "../../lib/base/wait.ts";
import type { ControlPlane } from "../../lib/cluster/node/mod.ts";
import { isAwaited } from "../../lib/cluster/raft/mod.ts";
import { crashProcess, startProcess, switchOff } from "./lifecycle.ts";
import type { Machine, NodeProcess } from "./machine.ts";
import type { Random } from "./random.ts";
import type { World } from "./world.ts";

const MAX_ATTEMPTS = 5;
const RETRY_MS: Millis = 200;

/** Returns false if it has to be repeated. */
type Request = (plane: ControlPlane, process: NodeProcess) => Promise<unknown>;

/** Runs `cluster add`, `remove` and `transfer` through any node, also several at a time. */
export class Operator {
  readonly #world: World;
  readonly #random: Random;
  /** Nodes whose removal was requested. It can take effect even if the request fails. */
  readonly #leaving = new Set<NodeId>();
  #runningCount = 0;

  constructor(world: World) {
    this.#world = world;
    this.#random = world.random("operator");
  }

  get isIdle(): boolean {
    return this.#runningCount === 0;
  }

  /** Voters that remain if all requested removals succeed. */
  get remainingVoters(): NodeId[] {
    return this.#world.ledger.members
      .filter(({ id, voter }) => voter && !this.#leaving.has(id)).map(({ id }) => id);
  }

  /** Adds a new machine. Some are never started, and stay awaited. */
  async add(): Promise<void> {
    const machine = this.#world.addMachine();
    const { nodeId: id, address } = machine;
    machine.isOff = true;
    this.#world.hasChangedMembers = true;
    const change = { type: "add", id, address } as const;
    const isAdded = await this.#request(`add n${id}`, (plane) => plane.changeMembers(change));
    if (!isAdded || this.#random.chance(0.1)) return;
    machine.isOff = false;
    machine.peers = this.#peersFor(machine);
    startProcess(this.#world, machine);
  }

  async remove(id: NodeId, force: boolean): Promise<void> {
    this.#leaving.add(id);
    this.#world.hasChangedMembers = true;
    this.#world.repeats.removedNodes.add(id);
    await this.#request(`remove n${id}${force ? " by force" : ""}`, async (plane, { records }) => {
      if (!this.#world.settings.records) return await plane.changeMembers({ type: "remove", id });
      return await records?.cluster.removal.remove(id, force, {}) === 0;
    });
  }

  async transfer(target: NodeId | undefined): Promise<void> {
    const name = `transfer to ${target ?? "any node"}`;
    if (!await this.#request(name, (plane) => plane.transferLeadership(target))) return;
    this.#world.coverage.count("leadership transfers");
  }

  /** Switches off removed machines, and restarts with other peers those that wait for them to join. */
  cleanUp(): void {
    const world = this.#world;
    const { members, reference } = world.ledger;
    for (const machine of world.machines) {
      const { nodeId, identity, peers, process } = machine;
      if (!members.some(({ id }) => id === nodeId)) {
        if (reference.removedNodes.has(nodeId)) switchOff(world, machine);
      } else if (identity.get().clusterId === undefined && peers.some(({ isOff }) => isOff)) {
        machine.peers = this.#peersFor(machine);
        if (process !== undefined) crashProcess(world, process, "new peers");
      }
    }
  }

  #peersFor(machine: Machine): Machine[] {
    const { activeVoters, ledger } = this.#world;
    const started = ledger.members.filter((member) => !isAwaited(member)).map(({ id }) => id);
    return activeVoters.filter((other) => other !== machine && started.includes(other.nodeId));
  }

  /** Returns whether an attempt has succeeded. */
  async #request(name: string, request: Request): Promise<boolean> {
    const world = this.#world;
    let isDone = false;
    this.#runningCount++;
    for (let attempt = 1; attempt <= MAX_ATTEMPTS && !world.isHealed; attempt++) {
      isDone = await this.#attempt(name, request);
      if (isDone) break;
      await sleep(world.time, RETRY_MS);
    }
    this.#runningCount--;
    return isDone;
  }

  async #attempt(name: string, request: Request): Promise<boolean> {
    const { servingProcesses, trace } = this.#world;
    if (servingProcesses.length === 0) return false;
    const process = this.#random.pick(servingProcesses);
    trace.note(`operator: ${name} through ${process.name}`);
    const result = await process.call((plane) => request(plane, process));
    trace.note(`operator: ${name}: ${result.type === "failed" ? result.error : result.type}`);
    return result.type === "answered" && result.value !== false;
  }
}
