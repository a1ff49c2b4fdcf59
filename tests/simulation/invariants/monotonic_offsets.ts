import {
  getGroupOffsets,
  getSourceOffsets,
  getSourceWatermarks,
} from "../../../lib/cluster/state/mod.ts";
import type { Command, ReplicatedState } from "../../../lib/cluster/state/mod.ts";
import type { Acknowledgement, Invariant, SimulationView } from "../invariant.ts";
import type { CommittedEntry } from "../ledger.ts";

/** An acknowledged offset or watermark. */
type Committed = {
  readonly revision: number;
  readonly position: bigint;
  /** Reads the current position. */
  readonly read: (state: ReplicatedState) => bigint | undefined;
};

/** Offsets and watermarks never fall below an acknowledged value, except by a reset. */
export class MonotonicOffsets implements Invariant {
  readonly name = "offsets never decrease without a reset";
  /** The highest acknowledged value since the last reset. */
  readonly #committed = new Map<string, Committed>();
  readonly #resets = new Map<string, number>();

  constructor(readonly world: SimulationView) {}

  onCommit({ entry, command }: CommittedEntry): void {
    if (command === undefined || !("reset" in command) || !command.reset) return;
    const commit = commitOf(command);
    if (commit !== undefined) this.#reset(commit.key, entry.index);
  }

  #reset(key: string, revision: number): void {
    this.#resets.set(key, revision);
    if ((this.#committed.get(key)?.revision ?? Infinity) < revision) this.#committed.delete(key);
  }

  onAcknowledged({ command, revision }: Acknowledgement): void {
    const commit = commitOf(command);
    if (commit === undefined || revision < (this.#resets.get(commit.key) ?? 0)) return;
    const highest = this.#committed.get(commit.key);
    // A watermark below the current one is acknowledged, but ignored.
    const isIgnored = command.type === "report_watermark" && this.#isBelowCurrent(commit);
    if (isIgnored || (highest !== undefined && highest.position >= commit.position)) return;
    this.#committed.set(commit.key, { ...commit, revision });
  }

  #isBelowCurrent({ position, read }: Omit<Committed, "revision">): boolean {
    return position < (read(this.world.ledger.reference) ?? 0n);
  }

  onEnd(): void {
    for (const process of this.world.servingProcesses) {
      void process.node!.controlPlane.read((state) => {
        for (const [key, { position, read }] of this.#committed) {
          const found = read(state);
          if (found !== undefined && found >= position) continue;
          this.world.fail(
            this.name,
            `${key} is ${found} on ${process.name}, but ${position} was acknowledged`,
          );
        }
      }, { consistency: "stale" });
    }
  }
}

type Commit = Omit<Committed, "revision"> & { readonly key: string };

function commitOf(command: Command): Commit | undefined {
  switch (command.type) {
    case "commit_offset": {
      const { sourceId, partition, offset: position } = command;
      const read = (state: ReplicatedState) =>
        getSourceOffsets(state, sourceId, partition).get(partition)?.offset;
      return { key: `offset of ${sourceId}/${partition}`, position, read };
    }
    case "commit_group_offset": {
      const { groupId, sourceId, partition, offset: position } = command;
      const read = (state: ReplicatedState) =>
        getGroupOffsets(state, groupId, sourceId).get(sourceId)?.get(partition)?.offset;
      return { key: `offset of group ${groupId} in ${sourceId}/${partition}`, position, read };
    }
    case "report_watermark": {
      const { sourceId, partition, position } = command;
      const read = (state: ReplicatedState) =>
        getSourceWatermarks(state, sourceId, partition).watermarks[0]?.position;
      return { key: `watermark of ${sourceId}/${partition}`, position, read };
    }
    default:
      return undefined;
  }
}
