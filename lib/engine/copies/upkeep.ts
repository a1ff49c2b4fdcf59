import { type Cancel, type Millis, type NodeId, type Timers } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { getOwnership, type PartitionId } from "../../cluster/state/mod.ts";
import type { Claims } from "./ownership/claims.ts";
import type { StoredCopy } from "../store/recovery.ts";
import type { CopyStore } from "./copy_store.ts";
import { ignoreConveyorError } from "./holders.ts";
import type { LetterAdoption } from "./letter_adoption.ts";
import type { LetterCopies } from "./letter_copies.ts";
import type { NodeHealth } from "./node_health.ts";
import type { NodeStart } from "./node_start.ts";
import type { OwnerDriver } from "./owner_driver.ts";
import type { CopyPlacement } from "./placement.ts";
import type { ReplayedLetters } from "./replayed_letters.ts";

export type UpkeepOptions = {
  readonly plane: ControlPlane;
  readonly timers: Timers;
  readonly ownerTimeoutMs: Millis;
  readonly start: NodeStart;
  readonly health: NodeHealth;
  readonly placement: CopyPlacement;
  readonly driver: OwnerDriver;
  readonly claims: Claims;
  readonly copyStore: CopyStore;
  readonly letters: LetterCopies;
  readonly replayed: ReplayedLetters;
  readonly adoption: LetterAdoption;
};

/** Time between two rounds, while there is something to look after. */
const UPKEEP_MS: Millis = 250;
/** The same while only the holder of dead letters has to be watched. */
const IDLE_UPKEEP_MS: Millis = 2_000;
/** A round looks at the copies of every partition, so many of them make the pause longer. */
const PARTITIONS_PER_MS = 100;
/** Per log entry. */
const CLAIMED_PARTITIONS = 5_000;

/** Polls what no event reports: silent nodes, and copies that are no longer needed. An idle node has no timer. */
export class Upkeep {
  /** Copies up to this position have waited for a round. */
  #seenPosition = 0;
  #round: { readonly cancel: Cancel; isIdle: boolean } | undefined;

  constructor(private readonly options: UpkeepOptions) {}

  schedule(delayMs = UPKEEP_MS): void {
    const { start, timers, copyStore, adoption, replayed } = this.options;
    const isIdle = delayMs === IDLE_UPKEEP_MS;
    if (start.isStopped || (this.#round !== undefined && (isIdle || !this.#round.isIdle))) return;
    this.#round?.cancel();
    const cancel = timers.after(
      Math.max(delayMs, copyStore.partitionCount / PARTITIONS_PER_MS),
      async () => {
        round.isIdle = false;
        // Without a leader; the next round repeats it.
        await this.#run().catch(ignoreConveyorError);
        this.#round = undefined;
        const hasWork = !copyStore.isEmpty || adoption.isPending || !replayed.isEmpty ||
          start.mustReturn;
        if (hasWork || this.#dependsOnOthers()) this.schedule();
        else if (this.#hasLetters()) this.schedule(IDLE_UPKEEP_MS);
      },
    );
    const round = this.#round = { cancel, isIdle };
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
    // Both wait while the disk cannot be written.
    void adoption.run();
    void replayed.removeAll(() => letters.areReplaysFinished);
    const waiting = await this.#sweep();
    await this.#claim(undefined, waiting.get(undefined)).catch(ignoreConveyorError);
    if (plane.localMembers.length <= 1) return;
    if (waiting.size === 0 && !this.#dependsOnOthers() && !this.#hasLetters()) return;
    const silences = await health.check();
    if (silences === undefined) return;
    driver.onSilences(silences);
    // The leader would refuse an earlier claim.
    for (const [id, ms] of silences) {
      if (ms >= ownerTimeoutMs) await this.#claim(id, waiting.get(id));
    }
  }

  /** Deletes finished copies. Returns the partitions whose copies wait, by their owners. */
  async #sweep(): Promise<ReadonlyMap<NodeId | undefined, PartitionId[]>> {
    const { plane, copyStore } = this.options;
    const [waiting, seen] = [new Map<NodeId | undefined, PartitionId[]>(), this.#seenPosition];
    const finished: StoredCopy[][] = [];
    await copyStore.sweep((copies) => {
      const [[oldest], some] = [copies, copyStore.finishedOf(copies)];
      const { owner } = getOwnership(plane.localState, oldest);
      this.#seenPosition = Math.max(this.#seenPosition, oldest.position);
      if (some.length > 0) finished.push(some);
      const isWaiting = owner === undefined
        ? some.length < copies.length
        : some.length === 0 && oldest.position <= seen;
      if (isWaiting && !waiting.get(owner)?.push(oldest)) waiting.set(owner, [oldest]);
    });
    void copyStore.remove(finished.flat());
    return waiting;
  }

  /**
   * In parts, so that no node is busy for long, but without a pause: after an election, claims wait for the timeout again.
   * It ends at one that the leader refuses.
   */
  async #claim(silent: NodeId | undefined, partitions: readonly PartitionId[] = []): Promise<void> {
    for (let at = 0; at < partitions.length; at += CLAIMED_PARTITIONS) {
      const some = partitions.slice(at, at + CLAIMED_PARTITIONS);
      const owners = await this.options.claims.claim(some, (owner) => owner === silent);
      if (owners.every(({ owner }) => owner === silent)) return;
    }
  }

  #dependsOnOthers(): boolean {
    const { start, health, driver } = this.options;
    return !start.isRunning || driver.core.hasGaps || health.hasDoubts || driver.hasRecords();
  }

  #hasLetters(): boolean {
    const { placement, replayed } = this.options;
    return placement.isOn && replayed.withOwn.deadLetterCounts().length > 0;
  }
}
