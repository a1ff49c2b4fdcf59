import { Buffer } from "node:buffer";
import type { AuditEvent, AuditLog } from "../../../base/audit/mod.ts";
import { DELIVERY_LIMITS, type NodeId, type Timers } from "../../../base/mod.ts";
import type { ControlPlane } from "../../../cluster/node/api.ts";

export type NodeAuditEvent = AuditEvent & { readonly nodeId: NodeId };

/** The latest events of the audit logs of all nodes. */
export class ClusterAudit {
  constructor(
    private readonly plane: ControlPlane,
    private readonly log: AuditLog,
    private readonly timers: Timers,
  ) {
    const answer = (request: Uint8Array) => {
      const limit = Number(Buffer.from(request).toString());
      return Promise.resolve(Buffer.from(JSON.stringify(log.latest(limit))));
    };
    plane.handleMemberCalls(answer, "audit");
  }

  /** Newest first. */
  async latest(limit: number): Promise<{
    readonly events: readonly NodeAuditEvent[];
    readonly unreachable: readonly NodeId[];
  }> {
    const { nodeId: ownId, members } = await this.plane.status();
    const timeout = new AbortController();
    const cancel = this.timers.after(DELIVERY_LIMITS.statusTimeoutMs, () => timeout.abort());
    const unreachable: NodeId[] = [];
    const started = members.filter(({ role }) => role !== "awaited");
    const events = await Promise.all(started.map(async ({ nodeId }): Promise<NodeAuditEvent[]> => {
      const latest = nodeId === ownId
        ? this.log.latest(limit)
        : await this.#ask(nodeId, limit, timeout.signal).catch(() => void unreachable.push(nodeId));
      return (latest ?? []).map((event) => ({ ...event, nodeId }));
    }));
    cancel();
    return { events: events.flat().sort((a, b) => b.time - a.time).slice(0, limit), unreachable };
  }

  async #ask(nodeId: NodeId, limit: number, signal: AbortSignal): Promise<AuditEvent[]> {
    const request = Buffer.from(String(limit));
    const response = await this.plane.callMember(nodeId, request, { signal, topic: "audit" });
    return JSON.parse(Buffer.from(response).toString()) as AuditEvent[];
  }
}
