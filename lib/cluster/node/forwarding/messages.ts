/** The bodies of requests to the leader, and of its responses. */
import { type Incarnation, type Millis, type NodeId, nodeId } from "../../../base/mod.ts";
import type { MembershipChange } from "../../raft/mod.ts";
import {
  codec as c,
  type HeartbeatCommand,
  type HeartbeatCommands,
  NODE,
  type PipelineAssignment,
  type ServiceHealth,
  type StageTarget,
} from "../../state/mod.ts";
import type {
  Heartbeat,
  HeartbeatResult,
  Registration,
  SidecarHeartbeat,
  SidecarHeartbeatResult,
} from "../api.ts";
import {
  array,
  entries,
  list,
  type Message,
  message,
  name,
  optional,
  string,
  tuple,
  union,
} from "./wire.ts";

type Component = ServiceHealth["components"] extends ReadonlyMap<string, infer V> ? V : never;

const status = name(["healthy", "degraded", "unhealthy"]);
const partitions = list(c.integer);

type ProposalWithSiblings = {
  readonly command: Uint8Array;
  readonly siblingIds: readonly string[];
  readonly traceparent?: string | undefined;
};

export const PROPOSAL_WITH_SIBLINGS: Message<ProposalWithSiblings> = message(
  c.inline<ProposalWithSiblings>({
    command: c.bytes,
    siblingIds: list(string),
    traceparent: optional(string),
  }),
  "registration",
);

export const HEARTBEATS: Message<readonly Heartbeat[]> = message(
  c.rest(tuple<Heartbeat>({
    serviceId: string,
    registrationId: string,
    health: optional(tuple<ServiceHealth>({
      status,
      message: string,
      components: entries(c.inline<Component>({ name: string, status, message: string })),
    })),
    activeRequests: optional(c.number),
    groups: c.tail(entries(c.integer)),
  })),
  "heartbeats",
);

/** After a malformed one, the leases may have been renewed. */
export const HEARTBEAT_RESULTS: Message<readonly HeartbeatResult[]> = message(
  c.rest(tuple<HeartbeatResult>({
    serviceId: string,
    acknowledged: c.boolean,
    remainingTtlMs: c.number,
    pendingCommands: c.tail(tuple<HeartbeatCommands>({
      commands: list(union<HeartbeatCommand>({
        drain: { reason: string, timeout: c.number },
        resume: {},
        revoke: { groupId: string, partitions, generation: c.integer },
        assign: {
          groupId: string,
          partitions,
          generation: c.integer,
          all: partitions,
          joinedRevision: c.tail(c.integer),
        },
      })),
      generations: entries(c.integer),
    })),
  })),
  "response from the leader",
  "outcome_unknown",
);

export const SIDECAR_HEARTBEAT: Message<SidecarHeartbeat> = message(
  c.inline<SidecarHeartbeat>({
    sidecarId: string,
    health: entries(c.boolean),
    appliedVersions: entries(c.number),
    rejectionReasons: entries(string),
    activeRequests: optional(c.number),
  }),
  "sidecar heartbeat",
);

/** Empty if no sidecar hosts the stage. One item is a local service, two are another sidecar. */
const target = c.converted(
  list(string),
  (it: StageTarget | undefined) =>
    it === undefined ? [] : it.type === "local" ? [it.endpoint] : [it.sidecarId, it.endpoint],
  ([first, second]): StageTarget | undefined => {
    if (first === undefined) return undefined;
    if (second === undefined) return { type: "local", endpoint: first };
    return { type: "remote", sidecarId: first, endpoint: second };
  },
);

export const SIDECAR_HEARTBEAT_RESULT: Message<SidecarHeartbeatResult> = message(
  c.inline<SidecarHeartbeatResult>({
    acknowledged: c.boolean,
    assign: list(tuple<PipelineAssignment>({
      pipelineId: string,
      version: c.integer,
      stageIds: list(string),
      targets: list(target),
    })),
    revoke: list(string),
    drain: optional(array(c.inline({ pipelineIds: list(string), timeout: c.number }))),
  }),
  "response from the leader",
  "outcome_unknown",
);

export const REGISTRATIONS: Message<readonly Registration[]> = message(
  c.rest(c.inline<Registration>({ serviceId: string, registrationId: string })),
  "message about last heartbeats",
);

/** Wall-clock times; undefined for registrations without a heartbeat. */
export const LAST_HEARTBEATS: Message<readonly (Millis | undefined)[]> = message(
  c.rest(c.nullable(c.number)),
  "message about last heartbeats",
);

type FlatChange = Pick<MembershipChange, "type" | "id"> & {
  address: string;
  incarnation: string;
  keepsRecords?: boolean | undefined;
};

export const MEMBERSHIP_CHANGE: Message<MembershipChange> = message(
  c.converted(
    c.inline<FlatChange>({
      type: name(["add", "start", "promote", "remove", "join", "leave"]),
      id: NODE,
      address: string,
      incarnation: string,
      keepsRecords: c.tail(c.boolean),
    }),
    (change: MembershipChange) => ({ address: "", incarnation: "", ...change }),
    ({ type, id, address, incarnation, keepsRecords }): MembershipChange => {
      if (type === "start" || type === "join") {
        return { type, id, address, incarnation: incarnation as Incarnation };
      }
      if (type === "remove" && keepsRecords) return { type, id, keepsRecords };
      return type === "add" ? { type, id, address } : { type, id };
    },
  ),
  "request to change the members",
);

type Transfer = { readonly from: NodeId; readonly target: NodeId | undefined };

export const TRANSFER: Message<Transfer> = message(
  c.inline<Transfer>({
    from: NODE,
    target: c.converted(
      c.integer,
      (id: NodeId | undefined) => id ?? 0,
      (id) => id === 0 ? undefined : nodeId(id),
    ),
  }),
  "request to change the members",
);
