/** What DNS can say about the host of an instance. */
import { type Ip, isHostName, isLoopbackIp, parseIp } from "../../../base/config/mod.ts";
import { bareHost } from "../../../base/mod.ts";
import type { Service } from "../../../cluster/state/mod.ts";
import { ZONE } from "./names.ts";

export type Host =
  | { readonly kind: "ip"; readonly ip: Ip }
  | { readonly kind: "name"; readonly name: string }
  | { readonly kind: "unusable"; readonly reason: string };

/** The addresses of registered host names. */
export interface HostAddresses {
  /** Rises with each change of an address. */
  readonly changeCount: number;
  /** Undefined before the first lookup has ended. */
  get(name: string): readonly Ip[] | undefined;
}

export function parseHost(given: string): Host {
  const name = bareHost(given).toLowerCase().replace(/\.$/, "");
  const ip = parseIp(name === "localhost" ? "127.0.0.1" : name);
  if (ip?.value === 0n) return { kind: "unusable", reason: "is a wildcard address" };
  if (ip !== undefined) return { kind: "ip", ip };
  if (!isHostName(name)) return { kind: "unusable", reason: "is no host name or IP address" };
  // An alias could point to itself.
  if (name.endsWith(`.${ZONE}`)) return { kind: "unusable", reason: `is a name in .${ZONE}` };
  return { kind: "name", name };
}

export function hostOf({ endpoint, sidecarId }: Service): Host {
  const host = parseHost(endpoint.host);
  if (sidecarId === "" || host.kind !== "ip" || !isLoopbackIp(host.ip)) return host;
  return { kind: "unusable", reason: "is the loopback address behind a sidecar" };
}
