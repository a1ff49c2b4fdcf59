import type { Millis } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { crashProcess, startProcess, stopProcess } from "../lifecycle.ts";
import type { Machine } from "../machine.ts";
import { destroyWorker } from "../workers.ts";
import type { World } from "../world.ts";
import { ClusterClient } from "./cluster_client.ts";
import type { Surroundings } from "./surroundings.ts";

/** A cut database does not open, and is empty after `refill`. */
const DAMAGES = ["older", "older", "empty", "flipped", "whole"] as const;

/** A store is known as an older copy if it lacks a write that is this old at the crash. */
const DETECTION_MS: Millis = 1_500;

type DiskCopy = { readonly at: Millis; readonly putBack: () => void };

/**
 * Restarts a node with less in its record store than it had, sometimes while another node stays absent. The next
 * one follows as soon as the status says that all is copied.
 */
export class BadDisks extends ClusterClient {
  /** What it waits for; undefined if it is between two steps. */
  waitsFor: string | undefined;
  /** An older copy of each node's record store. */
  readonly #copies = new Map<Machine, DiskCopy>();

  constructor(world: World, readonly surroundings: Surroundings) {
    super(world, 0, "bad disks");
  }

  protected override get meanPause(): number {
    return this.random.pick([1, 600]);
  }

  protected async runOnce(): Promise<void> {
    const { world, random, surroundings: { disks, twoDisks, history } } = this;
    const all = world.activeMachines;
    for (const machine of all.filter((it) => !this.#copies.has(it) || random.chance(0.5))) {
      const undo = [disks.copy(machine), twoDisks.copy(machine)];
      this.#copies.set(machine, { at: world.now, putBack: () => undo.forEach((it) => it()) });
    }
    await sleep(world.time, random.pick([0, 300, 1_500]));
    await this.waitUntilCopied();
    // A worker can have left meanwhile.
    if (this.isStopped || all.some(({ isOff }) => isOff)) return;
    const owners = all.filter(({ nodeId }) =>
      world.ledger.reference.offsets.ownedCount(nodeId) > 0
    );
    // The worst case for a worker: it is absent while its holder loses the copies.
    const worker = owners.find(({ isWorker }) => isWorker && random.chance(0.5));
    const holder = worker?.process?.records?.router.copies.holders.all[0];
    const machine = world.machineOf(holder ?? 0) ??
      random.pick(owners.length > 0 && random.chance(0.6) ? owners : all);
    const damage = random.pick(DAMAGES);
    const copy = this.#copies.get(machine)!;
    const absent = damage !== "flipped" && (worker || random.chance(0.4))
      ? worker ?? random.pick(all.filter((it) => it !== machine))
      : undefined;
    if (absent !== undefined && damage === "older") await this.#waitUntilOutdated(machine, copy);
    const others = random.chance(0.25) ? all.filter((it) => it !== machine && it !== absent) : [];
    if (others.length === 0 && random.chance(0.2)) await stopProcess(world, machine.process!);
    machine.isOff = true;
    for (const { process } of [machine, ...others]) crashProcess(world, process!, "bad disk");
    if (absent !== undefined) {
      absent.isOff = true;
      crashProcess(world, absent.process!, "absent");
      world.coverage.count(`record stores that are ${damage} while a node is absent`);
    }
    world.trace.note(`record store of n${machine.nodeId} is ${damage}`);
    world.coverage.count(`record stores that are ${damage}`);
    twoDisks.isActive = damage === "whole";
    history.hasLostWrites ||= damage !== "whole";
    if (damage === "older") copy.putBack();
    else if (damage === "flipped") disks.flipBit(machine, (it) => twoDisks.hasUnacked(it));
    else if (damage === "empty") [disks, twoDisks].forEach((it) => it.empty(machine));
    for (const other of others) startProcess(world, other);
    await sleep(world.time, random.pick([0, 0, 300, 3_000]));
    machine.isOff = false;
    if (!machine.isRunning) startProcess(world, machine);
    if (absent?.isWorker && random.chance(0.5)) destroyWorker(world, absent);
    else if (absent !== undefined) {
      await sleep(world.time, world.settings.ownerTimeout + random.between(0, 5_000));
      absent.isOff = false;
      if (!absent.isRunning) startProcess(world, absent);
    }
    await this.waitUntilCopied();
    twoDisks.isActive = true;
    twoDisks.check();
    twoDisks.checkLetters();
  }

  /** The only exception: the loss of nothing but the last writes before a crash needs all other nodes. */
  async #waitUntilOutdated(machine: Machine, copy: DiskCopy): Promise<void> {
    const { world, surroundings: { twoDisks } } = this;
    const writtenAt = twoDisks.firstWriteFrom(machine, copy.at);
    if (writtenAt === undefined || writtenAt + DETECTION_MS <= world.now) return;
    await sleep(world.time, writtenAt + DETECTION_MS - world.now);
    await this.waitUntilCopied();
  }

  /** As an operator can: all nodes answer, and `describe` shows nothing on one disk or held. */
  async waitUntilCopied(): Promise<void> {
    const { world, surroundings: { history } } = this;
    const findRisk = async (): Promise<string | undefined> => {
      if (!world.activeMachines.every(({ process }) => process?.isServing && process.records)) {
        return "a node does not serve";
      }
      for (const { id } of history.pipelines) {
        const result = await this.call(({ cluster }) => cluster.progress.report(id));
        if (result.type !== "answered") return `${id} cannot be described`;
        const { ledger } = result.value;
        const isCopied = ledger.onOneDisk === 0 && ledger.held.length === 0;
        if (!isCopied || "unreachable" in ledger) return `${id}: ${ledger.onOneDisk} on one disk`;
      }
      return undefined;
    };
    while ((this.waitsFor = await findRisk()) !== undefined) await sleep(world.time, 40);
  }
}
