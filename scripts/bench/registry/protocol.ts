/** The work of a registry, in terms that both this program and etcd can serve. */
import type { RegisterRequest } from "../../../proto/gen/conveyor_etl/registry/RegisterRequest.ts";
import type { Cluster, Member } from "../support/clusters.ts";
import { registration } from "../support/requests.ts";

/** Outlives every benchmark. */
export const LONG_TTL_SECONDS = 1_800;
export const HEARTBEATS_PER_TTL = 3;
const CONCURRENT_REGISTRATIONS = 128;

/** One instance of the service `name`. */
export type Instance = {
  readonly name: string;
  readonly number: number;
  readonly ttlSeconds: number;
  /** Without it, all instances share one host. */
  readonly host?: string;
};

export type WatchEvent = {
  /** `ready`: all later changes are delivered. */
  readonly type: "ready" | "written" | "expired";
  readonly serviceId: string;
};

export interface Protocol {
  readonly paths: Readonly<Record<"write" | "heartbeat" | "watch" | "discover", string>>;
  /** Whether a watch has only one request. */
  readonly isWatchServerStream: boolean;
  /** `env` has settings of this program; etcd runs with its defaults. */
  start(size: number, env?: Readonly<Record<string, string>>): Promise<Cluster>;
  /** Registers an instance with a lease. Returns its heartbeat request. */
  register(member: Member, instance: Instance): Promise<Uint8Array>;
  encodeWrite(instance: Instance): Uint8Array;
  /** Returns the request of a watch without an initial state. */
  prepareWatch(member: Member, name: string): Promise<Uint8Array>;
  encodeDiscover(name: string): Uint8Array;
  isWritten(response: Uint8Array): boolean;
  isRenewed(response: Uint8Array): boolean;
  decodeEvents(response: Uint8Array): WatchEvent[];
  countEndpoints(response: Uint8Array): number;
}

export function toServiceId({ name, number }: Instance): string {
  return `${name}-${String(number).padStart(12, "0")}`;
}

export function toRegistration(instance: Instance): RegisterRequest {
  const { name, number, ttlSeconds, host } = instance;
  const request = registration(number);
  return {
    ...request,
    identity: { ...request.identity, service_id: toServiceId(instance), name },
    endpoint: { ...request.endpoint, ...(host && { host }) },
    metadata: { labels: { ...request.metadata?.labels, app: name } },
    heartbeat_interval: { seconds: ttlSeconds / HEARTBEATS_PER_TTL },
  };
}

/** Calls `register` with the numbers below `count`, several at a time. */
export async function registerEach(
  count: number,
  register: (number: number) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  await Promise.all(Array.from({ length: CONCURRENT_REGISTRATIONS }, async () => {
    while (next < count) await register(next++);
  }));
}
