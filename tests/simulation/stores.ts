/** The stores of a simulated process. They report to the invariants. */
import type { Term } from "../../lib/base/mod.ts";
import type { NodeOptions } from "../../lib/cluster/node/mod.ts";
import type {
  Identity,
  IdentityStore,
  LogStore,
  SnapshotStore,
} from "../../lib/cluster/storage/mod.ts";
import { MemoryLogStore, MemorySnapshotStore } from "../support/storage/memory/mod.ts";
import { splitWrites } from "./disk.ts";
import { ShadowLog } from "./ledger.ts";
import type { NodeProcess } from "./machine.ts";
import type { World } from "./world.ts";

export function openStores(world: World, process: NodeProcess): NodeOptions["stores"] {
  return {
    identity: new SimulatedIdentityStore(world, process),
    log: logStore(world, process),
    snapshots: snapshotStore(world, process),
  };
}

/** Saves terms with a delay; a crash in the meantime loses them. */
export class SimulatedIdentityStore implements IdentityStore {
  constructor(readonly world: World, readonly process: NodeProcess) {}

  get(): Identity {
    return this.process.machine.identity.get();
  }

  update(change: Partial<Identity>): void {
    if (!this.process.isAlive) return;
    this.process.machine.identity.update(change);
    this.world.formation.onIdentity(this.process, this.get());
  }

  saveTerm(term: Term): Promise<void> {
    const { world: { time, settings, coverage }, process } = this;
    return new Promise((resolve) => {
      time.after(settings.identityWriteMs, () => {
        if (!process.isAlive) coverage.count("identity writes lost");
        this.update({ term });
        process.run(resolve);
      });
    });
  }
}

function logStore(world: World, process: NodeProcess): LogStore {
  const { machine } = process;
  const store = splitWrites(new MemoryLogStore(machine.log, process.disk!.sync), world.diskRandom);
  const track = (write: Promise<void>, isAppend = false) => {
    process.logWrite = { since: world.now, isAppend };
    return write.finally(() => process.logWrite = undefined);
  };
  return {
    read: store.read,
    append: (batch) => track(store.append(batch), true),
    recover(visit) {
      const { base, entries } = machine.log;
      const snapshot = machine.snapshots.published?.snapshot.position.index ?? 0;
      world.ledger.onRecover(process, new ShadowLog(base, entries, snapshot));
      return store.recover((entry, committed) => {
        if (entry.index === 1) world.formation.onFormed(process, entry.data);
        if (committed && entry.index > snapshot) world.onApply(process, entry);
        visit(entry, committed);
      });
    },
    async reset(base) {
      if (process.isAlive) world.onReset(process, base);
      await track(store.reset(base));
    },
    async compact(base) {
      await track(store.compact(base));
      if (process.isAlive) world.onCompact(process, base);
    },
  };
}

function snapshotStore(world: World, process: NodeProcess): SnapshotStore {
  const { machine } = process;
  const store = new MemorySnapshotStore(machine.snapshots, process.disk!.sync);
  return {
    latest: () => store.latest(),
    read: (snapshot, from, limit) => store.read(snapshot, from, limit),
    async create(meta) {
      const writer = await store.create(meta);
      return {
        get chunkCount() {
          return writer.chunkCount;
        },
        write: (chunk) => writer.write(chunk),
        discard: () => writer.discard(),
        async publish(expected) {
          const stored = await writer.publish(expected);
          if (process.isAlive) world.onSnapshot(machine);
          return stored;
        },
      };
    },
  };
}
