/** What UDP and TCP share: who may ask, the way from a packet to its response, and the counts. */
import type { Buffer } from "node:buffer";
import { isInNetwork, isLoopbackIp, type Network, parseIp } from "../../base/config/mod.ts";
import type { Rng } from "../../base/mod.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import type { ReadonlyServiceTable } from "../../cluster/state/mod.ts";
import type { HostNames } from "./host_names.ts";
import type { ReadBatcher } from "./read_batcher.ts";
import type { Warnings } from "./warnings.ts";
import {
  type Answer,
  type DropReason,
  encodeResponse,
  findRefusal,
  parseQuery,
  type Query,
  type Rcode,
  RCODES,
  type Transport,
  type Zone,
} from "./zone/mod.ts";

export type DnsCounts = {
  readonly responses: Record<Rcode, number>;
  readonly truncated: Record<Transport, number>;
  readonly denied: Record<Transport, number>;
  readonly dropped: Record<DropReason, number>;
};

export type ResponderOptions = {
  /** If empty, every client is allowed. */
  readonly allowedNetworks: readonly Network[];
  readonly zone: Zone;
  readonly hosts: Pick<HostNames, "has" | "refresh">;
  readonly reads: Pick<ReadBatcher, "read" | "hasCaughtUp">;
  readonly warnings: Pick<Warnings, "add">;
  readonly rng: Rng;
  /** Must limit its rate: any client can cause its events. */
  readonly logger: Logger;
};

export type Exchange = {
  readonly transport: Transport;
  /** What `admit` has returned for the client. */
  readonly isAdmitted: boolean;
  readonly send: (response: Buffer) => void;
};

export class Responder {
  readonly counts: DnsCounts = {
    responses: Object.fromEntries(
      Object.keys(RCODES).map((rcode) => [rcode, 0]),
    ) as DnsCounts["responses"],
    truncated: { udp: 0, tcp: 0 },
    denied: { udp: 0, tcp: 0 },
    dropped: { malformed: 0, oversized: 0, response: 0 },
  };

  constructor(private readonly options: ResponderOptions) {}

  /** Whether the client may ask. Counts and logs one that may not. */
  admit(address: string, transport: Transport): boolean {
    const { allowedNetworks: networks, logger } = this.options;
    if (networks.length === 0) return true;
    const ip = parseIp(address.replace(/%.*/, ""));
    if (ip && (isLoopbackIp(ip) || networks.some((one) => isInNetwork(ip, one)))) return true;
    this.counts.denied[transport]++;
    logger.warn("dns: refused a client outside dns.allowed_networks", { from: address });
    return false;
  }

  /** Returns false if the packet is dropped. Otherwise `send` is called once, now or later. */
  handle(packet: Buffer, exchange: Exchange): boolean {
    const query = parseQuery(packet);
    if (typeof query === "string") {
      this.counts.dropped[query]++;
      return false;
    }
    const rcode = exchange.isAdmitted ? findRefusal(query, this.options.hosts) : "REFUSED";
    if (rcode !== undefined) this.#respond(query, { rcode }, exchange);
    else this.options.reads.read((services) => this.#serve(query, services, exchange));
    return true;
  }

  #serve(query: Query, services: ReadonlyServiceTable | undefined, exchange: Exchange): void {
    const answer = this.#answer(query, services);
    const lookups = answer.hostNames?.length
      ? this.options.hosts.refresh(answer.hostNames)
      : undefined;
    if (lookups === undefined) this.#respond(query, answer, exchange);
    else void lookups.then(() => this.#respond(query, this.#answer(query, services), exchange));
  }

  #answer({ question }: Query, services: ReadonlyServiceTable | undefined): Answer {
    const { zone, reads, rng, logger } = this.options;
    try {
      const answer = question && services && zone.answer(question, services, rng.next());
      if (answer && (answer.rcode !== "NXDOMAIN" || reads.hasCaughtUp)) return answer;
      logger.warn("dns: answering SERVFAIL, since no majority of the cluster responded in time");
    } catch (error) {
      logger.error("dns: query failed", { error: String(error) });
    }
    return { rcode: "SERVFAIL" };
  }

  #respond(query: Query, answer: Answer, { transport, send }: Exchange): void {
    const { bytes, isTruncated } = encodeResponse(query, answer, transport);
    this.counts.responses[answer.rcode]++;
    if (isTruncated) this.counts.truncated[transport]++;
    if (isTruncated && transport === "tcp") {
      this.options.warnings.add({
        message: "DNS answers have only some instances of a service: the limit is 64 KiB; " +
          "GetServiceEndpoints returns all",
        service: query.question?.labels.join(".") ?? "",
      });
    }
    send(bytes);
  }
}
