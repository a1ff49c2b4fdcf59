/** Encoding of requests between members. Between versions, tags and formats must not change. */
import { decode, encode } from "@msgpack/msgpack";
import { ConveyorError, dataViewOf, type NodeId, type Revision } from "../../../base/mod.ts";
import type { MembershipChange } from "../../raft/mod.ts";
import { decodeOutcome, encodeOutcome } from "../../state/mod.ts";
import type {
  ClusterStatus,
  Heartbeat,
  MemberTopic,
  Registration,
  SidecarHeartbeat,
} from "../api.ts";
import type { ProposalResult } from "../consensus/proposal_queue.ts";
import * as messages from "./messages.ts";

/** A request from another member. All but `member` are for the leader. */
export type ForwardedRequest =
  | {
    readonly type: "propose";
    readonly command: Uint8Array;
    /** W3C Trace Context; undefined if the call is not traced. */
    readonly traceparent?: string | undefined;
    /** See `ProposeOptions`. */
    readonly siblingIds?: readonly string[] | undefined;
  }
  | { readonly type: "heartbeat"; readonly heartbeats: readonly Heartbeat[] }
  | { readonly type: "sidecar_heartbeat"; readonly heartbeat: SidecarHeartbeat }
  | { readonly type: "last_heartbeats"; readonly registrations: readonly Registration[] }
  /** For the member that sends it. */
  | { readonly type: "confirm_owner" }
  | { readonly type: "change_members"; readonly change: MembershipChange }
  | {
    readonly type: "transfer_leadership";
    readonly from: NodeId;
    readonly target: NodeId | undefined;
  }
  | { readonly type: "status" }
  /** Asks any member for the feature version that it supports. */
  | { readonly type: "feature_version" }
  /** For the handler of `ControlPlane.handleMemberCalls`. */
  | { readonly type: "member"; readonly topic: MemberTopic; readonly request: Uint8Array };

const PROPOSE = 1;
const HEARTBEAT = 2;
const STATUS = 3;
const SIDECAR_HEARTBEAT = 4;
const MEMBER = 5;
const TRACED_PROPOSE = 6;
const LAST_HEARTBEATS = 7;
const CONFIRM_OWNER = 8;
const CHANGE_MEMBERS = 9;
const TRANSFER_LEADERSHIP = 10;
const PROPOSE_WITH_SIBLINGS = 11;
const MEMBER_AUDIT = 20;
const FEATURE_VERSION = 30;

const TOPIC_TAGS: Readonly<Record<MemberTopic, number>> = { records: MEMBER, audit: MEMBER_AUDIT };

/** One tag byte, then the command as it is in the log, or MessagePack. */
export function encodeForwarded(request: ForwardedRequest): Uint8Array {
  switch (request.type) {
    case "propose":
      if (request.siblingIds !== undefined) {
        const proposal = { ...request, siblingIds: request.siblingIds };
        return addTag(PROPOSE_WITH_SIBLINGS, messages.PROPOSAL_WITH_SIBLINGS.encode(proposal));
      }
      return request.traceparent === undefined
        ? addTag(PROPOSE, request.command)
        : addTag(TRACED_PROPOSE, addTraceparent(request.traceparent, request.command));
    case "heartbeat":
      return addTag(HEARTBEAT, messages.HEARTBEATS.encode(request.heartbeats));
    case "sidecar_heartbeat":
      return addTag(SIDECAR_HEARTBEAT, messages.SIDECAR_HEARTBEAT.encode(request.heartbeat));
    case "last_heartbeats":
      return addTag(LAST_HEARTBEATS, messages.REGISTRATIONS.encode(request.registrations));
    case "confirm_owner":
      return new Uint8Array([CONFIRM_OWNER]);
    case "change_members":
      return addTag(CHANGE_MEMBERS, messages.MEMBERSHIP_CHANGE.encode(request.change));
    case "transfer_leadership":
      return addTag(TRANSFER_LEADERSHIP, messages.TRANSFER.encode(request));
    case "status":
      return new Uint8Array([STATUS]);
    case "feature_version":
      return new Uint8Array([FEATURE_VERSION]);
    case "member":
      return addTag(TOPIC_TAGS[request.topic], request.request);
  }
}

/**
 * Throws ConveyorError: `unimplemented` for requests of a newer version, `invalid_argument` for
 * malformed ones.
 */
export function decodeForwarded(bytes: Uint8Array): ForwardedRequest {
  const body = bytes.subarray(1);
  switch (bytes[0]) {
    case PROPOSE:
      // Copied, because the command is modified in place and kept longer than the message.
      return { type: "propose", command: body.slice() };
    case TRACED_PROPOSE: {
      const traceparent = UTF8.decode(body.subarray(0, TRACEPARENT_BYTES));
      return { type: "propose", command: body.slice(TRACEPARENT_BYTES), traceparent };
    }
    case PROPOSE_WITH_SIBLINGS: {
      const proposal = messages.PROPOSAL_WITH_SIBLINGS.decode(body);
      return { type: "propose", ...proposal, command: new Uint8Array(proposal.command) };
    }
    case HEARTBEAT:
      return { type: "heartbeat", heartbeats: messages.HEARTBEATS.decode(body) };
    case SIDECAR_HEARTBEAT:
      return { type: "sidecar_heartbeat", heartbeat: messages.SIDECAR_HEARTBEAT.decode(body) };
    case LAST_HEARTBEATS:
      return { type: "last_heartbeats", registrations: messages.REGISTRATIONS.decode(body) };
    case CONFIRM_OWNER:
      return { type: "confirm_owner" };
    case CHANGE_MEMBERS:
      return { type: "change_members", change: messages.MEMBERSHIP_CHANGE.decode(body) };
    case TRANSFER_LEADERSHIP:
      return { type: "transfer_leadership", ...messages.TRANSFER.decode(body) };
    case STATUS:
      return { type: "status" };
    case FEATURE_VERSION:
      return { type: "feature_version" };
    case MEMBER:
      return { type: "member", topic: "records", request: body };
    case MEMBER_AUDIT:
      return { type: "member", topic: "audit", request: body };
    default:
      throw new ConveyorError(
        "unimplemented",
        "the leader runs an older version that does not support this request; upgrade all nodes",
      );
  }
}

function addTag(tag: number, body: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(1 + body.length);
  bytes[0] = tag;
  bytes.set(body, 1);
  return bytes;
}

/** Length of a `traceparent` header in version 00 of Trace Context. */
const TRACEPARENT_BYTES = 55;
const UTF8 = new TextDecoder();

function addTraceparent(traceparent: string, command: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(TRACEPARENT_BYTES + command.length);
  new TextEncoder().encodeInto(traceparent, bytes);
  bytes.set(command, TRACEPARENT_BYTES);
  return bytes;
}

export function encodeProposalResult({ outcome, revision }: ProposalResult): Uint8Array {
  const body = encodeOutcome(outcome);
  const bytes = new Uint8Array(8 + body.length);
  new DataView(bytes.buffer).setFloat64(0, revision);
  bytes.set(body, 8);
  return bytes;
}

export function decodeProposalResult(bytes: Uint8Array): ProposalResult {
  const view = dataViewOf(bytes);
  const revision: Revision = view.getFloat64(0);
  return { outcome: decodeOutcome(bytes.subarray(8)), revision };
}

export function encodeRevision(revision: Revision): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setFloat64(0, revision);
  return bytes;
}

export function decodeRevision(bytes: Uint8Array): Revision {
  return dataViewOf(bytes).getFloat64(0);
}

/** The property names of `ClusterStatus` are part of the format. */
export function encodeStatus(status: ClusterStatus): Uint8Array {
  return encode(status, { ignoreUndefined: true });
}

export function decodeStatus(bytes: Uint8Array): ClusterStatus {
  const status = decode(bytes) as ClusterStatus;
  // Adds the undefined properties that the encoding omits.
  const members = status.members.map((member) => ({ ...member, lastContact: member.lastContact }));
  return { ...status, clusterId: status.clusterId, leaderId: status.leaderId, members };
}
