import type { Server } from "node:net";
import { type Cancel, PORT_LIMITS } from "../mod.ts";
import { type LogEnv, type Logger, rateLimited } from "../telemetry/mod.ts";
import { allowedBacklog, allowedConnections } from "./shares.ts";
import { SupervisedPort } from "./supervised_port.ts";

/** Descriptors are kept for these ports even before they listen. */
const USUAL_PORTS = ["grpc", "http", "raft"] as const;
export type PortName = typeof USUAL_PORTS[number] | "dns";

export type PortStatus = {
  readonly name: PortName;
  readonly isDead: boolean;
  readonly failures: number;
  /** Connections that were closed for lack of descriptors. */
  readonly shed: number;
};

/** What one server needs from `Ports`. */
export type PortShare = {
  /** For `listen`. */
  readonly backlog: number;
  /** Call it once the server listens, and has its handlers of `connection`. */
  supervise(server: Server): void;
  /** Call it before the server closes while the node runs on, or it would listen again. */
  release?(): void;
  /** Call it for each new connection. If it returns true, close this or another connection. */
  mustShed(): boolean;
};

export type PortsOptions = LogEnv & {
  /** Infinity if the process has no limit, or does not know it. */
  readonly descriptorLimit: number;
};

export class Ports {
  readonly #ports = new Map<PortName, SupervisedPort>();
  readonly #shed = new Map<PortName, number>();
  readonly #warnings: Logger;
  #cancelCheck: Cancel;

  constructor(private readonly options: PortsOptions) {
    const { logger, clock } = options;
    this.#warnings = rateLimited(logger, { clock, intervalMs: PORT_LIMITS.warningMs });
    this.#cancelCheck = this.#scheduleCheck();
  }

  get statuses(): PortStatus[] {
    return [...this.#ports].map(([name, { isDead, failures }]) => ({
      name,
      isDead,
      failures,
      shed: this.#shed.get(name) ?? 0,
    }));
  }

  get dead(): PortName[] {
    return this.statuses.filter(({ isDead }) => isDead).map(({ name }) => name);
  }

  share(name: PortName): PortShare {
    const { descriptorLimit, logger } = this.options;
    const backlog = allowedBacklog(descriptorLimit);
    return {
      backlog,
      supervise: (server) => {
        this.#ports.set(name, new SupervisedPort({ name, server, backlog, logger }));
      },
      release: () => {
        this.#ports.get(name)?.stop();
        this.#ports.delete(name);
      },
      mustShed: () => this.#mustShed(name),
    };
  }

  /** Call it before the servers close, or they would listen again. */
  stop(): void {
    this.#cancelCheck();
    for (const port of this.#ports.values()) port.stop();
  }

  #mustShed(name: PortName): boolean {
    const count = (port: PortName): number => this.#ports.get(port)?.connections ?? 0;
    const names: readonly PortName[] = this.#ports.has("dns")
      ? [...USUAL_PORTS, "dns"]
      : USUAL_PORTS;
    const others = names.filter((other) => other !== name).map(count);
    const descriptors = this.options.descriptorLimit;
    const allowed = allowedConnections(descriptors, others);
    if (count(name) <= allowed) return false;
    this.#shed.set(name, (this.#shed.get(name) ?? 0) + 1);
    this.#warnings.warn(
      `closing connections to the ${name} port: too few file descriptors; raise ulimit -n`,
      { connections: allowed, descriptors },
    );
    return true;
  }

  #scheduleCheck(): Cancel {
    const { clock, timers } = this.options;
    const lateAt = clock.monotonic() + PORT_LIMITS.checkMs + PORT_LIMITS.lateCheckMs;
    return timers.after(PORT_LIMITS.checkMs, () => {
      this.#cancelCheck = this.#scheduleCheck();
      // An overloaded process may not have got to the connections that wait for it.
      if (clock.monotonic() > lateAt) return;
      for (const port of this.#ports.values()) port.check();
    });
  }
}
