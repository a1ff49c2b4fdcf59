/** Encodes records one by one, so that a response only copies those that fit. */
import { Buffer } from "node:buffer";
// @ts-types="@types/dns-packet"
import packets from "dns-packet";
import { formatIp, type Ip } from "../../../base/config/mod.ts";
import { HEADER_BYTES } from "./query.ts";

export type EncodedRecord = {
  readonly bytes: Uint8Array;
  /** The address of the host that the record names, for the additional section. */
  readonly glue?: Uint8Array | undefined;
};

/** A record with this name gets the name in the question. */
export const ASKED_NAME = ".";
const POINTER_TO_QUESTION = Uint8Array.of(0xc0, HEADER_BYTES);

/** The library compresses no names. With a pointer, more than twice as many addresses fit. */
export function encodeRecord(record: packets.Answer): Uint8Array {
  const bytes = packets.encode({ answers: [record] }).subarray(HEADER_BYTES);
  if (record.name !== ASKED_NAME || record.type === "OPT") return bytes;
  return Buffer.concat([POINTER_TO_QUESTION, bytes.subarray(1)]);
}

export function encodeAddress(name: string, ip: Ip, ttl: number): Uint8Array {
  return encodeRecord({ name, type: ip.family === 4 ? "A" : "AAAA", ttl, data: formatIp(ip) });
}
