/** The records of one service. */
import { formatIp, type Ip } from "../../../base/config/mod.ts";
import { effectiveHealth, type Service } from "../../../cluster/state/mod.ts";
import { type HostAddresses, hostOf } from "./hosts.ts";
import { nameOfAddress } from "./names.ts";
import { ASKED_NAME, encodeAddress, type EncodedRecord, encodeRecord } from "./records.ts";

const MAX_WEIGHT = 65_535;
/** HAProxy divides weights by it, and rounds up. */
const WEIGHT_UNIT = 256;

/** A host with the summed weight of its instances, by port. A set of records has no duplicates. */
type Target = {
  readonly isName: boolean;
  readonly ips: readonly Ip[];
  readonly weights: Map<number, number>;
};

/** Encodes each type of record when it is first asked for. */
export class ServiceRecords {
  /** By the name in the SRV record. */
  readonly #targets = new Map<string, Target>();
  readonly #encoded = new Map<string, readonly EncodedRecord[]>();
  readonly #changeCount: number;
  /** The hosts that are no IP addresses. */
  readonly hostNames: readonly string[];

  constructor(
    instances: readonly Service[],
    private readonly ttl: number,
    private readonly hosts: HostAddresses,
  ) {
    for (const instance of instances) {
      if (effectiveHealth(instance) === "healthy") this.#add(instance);
    }
    this.hostNames = [...this.#targets].filter(([, { isName }]) => isName).map(([name]) => name);
    this.#changeCount = hosts.changeCount;
  }

  /** False once the addresses of its host names may have changed. */
  get isCurrent(): boolean {
    return this.hostNames.length === 0 || this.#changeCount === this.hosts.changeCount;
  }

  get hasOnlyNames(): boolean {
    return this.hostNames.length > 0 && this.#targets.size === this.hostNames.length;
  }

  ofType(type: "A" | "AAAA" | "SRV"): readonly EncodedRecord[] {
    return this.#encoded.getOrInsertComputed(
      type,
      () => (type === "SRV" ? this.#encodeSrv() : this.#encodeAddresses(type === "A" ? 4 : 6)),
    );
  }

  #add(instance: Service): void {
    const host = hostOf(instance);
    if (host.kind === "unusable") return;
    const name = host.kind === "ip" ? nameOfAddress(host.ip) : host.name;
    const ips = host.kind === "ip" ? [host.ip] : this.hosts.get(name) ?? [];
    const target = this.#targets.get(name) ??
      { isName: host.kind === "name", ips, weights: new Map() };
    this.#targets.set(name, target);
    const { port } = instance.endpoint;
    target.weights.set(port, (target.weights.get(port) ?? 0) + Math.max(1, instance.weight));
  }

  #encodeAddresses(family: Ip["family"]): EncodedRecord[] {
    const all = this.#targets.values().flatMap(({ ips }) => ips).filter((ip) =>
      ip.family === family
    );
    const distinct = new Map(all.map((ip) => [formatIp(ip), ip]));
    return Array.from(
      distinct.values(),
      (ip) => ({ bytes: encodeAddress(ASKED_NAME, ip, this.ttl) }),
    );
  }

  #encodeSrv(): EncodedRecord[] {
    const { ttl } = this;
    const all = new Set(this.#targets.values().flatMap(({ weights }) => weights.values()));
    const heaviest = all.values().reduce((max, weight) => Math.max(max, weight), 1);
    const scale = Math.min(all.size > 1 ? WEIGHT_UNIT : 1, MAX_WEIGHT / heaviest);
    return [...this.#targets].flatMap(([target, { ips, weights }]) => {
      const ip = ips.find(({ family }) => family === 4) ?? ips[0];
      const glue = ip && encodeAddress(target, ip, ttl);
      return Array.from(weights, ([port, given]) => {
        const data = { priority: 1, weight: Math.max(1, Math.round(given * scale)), port, target };
        return { bytes: encodeRecord({ name: ASKED_NAME, type: "SRV", ttl, data }), glue };
      });
    });
  }
}
