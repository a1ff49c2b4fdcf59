import type { Millis, NodeId } from "../../../base/mod.ts";
import {
  type LetterInput,
  LETTERS,
  NEW_LETTERS,
  type OwnerEffect,
  type ReplicationInput,
} from "./protocol.ts";
import { isCopied } from "./ranges.ts";
import { Replication } from "./replication.ts";

/** The `tidy` requests to one node. A generation names epoch, run and holders; a new one needs another request. */
type CleanupState = {
  /** The generation of the last request that set whether the node is the holder. */
  readonly notified?: string | undefined;
  /** Whether that request has also deleted all that it had to, and no dead letter was removed since. */
  readonly isClean: boolean;
  /** The open request. `isLate`: a dead letter was removed since its start. */
  readonly open?: { readonly generation: string; readonly isLate: boolean } | undefined;
  readonly retryAt: Millis;
};

/** Removals within this time share a request. */
const REMOVAL_MS: Millis = 200;
const RETRY_MS: Millis = 2_000;
const NOT_CLEANED: CleanupState = { isClean: false, retryAt: -Infinity };

/**
 * Copies dead letters like records, with two more rules. No offset deletes their copies, so each node is tidied
 * once all have one. And they end up on the same holders, which answer for them while this node is away.
 */
export class LetterLogs {
  readonly replication = new Replication("letters", (effect) => {
    // A `tidy` drops them.
    if (effect.type !== "drop") this.emit(effect);
  });
  readonly #nodes = new Map<NodeId, CleanupState>();
  #wantsCopies = false;
  #epoch = 0;
  /** The last one in which it was complete. */
  #completeEpoch = 0;
  #lastHolders: readonly NodeId[] = [];

  constructor(private readonly emit: (effect: OwnerEffect) => void) {
    this.replication.open({ log: NEW_LETTERS, epoch: 1 }, 0n);
  }

  get deadline(): Millis {
    return Math.min(this.replication.deadline, ...this.#untidy().map(({ dueAt }) => dueAt));
  }

  /** The nodes with copies; undefined unless every dead letter has one, other than new ones. */
  get holders(): readonly NodeId[] | undefined {
    const { phase, ranges = [] } = this.replication.stateOf(LETTERS) ?? {};
    if (phase?.name !== "copied") return undefined;
    return [...new Set(ranges.flatMap(({ place }) => place.holders))];
  }

  /** Whether all have a copy, and a node has been notified. */
  get isComplete(): boolean {
    return this.#targets().some(({ isHolder, isNotified }) => isHolder && isNotified);
  }

  /** Whether that has been so since the members last changed. Until then the loss of this node needs `--force`. */
  get wasComplete(): boolean {
    return this.#completeEpoch === this.#epoch;
  }

  /** Whether no copy on the node counts, or is about to. */
  mayDrain(id: NodeId): boolean {
    return this.holders?.includes(id) === false && !this.replication.isAsking(id);
  }

  step(now: Millis, input: ReplicationInput | LetterInput): void {
    switch (input.type) {
      case "letters_changed":
        this.#wantsCopies = input.wantsCopies;
        this.replication.open({ log: LETTERS, epoch: ++this.#epoch }, input.last);
        break;
      case "letters_removed":
        for (const id of this.holders ?? []) {
          const { open, isClean, ...state } = this.#nodes.get(id) ?? NOT_CLEANED;
          const retryAt = isClean ? now + REMOVAL_MS : Math.min(state.retryAt, now + REMOVAL_MS);
          this.#nodes.set(id, {
            ...state,
            isClean: false,
            retryAt,
            open: open && { ...open, isLate: true },
          });
        }
        break;
      case "tidied": {
        const { open } = this.#nodes.get(input.nodeId) ?? NOT_CLEANED;
        const isClean = input.result === "clean" && open?.isLate === false;
        const notified = input.result === "failed" ? undefined : open?.generation;
        const retryAt = input.result === "clean"
          ? now + (isClean ? 0 : REMOVAL_MS)
          : now + RETRY_MS;
        this.#nodes.set(input.nodeId, { notified, isClean, retryAt });
        if (this.isComplete) this.#completeEpoch = this.#epoch;
        break;
      }
      default:
        if (input.type === "sent" && input.holders.length > 0) this.#lastHolders = input.holders;
        this.replication.step(now, input);
    }
    this.#gather();
    if (input.type === "tick") this.#startTidying(now);
  }

  /** New dead letters with a copy join the others, and those follow to the same holders. */
  #gather(): void {
    const { replication } = this;
    for (const range of replication.stateOf(NEW_LETTERS)?.ranges ?? []) {
      if (!isCopied(range)) break;
      replication.put(LETTERS, range);
      replication.pass(NEW_LETTERS, range.last);
    }
    const { holders = [] } = this;
    const latest = this.#lastHolders.filter((id) => holders.includes(id));
    const ranked = [...new Set([...latest, ...holders.toReversed()])];
    for (const id of ranked.slice(replication.copyCount)) replication.forget(LETTERS, id);
  }

  #startTidying(now: Millis): void {
    for (const { nodeId, isHolder, generation, state, dueAt } of this.#untidy()) {
      if (dueAt > now) continue;
      this.#nodes.set(nodeId, { ...state, open: { generation, isLate: false } });
      this.emit({ type: "tidy", nodeId, isHolder });
    }
  }

  /** The holder comes first, so that one node always answers for the dead letters. */
  #untidy() {
    const all = this.#targets();
    const hasHolder = !this.#wantsCopies ||
      all.some(({ isHolder, isNotified }) => isHolder && isNotified);
    return all.filter(({ isHolder, isNotified, state }) =>
      state.open === undefined && !(isNotified && state.isClean) && (isHolder || hasHolder)
    );
  }

  /** The nodes that can be tidied. Without dead letters, each of them holds all. */
  #targets() {
    const { holders } = this;
    return holders === undefined ? [] : this.replication.reachable.map(({ nodeId, since }) => {
      const isHolder = this.#wantsCopies && (holders.length === 0 || holders.includes(nodeId));
      const generation = `${this.#epoch} ${since} ${holders}`;
      const state = this.#nodes.get(nodeId) ?? NOT_CLEANED;
      const isNotified = state.notified === generation;
      // A pause follows a failure, but not a new generation.
      const dueAt = isNotified || state.notified === undefined ? state.retryAt : -Infinity;
      return { nodeId, isHolder, generation, state, isNotified, dueAt };
    });
  }
}
