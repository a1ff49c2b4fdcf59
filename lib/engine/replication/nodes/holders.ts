import { ConveyorError, COPY_LIMITS, type Millis, type NodeId } from "../../../base/mod.ts";
import type { Demand, Peer } from "../core/mod.ts";
import { findPresence, isWorker } from "../../../cluster/state/mod.ts";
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

/** The nodes that can hold copies for this one. It keeps using the same ones while they answer. */
export class Holders {
  #failure: { readonly reason: string; readonly since: Millis; readonly at: Millis } | undefined;
  /** Every partition asks for it. */
  #all: { members: unknown; removedCount: number; ids: readonly NodeId[] } | undefined;
  #openRequests = 0;
  /** The holders of the last request. */
  #preferred: readonly NodeId[] = [];

  constructor(private readonly options: NodeParts) {}

  /** Why no node takes copies, while they are being sent. `since` is on the wall clock. */
  get problem(): { readonly reason: string; readonly since: Millis } | undefined {
    const age = this.options.clock.monotonic() - (this.#failure?.at ?? -Infinity);
    return this.#openRequests > 0 || age < RETRY_WITHIN_MS ? this.#failure : undefined;
  }

  /** The other voters, in an order that depends on this node, so that the copies of all nodes are spread evenly. */
  get all(): readonly NodeId[] {
    const { nodeId, plane: { localMembers, localState: { removedNodes } } } = this.options;
    const { members, removedCount, ids: known = [] } = this.#all ?? {};
    if (members === localMembers && removedCount === removedNodes.ids.size) return known;
    const ids = localMembers.filter(({ id, voter }) => voter && !removedNodes.has(id))
      .map(({ id }) => id).sort((a, b) => a - b);
    const start = ids.includes(nodeId) ? ids.indexOf(nodeId) : nodeId % ids.length;
    const all = [...ids.slice(start), ...ids.slice(0, start)].filter((id) => id !== nodeId);
    this.#all = { members: localMembers, removedCount: removedNodes.ids.size, ids: all };
    return all;
  }

  /** How many holders an entry needs to be on two voters, or on the only one. */
  get copyCount(): number {
    return this.#isWorker && this.hasTwoVoters ? 2 : 1;
  }

  get hasTwoVoters(): boolean {
    return this.all.length >= (this.#isWorker ? 2 : 1);
  }

  get #isWorker(): boolean {
    return isWorker(this.options.plane.localState.removedNodes.workers, this.options.nodeId);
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
   * Resolves with the first `count` responses, or with fewer if all other nodes have failed. If a node fails or
   * is slow, the next one gets the request too. Fails with ConveyorError `unavailable` without any response.
   */
  async send<T extends CopyRequestType>(
    type: T,
    request: RequestOf<T>,
    { count, keptBy }: Demand,
  ): Promise<HolderResponse<ResponseOf<T>>[]> {
    const { plane, timers } = this.options;
    const call = prepareCall(plane, type, request);
    const all = this.present.filter((id) => !keptBy.includes(id));
    const waiting = [...new Set([...this.#preferred.filter((id) => all.includes(id)), ...all])];
    const { promise, resolve } = Promise.withResolvers<void>();
    const abort = new AbortController();
    const answers: HolderResponse<ResponseOf<T>>[] = [];
    const errors: string[] = [];
    const hasEnded = (): boolean =>
      answers.length >= count || answers.length + errors.length === all.length;
    let cancelTimer = () => {};
    const askNext = () => {
      cancelTimer();
      if (hasEnded()) return resolve();
      const holder = waiting.shift();
      if (holder === undefined) {
        const report = () => this.#fail([...errors, "no answer in time"]);
        cancelTimer = timers.after(COPY_LIMITS.catchUpMs, report);
        return;
      }
      cancelTimer = timers.after(COPY_LIMITS.answerMs, askNext);
      call(holder, abort).then(
        (response) => {
          if (!hasEnded()) answers.push({ holder, response });
          if (hasEnded()) resolve();
        },
        (error: unknown) => {
          errors.push(`node ${holder}: ${error instanceof Error ? error.message : error}`);
          askNext();
        },
      );
    };
    this.#failure = this.problem && this.#failure;
    this.#openRequests++;
    for (let i = 0; i < count; i++) askNext();
    await promise;
    this.#openRequests--;
    abort.abort();
    cancelTimer();
    if (answers.length === 0) throw this.#fail(errors);
    this.#preferred = [...answers.map(({ holder }) => holder), ...keptBy];
    if (answers.length === count) this.#failure = undefined;
    return answers;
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
