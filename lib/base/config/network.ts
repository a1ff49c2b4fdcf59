/**
 * IP addresses as numbers, and networks in CIDR notation.
 *
 * `ipaddr.js` takes 3 µs in place of 0.6 µs for an IPv4 client of `[::]`, in a DNS query of 35 µs, and adds 6 ms to the start
 * of every command. It also reads `010.1.1.1` as 8.1.1.1.
 */
import * as z from "zod";

export type Ip = { readonly family: 4 | 6; readonly value: bigint };

export type Network = Ip & { readonly prefixBits: number };

const BITS = { 4: 32, 6: 128 } as const;
const IPV6 = z.ipv6();
/** The upper bits of `::ffff:10.0.0.1`, as which a socket on `[::]` sees an IPv4 client. */
const MAPPED_PREFIX = 0xffffn;

/** Returns undefined for anything but an IP address. An IPv4-mapped address becomes IPv4. */
export function parseIp(text: string): Ip | undefined {
  const dotted = text.startsWith("::ffff:") ? text.slice("::ffff:".length) : text;
  if (z.regexes.ipv4.test(dotted)) {
    const value = dotted.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);
    return { family: 4, value: BigInt(value) };
  }
  if (!/^[\da-f:.]+$/i.test(text) || !IPV6.safeParse(text).success) return undefined;
  // A URL has only hexadecimal groups, also for an address that ends with dots.
  const [head = [], tail = []] = new URL(`http://[${text}]`).hostname.slice(1, -1).split("::")
    .map((groups) => groups.split(":"));
  const zeros = new Array<string>(8 - head.length - tail.length).fill("");
  const hex = [...head, ...zeros, ...tail].map((group) => group.padStart(4, "0")).join("");
  const value = BigInt(`0x${hex}`);
  if (value >> 32n === MAPPED_PREFIX) return { family: 4, value: BigInt.asUintN(32, value) };
  return { family: 6, value };
}

/** An IPv6 address has all eight groups. */
export function formatIp({ family, value }: Ip): string {
  if (family === 4) return [24n, 16n, 8n, 0n].map((shift) => value >> shift & 0xffn).join(".");
  return value.toString(16).padStart(32, "0").replace(/.{4}(?!$)/g, "$&:");
}

export function isLoopbackIp({ family, value }: Ip): boolean {
  return family === 4 ? value >> 24n === 127n : value === 1n;
}

/**
 * Parses `address/bits`, or one address. Returns undefined if it is invalid, also if the address is
 * not the first of its network: `10.1.2.3/8` allows far more than it seems to.
 */
export function parseNetwork(text: string): Network | undefined {
  const [, address = "", bits] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const ip = parseIp(address);
  if (ip === undefined) return undefined;
  const writtenBits = BITS[address.includes(":") ? 6 : 4];
  const hostBits = bits === undefined ? 0 : writtenBits - Number(bits);
  if (hostBits < 0 || hostBits > BITS[ip.family]) return undefined;
  if (BigInt.asUintN(hostBits, ip.value) !== 0n) return undefined;
  return { ...ip, prefixBits: BITS[ip.family] - hostBits };
}

export function isInNetwork(ip: Ip, { family, value, prefixBits }: Network): boolean {
  return ip.family === family && (ip.value ^ value) >> BigInt(BITS[family] - prefixBits) === 0n;
}
