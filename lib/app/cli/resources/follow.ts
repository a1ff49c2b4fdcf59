import { status as Code } from "@grpc/grpc-js";
import { CLI_LIMITS } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import {
  CallError,
  type ClientMethod,
  type ClusterClient,
  NoNodeError,
  readStream,
} from "../client.ts";
import type { Io } from "../io.ts";

export type Follower<Request, Response> = {
  readonly method: ClientMethod<Request, Response>;
  /** The request of the next stream. Without `canResume`, it must start with the whole state. */
  readonly start: (canResume: boolean) => Request;
  readonly onMessage: (message: Response) => void;
};

/** The revision to resume from is too old, or is one of a cluster that was replaced. */
const UNUSABLE_REVISION: readonly Code[] = [Code.OUT_OF_RANGE, Code.INVALID_ARGUMENT];

/**
 * Reads a watch from one node after another. Throws if no node is available at the start, and for
 * errors that a retry does not cure.
 */
export async function follow<Request, Response>(
  client: ClusterClient,
  { method, start, onMessage }: Follower<Request, Response>,
  io: Io,
): Promise<never> {
  const state = { messageCount: 0, canResume: false, isInterrupted: false };
  const receive = (message: Response) => {
    if (state.isInterrupted) io.err("the watch has resumed\n");
    state.isInterrupted = false;
    state.canResume = true;
    state.messageCount++;
    onMessage(message);
    return true;
  };
  client.enablePings();
  for (;;) {
    const countBefore = state.messageCount;
    try {
      await client.tryNodes((node, metadata) =>
        readStream(node, method, start(state.canResume), metadata, receive)
      );
    } catch (error) {
      if (state.canResume && error instanceof CallError && UNUSABLE_REVISION.includes(error.code)) {
        io.err("the watch cannot resume at its revision; only the differences are shown\n");
        state.canResume = false;
        continue;
      }
      if (state.messageCount === 0 || !isTemporary(error)) throw error;
    }
    if (state.messageCount > countBefore) continue;
    if (!state.isInterrupted) io.err("no node is available; the watch waits for one\n");
    state.isInterrupted = true;
    await sleep(io.timers, CLI_LIMITS.watchRetryMs);
  }
}

function isTemporary(error: unknown): boolean {
  if (error instanceof CallError) {
    return [Code.RESOURCE_EXHAUSTED, Code.UNAVAILABLE].includes(error.code);
  }
  return error instanceof NoNodeError;
}
