import { Semaphore } from "../../base/concurrency.ts";
import { type Ip, isLoopbackIp, parseIp } from "../../base/config/mod.ts";
import { DNS_LIMITS, equalItems, type Millis, type Timing } from "../../base/mod.ts";
import type { Service } from "../../cluster/state/mod.ts";
import { type HostAddresses, hostOf } from "./zone/mod.ts";
import { waitAtMost } from "../../base/wait.ts";

export type HostNamesOptions = Timing & {
  /** The resolver of the machine. Its errors have the codes of `node:dns`. */
  readonly lookUp: (name: string) => Promise<readonly string[]>;
  /** Whether clients are on this machine. Many machines resolve their own name to loopback. */
  readonly keepsLoopback: boolean;
};

type Entry = {
  instanceCount: number;
  ips?: readonly Ip[];
  /** The end of the last lookup. */
  checkedAt: Millis;
  isLookingUp: boolean;
  /** Set while queries wait for the lookup. */
  wait?: Promise<void> | undefined;
};

/** The addresses of the host names that instances have registered. A name is looked up when a query needs it. */
export class HostNames implements HostAddresses {
  changeCount = 0;
  readonly #entries = new Map<string, Entry>();
  /** By service id. */
  readonly #names = new Map<string, string>();
  readonly #lookups = new Semaphore(DNS_LIMITS.hostLookups);

  constructor(private readonly options: HostNamesOptions) {}

  add(instance: Service): void {
    const host = hostOf(instance);
    const name = host.kind === "name" ? host.name : undefined;
    if (this.#names.get(instance.serviceId) === name) return;
    this.remove(instance);
    if (name === undefined) return;
    const entry = this.#entries.get(name) ??
      { instanceCount: 0, checkedAt: -Infinity, isLookingUp: false };
    entry.instanceCount++;
    this.#entries.set(name, entry);
    this.#names.set(instance.serviceId, name);
  }

  remove({ serviceId }: Service): void {
    const name = this.#names.get(serviceId) ?? "";
    const entry = this.#entries.get(name);
    this.#names.delete(serviceId);
    if (entry !== undefined && --entry.instanceCount === 0) this.#entries.delete(name);
  }

  clear(): void {
    this.#entries.clear();
    this.#names.clear();
  }

  has(name: string): boolean {
    return this.#entries.has(name);
  }

  get(name: string): readonly Ip[] | undefined {
    return this.#entries.get(name)?.ips;
  }

  /** Starts the lookups that are due. Returns a promise if an answer should wait for them. */
  refresh(names: readonly string[]): Promise<unknown> | undefined {
    const now = this.options.clock.monotonic();
    const waits = names.flatMap((name) => {
      const entry = this.#entries.get(name);
      if (entry?.isLookingUp === false && now - entry.checkedAt >= DNS_LIMITS.hostRefreshMs) {
        const lookup = this.#lookUp(name, entry);
        if (now - entry.checkedAt >= DNS_LIMITS.hostExpiryMs) {
          entry.wait = this.#briefly(lookup).then(() => entry.wait = undefined);
        }
      }
      return entry?.wait ?? [];
    });
    return waits.length === 0 ? undefined : Promise.all(waits);
  }

  async #lookUp(name: string, entry: Entry): Promise<void> {
    const { lookUp, keepsLoopback, clock } = this.options;
    entry.isLookingUp = true;
    const ips = await this.#lookups.run(() => lookUp(name)).then(
      (found) =>
        [...new Set(found)].sort().flatMap((text) => parseIp(text) ?? [])
          .filter((ip) => keepsLoopback || !isLoopbackIp(ip)),
      // An outage of the resolver unlists no server.
      (error: NodeJS.ErrnoException) => error.code === "ENOTFOUND" ? [] : entry.ips ?? [],
    );
    const valuesOf = (list: readonly Ip[]): bigint[] => list.map(({ value }) => value);
    if (!entry.ips || !equalItems(valuesOf(ips), valuesOf(entry.ips))) this.changeCount++;
    entry.ips = ips;
    entry.checkedAt = clock.monotonic();
    entry.isLookingUp = false;
  }

  #briefly(lookup: Promise<void>): Promise<void> {
    return waitAtMost(this.options.timers, DNS_LIMITS.hostWaitMs, lookup);
  }
}
