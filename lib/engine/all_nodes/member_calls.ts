import { Buffer } from "node:buffer";
import { ConveyorError, DELIVERY_LIMITS, type NodeId, type Timers } from "../../base/mod.ts";
import type { CallOptions, ControlPlane } from "../../cluster/node/api.ts";
import type {
  MemberRequest,
  MemberRequestHandler,
  MemberResponses,
  Question,
} from "./member_requests.ts";

export type MemberCallsOptions = {
  readonly plane: ControlPlane;
  readonly nodeId: NodeId;
  readonly timers: Timers;
  readonly handler: MemberRequestHandler;
};

export type Answers<Type extends keyof MemberResponses> = {
  readonly responses: readonly MemberResponses[Type][];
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
  async callAll<Type extends keyof MemberResponses>(
    request: Question<Type>,
    nodeIds?: Iterable<NodeId>,
  ): Promise<Answers<Type>> {
    const timeout = new AbortController();
    const { timers } = this.options;
    const cancel = timers.after(DELIVERY_LIMITS.statusTimeoutMs, () => timeout.abort());
    const responses: MemberResponses[Type][] = [];
    const responders: NodeId[] = [];
    const unreachable: NodeId[] = [];
    await Promise.all(Array.from(nodeIds ?? await this.nodeIds(false), async (id) => {
      try {
        responses.push(await this.ask<Type>(id, request, timeout));
        responders.push(id);
      } catch (error) {
        if (!(error instanceof ConveyorError)) throw error;
        unreachable.push(id);
      }
    }));
    cancel();
    return { responses, responders, unreachable };
  }

  async ask<Type extends keyof MemberResponses>(
    id: NodeId,
    request: Question<Type>,
    options: CallOptions,
  ): Promise<MemberResponses[Type]> {
    return JSON.parse(toString(await this.call(id, request, options)));
  }

  async call(id: NodeId, request: MemberRequest, { signal }: CallOptions): Promise<Uint8Array> {
    const { plane, nodeId } = this.options;
    if (id === nodeId) return await this.options.handler.handle(request);
    const bytes = Buffer.from(JSON.stringify(request));
    return await plane.callMember(id, bytes, signal === undefined ? {} : { signal });
  }
}

export function isUnreachable(error: unknown): boolean {
  return error instanceof ConveyorError && error.code === "unavailable";
}

export function toString(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}
