/** Bugs in storage and recovery. */
import { NODE_LIMITS } from "../../../lib/base/mod.ts";
import type { LogBatch } from "../../../lib/cluster/storage/mod.ts";
import {
  MemoryLogDisk,
  MemoryLogStore,
  MemorySnapshotDisk,
  MemorySnapshotStore,
} from "../../support/storage/memory/mod.ts";
import type { Entry } from "../../../lib/cluster/raft/mod.ts";
import { encodeMembership } from "../../../lib/cluster/raft/mod.ts";
import { Machine } from "../machine.ts";
import { type Mutant, patch } from "./mutant.ts";

/** Resolves when a write starts, not when it is finished. Writes stay in order. */
function acknowledgeEarly(): () => void {
  const running = new WeakMap<MemoryLogStore, Promise<void>>();
  return patch(MemoryLogStore.prototype, "append", (original) =>
    function (batch: LogBatch) {
      const before = running.get(this) ?? Promise.resolve();
      running.set(this, before.then(() => original.call(this, batch)));
      return Promise.resolve();
    });
}

/** The first log entry of a new member of the same cluster. */
function firstEntry({ log, snapshots }: Machine): Entry | undefined {
  const { published } = snapshots;
  if (published === undefined) return log.entries[0];
  const data = encodeMembership(published.snapshot.membership);
  return { index: 1, term: 1, kind: "membership", data };
}

export const STORAGE_MUTANTS: readonly Mutant[] = [
  { name: "a write is acknowledged before it is on disk", apply: acknowledgeEarly },
  {
    name: "the vote is lost by a restart",
    apply: () =>
      patch(MemoryLogStore.prototype, "append", (original) =>
        function (batch) {
          const { hardState } = batch;
          const kept = hardState && { ...hardState, votedFor: undefined };
          return original.call(this, { ...batch, hardState: kept });
        }),
  },
  {
    name: "a snapshot has no membership",
    apply: () =>
      patch(MemorySnapshotStore.prototype, "create", (original) =>
        function (meta) {
          const membership = { ...meta.membership, members: [] };
          return original.call(this, { ...meta, membership });
        }),
  },
  {
    name: "the position of a snapshot is before that of its state",
    apply: () =>
      patch(MemorySnapshotStore.prototype, "create", (original) =>
        function (meta) {
          const { index, term } = meta.position;
          return original.call(this, { ...meta, position: { index: index - 1, term } });
        }),
  },
  {
    name: "the log is compacted beyond the snapshot",
    apply: () =>
      patch(MemoryLogStore.prototype, "compact", (original) =>
        function ({ index, term }) {
          return original.call(this, { index: index + 1, term });
        }),
    settings: { nodes: 1, limits: { ...NODE_LIMITS, logTailEntries: 0 } },
  },
  {
    name: "a node with a lost disk votes with its old id",
    apply: () =>
      patch(Machine.prototype, "replaceDisk", () =>
        function () {
          const entry = firstEntry(this);
          this.log = new MemoryLogDisk();
          this.snapshots = new MemorySnapshotDisk();
          if (entry !== undefined) this.log.entries = [entry];
          this.log.hardState = { term: 1, votedFor: undefined };
          this.log.commitIndex = 1;
          this.identity.update({ term: 1 });
        }),
    settings: { nodes: 3, faults: new Set(["lost_disk", "isolated_leader"]), faultInterval: 200 },
  },
];
