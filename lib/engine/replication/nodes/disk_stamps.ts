import type { Cancel, Millis } from "../../../base/mod.ts";
import type { CallOptions } from "../../../cluster/node/api.ts";
import type { NodeParts } from "../../node_parts.ts";
import { encodeJson, NOTE_KEYS } from "../../store/notes.ts";
import type { RecordWriter } from "../../store/record_writer.ts";
import { ignoreConveyorError } from "./holders.ts";

export type DiskStampsOptions = NodeParts & {
  readonly writer: Pick<RecordWriter, "write">;
  /** The one in the record store; 0 if it has none. */
  readonly stamp: number;
};

/** The writes of this time share a stamp. */
const STAMP_MS: Millis = 500;

/**
 * Detects a record store that was replaced by an older copy. After writes, the node puts a rising number into
 * its store, and then into the log. So only an older copy has a lower stamp than the log.
 */
export class DiskStamps {
  #stamp: number;
  #hasUnstampedWrites = false;
  #isRunning = false;
  /** Set until the stamp of the timer is in the log. */
  #cancelTimer: Cancel | undefined;

  constructor(private readonly options: DiskStampsOptions) {
    this.#stamp = options.stamp;
  }

  /** The caller must have caught up with the log. */
  get isOlderCopy(): boolean {
    return this.#stamp < this.#loggedStamp;
  }

  /** The store has recovered, so the next start must not take it for an older copy again. */
  async catchUp(): Promise<void> {
    if (this.isOlderCopy) await this.#write(this.#loggedStamp);
  }

  /** Call after the start is in the log: a new stamp would hide that the store is an older copy. */
  start(): void {
    this.#isRunning = true;
    this.#hasUnstampedWrites ||= this.#stamp !== this.#loggedStamp;
    this.schedule();
  }

  onWrite(): void {
    this.#hasUnstampedWrites = true;
    this.schedule();
  }

  /** Does nothing without new writes, or on a single node. */
  schedule(): void {
    if (this.#cancelTimer !== undefined || !this.#isRunning || !this.#isDue()) return;
    this.#cancelTimer = this.options.timers.after(STAMP_MS, async () => {
      await this.#renew({});
      this.#cancelTimer = undefined;
      this.schedule();
    });
  }

  /** Stamps the last writes. */
  async stop(options: CallOptions): Promise<void> {
    const wasRunning = this.#isRunning;
    this.#isRunning = false;
    this.#cancelTimer?.();
    if (wasRunning && this.#isDue()) await this.#renew(options);
  }

  get #loggedStamp(): number {
    const { nodeId, plane } = this.options;
    return plane.localState.diskStamps.get(nodeId) ?? 0;
  }

  #isDue(): boolean {
    const { nodeId, plane: { localState, localMembers } } = this.options;
    return this.#hasUnstampedWrites && localMembers.length > 1 &&
      !localState.removedNodes.has(nodeId);
  }

  async #renew(options: CallOptions): Promise<void> {
    const { nodeId, plane } = this.options;
    this.#hasUnstampedWrites = false;
    // The revision exceeds the stamps of a store that an older copy has replaced.
    const stamp = Math.max(this.#stamp + 1, this.#loggedStamp + 1, plane.localState.revision);
    if (!await this.#write(stamp)) return;
    try {
      await plane.propose({ type: "stamp_disk", nodeId, stamp }, options);
    } catch (error) {
      ignoreConveyorError(error);
      this.#hasUnstampedWrites = true;
    }
  }

  /** Returns false if the node stops first. */
  async #write(stamp: number): Promise<boolean> {
    this.#stamp = stamp;
    const notes = [{ key: NOTE_KEYS.stamp, value: encodeJson(stamp) }];
    return await this.options.writer.write({ notes }) !== undefined;
  }
}
