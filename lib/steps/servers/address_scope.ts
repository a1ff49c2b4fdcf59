/** The scope of a server's address decides what a connection needs if its options state no TLS mode. */
import { lookup, type LookupAddress, type LookupOptions } from "node:dns";
import { once } from "node:events";
import { BlockList, connect, isIP, type LookupFunction, type Socket } from "node:net";

/** The nearest first. */
const SCOPES = ["local", "private", "public"] as const;

/** A password may be sent in clear text only to a `local` address. A `public` one needs a verified certificate. */
export type Scope = typeof SCOPES[number];

export type Endpoint =
  | { readonly host: string; readonly port: number }
  | { readonly path: string };

export type ScopedSocket = { readonly socket: Socket; readonly scope: Scope };

const LOCAL = toBlockList(["127.0.0.0/8", "::1/128"]);
const PRIVATE = toBlockList([
  "10.0.0.0/8",
  "172.16.0.0/12",
  "192.168.0.0/16",
  // The shared range of RFC 6598, which Tailscale and the pods of some Kubernetes clusters use.
  "100.64.0.0/10",
  "169.254.0.0/16",
  "fc00::/7",
  "fe80::/10",
]);

/** An IPv4-mapped address has the scope of its IPv4 address. An unknown address is public. */
export function scopeOf(address: string | undefined): Scope {
  const [ip = ""] = address?.split("%") ?? [];
  if (isIP(ip) === 0) return "public";
  if (LOCAL.check(ip, familyOf(ip))) return "local";
  return PRIVATE.check(ip, familyOf(ip)) ? "private" : "public";
}

/** A server in a private network can also have a public IPv6 address, which the resolver would put first. */
export function lookUpNearestFirst(
  host: string,
  options: LookupOptions,
  callback: Parameters<LookupFunction>[2],
): void {
  const rankOf = ({ address }: LookupAddress): number => SCOPES.indexOf(scopeOf(address));
  lookup(host, { ...options, all: true }, (error, found) => {
    const sorted = found?.toSorted((a, b) => rankOf(a) - rankOf(b)) ?? [];
    const [first] = sorted;
    if (options.all || first === undefined) callback(error, sorted);
    else callback(null, first.address, first.family);
  });
}

/**
 * Connects, and sends nothing. The scope is that of the connected peer, so no later answer of DNS can change it.
 * `signal` also closes the open socket.
 */
export async function openScopedSocket(
  endpoint: Endpoint,
  signal: AbortSignal,
): Promise<ScopedSocket> {
  signal.throwIfAborted();
  const isUnix = "path" in endpoint;
  const socket = isUnix ? connect(endpoint.path) : connect({
    ...endpoint,
    lookup: lookUpNearestFirst,
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: 60_000,
  });
  // An error without a listener would end the process.
  socket.on("error", () => {});
  signal.addEventListener("abort", () => socket.destroy());
  await once(socket, "connect", { signal });
  return { socket, scope: isUnix ? "local" : scopeOf(socket.remoteAddress) };
}

function toBlockList(networks: readonly string[]): BlockList {
  const list = new BlockList();
  for (const network of networks) {
    const [ip = "", bits] = network.split("/");
    list.addSubnet(ip, Number(bits), familyOf(ip));
  }
  return list;
}

function familyOf(ip: string): "ipv4" | "ipv6" {
  return isIP(ip) === 4 ? "ipv4" : "ipv6";
}
