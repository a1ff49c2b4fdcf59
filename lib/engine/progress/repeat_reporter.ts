import { type Cancel, ConveyorError, COPY_LIMITS, type Millis } from "../../base/mod.ts";
import { Semaphore } from "../../base/concurrency.ts";
import type { Partition } from "../buffer/mod.ts";
import type { NodeParts } from "../node_parts.ts";
import { logRepeats } from "../store/move_repeats.ts";

const RETRY_MS: Millis = 1_000;
/** A removal that has not asked again for so long was given up. */
const REMOVAL_MS: Millis = 30_000;

/** Logs the repeats of moves, and counts them in the replicated state, where they outlive this node. */
export class RepeatReporter {
  readonly #pipelineIds = new Set<string>();
  readonly #lock = new Semaphore(1);
  readonly #end = new AbortController();
  #cancelTimer: Cancel | undefined;
  #removalUntil: Millis = -Infinity;

  constructor(private readonly node: NodeParts) {
    const log = logRepeats(node.logger);
    node.buffer.onRepeated = (pipelineId, count) => {
      log(pipelineId, count);
      this.#pipelineIds.add(pipelineId);
      // Before the hand-over has ended, after which a worker leaves.
      this.#schedule(0);
    };
  }

  /** If this node stops soon, it may never start again. */
  expectRemoval(): void {
    this.#removalUntil = this.node.clock.monotonic() + REMOVAL_MS;
  }

  /** Resolves after one attempt to report all repeats so far. */
  flush(): Promise<void> {
    return this.#lock.run(() => this.#reportAll());
  }

  /** Call when delivery has stopped. Also counts the repeats of hand-overs that the stop cuts short. */
  async stop(): Promise<void> {
    const { buffer, plane, nodeId, clock, timers } = this.node;
    const isLeaving = clock.monotonic() < this.#removalUntil ||
      plane.localMembers.some(({ id, worker }) => id === nodeId && worker);
    for (const partition of buffer.partitions()) {
      const { owner, earlier } = plane.localState.offsets.ownership(
        partition.sourceId,
        partition.number,
      );
      if (isLeaving || (owner !== nodeId && earlier.includes(nodeId))) {
        this.#countWritten(partition);
      }
    }
    const cancel = timers.after(COPY_LIMITS.leaveMs, () => this.#end.abort());
    await this.flush().finally(cancel);
    this.#end.abort();
    this.#cancelTimer?.();
  }

  #countWritten({ numbered, unnumbered }: Partition): void {
    const { buffer } = this.node;
    for (const part of [...numbered.parts(), ...unnumbered.parts()]) {
      for (const id of part.run.audience.pipelineIds) {
        buffer.addRepeats(id, buffer.receipts.countWritten(id, part, true));
      }
    }
  }

  #schedule(delayMs: Millis): void {
    if (this.#end.signal.aborted) return;
    this.#cancelTimer ??= this.node.timers.after(delayMs, () => {
      this.#cancelTimer = undefined;
      void this.flush();
    });
  }

  async #reportAll(): Promise<void> {
    await Promise.all(Array.from(this.#pipelineIds, (id) => this.#report(id)));
  }

  async #report(pipelineId: string): Promise<void> {
    const { buffer, plane } = this.node;
    const backlog = buffer.peekBacklog(pipelineId);
    const { unreportedRepeats: count, ledger: { createdRevision } } = backlog;
    const command = { type: "count_repeats", pipelineId, createdRevision, count } as const;
    try {
      if (count > 0) await plane.propose(command, this.#end);
    } catch (error) {
      if (!(error instanceof ConveyorError)) throw error;
      // The command may have been applied. The count is an upper bound, so it can be sent again.
      return this.#schedule(RETRY_MS);
    }
    backlog.unreportedRepeats -= count;
    if (backlog.unreportedRepeats === 0) this.#pipelineIds.delete(pipelineId);
  }
}
