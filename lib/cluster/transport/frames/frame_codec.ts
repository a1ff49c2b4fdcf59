/** Encodes frames as a header and a protobuf message of `proto/raft.proto`. */
import { Buffer } from "node:buffer";
import protobuf from "protobufjs";
import type { Failure as WireFailure } from "../../../../proto/gen/conveyor_etl/raft/Failure.ts";
import type { Frame as WireFrame } from "../../../../proto/gen/conveyor_etl/raft/Frame.ts";
import type { Hello as WireHello } from "../../../../proto/gen/conveyor_etl/raft/Hello.ts";
import type { Introduction as WireIntroduction } from "../../../../proto/gen/conveyor_etl/raft/Introduction.ts";
import type { Refusal as WireRefusal } from "../../../../proto/gen/conveyor_etl/raft/Refusal.ts";
import type { Welcome as WireWelcome } from "../../../../proto/gen/conveyor_etl/raft/Welcome.ts";
import {
  type ClusterId,
  ConveyorError,
  type ErrorCode,
  type Incarnation,
  messageOf,
  PROTO_DIR,
} from "../../../base/mod.ts";
import type { Introduction } from "../transport.ts";
import {
  type FailureFrame,
  type Frame,
  type HelloFrame,
  type HelloPurpose,
  PROTOCOL_VERSION,
  type Refusal,
  type RefusalReason,
  type WelcomePurpose,
} from "./frame.ts";
import { fillHeader } from "./frame_reader.ts";
import {
  readCluster,
  readMessage,
  readNodeId,
  toWireCluster,
  toWireMessage,
} from "./message_codec.ts";
import { FormatError, readBytes, readInteger, readString, required } from "./wire_values.ts";

/** "CER1" */
const MAGIC = 0x43455231;

const PROTO_FILE = `${PROTO_DIR}/raft.proto`;

const REASON_NUMBERS = {
  version: 1,
  not_ready: 2,
  cluster: 3,
  wrong_node: 4,
  not_member: 5,
  incarnation: 6,
  introduction: 7,
  removed: 8,
} as const satisfies Record<RefusalReason, number>;

const CODE_NUMBERS = {
  invalid_argument: 1,
  not_found: 2,
  already_exists: 3,
  aborted: 4,
  failed_precondition: 5,
  resource_exhausted: 6,
  out_of_range: 7,
  unavailable: 8,
  outcome_unknown: 9,
  deadline_exceeded: 10,
  cancelled: 11,
  data_loss: 12,
  unimplemented: 13,
  internal: 14,
  unauthenticated: 15,
  permission_denied: 16,
} as const satisfies Record<ErrorCode, number>;

export interface FrameCodec {
  /** Returns the whole frame, including its header. */
  encode(frame: Frame): Uint8Array;
  /**
   * Decodes the body of a frame. Payloads are copied, so that the buffer of `body` can be reused.
   * Throws FormatError if the body is invalid.
   */
  decode(body: Uint8Array): Frame;
}

/** Reads `proto/raft.proto`. Throws if the file is missing or invalid. */
export function loadFrameCodec(): FrameCodec {
  const { root } = protobuf.parse(Deno.readTextFileSync(PROTO_FILE), { keepCase: true });
  const type = root.lookupType("conveyor_etl.raft.Frame");
  return {
    encode(frame) {
      // Reserves the header, which is filled in at the end.
      const writer = protobuf.Writer.create().fixed32(0).fixed32(0);
      return fillHeader(type.encode(toWireFrame(frame), writer).finish());
    },
    decode: (body) => readFrame(parse(type, body)),
  };
}

function parse(type: protobuf.Type, body: Uint8Array): WireFrame {
  try {
    // protobufjs returns views of a Buffer, but copies from a Uint8Array.
    const decoded: unknown = type.decode(Buffer.from(body.buffer, body.byteOffset, body.length));
    // The type was generated from the same file.
    return decoded as WireFrame;
  } catch (error) {
    throw new FormatError(messageOf(error));
  }
}

function toWireFrame(frame: Frame): WireFrame {
  switch (frame.type) {
    case "message":
      return { message: toWireMessage(frame.message) };
    case "request":
      return { request: frame };
    case "answer":
      return { answer: frame };
    case "failure":
      return { failure: toWireFailure(frame) };
    case "cancel":
      return { cancel: frame };
    case "ping":
      return { ping: {} };
    case "hello":
      return { hello: toWireHello(frame) };
    case "welcome":
      return { welcome: toWireWelcome(frame.purpose) };
    case "refusal": {
      const { reason, message } = frame.refusal;
      return { refusal: { reason: REASON_NUMBERS[reason], message } };
    }
  }
}

function readFrame(wire: WireFrame): Frame {
  const { kind } = wire;
  switch (kind) {
    case "message":
      return { type: "message", message: readMessage(required(wire.message)) };
    case "request":
    case "answer": {
      const { id, data, more } = required(wire[kind]);
      return { type: kind, id: readInteger(id), data: readBytes(data), more: more === true };
    }
    case "failure":
      return readFailure(required(wire.failure));
    case "cancel":
      return { type: "cancel", id: readInteger(required(wire.cancel).id) };
    case "ping":
      return { type: kind };
    case "hello":
      return readHello(required(wire.hello));
    case "welcome":
      return { type: "welcome", purpose: readWelcome(required(wire.welcome)) };
    case "refusal":
      return { type: "refusal", refusal: readRefusal(required(wire.refusal)) };
    case undefined:
      throw new FormatError("frame without a kind");
    default: {
      const rest: never = kind;
      return rest;
    }
  }
}

function toWireHello({ version, purpose }: HelloFrame): WireHello {
  const head = { magic: MAGIC, protocol_version: version };
  switch (purpose?.type) {
    case "member":
      return {
        ...head,
        member: {
          cluster_id: purpose.own.clusterId,
          node_id: purpose.own.nodeId,
          incarnation: purpose.own.incarnation,
          peer_node_id: purpose.peer.nodeId,
          peer_incarnation: purpose.peer.incarnation,
          address: purpose.address,
        },
      };
    case "introduction":
      return { ...head, introduction: toWireIntroduction(purpose.introduction) };
    case undefined:
      return head;
  }
}

function readHello(wire: WireHello): HelloFrame {
  if (wire.magic !== MAGIC) throw new FormatError("hello with a wrong magic number");
  const version = readInteger(wire.protocol_version);
  const purpose = version === PROTOCOL_VERSION ? readPurpose(wire) : undefined;
  return { type: "hello", version, purpose };
}

function readPurpose({ member, introduction }: WireHello): HelloPurpose {
  if (!member) {
    return { type: "introduction", introduction: readIntroduction(required(introduction)) };
  }
  return {
    type: "member",
    own: readIdentity(member),
    address: readString(member.address),
    peer: {
      nodeId: readNodeId(member.peer_node_id),
      incarnation: readString(member.peer_incarnation) as Incarnation,
    },
  };
}

function readIdentity(wire: {
  readonly cluster_id?: string;
  readonly node_id?: Parameters<typeof readNodeId>[0];
  readonly incarnation?: string;
}) {
  return {
    clusterId: readString(wire.cluster_id) as ClusterId,
    nodeId: readNodeId(wire.node_id),
    incarnation: readString(wire.incarnation) as Incarnation,
  };
}

function toWireWelcome(purpose: WelcomePurpose): WireWelcome {
  if (purpose.type === "introduction") {
    return { introduction: toWireIntroduction(purpose.introduction) };
  }
  const { clusterId, nodeId, incarnation } = purpose.identity;
  return { member: { cluster_id: clusterId, node_id: nodeId, incarnation } };
}

function readWelcome({ member, introduction }: WireWelcome): WelcomePurpose {
  return member
    ? { type: "member", identity: readIdentity(member) }
    : { type: "introduction", introduction: readIntroduction(required(introduction)) };
}

function toWireIntroduction(introduction: Introduction): WireIntroduction {
  const { nodeId, address, incarnation, addresses, agreed, cluster, worker } = introduction;
  return {
    node_id: nodeId,
    address,
    incarnation,
    addresses: [...addresses],
    ...(agreed === undefined ? {} : { agreed }),
    ...(cluster === undefined ? {} : { cluster: toWireCluster(cluster) }),
    ...(worker && { worker: { id: worker.id, proof: worker.proof, is_removed: worker.isRemoved } }),
  };
}

function readIntroduction(wire: WireIntroduction): Introduction {
  return {
    nodeId: readNodeId(wire.node_id),
    address: readString(wire.address),
    incarnation: readString(wire.incarnation) as Incarnation,
    addresses: wire.addresses ?? [],
    agreed: Object.hasOwn(wire, "agreed") ? wire.agreed : undefined,
    cluster: wire.cluster ? readCluster(wire.cluster) : undefined,
    ...(wire.worker && {
      worker: {
        id: readInteger(wire.worker.id),
        proof: readString(wire.worker.proof),
        isRemoved: wire.worker.is_removed === true,
      },
    }),
  };
}

function readRefusal({ reason, message }: WireRefusal): Refusal {
  return { reason: nameOf(REASON_NUMBERS, reason), message: readString(message) };
}

function toWireFailure({ id, error }: FailureFrame): WireFailure {
  const { code, message, retryAfterMs } = error;
  const failure = { id, code: CODE_NUMBERS[code], message };
  return retryAfterMs === undefined ? failure : { ...failure, retry_after_ms: retryAfterMs };
}

function readFailure(wire: WireFailure): FailureFrame {
  const retryAfterMs = Object.hasOwn(wire, "retry_after_ms")
    ? readInteger(wire.retry_after_ms)
    : undefined;
  const error = new ConveyorError(
    nameOf(CODE_NUMBERS, wire.code),
    readString(wire.message),
    retryAfterMs,
  );
  return { type: "failure", id: readInteger(wire.id), error };
}

function nameOf<Name extends string>(numbers: Record<Name, number>, value: unknown): Name {
  for (const name in numbers) if (numbers[name] === value) return name;
  throw new FormatError(`unknown enum value ${value}`);
}
