// Nodes that consist of a transport only, over TCP or in memory.

import {
  type ClusterId,
  ConveyorError,
  type Incarnation,
  nodeId,
  seededRng,
  type TransportLimits,
} from "../../../lib/base/mod.ts";
import type { Clock, NodeId, Timers } from "../../../lib/base/mod.ts";
import { systemClock, systemTimers } from "../../../lib/base/system.ts";
import type { Member, Message } from "../../../lib/cluster/raft/mod.ts";
import {
  type ClusterTransport,
  openRaftPort,
  plainSockets,
  type RaftPort,
  type Refusal,
  type RejectReason,
  type Sockets,
  type TransportHandler,
} from "../../../lib/cluster/transport/mod.ts";
import { MemoryNetwork } from "./memory/mod.ts";
import { setTimeout as sleep } from "node:timers/promises";

export const CLUSTER = "cluster-1" as ClusterId;

export const SILENT = { debug() {}, info() {}, warn() {} };

export type NodeOptions = {
  readonly id: number;
  readonly incarnation?: string;
  /** Listen address. Default: any free address. */
  readonly address?: string;
};

/** Opens transports that can reach each other. */
export interface TransportKind {
  open(node: NodeOptions, events: PortEvents): Promise<RaftPort>;
  close(): Promise<void>;
}

export type PortEvents = {
  readonly onRefused: (by: NodeId, refusal: Refusal) => void;
  readonly onFailure: (error: unknown) => void;
  readonly onRejected: (reason: RejectReason) => void;
  readonly onDropped: (to: NodeId, messages: number) => void;
  readonly onConnected: (to: NodeId, connected: boolean) => void;
};

export type TransportFactory = (limits: Partial<TransportLimits>) => TransportKind;

export function tcpTransports(
  limits: Partial<TransportLimits> = {},
  timers: Timers = systemTimers,
  sockets: Sockets = plainSockets,
  clock: Clock = systemClock,
): TransportKind {
  return {
    open: ({ id, incarnation = `inc-${id}`, address = "127.0.0.1:0" }, events) =>
      openRaftPort({
        listen: address,
        nodeId: nodeId(id),
        incarnation: incarnation as Incarnation,
        clock,
        timers,
        rng: seededRng(id),
        log: SILENT,
        metrics: events,
        onRefused: events.onRefused,
        onFailure: events.onFailure,
        sockets,
        limits: { backoffMinMs: 5, backoffMaxMs: 40, ...limits },
      }),
    close: () => Promise.resolve(),
  };
}

export function memoryTransports(limits: Partial<TransportLimits> = {}): TransportKind {
  const timing = { clock: systemClock, timers: systemTimers };
  const network = new MemoryNetwork({ ...timing, rng: seededRng(1), limits });
  const places = new Set<string>();
  return {
    open({ id, incarnation = `inc-${id}`, address = `memory:${places.size}` }, events) {
      places.add(address);
      return Promise.resolve(network.open({
        nodeId: nodeId(id),
        incarnation: incarnation as Incarnation,
        address,
        ...events,
      }));
    },
    close: () => Promise.resolve(network.close()),
  };
}

/** A queue for which a test can wait. */
export class Inbox<T> {
  readonly items: T[] = [];
  #waiting: (() => void)[] = [];

  push(item: T): void {
    this.items.push(item);
    this.#waiting.splice(0).forEach((wake) => wake());
  }

  /** Waits until `enough` accepts the items, and returns them. */
  async until(enough: (items: readonly T[]) => boolean): Promise<readonly T[]> {
    while (!enough(this.items)) await new Promise<void>((wake) => this.#waiting.push(wake));
    return this.items;
  }

  async next(): Promise<T> {
    await this.until((items) => items.length > 0);
    return this.items.shift()!;
  }
}

export type Received = { readonly from: NodeId; readonly message: Message };

export type Answer = (
  request: Uint8Array,
  signal: AbortSignal,
  from: NodeId,
) => Promise<Uint8Array>;

/** Keeps everything that its transport receives and reports. */
export class TransportNode {
  readonly id: NodeId;
  readonly incarnation: Incarnation;
  readonly received = new Inbox<Received>();
  readonly refusals = new Inbox<Refusal>();
  readonly rejections = new Inbox<RejectReason>();
  readonly dropped = new Inbox<number>();
  readonly connections = new Inbox<{ to: NodeId; connected: boolean }>();
  readonly failures = new Inbox<unknown>();
  /** Answers requests; the default is an echo. */
  answer: Answer = (request) => Promise.resolve(request);
  /** Called before a message is added to `received`. */
  onReceive: (received: Received) => void = () => {};
  #port: RaftPort | undefined;
  #transport: ClusterTransport | undefined;

  private constructor(options: NodeOptions) {
    this.id = nodeId(options.id);
    this.incarnation = (options.incarnation ?? `inc-${options.id}`) as Incarnation;
  }

  static async open(world: TransportKind, options: NodeOptions): Promise<TransportNode> {
    const node = new TransportNode(options);
    node.#port = await world.open(options, {
      onRefused: (_by, refusal) => node.refusals.push(refusal),
      onFailure: (error) => node.failures.push(error),
      onRejected: (reason) => node.rejections.push(reason),
      onDropped: (_to, messages) => node.dropped.push(messages),
      onConnected: (to, connected) => node.connections.push({ to, connected }),
    });
    return node;
  }

  get port(): RaftPort {
    if (this.#port === undefined) throw new Error("the node is not open");
    return this.#port;
  }

  get transport(): ClusterTransport {
    if (this.#transport === undefined) throw new Error("the node has not joined");
    return this.#transport;
  }

  get member(): Member {
    const { id, incarnation, port: { address } } = this;
    return { id, incarnation, address, voter: true };
  }

  join(members: readonly Member[], clusterId: ClusterId = CLUSTER): void {
    const handler: TransportHandler = {
      receive: (from, message) => {
        this.onReceive({ from, message });
        this.received.push({ from, message });
      },
      answer: (from, request, signal) => this.answer(request, signal, from),
    };
    this.#transport = this.port.join({ clusterId, members }, handler);
  }

  /** Sends a request and retries until there is a connection. */
  async ask(to: NodeId, request: Uint8Array): Promise<Uint8Array> {
    for (;;) {
      try {
        return await this.transport.request(to, request);
      } catch (error) {
        if (!(error instanceof ConveyorError) || error.code !== "unavailable") throw error;
        await sleep(2);
      }
    }
  }

  /** Sends `message` repeatedly until `to` has received it. */
  async sendUntilReceived(to: TransportNode, message: Message): Promise<void> {
    const has = () =>
      to.received.items.some((one) => JSON.stringify(one.message) === JSON.stringify(message));
    while (!has()) {
      this.transport.send(to.id, message);
      await sleep(2);
    }
  }
}

/** The nodes of one test. */
export class TransportNodes {
  readonly #world: TransportKind;
  readonly #nodes: TransportNode[] = [];

  constructor(world: TransportKind) {
    this.#world = world;
  }

  async node(options: NodeOptions): Promise<TransportNode> {
    const node = await TransportNode.open(this.#world, options);
    this.#nodes.push(node);
    return node;
  }

  /** Opens nodes 1 to `size` as members of one cluster. */
  async cluster(size: number): Promise<TransportNode[]> {
    const nodes: TransportNode[] = [];
    for (let id = 1; id <= size; id++) nodes.push(await this.node({ id }));
    const members = nodes.map((node) => node.member);
    for (const node of nodes) node.join(members);
    return nodes;
  }

  async close(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.port.close()));
    await this.#world.close();
  }
}
