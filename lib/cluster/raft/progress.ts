import type { LogIndex, Millis, NodeId } from "../../base/mod.ts";
import type { Round } from "./message.ts";
import type { LogPosition } from "./types.ts";

/**
 * The replication state of a follower.
 * - `probe`: the match index is unknown. One message at a time; `paused` until it is answered.
 * - `replicate`: append messages are pipelined, up to the window.
 * - `load`: the next entries are being read from this node's disk. `inflight` is kept from
 *   `replicate`, undefined if the follower was in `probe`.
 * - `snapshot`: the next entries are compacted, so a snapshot is being sent. `position` is
 *   undefined until the first chunk is acknowledged.
 */
export type ProgressState =
  | { kind: "probe"; paused: boolean }
  | { kind: "replicate"; inflight: LogIndex[] }
  | { kind: "load"; from: LogIndex; inflight: LogIndex[] | undefined }
  | { kind: "snapshot"; position: LogPosition | undefined };

/** The leader's view of one other member. */
export class Progress {
  /** The follower's log is on disk and equals the leader's up to this index. */
  matchIndex: LogIndex = 0;
  /** Index of the next entry to send. */
  nextIndex: LogIndex;
  state: ProgressState = { kind: "probe", paused: false };
  /** Time of the last message from it. */
  lastContactAt: Millis;
  /** Time of the last append message to it. */
  lastAppendAt: Millis;
  /** The highest commit index sent to it. */
  sentCommitIndex: LogIndex = 0;
  /** The newest heartbeat round that it has answered. */
  ackedRound: Round = 0;

  constructor(readonly id: NodeId, next: LogIndex, now: Millis) {
    this.nextIndex = next;
    this.lastContactAt = now;
    this.lastAppendAt = now;
  }

  /** Records that the follower has everything up to `match`. Returns true if `matchIndex` grew. */
  advance(match: LogIndex): boolean {
    const hasAdvanced = match > this.matchIndex;
    if (hasAdvanced) this.matchIndex = match;
    switch (this.state.kind) {
      case "probe":
        this.state = { kind: "replicate", inflight: [] };
        this.nextIndex = this.matchIndex + 1;
        break;
      case "replicate":
        this.state.inflight = this.state.inflight.filter((last) => last > match);
        this.nextIndex = Math.max(this.nextIndex, match + 1);
        break;
      case "load":
        this.state.inflight = this.state.inflight?.filter((last) => last > match);
        break;
      case "snapshot":
        break;
      default: {
        const rest: never = this.state;
        return rest;
      }
    }
    return hasAdvanced;
  }

  /** Returns to `probe`, starting at `next`. */
  probeFrom(next: LogIndex): void {
    this.nextIndex = Math.max(next, this.matchIndex + 1);
    this.state = { kind: "probe", paused: false };
  }

  /** Whether the follower has acknowledged everything that was sent. */
  isIdle(): boolean {
    return this.state.kind === "replicate" && this.state.inflight.length === 0;
  }

  canSend(window: number): boolean {
    switch (this.state.kind) {
      case "probe":
        return !this.state.paused;
      case "replicate":
        return this.state.inflight.length < window;
      case "load":
      case "snapshot":
        return false;
    }
  }

  /** The entries from `nextIndex` on must be read from disk first. */
  startLoad(): void {
    const inflight = this.state.kind === "replicate" ? this.state.inflight : undefined;
    this.state = { kind: "load", from: this.nextIndex, inflight };
  }

  /** The load has ended, with or without entries. Returns to the state before it. */
  finishLoad(): void {
    if (this.state.kind !== "load") return;
    const { from, inflight } = this.state;
    this.nextIndex = Math.max(from, this.matchIndex + 1);
    this.state = inflight === undefined
      ? { kind: "probe", paused: false }
      : { kind: "replicate", inflight };
  }

  /**
   * The transfer has ended, but whether the follower installed the snapshot is unknown. The next
   * heartbeat reply triggers a probe, which finds out.
   */
  finishSnapshot(): void {
    if (this.state.kind !== "snapshot") return;
    const end = this.state.position?.index ?? 0;
    this.nextIndex = Math.max(this.nextIndex, end + 1);
    this.state = { kind: "probe", paused: true };
  }

  /** Records a message with entries up to `last`, which is `nextIndex - 1` for an empty one. */
  recordSent(last: LogIndex, now: Millis): void {
    this.lastAppendAt = now;
    if (this.state.kind === "probe") this.state.paused = true;
    if (this.state.kind === "replicate" && last >= this.nextIndex) {
      this.state.inflight.push(last);
      this.nextIndex = last + 1;
    }
  }
}
