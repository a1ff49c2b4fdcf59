import {
  CHECKPOINT_LIMITS,
  ConveyorError,
  type Millis,
  splitBytes,
  type Timers,
  type Timing,
  WAIT_LIMITS,
} from "../../../base/mod.ts";
import { sleep, type Waiter, waitFor } from "../../../base/wait.ts";
import type { SaveCheckpoint, StageCheckpoint } from "../../state/mod.ts";
import type { CallOptions, Committed, ControlPlane, NewCheckpoint, PublishUpload } from "../api.ts";

const PART_RETRY_MS: Millis = 20;

export type CheckpointUploaderOptions = Timing & {
  readonly plane: Pick<ControlPlane, "propose">;
  /** Prefix of upload ids. No other process may ever use the same one. */
  readonly idPrefix: string;
  /** Maximum size of a log entry. */
  readonly entryBytes: number;
};

/**
 * Saves checkpoints of any size. A large one is staged in several log entries, so that it does not
 * delay other writes, and published atomically by the last entry.
 */
export class CheckpointUploader {
  readonly #limiter: UploadLimiter;
  #uploadCount = 0;

  constructor(private readonly options: CheckpointUploaderOptions) {
    this.#limiter = new UploadLimiter(options.timers);
  }

  /** Throws like `ControlPlane.saveCheckpoint`. */
  async save(
    { data, ...checkpoint }: NewCheckpoint,
    options: CallOptions,
  ): Promise<Committed<SaveCheckpoint>> {
    const { plane, entryBytes } = this.options;
    const type = "save_checkpoint";
    // The rest of the entry is left for the source offsets.
    if (data.length <= entryBytes / 8) {
      const content = { kind: "inline", data } as const;
      return plane.propose<SaveCheckpoint>({ type, ...checkpoint, content }, options);
    }
    return await this.upload(data, (staged) => {
      const content = { kind: "staged", ...staged } as const;
      return plane.propose<SaveCheckpoint>({ type, ...checkpoint, content }, options);
    }, options);
  }

  /** See `ControlPlane.upload`. */
  async upload<T>(data: Uint8Array, publish: PublishUpload<T>, options: CallOptions): Promise<T> {
    const { plane, idPrefix } = this.options;
    const release = await this.#limiter.acquire(data.length, options);
    const uploadId = `${idPrefix}-${++this.#uploadCount}`;
    try {
      return await publish({ uploadId, parts: await this.#stage(uploadId, data, options) });
    } catch (error) {
      // If this fails too, the state machine drops the upload after some idle time.
      plane.propose({ type: "drop_upload", uploadId }).catch(() => {});
      throw error;
    } finally {
      release();
    }
  }

  /** Returns the number of parts. */
  async #stage(uploadId: string, data: Uint8Array, options: CallOptions): Promise<number> {
    const parts = splitBytes(data, Math.floor(this.options.entryBytes / 2));
    let nextPart = 0;
    let hasFailed = false;
    const stageNext = async () => {
      const part = nextPart++;
      const command = { type: "stage_checkpoint", uploadId, bytes: data.length, part } as const;
      await this.#stagePart({ ...command, data: parts[part]! }, options);
    };
    const stageRemaining = async () => {
      try {
        while (!hasFailed && nextPart < parts.length) await stageNext();
      } catch (error) {
        hasFailed = true;
        throw error;
      }
    };
    // Alone, because it is rejected if the state has no capacity for the whole checkpoint.
    await stageNext();
    const workers = Array.from({ length: CHECKPOINT_LIMITS.uploadWindow }, stageRemaining);
    // A part that is applied after `drop_upload` would start the upload again, so wait for all.
    for (const result of await Promise.allSettled(workers)) {
      if (result.status === "rejected") throw result.reason;
    }
    return parts.length;
  }

  /** Staging a part twice is harmless, so an unknown outcome is retried too. */
  async #stagePart(command: StageCheckpoint, options: CallOptions): Promise<void> {
    const { plane, clock, timers } = this.options;
    const deadline = clock.monotonic() + WAIT_LIMITS.requestMs;
    for (;;) {
      try {
        await plane.propose(command, options);
        return;
      } catch (error) {
        const code = error instanceof ConveyorError ? error.code : undefined;
        const canRetry = code === "unavailable" || code === "outcome_unknown";
        if (!canRetry || clock.monotonic() >= deadline) throw notSaved(error);
      }
      await sleep(timers, PART_RETRY_MS, options.signal);
    }
  }
}

/** Whether or not the part was staged, the checkpoint itself is certainly not saved. */
function notSaved(error: unknown): unknown {
  const isUnknown = error instanceof ConveyorError && error.code === "outcome_unknown";
  if (!isUnknown) return error;
  const message = "the checkpoint data was not replicated in time; nothing was saved, try again";
  return new ConveyorError("unavailable", message, WAIT_LIMITS.retryAfterMs);
}

/** Limits concurrent uploads, and the bytes of those that run or wait. */
class UploadLimiter {
  #waiting: Waiter<void>[] = [];
  #runningCount = 0;
  #bytes = 0;

  constructor(private readonly timers: Timers) {}

  /** Waits for a free slot. Returns the function that releases it. */
  async acquire(bytes: number, options: CallOptions): Promise<() => void> {
    const { uploadBytes } = CHECKPOINT_LIMITS;
    // A single upload may exceed the limit.
    if (this.#bytes > 0 && this.#bytes + bytes > uploadBytes) {
      const message = `checkpoint uploads on this node would need ${this.#bytes + bytes} bytes; ` +
        `the limit is ${uploadBytes}; try again`;
      throw new ConveyorError("resource_exhausted", message, WAIT_LIMITS.retryAfterMs);
    }
    this.#bytes += bytes;
    try {
      if (this.#runningCount >= CHECKPOINT_LIMITS.uploads) await this.#waitForSlot(options);
      else this.#runningCount++;
    } catch (error) {
      this.#bytes -= bytes;
      throw error;
    }
    return () => this.#release(bytes);
  }

  #waitForSlot({ signal }: CallOptions): Promise<void> {
    const timeoutMs = WAIT_LIMITS.requestMs;
    const options = { timers: this.timers, timeoutMs, onTimeout: timedOut, signal };
    return waitFor<void>(options, (waiter) => void this.#waiting.push(waiter));
  }

  /** Passes the slot to the next waiting upload. */
  #release(bytes: number): void {
    this.#bytes -= bytes;
    this.#waiting = this.#waiting.filter((waiter) => !waiter.isSettled);
    const next = this.#waiting.shift();
    if (next === undefined) this.#runningCount--;
    else next.resolve();
  }
}

function timedOut(): ConveyorError {
  const message = "timed out behind other checkpoint uploads; nothing was saved, try again";
  return new ConveyorError("unavailable", message, WAIT_LIMITS.retryAfterMs);
}
