import {
  ConveyorError,
  type Millis,
  type NodeId,
  type Timers,
  WAIT_LIMITS,
} from "../../../base/mod.ts";
import { waitFor } from "../../../base/wait.ts";
import type { Transport } from "../../transport/mod.ts";
import type { Leadership } from "../consensus/leadership.ts";

type PendingRequest = {
  readonly leader: NodeId;
  readonly reject: (error: ConveyorError) => void;
};

/** A leader that hands over still responds. */
const FORMER_LEADER_MS: Millis = 500;

/**
 * Sends requests to the leader. Without a response in time, or soon after the leader has changed, a request
 * fails with `outcome_unknown`: it may have been executed.
 */
export class LeaderClient {
  readonly #pending = new Set<PendingRequest>();

  constructor(
    private readonly transport: Pick<Transport, "request">,
    leadership: Leadership,
    private readonly timers: Timers,
  ) {
    leadership.onChange(({ leader }) => {
      const affected = [...this.#pending].filter((request) => request.leader !== leader);
      if (affected.length === 0) return;
      timers.after(FORMER_LEADER_MS, () => {
        for (const request of affected) {
          if (request.leader !== leadership.status.leader) request.reject(leaderChanged());
        }
      });
    });
  }

  request(leader: NodeId, request: Uint8Array, signal?: AbortSignal): Promise<Uint8Array> {
    const controller = new AbortController();
    const timeoutMs = WAIT_LIMITS.requestMs;
    const options = { timers: this.timers, timeoutMs, onTimeout: timedOut, signal };
    let pending: PendingRequest | undefined;
    return waitFor<Uint8Array>(options, (waiter) => {
      pending = { leader, reject: waiter.reject };
      this.#pending.add(pending);
      this.transport.request(leader, request, controller.signal).then(
        waiter.resolve,
        waiter.reject,
      );
    }, () => {
      this.#pending.delete(pending!);
      controller.abort();
    });
  }
}

function leaderChanged(): ConveyorError {
  return new ConveyorError(
    "outcome_unknown",
    "the leader changed before it responded; the request may or may not have been executed",
  );
}

function timedOut(): ConveyorError {
  return new ConveyorError(
    "outcome_unknown",
    "the leader has not responded in time; the request may or may not have been executed",
  );
}
