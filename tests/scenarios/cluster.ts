import { type Millis, type NodeId, nodeId } from "../../lib/base/mod.ts";
import type { ClusterId, Incarnation } from "../../lib/base/mod.ts";
import type {
  Effect,
  Envelope,
  Member,
  Membership,
  Message,
  RaftConfig,
} from "../../lib/cluster/raft/mod.ts";
import * as show from "./format.ts";
import { Invariants } from "./invariants.ts";
import { type Link, Network } from "./network.ts";
import { Node, type World } from "./node.ts";

/** The initial role of a node; an `outsider` has no membership. */
export type Kind = "voter" | "learner" | "outsider";

/** More deliveries than any scenario needs; beyond it, the nodes send messages in a loop. */
const MAX_DELIVERIES = 10_000;

export const DEFAULTS: Omit<RaftConfig, "id"> = {
  electionTimeout: 100,
  heartbeatInterval: 20,
  messageEntries: 100,
  messageBytes: 10_000,
  inflightMessages: 4,
  cacheBytes: 1_000_000,
};

/** The nodes of a scenario, their network, and the printed output. */
export class Cluster implements World {
  readonly network = new Network();
  readonly #nodes = new Map<NodeId, Node>();
  readonly #invariants = new Invariants();
  #lines: string[] = [];
  /** While true, `print` does nothing. */
  muted = false;

  constructor(kinds: ReadonlyMap<NodeId, Kind>, config: Omit<RaftConfig, "id">) {
    const insiders = [...kinds].filter(([, kind]) => kind !== "outsider");
    const members = insiders.map(([id, kind]) => member(id, kind === "voter"));
    const bootstrap: Membership = { clusterId: "scenario" as ClusterId, index: 0, members };
    for (const [id, kind] of kinds) {
      const membership = kind === "outsider" ? undefined : bootstrap;
      this.#nodes.set(id, new Node({ ...config, id }, membership, this));
    }
  }

  get nodes(): Node[] {
    return [...this.#nodes.values()];
  }

  get live(): Node[] {
    return this.nodes.filter(({ core }) => core !== undefined);
  }

  node(id: NodeId): Node {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`unknown node ${id}`);
    return node;
  }

  links(): Link[] {
    const ids = [...this.#nodes.keys()];
    return ids.flatMap((from) => ids.filter((to) => to !== from).map((to) => ({ from, to })));
  }

  print(line: string): void {
    if (!this.muted) this.#lines.push(line);
  }

  takeLines(): string[] {
    const lines = this.#lines;
    this.#lines = [];
    return lines;
  }

  post(from: NodeId, to: NodeId, message: Message): void {
    this.#invariants.onSend(this.node(from), to, message);
    if (this.#nodes.has(to)) this.network.send({ from, to, message });
  }

  checkEffect(node: Node, effect: Effect): void {
    if (effect.type === "apply") this.#invariants.onApply(node, effect.entries);
  }

  check(node: Node): void {
    this.#invariants.onStatus(node);
  }

  /** Advances the clock of `node`, with a tick at every deadline. */
  advance(node: Node, by: Millis): void {
    const end = node.now + by;
    for (let at = node.running.tickDeadline(); at <= end; at = node.running.tickDeadline()) {
      node.now = Math.max(node.now, at);
      node.step({ type: "tick" });
    }
    node.now = end;
  }

  /** Advances all clocks together and delivers every message at once. */
  run(by: Millis): void {
    let left = by;
    while (left > 0) {
      const until = this.live.map(({ running, now }) => running.tickDeadline() - now);
      const step = Math.max(0, Math.min(left, ...until));
      left -= step;
      for (const node of this.live) this.advance(node, step);
      this.stabilize();
    }
  }

  /** Delivers one message; it is lost if the recipient is down. */
  deliver({ from, to, message }: Envelope): void {
    const { core } = this.node(to);
    if (core === undefined) return;
    this.node(to).step({ type: "receive", from, message });
  }

  /** Delivers messages on `links`, and the resulting ones, until there are none. */
  stabilize(links: readonly Link[] = this.links(), { print = false } = {}): void {
    for (let i = 0; i < MAX_DELIVERIES; i++) {
      const envelope = this.network.take(links);
      if (envelope === undefined) return;
      if (print) this.print(describe(envelope));
      this.deliver(envelope);
    }
    throw new Error(`messages still in flight after ${MAX_DELIVERIES} deliveries`);
  }
}

export function describe({ from, to, message }: Envelope): string {
  return `${from}->${to} ${show.message(message)}`;
}

export function member(id: number, voter: boolean): Member {
  return {
    id: nodeId(id),
    address: `127.0.0.1:${5000 + id}`,
    incarnation: `incarnation-${id}` as Incarnation,
    voter,
  };
}
