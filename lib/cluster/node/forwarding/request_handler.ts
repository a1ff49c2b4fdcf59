import {
  ConveyorError,
  type Millis,
  NO_BYTES,
  type NodeId,
  type Revision,
} from "../../../base/mod.ts";
import {
  type ClaimPartitions,
  type Command,
  decodeProposal,
  FEATURE_VERSION,
  type RegisterService,
} from "../../state/mod.ts";
import type { MembershipChange, RaftCore } from "../../raft/mod.ts";
import type { Span, Tracing } from "../../../base/telemetry/mod.ts";
import type {
  ClusterStatus,
  Heartbeat,
  HeartbeatResult,
  MemberTopic,
  Registration,
  SidecarHeartbeat,
  SidecarHeartbeatResult,
} from "../api.ts";
import type { Leadership } from "../consensus/leadership.ts";
import type { ProposalQueue, ProposalResult } from "../consensus/proposal_queue.ts";
import type { VersionGate } from "../features/version_gate.ts";
import type { LeaseManager } from "../leases/lease_manager.ts";
import type { MemberManager } from "../members/member_manager.ts";
import type { SidecarManager } from "../leases/sidecar_manager.ts";
import type { OwnerActivity } from "../ownership/owner_activity.ts";
import { traceForwardedProposal } from "../tracing.ts";
import * as messages from "./messages.ts";
import {
  encodeProposalResult,
  encodeRevision,
  encodeStatus,
  type ForwardedRequest,
} from "./request_codec.ts";

export type RequestHandlerOptions = {
  readonly core: Pick<RaftCore, "membership">;
  readonly leadership: Leadership;
  readonly proposals: ProposalQueue;
  readonly leases: LeaseManager;
  readonly sidecars: SidecarManager;
  readonly owners: OwnerActivity;
  readonly memberManager: MemberManager;
  readonly status: () => ClusterStatus;
  readonly gate: VersionGate;
  readonly tracing: Tracing | undefined;
};

type MemberHandler = (request: Uint8Array) => Promise<Uint8Array>;

/** Executes requests on this node, on behalf of other members and of its own clients. */
export class RequestHandler {
  /** Handlers of requests of type `member`. */
  readonly memberHandlers = new Map<MemberTopic, MemberHandler>();

  constructor(private readonly options: RequestHandlerOptions) {}

  /** Returns the encoded response. */
  async handle(request: ForwardedRequest, from: NodeId): Promise<Uint8Array> {
    const { leadership, tracing, status, gate } = this.options;
    switch (request.type) {
      case "propose": {
        if (leadership.status.role !== "leader") throw notLeader();
        // Only a node of an older release proposes while the gate is closed.
        if (!gate.isOpen) throw gate.createRefusal();
        // Throws for commands of a newer version, which must not get into the log.
        const { command } = decodeProposal(request.command);
        const submit = (span?: Span) =>
          this.propose(command, request.command, from, span, request.siblingIds);
        return encodeProposalResult(
          await traceForwardedProposal(tracing, request.traceparent, submit),
        );
      }
      case "heartbeat":
        return messages.HEARTBEAT_RESULTS.encode(await this.heartbeat(request.heartbeats));
      case "sidecar_heartbeat":
        return messages.SIDECAR_HEARTBEAT_RESULT.encode(
          await this.sidecarHeartbeat(request.heartbeat),
        );
      case "last_heartbeats":
        return messages.LAST_HEARTBEATS.encode(this.lastHeartbeats(request.registrations));
      case "confirm_owner":
        return encodeRevision(await this.confirmOwner(from));
      case "change_members":
        return encodeRevision(await this.changeMembers(request.change));
      case "transfer_leadership":
        await this.transferLeadership(request.from, request.target);
        return NO_BYTES;
      case "status":
        return encodeStatus(status());
      case "feature_version":
        return encodeRevision(FEATURE_VERSION);
      case "member":
        return await this.#callMemberHandler(request.topic, request.request);
      default: {
        const rest: never = request;
        return rest;
      }
    }
  }

  /** `encoded` is the same command. */
  propose(
    command: Command,
    encoded: Uint8Array,
    from: NodeId,
    span?: Span,
    siblingIds: readonly string[] = [],
  ): Promise<ProposalResult> {
    const { proposals, owners } = this.options;
    if (command.type === "register") return this.#register(command, encoded, span, siblingIds);
    if (command.type !== "claim_partitions") return proposals.submit(encoded, span);
    return owners.claim(
      this.#withPossibleCopies(command),
      (allowed) => proposals.submit(allowed, span),
      from,
    );
  }

  /** With one voter, no record is on two disks that count. */
  #withPossibleCopies(claim: ClaimPartitions): ClaimPartitions {
    const members = this.options.core.membership?.members ?? [];
    const lacksHolder = members.some(({ worker }) => worker) &&
      members.filter(({ voter }) => voter).length < 2;
    if (!lacksHolder || claim.copies === undefined) return claim;
    return { ...claim, copies: { ...claim.copies, isWanted: false } };
  }

  /** A revision has one event at most, so each suspension is a command of its own. */
  async #register(
    { service }: RegisterService,
    encoded: Uint8Array,
    span: Span | undefined,
    siblingIds: readonly string[],
  ): Promise<ProposalResult> {
    const result = await this.options.proposals.submit(encoded, span);
    await this.options.leases.suspendDisplaced(service.serviceId, siblingIds);
    return result;
  }

  /** See `OwnerActivity.confirm`. */
  async confirmOwner(owner: NodeId): Promise<Revision> {
    const revision = await this.options.owners.confirm(owner);
    if (revision === undefined) throw notLeader();
    return revision;
  }

  changeMembers(change: MembershipChange): Promise<Revision> {
    return this.options.memberManager.change(change);
  }

  /** See `MemberManager.transfer`. */
  // deno-lint-ignore require-await -- errors become rejections
  async transferLeadership(from: NodeId, target: NodeId | undefined): Promise<void> {
    this.options.memberManager.transfer(from, target);
  }

  async #callMemberHandler(topic: MemberTopic, request: Uint8Array): Promise<Uint8Array> {
    const handler = this.memberHandlers.get(topic);
    if (handler !== undefined && this.options.gate.isOpen) return await handler(request);
    throw new ConveyorError("unavailable", "this node is starting; try again");
  }

  async heartbeat(heartbeats: readonly Heartbeat[]): Promise<HeartbeatResult[]> {
    const results = await this.options.leases.heartbeat(heartbeats);
    if (results === undefined) throw notLeader();
    return results;
  }

  async sidecarHeartbeat(heartbeat: SidecarHeartbeat): Promise<SidecarHeartbeatResult> {
    const result = await this.options.sidecars.heartbeat(heartbeat);
    if (result === undefined) throw notLeader();
    return result;
  }

  lastHeartbeats(registrations: readonly Registration[]): (Millis | undefined)[] {
    const { leases } = this.options;
    return registrations.map((registration) => leases.lastHeartbeat(registration));
  }
}

function notLeader(): ConveyorError {
  return new ConveyorError("unavailable", "this node is not the leader; try again");
}
