import type { LogIndex, Millis } from "../../../lib/base/mod.ts";
import type { RunUntil } from "../event_loop.ts";
import { VOTERS_FOR_LOST_DISK } from "../faults/fault.ts";
import { crashProcess, startProcess, switchOff } from "../lifecycle.ts";
import type { Machine } from "../machine.ts";
import type { World } from "../world.ts";
import { membersOf } from "./members.ts";

const LIMIT_MS: Millis = 3_000;

type Copy = {
  readonly machine: Machine;
  /** The copy has no entry above this index. */
  readonly lastIndex: LogIndex;
  readonly putBack: () => void;
};

/**
 * A follower returns with an older copy of its disk, and must stop. Only the leader that got its acks can
 * detect that, so this runs after the faults.
 */
export class OlderDisk {
  readonly #copies: readonly Copy[];

  /** Copies the disks. A single voter would lead on its copy without asking another node. */
  constructor(readonly world: World) {
    const processes = world.servingProcesses.filter(({ voters }) =>
      voters.length >= VOTERS_FOR_LOST_DISK
    );
    this.#copies = processes.map(({ machine }) => {
      const { log: { base, entries } } = machine;
      const lastIndex = Math.max(base.index + entries.length, world.ledger.index);
      return { machine, lastIndex, putBack: machine.copyDisk() };
    });
  }

  async check(runUntil: RunUntil): Promise<void> {
    const { world } = this;
    const copy = await this.#findOutdatedCopy();
    if (copy === undefined) return;
    crashProcess(world, copy.machine.process!, "older copy of the disk");
    copy.putBack();
    const process = startProcess(world, copy.machine);
    await runUntil(() => !process.isAlive, LIMIT_MS);
    switchOff(world, copy.machine);
    if (process.fatalError?.message.includes("has acknowledged log entries")) {
      return world.coverage.count("older disks refused");
    }
    const problem = `${process.name}: ${process.fatalError?.message ?? "still runs"}`;
    world.fail("a node with an older copy of its disk stops", problem);
  }

  /** The copy of a follower that the cluster can do without. */
  async #findOutdatedCopy(): Promise<Copy | undefined> {
    const { leader } = this.world;
    const running = membersOf(this.world);
    if (leader?.node === undefined || 2 * (running.length - 1) <= leader.voters.length) return;
    const { members, commitIndex } = await leader.node.controlPlane.status();
    return this.#copies.find(({ machine, lastIndex }) => {
      const { matchIndex = 0 } = members.find(({ nodeId }) => nodeId === machine.nodeId) ?? {};
      return machine !== leader.machine && running.includes(machine.process!) &&
        Math.min(matchIndex, commitIndex) > lastIndex;
    });
  }
}
