import type { Millis } from "../../../lib/base/mod.ts";
import { getPartitionLosses, type PartitionId } from "../../../lib/cluster/state/mod.ts";
import { switchOff } from "../lifecycle.ts";
import { OldCluster } from "../restore/old_cluster.ts";
import type { World } from "../world.ts";
import { recordKey } from "./item.ts";
import { CHECKS } from "./oracle/audit.ts";
import type { History } from "./oracle/history.ts";
import type { RecordDisks } from "./record_disks.ts";
import type { Surroundings } from "./surroundings.ts";

/** The folder of one node of a lost cluster. A restore owes the records in it, and has to list the others as lost. */
export class Survivor {
  readonly oldCluster: OldCluster;
  readonly history: History;
  readonly lostAt: Millis;
  readonly #putDisk: ReturnType<RecordDisks["copy"]>;
  /** Partitions with acknowledged records that the folder lacks. */
  readonly #incomplete: PartitionId[] = [];

  /** Ends the cluster. */
  constructor(readonly world: World, { disks, twoDisks, history }: Surroundings) {
    const voters = world.ledger.members.filter(({ voter }) => voter);
    const { id } = world.random("survivor").pick(voters);
    this.oldCluster = new OldCluster(world.ledger, id);
    [this.history, this.lostAt] = [history, world.now];
    this.#putDisk = disks.copy(world.machineOf(id)!);
    for (const machine of world.machines) switchOff(world, machine);
    const stored = twoDisks.keysOn(id, ["item"]);
    const possible = twoDisks.keysOn(id, ["item", "unknown"]);
    const owed = new Set<unknown>();
    for (const [partition, records] of twoDisks.unfinished()) {
      for (const record of records) if (stored.has(recordKey(record))) owed.add(record);
      if (!records.every((it) => possible.has(recordKey(it)))) this.#incomplete.push(partition);
    }
    world.coverage.count("records restored", owed.size);
    for (const record of [...history.streams.values()].flat()) {
      if (!owed.has(record)) record.ackedAt = undefined;
    }
  }

  /** Call before the node of the new cluster starts. */
  moveTo({ world, disks }: Surroundings): void {
    this.history.world = world;
    world.coverage.add(this.world.coverage);
    this.#putDisk(disks, world.machines[0]);
    for (const id of this.#incomplete) {
      if (getPartitionLosses(world.ledger.reference, id).length > 0) continue;
      world.fail(
        CHECKS.loss,
        `${id.sourceId}/${id.partition} lacks records, and no loss is listed`,
      );
    }
  }
}
