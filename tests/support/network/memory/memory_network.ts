import {
  type Clock,
  type Millis,
  type NodeId,
  type Rng,
  type Timers,
  TRANSPORT_LIMITS,
  type TransportLimits,
} from "../../../../lib/base/mod.ts";
import {
  type FrameCodec,
  loadFrameCodec,
} from "../../../../lib/cluster/transport/frames/frame_codec.ts";
import type { RaftPort } from "../../../../lib/cluster/transport/transport.ts";
import { LinkSimulator, type NetworkCounts, type NetworkEvents } from "./link_simulator.ts";
import { type LinkFaults, PERFECT_LINK } from "./links.ts";
import { MemoryPort, type MemoryPortOptions } from "./memory_port.ts";

export type MemoryNetworkOptions = {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly rng: Rng;
  /** Default faults of all links; none by default. */
  readonly faults?: LinkFaults;
  /** Draws the time until a node notices a lost request or response. Default: `idleMs`. */
  readonly lossDetectionDelay?: (rng: Rng) => Millis;
  readonly limits?: Partial<TransportLimits>;
  readonly events?: NetworkEvents;
  /** Loading a codec takes milliseconds, so a test with many networks can share one. */
  readonly codec?: FrameCodec;
};

/**
 * In-memory implementation of the transport for tests and the simulator. Messages and requests
 * travel as encoded frames over links that can delay, lose, duplicate, reorder and cut them.
 */
export class MemoryNetwork {
  readonly #links: LinkSimulator;
  readonly #ports = new Map<string, MemoryPort>();

  constructor(options: MemoryNetworkOptions) {
    const { clock, timers, rng } = options;
    const limits = { ...TRANSPORT_LIMITS, ...options.limits };
    this.#links = new LinkSimulator({
      clock,
      timers,
      rng,
      limits,
      faults: options.faults ?? PERFECT_LINK,
      lossDetectionDelay: options.lossDetectionDelay ?? (() => limits.idleMs),
      events: options.events ?? {},
      codec: options.codec ?? loadFrameCodec(),
    });
  }

  get counts(): NetworkCounts {
    return this.#links.counts;
  }

  /** Opens a port. Throws RangeError if the address is in use. */
  open(options: MemoryPortOptions): RaftPort {
    if (this.#ports.has(options.address)) throw new RangeError(`${options.address} is in use`);
    const port = new MemoryPort(options, {
      links: this.#links,
      findPort: (address) => this.#ports.get(address),
      onClosed: () => this.#ports.delete(options.address),
    });
    this.#ports.set(options.address, port);
    return port;
  }

  /**
   * Ends a node's process: its ports are closed, and its pending requests never settle. Data that it
   * has sent may still arrive.
   */
  crash(node: NodeId): void {
    for (const port of [...this.#ports.values()]) if (port.nodeId === node) port.crash();
    this.#links.dropHeld(node);
  }

  /** Sets the default faults of all links. */
  setFaults(faults: LinkFaults): void {
    this.#links.setFaults(faults);
  }

  /** Sets the faults of one direction; undefined restores the defaults. */
  setLink(from: NodeId, to: NodeId, faults: LinkFaults | undefined): void {
    this.#links.setLink(from, to, faults);
  }

  /** Loses everything from `from` to `to`, including deliveries in flight, until `heal`. */
  cut(from: NodeId, to: NodeId): void {
    this.#links.cut(from, to);
  }

  isCut(from: NodeId, to: NodeId): boolean {
    return this.#links.isCut(from, to);
  }

  heal(from: NodeId, to: NodeId): void {
    this.#links.heal(from, to);
  }

  healAll(): void {
    this.#links.healAll();
  }

  /** Holds deliveries to `node` in a bounded queue until `resume`. */
  pause(node: NodeId): void {
    this.#links.pause(node);
  }

  resume(node: NodeId): void {
    this.#links.resume(node);
  }

  /** Cancels all deliveries and their timers. */
  close(): void {
    this.#links.close();
  }
}
