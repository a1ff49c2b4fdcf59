import { ConveyorError, COPY_LIMITS, type Millis, type NodeId } from "../../../base/mod.ts";
import type { Peer } from "../core/mod.ts";
import { findPresence } from "../../../cluster/state/mod.ts";
import type { NodeParts } from "../../node_parts.ts";
import {
  type CopyRequestType,
  prepareCall,
  type RequestOf,
  type ResponseOf,
} from "../../peer_requests.ts";

type HolderResponse<T> = { readonly holder: NodeId; readonly response: T };

/** A request that has failed is repeated within this time, if it is still needed. */
const RETRY_WITHIN_MS: Millis = 500;

/** The nodes that can hold copies for this one. It keeps using one while that answers. */
export class Holders {
  #failure: { readonly reason: string; readonly since: Millis; readonly at: Millis } | undefined;
  /** Every partition asks for it. */
  #all: { members: unknown; removedCount: number; ids: readonly NodeId[] } | undefined;
  #openRequests = 0;
  #preferred: NodeId | undefined;

  constructor(private readonly options: NodeParts) {}

  /** Why no node takes copies, while they are being sent. `since` is on the wall clock. */
  get problem(): { readonly reason: string; readonly since: Millis } | undefined {
    const age = this.options.clock.monotonic() - (this.#failure?.at ?? -Infinity);
    return this.#openRequests > 0 || age < RETRY_WITHIN_MS ? this.#failure : undefined;
  }

  /** The other voters, starting behind this node, so that the copies of all nodes are spread evenly. */
  get all(): readonly NodeId[] {
    const { nodeId, plane: { localMembers, localState: { removedNodes } } } = this.options;
    const { members, removedCount, ids: known = [] } = this.#all ?? {};
    if (members === localMembers && removedCount === removedNodes.ids.size) return known;
    const ids = localMembers.filter(({ id, voter }) => voter && !removedNodes.has(id))
      .map(({ id }) => id).sort((a, b) => a - b);
    const all = [...ids.filter((id) => id > nodeId), ...ids.filter((id) => id < nodeId)];
    this.#all = { members: localMembers, removedCount: removedNodes.ids.size, ids: all };
    return all;
  }

  /** As `all`, with their last start or stop. */
  get peers(): Peer[] {
    const { presences } = this.options.plane.localState;
    return this.all.map((nodeId) => {
      const { since = 0, isAway = false } = findPresence(presences, nodeId) ?? {};
      return { nodeId, since, isAway };
    });
  }

  /** As `all`, without those that are away: their copies would not count. */
  get present(): NodeId[] {
    return this.peers.filter(({ isAway }) => !isAway).map(({ nodeId }) => nodeId);
  }

  /**
   * Resolves with the first response. If a node fails or is slow, the next one gets the request too. Fails
   * with ConveyorError `unavailable` if all have failed.
   */
  async send<T extends CopyRequestType>(
    type: T,
    request: RequestOf<T>,
  ): Promise<HolderResponse<ResponseOf<T>>> {
    const { plane, timers } = this.options;
    const call = prepareCall(plane, type, request);
    const all = this.present;
    const waiting = [...new Set([...all.filter((id) => id === this.#preferred), ...all])];
    const { promise, resolve, reject } = Promise.withResolvers<HolderResponse<ResponseOf<T>>>();
    const abort = new AbortController();
    const errors: string[] = [];
    let cancelTimer = () => {};
    const askNext = () => {
      cancelTimer();
      const holder = waiting.shift();
      if (abort.signal.aborted) return;
      if (errors.length === all.length) return reject(this.#fail(errors));
      if (holder === undefined) {
        const report = () => this.#fail([...errors, "no answer in time"]);
        cancelTimer = timers.after(COPY_LIMITS.catchUpMs, report);
        return;
      }
      cancelTimer = timers.after(COPY_LIMITS.answerMs, askNext);
      call(holder, abort).then(
        (response) => resolve({ holder, response }),
        (error: unknown) => {
          errors.push(`node ${holder}: ${error instanceof Error ? error.message : error}`);
          askNext();
        },
      );
    };
    this.#failure = this.problem && this.#failure;
    this.#openRequests++;
    askNext();
    try {
      const answered = await promise;
      this.#preferred = answered.holder;
      this.#failure = undefined;
      return answered;
    } finally {
      this.#openRequests--;
      abort.abort();
      cancelTimer();
    }
  }

  /** Sends a request to one node. Fails with ConveyorError. */
  async call<T extends CopyRequestType>(
    id: NodeId,
    type: T,
    request: RequestOf<T>,
    timeoutMs: Millis = COPY_LIMITS.catchUpMs,
  ): Promise<ResponseOf<T>> {
    const { plane, timers } = this.options;
    const timeout = new AbortController();
    const cancel = timers.after(timeoutMs, () => timeout.abort());
    return await prepareCall(plane, type, request)(id, timeout).finally(cancel);
  }

  #fail(errors: readonly string[]): ConveyorError {
    const reason = `no other node stores copies (${errors.join("; ") || "there is none"})`;
    const { clock } = this.options;
    this.#failure = { reason, since: this.#failure?.since ?? clock.wall(), at: clock.monotonic() };
    return new ConveyorError("unavailable", reason);
  }
}

/** For a call that is repeated later if a node does not answer. */
export function ignoreConveyorError(error: unknown): undefined {
  if (!(error instanceof ConveyorError)) throw error;
}
