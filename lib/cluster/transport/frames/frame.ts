/** The frames of the protocol between nodes. `proto/raft.proto` defines their encoding. */
import type { ClusterId, ConveyorError, Incarnation, NodeId } from "../../../base/mod.ts";
import type { Message } from "../../raft/mod.ts";
import type { Introduction } from "../transport.ts";

/** Must be the same on all nodes of a cluster. */
export const PROTOCOL_VERSION = 1;

/**
 * Identifies a member. The incarnation changes if the node loses its disk, and its vote with it.
 */
export type MemberIdentity = {
  readonly clusterId: ClusterId;
  readonly nodeId: NodeId;
  readonly incarnation: Incarnation;
};

export type MemberHello = {
  readonly type: "member";
  readonly own: MemberIdentity;
  /** The caller's Raft address: the other node may not know a new member yet. */
  readonly address: string;
  /** The member that the caller expects. */
  readonly peer: Pick<MemberIdentity, "nodeId" | "incarnation">;
};

export type HelloPurpose = MemberHello | {
  readonly type: "introduction";
  readonly introduction: Introduction;
};

export type WelcomePurpose =
  | { readonly type: "member"; readonly identity: MemberIdentity }
  | { readonly type: "introduction"; readonly introduction: Introduction };

/** Why a hello was refused. */
export type RefusalReason =
  | "version"
  | "not_ready"
  | "cluster"
  | "wrong_node"
  | "not_member"
  | "incarnation"
  | "introduction"
  | "removed";

export type Refusal = { readonly reason: RefusalReason; readonly message: string };

/** `purpose` is undefined if the protocol versions differ: then only the version is readable. */
export type HelloFrame = {
  readonly type: "hello";
  readonly version: number;
  readonly purpose: HelloPurpose | undefined;
};

/** A fragment of a request or response. `more` is true unless it is the last one. */
export type BodyFrame = {
  readonly type: "request" | "answer";
  readonly id: number;
  readonly data: Uint8Array;
  readonly more: boolean;
};

export type FailureFrame = {
  readonly type: "failure";
  readonly id: number;
  readonly error: ConveyorError;
};

export type Frame =
  | HelloFrame
  | { readonly type: "welcome"; readonly purpose: WelcomePurpose }
  | { readonly type: "refusal"; readonly refusal: Refusal }
  | { readonly type: "message"; readonly message: Message }
  | BodyFrame
  | FailureFrame
  | { readonly type: "cancel"; readonly id: number }
  | { readonly type: "ping" };
