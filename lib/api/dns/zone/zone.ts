/** Decides on the answer to a query. */
import type { Ip } from "../../../base/config/mod.ts";
import type { ReadonlyServiceTable } from "../../../cluster/state/mod.ts";
import { type HostAddresses, parseHost } from "./hosts.ts";
import { NAME_SERVER, parseName, ZONE } from "./names.ts";
import { type Problem, unresolvedHost } from "./problems.ts";
import type { Query, Question } from "./query.ts";
import { RecordCache } from "./record_cache.ts";
import { ASKED_NAME, encodeAddress, type EncodedRecord, encodeRecord } from "./records.ts";
import { type Answer, OPCODE_MASK, type Rcode } from "./response.ts";
import type { ServiceRecords } from "./service_records.ts";

export type ZoneOptions = {
  readonly ttlSecs: number;
  /** Host of this node, as the address of the name server. */
  readonly host: string;
  readonly hosts: HostAddresses;
  readonly onProblem: (problem: Problem) => void;
};

/** No server copies the zone, so these fields of the SOA record have no effect. */
const TRANSFER_FIELDS = { serial: 1, refresh: 3_600, retry: 600, expire: 86_400 } as const;

/** The error for a query that needs no look at the services; undefined for any other. */
export function findRefusal(
  { flags, question, edns }: Query,
  hostNames: Pick<ReadonlySet<string>, "has">,
): Rcode | undefined {
  if (edns.length > 1) return "FORMERR";
  if ((edns[0]?.version ?? 0) > 0) return "BADVERS";
  if ((flags & OPCODE_MASK) !== 0) return "NOTIMP";
  if (question === undefined) return "FORMERR";
  const { labels, type } = question;
  // nginx and Go ask the same server for the targets of SRV records.
  const isServed = labels.at(-1) === ZONE
    ? type !== "AXFR" && type !== "IXFR"
    : (type === "A" || type === "AAAA") && hostNames.has(labels.join("."));
  return isServed && ["IN", "ANY"].includes(question.class) ? undefined : "REFUSED";
}

export class Zone {
  readonly #cache: RecordCache;
  readonly #soa: Uint8Array;
  readonly #ns: EncodedRecord;
  readonly #ownIp: Ip | undefined;

  constructor(private readonly options: ZoneOptions) {
    const { ttlSecs: ttl } = options;
    const host = parseHost(options.host);
    this.#cache = new RecordCache(ttl, options.hosts);
    this.#ownIp = host.kind === "ip" ? host.ip : undefined;
    const mname = host.kind === "name" ? host.name : NAME_SERVER;
    const data = { ...TRANSFER_FIELDS, mname, rname: `hostmaster.${ZONE}`, minimum: ttl };
    this.#soa = encodeRecord({ name: ZONE, type: "SOA", ttl, data });
    this.#ns = {
      bytes: encodeRecord({ name: ASKED_NAME, type: "NS", ttl, data: mname }),
      glue: this.#ownIp && encodeAddress(NAME_SERVER, this.#ownIp, ttl),
    };
  }

  /**
   * `random`, from 0 to below 1, selects the first record. A counter would give a client that always
   * asks for A and AAAA the same one of two instances.
   */
  answer({ labels, type }: Question, services: ReadonlyServiceTable, random: number): Answer {
    if (labels.at(-1) !== ZONE) return this.#ofHostName(labels.join("."), type);
    const name = parseName(labels);
    switch (name.kind) {
      case "unknown":
        return { rcode: "NXDOMAIN", authority: this.#soa };
      case "branch":
        return this.#with([]);
      case "apex":
        if (type === "NS") return this.#with([this.#ns]);
        return this.#with(type === "SOA" || type === "ANY" ? [{ bytes: this.#soa }] : []);
      case "name_server":
        return this.#with(this.#encode(ASKED_NAME, this.#ownIp ? [this.#ownIp] : [], type));
      case "address":
        return this.#with(this.#encode(ASKED_NAME, [name.ip], type));
      case "srv_only":
      case "service": {
        const service = this.#cache.find(services, name.label);
        if (service === undefined) return { rcode: "NXDOMAIN", authority: this.#soa };
        const { hosts, onProblem } = this.options;
        const { hostNames } = service;
        const unresolved = hostNames.find((it) => hosts.get(it)?.length === 0);
        if (unresolved !== undefined) onProblem(unresolvedHost(name.label, unresolved));
        const answer = name.kind === "service"
          ? this.#ofService(service, type, random)
          : this.#with(type === "SRV" || type === "ANY" ? service.ofType("SRV") : [], random);
        return hostNames.length === 0 ? answer : { ...answer, hostNames };
      }
    }
  }

  #with(records: readonly EncodedRecord[], random = 0): Answer {
    if (records.length === 0) return { rcode: "NOERROR", authority: this.#soa };
    return { rcode: "NOERROR", records, firstIndex: Math.floor(random * records.length) };
  }

  #encode(name: string, ips: readonly Ip[], type: string): EncodedRecord[] {
    return ips.filter(({ family }) => type === "ANY" || type === (family === 4 ? "A" : "AAAA"))
      .map((ip) => ({ bytes: encodeAddress(name, ip, this.options.ttlSecs) }));
  }

  #ofHostName(name: string, type: string): Answer {
    const ips = this.options.hosts.get(name) ?? [];
    const records = this.#encode(ASKED_NAME, ips, type);
    return { rcode: ips.length > 0 ? "NOERROR" : "REFUSED", records, hostNames: [name] };
  }

  /** ANY gets one type of record: RFC 8482. */
  #ofService(service: ServiceRecords, type: string, random: number): Answer {
    if (type === "SRV") return this.#with(service.ofType(type), random);
    if (!["A", "AAAA", "CNAME", "ANY"].includes(type)) return this.#with([]);
    if (service.hasOnlyNames) return this.#with(this.#alias(service.hostNames, type, random));
    if (type === "A" || type === "AAAA") return this.#with(service.ofType(type), random);
    if (type === "CNAME") return this.#with([]);
    return this.#with(service.ofType(service.ofType("A").length > 0 ? "A" : "AAAA"), random);
  }

  /** A name has one alias at most. Its addresses follow, since only a recursive resolver would ask for them. */
  #alias(names: readonly string[], type: string, random: number): EncodedRecord[] {
    const { ttlSecs: ttl, hosts } = this.options;
    const resolved = names.filter((name) => hosts.get(name)?.length);
    const choices = resolved.length > 0 ? resolved : names;
    const data = choices[Math.floor(random * choices.length)]!;
    const bytes = encodeRecord({ name: ASKED_NAME, type: "CNAME", ttl, data });
    return [{ bytes }, ...this.#encode(data, hosts.get(data) ?? [], type)];
  }
}
