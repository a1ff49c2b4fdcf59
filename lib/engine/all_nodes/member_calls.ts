import { ConveyorError, DELIVERY_LIMITS, type NodeId, type Timers } from "../../base/mod.ts";
import type { CallOptions, ControlPlane } from "../../cluster/node/api.ts";
import {
  PEER_REQUESTS,
  type PeerHandlers,
  prepareCall,
  type RequestOf,
  type RequestType,
  type ResponseOf,
} from "../peer_requests.ts";

export type MemberCallsOptions = {
  readonly plane: ControlPlane;
  readonly nodeId: NodeId;
  readonly timers: Timers;
  readonly handlers: PeerHandlers;
};

export type Answers<Type extends RequestType> = {
  readonly responses: readonly ResponseOf<Type>[];
  readonly responders: readonly NodeId[];
  readonly unreachable: readonly NodeId[];
};

/** Sends requests about records to the nodes of the cluster, including this one. */
export class MemberCalls {
  constructor(private readonly options: MemberCallsOptions) {}

  async nodeIds(local: boolean): Promise<NodeId[]> {
    const { plane, nodeId } = this.options;
    if (local) return [nodeId];
    const { members } = await plane.status();
    const started = members.filter(({ role }) => role !== "awaited");
    const ids = new Set([nodeId, ...started.map(({ nodeId }) => nodeId)]);
    return [...ids].sort((a, b) => a - b);
  }

  /** Calls all nodes with a short timeout. */
  async callAll<Type extends RequestType>(
    type: Type,
    request: RequestOf<Type>,
    nodeIds?: Iterable<NodeId>,
    timeoutMs: number = DELIVERY_LIMITS.statusTimeoutMs,
  ): Promise<Answers<Type>> {
    const timeout = new AbortController();
    const { timers } = this.options;
    const cancel = timers.after(timeoutMs, () => timeout.abort());
    const responses: ResponseOf<Type>[] = [];
    const responders: NodeId[] = [];
    const unreachable: NodeId[] = [];
    await Promise.all(Array.from(nodeIds ?? await this.nodeIds(false), async (id) => {
      try {
        responses.push(await this.call(id, type, request, timeout));
        responders.push(id);
      } catch (error) {
        if (!(error instanceof ConveyorError)) throw error;
        unreachable.push(id);
      }
    }));
    cancel();
    return { responses, responders, unreachable };
  }

  async call<Type extends RequestType>(
    id: NodeId,
    type: Type,
    request: RequestOf<Type>,
    { signal }: CallOptions,
  ): Promise<ResponseOf<Type>> {
    const { plane, nodeId, handlers } = this.options;
    if (id !== nodeId) return await prepareCall(plane, type, request)(id, signal && { signal });
    // The caller gets a copy, as from any other node.
    const { encode, decode } = PEER_REQUESTS[type].response;
    return decode(encode(await handlers[type](request)));
  }
}

export function isUnreachable(error: unknown): boolean {
  return error instanceof ConveyorError && error.code === "unavailable";
}
