/** The rows of /proc/net/tcp and /proc/net/tcp6. */
import { isIPv4, isIPv6 } from "node:net";

export type SocketRow = {
  /** As `formatEndpoint` writes it. */
  readonly local: string;
  readonly remote: string;
  readonly uid: number;
  readonly isListening: boolean;
  /** False once no process has the socket, as in TIME_WAIT. */
  readonly isOpen: boolean;
};

const LISTEN_STATE = "0A";
const MAPPED_PREFIX: readonly number[] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff];

/** Returns undefined for the header. */
export function parseRow(line: string): SocketRow | undefined {
  const [, local = "", remote = "", state, , , , uid = "", , inode] = line.trim().split(/ +/);
  if (!/^\d+$/.test(uid) || inode === undefined) return undefined;
  return {
    local,
    remote,
    uid: Number(uid),
    isListening: state === LISTEN_STATE,
    isOpen: inode !== "0",
  };
}

/** Returns each form in which a table can have the endpoint: an IPv6 socket shows an IPv4 address as mapped. */
export function formatEndpoint(address: string, port: number): string[] {
  const plain = address.replace(/^::ffff:(?=\d+\.)/i, "").replace(/%.*/, "");
  return formsOf(plain).map((bytes) => {
    // The kernel prints each 32-bit word in the byte order of the machine.
    const words = new Uint32Array(Uint8Array.from(bytes).buffer);
    return `${Array.from(words, (word) => toHex(word, 8)).join("")}:${toHex(port, 4)}`;
  });
}

function formsOf(address: string): number[][] {
  if (isIPv6(address)) return [parseIpv6(address)];
  if (!isIPv4(address)) return [];
  const bytes = address.split(".").map(Number);
  return [bytes, [...MAPPED_PREFIX, ...bytes]];
}

function parseIpv6(address: string): number[] {
  const [head = [], tail = []] = address.split("::").map((part) => part.match(/[^:]+/g) ?? []);
  const zeros: string[] = Array(8 - head.length - tail.length).fill("0");
  return [...head, ...zeros, ...tail].map((group) => parseInt(group, 16))
    .flatMap((group) => [group >> 8, group & 0xff]);
}

function toHex(value: number, digits: number): string {
  return value.toString(16).toUpperCase().padStart(digits, "0");
}
