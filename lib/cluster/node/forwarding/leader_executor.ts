import {
  ConveyorError,
  type Millis,
  type NodeId,
  type Timing,
  WAIT_LIMITS,
} from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import type { Leadership } from "../consensus/leadership.ts";
import type { LeaderClient } from "./leader_client.ts";
import { encodeForwarded, type ForwardedRequest } from "./request_codec.ts";

const RETRY_MS: Millis = 20;

export type LeaderExecutorOptions = Timing & {
  readonly nodeId: NodeId;
  readonly leadership: Leadership;
  readonly client: LeaderClient;
  /** Throws when the node is stopping. */
  readonly checkOpen: () => void;
};

/** An operation that only the leader can execute. */
export type LeaderOperation<T> = {
  readonly executeLocally: () => Promise<T>;
  readonly request: ForwardedRequest;
  readonly decodeResponse: (response: Uint8Array) => T;
};

/** Executes operations on the leader: on this node if it is the leader, otherwise by forwarding. */
export class LeaderExecutor {
  constructor(private readonly options: LeaderExecutorOptions) {}

  /**
   * Retries operations that were certainly not executed, because the leader may have changed.
   *
   * Creates no timer and no signal unless it has to wait: they would cost a fifth of a write.
   */
  async execute<T>(operation: LeaderOperation<T>, signal?: AbortSignal): Promise<T> {
    const { nodeId, clock, timers, leadership, client, checkOpen } = this.options;
    const { executeLocally, request, decodeResponse } = operation;
    const deadline = clock.monotonic() + WAIT_LIMITS.leaderMs;
    for (;;) {
      checkOpen();
      const remainingMs = Math.max(0, deadline - clock.monotonic());
      const leader = leadership.status.leader ??
        await leadership.waitForLeader(remainingMs, signal);
      try {
        if (leader === nodeId) return await executeLocally();
        return decodeResponse(await client.request(leader, encodeForwarded(request), signal));
      } catch (cause) {
        const error = request.type === "propose" ? cause : asRetryable(cause);
        const canRetry = error instanceof ConveyorError && error.code === "unavailable" &&
          clock.monotonic() < deadline;
        if (!canRetry) throw error;
      }
      await sleep(timers, RETRY_MS, signal);
    }
  }
}

/** For operations that may be executed twice, such as heartbeats. */
function asRetryable(error: unknown): unknown {
  if (!(error instanceof ConveyorError) || error.code !== "outcome_unknown") return error;
  const message = "the leader has not responded; try again";
  return new ConveyorError("unavailable", message, WAIT_LIMITS.retryAfterMs);
}
