/** Converts Raft messages to and from protobuf. */
import type { Cluster as WireCluster } from "../../../../proto/gen/conveyor_etl/raft/Cluster.ts";
import type { Entry as WireEntry } from "../../../../proto/gen/conveyor_etl/raft/Entry.ts";
import type { LogPosition as WirePosition } from "../../../../proto/gen/conveyor_etl/raft/LogPosition.ts";
import type { Message as WireMessage } from "../../../../proto/gen/conveyor_etl/raft/Message.ts";
import type { SnapshotMeta as WireMeta } from "../../../../proto/gen/conveyor_etl/raft/SnapshotMeta.ts";
import { type ClusterId, type Incarnation, type NodeId, nodeId } from "../../../base/mod.ts";
import type {
  Entry,
  EntryKind,
  LogPosition,
  Member,
  Message,
  MessageOf,
  SnapshotMeta,
} from "../../raft/mod.ts";
import { FormatError, readBytes, readInteger, readString, required } from "./wire_values.ts";

const KIND_NUMBERS = { noop: 1, command: 2, membership: 3 } as const satisfies Record<
  EntryKind,
  number
>;
const KINDS: readonly (EntryKind | undefined)[] = [undefined, "noop", "command", "membership"];

export function toWireMessage(message: Message): WireMessage {
  switch (message.type) {
    case "append":
      return { append: { ...message, entries: message.entries.map(toWireEntry) } };
    case "snapshot_chunk":
      return { snapshot_chunk: { ...message, snapshot: toWireMeta(message.snapshot) } };
    case "read_reply": {
      const { term, id, index } = message;
      return { read_reply: index === undefined ? { term, id } : { term, id, index } };
    }
    default:
      // The remaining messages have the same fields as in protobuf.
      return { [message.type]: message satisfies WireMessage[typeof message.type] };
  }
}

function toWireEntry({ index, term, kind, data }: Entry): WireEntry {
  return { index, term, kind: KIND_NUMBERS[kind], data };
}

function toWireMeta({ position, membership }: SnapshotMeta): WireMeta {
  return { position, membership_index: membership.index, membership: toWireCluster(membership) };
}

export function toWireCluster(
  cluster: { readonly clusterId: ClusterId; readonly members: readonly Member[] },
): WireCluster {
  return {
    cluster_id: cluster.clusterId,
    members: cluster.members.map(({ id, address, incarnation, voter, worker }) => ({
      node_id: id,
      address,
      incarnation,
      voter,
      ...(worker && { worker }),
    })),
  };
}

type Name = Message["type"];
/** Without those that all messages have. */
type Fields<N extends Name> = Omit<MessageOf<N>, "type" | "term">;
type Readers = {
  readonly [N in Name]: (wire: NonNullable<WireMessage[N]>) => Fields<N>;
};

const READERS: Readers = {
  append: (wire) => ({
    prev: readPosition(wire.prev),
    entries: (wire.entries ?? []).map(readEntry),
    commit: readInteger(wire.commit),
    round: readInteger(wire.round),
  }),
  append_accepted: (wire) => ({ match: readInteger(wire.match), round: readInteger(wire.round) }),
  append_rejected: (wire) => ({
    prev: readInteger(wire.prev),
    hint: readPosition(wire.hint),
    round: readInteger(wire.round),
  }),
  heartbeat: (wire) => ({ commit: readInteger(wire.commit), round: readInteger(wire.round) }),
  heartbeat_reply: (wire) => ({ round: readInteger(wire.round) }),
  read_request: (wire) => ({ id: readInteger(wire.id) }),
  read_reply: (wire) => ({
    id: readInteger(wire.id),
    index: Object.hasOwn(wire, "index") ? readInteger(wire.index) : undefined,
  }),
  pre_vote: (wire) => ({ last: readPosition(wire.last) }),
  pre_vote_reply: (wire) => ({ granted: wire.granted === true }),
  vote: (wire) => ({ last: readPosition(wire.last), transfer: wire.transfer === true }),
  vote_reply: (wire) => ({ granted: wire.granted === true }),
  timeout_now: () => ({}),
  snapshot_chunk: (wire) => ({
    snapshot: readMeta(required(wire.snapshot)),
    sequence: readInteger(wire.sequence),
    count: readInteger(wire.count),
    checksum: readInteger(wire.checksum),
    data: readBytes(wire.data),
  }),
  snapshot_ack: (wire) => ({ position: readPosition(wire.position), next: readInteger(wire.next) }),
};

/** Throws FormatError if the message is invalid. */
export function readMessage(wire: WireMessage): Message {
  const name = wire.kind;
  if (name === undefined) throw new FormatError("message without a kind");
  const term = readInteger(required(wire[name]).term);
  return { type: name, term, ...readFields(name, wire) } as Message;
}

function readFields<N extends Name>(name: N, wire: WireMessage): Fields<N> {
  return READERS[name](required(wire[name]));
}

function readPosition(wire: WirePosition | null | undefined): LogPosition {
  const { index, term } = required(wire);
  return { index: readInteger(index), term: readInteger(term) };
}

function readEntry(wire: WireEntry): Entry {
  const kind = typeof wire.kind === "number" ? KINDS[wire.kind] : undefined;
  if (kind === undefined) throw new FormatError("log entry of an unknown kind");
  return {
    index: readInteger(wire.index),
    term: readInteger(wire.term),
    kind,
    data: readBytes(wire.data),
  };
}

function readMeta(wire: WireMeta): SnapshotMeta {
  const index = readInteger(wire.membership_index);
  return {
    position: readPosition(wire.position),
    membership: { ...readCluster(required(wire.membership)), index },
  };
}

export function readCluster(wire: WireCluster): { clusterId: ClusterId; members: Member[] } {
  return {
    clusterId: readString(wire.cluster_id) as ClusterId,
    members: (wire.members ?? []).map((member) => ({
      id: readNodeId(member.node_id),
      address: readString(member.address),
      incarnation: readString(member.incarnation) as Incarnation,
      voter: member.voter === true,
      ...(member.worker === true && { worker: true }),
    })),
  };
}

export function readNodeId(value: Parameters<typeof readInteger>[0]): NodeId {
  const id = readInteger(value);
  if (id === 0) throw new FormatError("node id must not be 0");
  return nodeId(id);
}
