import type { Buffer } from "node:buffer";
// @ts-types="@types/dns-packet"
import packets from "dns-packet";
import { DNS_LIMITS } from "../../../base/mod.ts";

export const HEADER_BYTES = 12;
const LABEL_BYTES = 63;
/** The zero that ends the name, the type and the class. */
const QUESTION_END_BYTES = 5;

export type Question = {
  /** In lower case. A label may contain a dot. */
  readonly labels: readonly string[];
  /** Such as `A` or `SRV`. */
  readonly type: string;
  readonly class: string;
  /** The question as the client sent it: resolvers check that the response has their mix of cases. */
  readonly bytes: Uint8Array;
};

export type Edns = {
  readonly version: number;
  readonly udpBytes: number;
  readonly flags: number;
};

export type Query = {
  readonly id: number;
  /** The flags of the header, with the opcode. */
  readonly flags: number;
  /** Undefined unless there is exactly one. */
  readonly question: Question | undefined;
  /** The OPT records. A valid query has at most one. */
  readonly edns: readonly Edns[];
};

/** A response is never answered, or two servers could answer each other forever. */
export type DropReason = "malformed" | "oversized" | "response";

export function parseQuery(bytes: Buffer): Query | DropReason {
  if (bytes.length > DNS_LIMITS.queryBytes) return "oversized";
  const packet = decode(bytes);
  if (packet === undefined) return "malformed";
  const { id = 0, flags = 0, type, questions = [], additionals = [] } = packet;
  if (type === "response") return "response";
  const edns = additionals.filter((record) => record.type === "OPT").map((record) => ({
    version: record.ednsVersion,
    udpBytes: record.udpPayloadSize,
    flags: record.flags,
  }));
  const [first] = questions;
  if (first === undefined || questions.length > 1) return { id, flags, question: undefined, edns };
  const question = readQuestion(bytes, first);
  return question === undefined ? "malformed" : { id, flags, question, edns };
}

function decode(bytes: Buffer): packets.Packet | undefined {
  try {
    const packet = packets.decode(bytes);
    // The library accepts a record that runs past the end, and bytes after the last record.
    return packets.decode.bytes === bytes.length ? packet : undefined;
  } catch {
    return undefined;
  }
}

/** The library joins labels with dots, so its name cannot tell `a.b` as one label from two. */
function readQuestion(bytes: Buffer, decoded: packets.Question): Question | undefined {
  const labels: string[] = [];
  let offset = HEADER_BYTES;
  for (let length = bytes[offset]; length; length = bytes[offset]) {
    // A pointer in the first name could only point into the header.
    if (length > LABEL_BYTES) return undefined;
    labels.push(bytes.toString("latin1", offset + 1, offset + 1 + length).toLowerCase());
    offset += 1 + length;
  }
  return {
    labels,
    type: decoded.type,
    class: decoded.class ?? "IN",
    bytes: bytes.subarray(HEADER_BYTES, offset + QUESTION_END_BYTES),
  };
}
