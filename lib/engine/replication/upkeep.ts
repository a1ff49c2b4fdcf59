import { appendTo, type Cancel, type NodeId } from "../../base/mod.ts";
import { getOwnership, type PartitionId } from "../../cluster/state/mod.ts";
import type { Claims } from "../ownership/claims.ts";
import type { StoredCopy } from "../store/recovery.ts";
import {
  areStalled,
  findOverdue,
  mustCheckHealth,
  mustSchedule,
  nextPace,
  type Pace,
  pauseOf,
  type UpkeepNeeds,
} from "./core/mod.ts";
import type { WorkerKeys } from "./records/worker_keys.ts";
import { ignoreConveyorError } from "./nodes/holders.ts";
import type { LetterAdoption } from "./letters/letter_adoption.ts";
import type { LetterCopies } from "./letter_copies.ts";
import type { OwnerDriver } from "./owner_driver.ts";
import type { ReplayedLetters } from "./letters/replayed_letters.ts";
import type { CopyParts } from "../copy_parts.ts";

export type UpkeepOptions = CopyParts & {
  readonly driver: OwnerDriver;
  readonly claims: Claims;
  readonly letters: LetterCopies;
  readonly replayed: ReplayedLetters;
  readonly adoption: LetterAdoption;
  readonly workerKeys: WorkerKeys;
};

/** Per log entry. */
const CLAIMED_PARTITIONS = 5_000;

/** Polls what no event reports: silent nodes, and copies that are no longer needed. An idle node has no timer. */
export class Upkeep {
  /** Copies up to this position have waited for a round. */
  #seenPosition = 0;
  /** Set until the round has ended. */
  #round: { readonly cancel: Cancel; pace: Pace } | undefined;
  readonly #needs: UpkeepNeeds;

  constructor(private readonly options: UpkeepOptions) {
    const { start, health, driver, copyStore, adoption, replayed, placement } = options;
    this.#needs = {
      hasChores: () =>
        !copyStore.isEmpty || adoption.isPending || !replayed.isEmpty || start.mustReturn ||
        options.workerKeys.isPending,
      dependsOnOthers: () =>
        !start.isRunning || driver.core.hasGaps || health.hasUnconfirmedAbsence ||
        driver.hasRecords(),
      hasCopiedLetters: () => placement.isOn && replayed.withOwn.deadLetterCounts().length > 0,
    };
  }

  schedule(pace: Pace = "busy"): void {
    const { start, timers, copyStore } = this.options;
    if (start.isStopped || !mustSchedule(pace, this.#round?.pace)) return;
    this.#round?.cancel();
    const cancel = timers.after(pauseOf(pace, copyStore.partitionCount), async () => {
      // A running round is not replaced.
      round.pace = "busy";
      // It fails without a leader; the next round repeats it.
      await this.#run().catch(ignoreConveyorError);
      this.#round = undefined;
      const next = nextPace(this.#needs);
      if (next !== undefined) this.schedule(next);
    });
    const round = this.#round = { cancel, pace };
  }

  stop(): void {
    this.#round?.cancel();
  }

  /** Claims the partitions of which this node has copies, and whose owner has left. */
  async claimUnowned(): Promise<void> {
    if (!this.options.start.isRunning) return;
    await this.#claim(undefined, (await this.#sweep()).get(undefined)).catch(ignoreConveyorError);
  }

  async #run(): Promise<void> {
    const { plane, start, health, driver, adoption, letters, replayed, ownerTimeoutMs } =
      this.options;
    if (!start.isRunning) return void await health.check();
    driver.updateNodes();
    if (start.mustReturn) await start.reportReturn();
    // Until its gaps are closed, it can know keys of records that it does not have.
    if (!driver.core.hasGaps) void this.options.workerKeys.send();
    // Both wait while the disk cannot be written.
    void adoption.run();
    void replayed.removeAll(() => letters.areReplaysFinished);
    const stalled = await this.#sweep();
    await this.#claim(undefined, stalled.get(undefined)).catch(ignoreConveyorError);
    if (plane.localMembers.length <= 1 || !mustCheckHealth(this.#needs, stalled.size > 0)) return;
    const silences = await health.check();
    if (silences === undefined) return;
    driver.onSilences(silences);
    for (const id of findOverdue(silences, ownerTimeoutMs)) await this.#claim(id, stalled.get(id));
  }

  /** Deletes finished copies. Returns the partitions whose copies are stalled, by their owners. */
  async #sweep(): Promise<ReadonlyMap<NodeId | undefined, PartitionId[]>> {
    const { plane, copyStore } = this.options;
    copyStore.forgetRemovedOwners();
    const stalled = new Map<NodeId | undefined, PartitionId[]>();
    const seenPosition = this.#seenPosition;
    const removed: StoredCopy[][] = [];
    await copyStore.sweep((copies) => {
      const [oldest] = copies;
      const finished = copyStore.finishedOf(copies);
      const { owner } = getOwnership(plane.localState, oldest);
      this.#seenPosition = Math.max(this.#seenPosition, oldest.position);
      if (finished.length > 0) removed.push(finished);
      const held = {
        hasOwner: owner !== undefined,
        count: copies.length,
        finishedCount: finished.length,
        hasSurvivedRound: oldest.position <= seenPosition,
      };
      if (areStalled(held)) appendTo(stalled, owner, oldest);
    });
    void copyStore.remove(removed.flat());
    return stalled;
  }

  /**
   * Claims in parts, so that no node is busy for long. It does not pause between them, since an election
   * restarts the owner's timeout. It stops at the first part that the leader refuses.
   */
  async #claim(silent: NodeId | undefined, partitions: readonly PartitionId[] = []): Promise<void> {
    for (let at = 0; at < partitions.length; at += CLAIMED_PARTITIONS) {
      const some = partitions.slice(at, at + CLAIMED_PARTITIONS);
      const owners = await this.options.claims.claim(some, (owner) => owner === silent);
      if (owners.every(({ owner }) => owner === silent)) return;
    }
  }
}
