import type { Socket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { type Address, type DnsConfig, isLoopbackIp } from "../../base/config/mod.ts";
import { ConveyorError, messageOf } from "../../base/mod.ts";
import type { PortShare } from "../../base/ports/mod.ts";
import { type Env, rateLimited } from "../../base/telemetry/mod.ts";
import type { ControlPlane } from "../../cluster/node/mod.ts";
import { HostNames } from "./host_names.ts";
import { ReadBatcher } from "./read_batcher.ts";
import { type DnsCounts, Responder } from "./responder.ts";
import { TcpListener, type TcpListenerOptions } from "./tcp.ts";
import { listenUdp } from "./udp.ts";
import { Warnings } from "./warnings.ts";
import { watchInstances } from "./watch_instances.ts";
import { findProblems, parseHost, Zone } from "./zone/mod.ts";

const LOG_INTERVAL_MS = 60_000;
/** With port 0, the free TCP port can be in use for UDP. */
const BIND_ATTEMPTS = 10;

export type DnsServerOptions = Env & {
  readonly config: DnsConfig;
  readonly plane: Pick<ControlPlane, "read" | "watchServices" | "localState">;
  readonly electionTimeoutMs: number;
  readonly hasLeader: () => boolean;
  readonly portShare: PortShare;
};

export type DnsServer = {
  /** `host:port`, with the port that was selected. */
  readonly address: string;
  readonly counts: DnsCounts;
  stop(): Promise<void>;
};

/** Throws ConveyorError if it cannot listen on both UDP and TCP. */
export async function startDnsServer(options: DnsServerOptions): Promise<DnsServer> {
  const { config, plane, portShare, clock, timers, rng } = options;
  const { listenAddr, publicHost, allowedNetworks, ttlSecs, allowsStale } = config;
  const logger = rateLimited(options.logger, { clock, intervalMs: LOG_INTERVAL_MS });
  const warnings = new Warnings(options.logger);
  const own = parseHost(listenAddr.host);
  const hosts = new HostNames({
    lookUp: async (name) => (await lookup(name, { all: true })).map(({ address }) => address),
    keepsLoopback: own.kind === "ip" && isLoopbackIp(own.ip),
    clock,
    timers,
  });
  const zone = new Zone({
    hosts,
    ttlSecs,
    host: publicHost ?? listenAddr.host,
    onProblem: (problem) => warnings.add(problem),
  });
  const onStale = (): void =>
    logger.warn("dns: answering from this node's own state, since no majority responded in time");
  const reads = new ReadBatcher({ ...options, allowsStale, onStale });
  const responder = new Responder({ allowedNetworks, zone, hosts, reads, warnings, rng, logger });
  const { tcp, udp } = await listen(listenAddr, { responder, portShare, timers, logger });
  portShare.supervise(tcp.server);
  const cancelWatch = watchInstances(plane, timers, {
    onReset: () => hosts.clear(),
    onRemoved: (instance) => hosts.remove(instance),
    onRegistered(instance) {
      hosts.add(instance);
      for (const found of findProblems(plane.localState.services, instance)) warnings.add(found);
    },
  });
  return {
    address: listenAddr.hostPort.replace(/\d+$/, String(udp.address().port)),
    counts: responder.counts,
    stop() {
      cancelWatch();
      tcp.close();
      return new Promise((resolve) => udp.close(resolve));
    },
  };
}

async function listen(
  address: Address,
  options: TcpListenerOptions,
): Promise<{ tcp: TcpListener; udp: Socket }> {
  for (let attempt = 1;; attempt++) {
    const tcp = new TcpListener(options);
    const bound = await tcp.listen(address).catch((error) => {
      throw listenError(address, "TCP", error);
    });
    try {
      return { tcp, udp: await listenUdp(bound, options) };
    } catch (error) {
      tcp.close();
      if (address.port !== 0 || attempt === BIND_ATTEMPTS) throw listenError(address, "UDP", error);
    }
  }
}

function listenError({ hostPort }: Address, transport: string, error: unknown): ConveyorError {
  let reason = messageOf(error);
  if (reason.includes("EADDRINUSE")) {
    reason = "the port is in use; stop the other process, or set another --dns-addr";
  } else if (reason.includes("EACCES")) {
    reason = "a port below 1024 needs CAP_NET_BIND_SERVICE; grant it, or set another --dns-addr";
  } else reason += "; --dns-addr must be an address of this host";
  return new ConveyorError("unavailable", `cannot listen on ${hostPort} (${transport}): ${reason}`);
}
