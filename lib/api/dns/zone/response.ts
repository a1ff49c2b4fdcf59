/** Puts as much of an answer into a packet as the client can receive. */
import { Buffer } from "node:buffer";
// @ts-types="@types/dns-packet"
import packets from "dns-packet";
import { DNS_LIMITS } from "../../../base/mod.ts";
import { HEADER_BYTES, type Query } from "./query.ts";
import { type EncodedRecord, encodeRecord } from "./records.ts";

export const RCODES = {
  NOERROR: 0,
  FORMERR: 1,
  SERVFAIL: 2,
  NXDOMAIN: 3,
  NOTIMP: 4,
  REFUSED: 5,
  BADVERS: 16,
} as const;

export type Rcode = keyof typeof RCODES;

export type Transport = "udp" | "tcp";

export type Answer = {
  readonly rcode: Rcode;
  readonly records?: readonly EncodedRecord[];
  /** The response starts with this record, and wraps around. */
  readonly firstIndex?: number;
  /** The host names whose addresses it depends on. */
  readonly hostNames?: readonly string[];
  /** The SOA record, which lets resolvers cache an answer without records. */
  readonly authority?: Uint8Array;
};

export type Response = { readonly bytes: Buffer; readonly isTruncated: boolean };

const RESPONSE_FLAG = 1 << 15;
export const OPCODE_MASK = 0xf << 11;
const ECHOED_FLAGS = OPCODE_MASK | packets.RECURSION_DESIRED | packets.CHECKING_DISABLED;

/** OPT records by their upper bits of the rcode and their flags; there are four. */
const optRecords = new Map<number, Uint8Array>();

export function encodeResponse(query: Query, answer: Answer, transport: Transport): Response {
  const { rcode, records = [], firstIndex = 0, authority } = answer;
  const question = query.question === undefined ? [] : [query.question.bytes];
  const authorities = authority === undefined ? [] : [authority];
  const opt = query.edns[0] === undefined ? [] : [optRecord(rcode, query.edns[0].flags)];
  let freeBytes = maxBytes(query, transport) - HEADER_BYTES;
  for (const part of [...question, ...authorities, ...opt]) freeBytes -= part.length;

  // A cut answer always has the same records: a client that does not retry would drop the missing ones each time.
  let count = 0;
  for (const { bytes } of records) {
    if (bytes.length > freeBytes) break;
    freeBytes -= bytes.length;
    count++;
  }
  const answers: Uint8Array[] = [];
  const allGlue = new Set<Uint8Array>();
  for (let i = 0; i < count; i++) {
    answers.push(records[(firstIndex + i) % count]!.bytes);
    const { glue } = records[i]!;
    if (glue !== undefined) allGlue.add(glue);
  }
  // Glue only saves queries, so its lack is no truncation: RFC 2181, section 9.
  const additionals = [...allGlue].filter(({ length }) => (freeBytes -= length) >= 0).concat(opt);

  const isTruncated = answers.length < records.length;
  const sections = [question, answers, authorities, additionals];
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt16BE(query.id, 0);
  // After TCP there is nothing to retry with, and some resolvers would discard the response.
  header.writeUInt16BE(flagsOf(query, rcode, isTruncated && transport === "udp"), 2);
  sections.forEach(({ length }, i) => header.writeUInt16BE(length, 4 + 2 * i));
  const bytes = Buffer.concat([header, ...question, ...answers, ...authorities, ...additionals]);
  return { bytes, isTruncated };
}

function maxBytes({ edns: [edns] }: Query, transport: Transport): number {
  if (transport === "tcp") return DNS_LIMITS.tcpBytes;
  return Math.max(DNS_LIMITS.plainUdpBytes, Math.min(edns?.udpBytes ?? 0, DNS_LIMITS.udpBytes));
}

function flagsOf(query: Query, rcode: Rcode, mustRetry: boolean): number {
  const isAuthoritative = rcode === "NOERROR" || rcode === "NXDOMAIN";
  return RESPONSE_FLAG | query.flags & ECHOED_FLAGS | RCODES[rcode] & 0xf |
    (isAuthoritative ? packets.AUTHORITATIVE_ANSWER : 0) |
    (mustRetry ? packets.TRUNCATED_RESPONSE : 0);
}

function optRecord(rcode: Rcode, queryFlags: number): Uint8Array {
  const extendedRcode = RCODES[rcode] >> 4;
  const flags = queryFlags & packets.DNSSEC_OK;
  return optRecords.getOrInsertComputed(extendedRcode | flags, () =>
    encodeRecord({
      name: ".",
      type: "OPT",
      udpPayloadSize: DNS_LIMITS.queryBytes,
      extendedRcode,
      ednsVersion: 0,
      flags,
      flag_do: flags !== 0,
      options: [],
    }));
}
