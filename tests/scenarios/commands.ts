/** The commands of scenario files. */
import { type NodeId, nodeId } from "../../lib/base/mod.ts";
import { encodeMembership } from "../../lib/cluster/raft/membership_codec.ts";
import type { Entry, EntryKind } from "../../lib/cluster/raft/mod.ts";
import type { RaftConfig } from "../../lib/cluster/raft/mod.ts";
import { Cluster, DEFAULTS, describe, type Kind, member } from "./cluster.ts";
import * as show from "./format.ts";
import type { Link } from "./network.ts";
import type { Node } from "./node.ts";

/** The state of a running scenario. */
export type Scenario = { cluster: Cluster; config: Omit<RaftConfig, "id">; lastRead: number };

type Command = {
  readonly usage: string;
  readonly run: (scenario: Scenario, args: readonly string[]) => void;
};

export function newScenario(): Scenario {
  return { cluster: new Cluster(new Map(), DEFAULTS), config: DEFAULTS, lastRead: 0 };
}

/** Executes one line and returns its output. */
export function execute(scenario: Scenario, line: string): string[] {
  const words = line.split(/\s+/);
  const isQuiet = words[0] === "quiet";
  const [name, ...args] = isQuiet ? words.slice(1) : words;
  const command = COMMANDS[name ?? ""];
  if (command === undefined) {
    throw new Error(`unknown command ${name}; available commands:\n${usage()}`);
  }
  scenario.cluster.muted = isQuiet;
  command.run(scenario, args);
  scenario.cluster.muted = false;
  return scenario.cluster.takeLines();
}

const COMMANDS: Record<string, Command> = {
  config: {
    usage: "config timeout=100 heartbeat=20 entries=100 bytes=10000 window=4 cache=1000000",
    run: (scenario, args) => {
      scenario.config = { ...scenario.config, ...Object.fromEntries(args.map(setting)) };
    },
  },
  nodes: {
    usage: "nodes 1 2 3 4* 5-: create a cluster; 4 is a learner, 5 has no membership",
    run: (scenario, args) => {
      scenario.cluster = new Cluster(new Map(args.map(parseNode)), scenario.config);
    },
  },
  "set-log": {
    usage:
      "set-log 1 term=3 vote=2 1x3 2x2: restart a node with 3 entries of term 1 and 2 of term 2",
    run: ({ cluster }, [id, ...args]) => setLog(node(cluster, id), args),
  },
  "election-timeout": {
    usage: "election-timeout 1 150: every election timeout drawn from now on is 150 ms",
    run: ({ cluster }, [id, ms]) => void (node(cluster, id).electionTimeout = number(ms)),
  },
  tick: {
    usage: "tick 1 30: advance the clock of one node by 30 ms",
    run: ({ cluster }, [id, ms]) => cluster.advance(node(cluster, id), number(ms)),
  },
  pause: {
    usage: "pause 1 150: advance the clock of one node by 150 ms without any tick before the end",
    run: ({ cluster }, [id, ms]) => {
      const paused = node(cluster, id);
      paused.now += number(ms);
      paused.step({ type: "tick" });
    },
  },
  run: {
    usage: "run 500: advance all clocks by 500 ms, delivering every message at once",
    run: ({ cluster }, [ms]) => cluster.run(number(ms)),
  },
  elect: {
    usage: "elect 1: advance the node to its election timeout, then deliver all messages",
    run: ({ cluster }, [id]) => {
      const candidate = node(cluster, id);
      cluster.advance(candidate, candidate.running.tickDeadline() - candidate.now);
      cluster.stabilize();
    },
  },
  deliver: {
    usage: "deliver 1->2 x3: deliver and print the next 3 messages on these links, by default 1",
    run: ({ cluster }, args) => {
      const { selected, count } = linksAndCount(cluster, args, 1);
      for (let i = 0; i < count; i++) deliverNext(cluster, selected);
    },
  },
  stabilize: {
    usage: "stabilize 1-2: deliver messages on these links until there are none",
    run: ({ cluster }, args) => cluster.stabilize(links(cluster, args)),
  },
  trace: {
    usage: "trace 1-2: like stabilize, but print every message",
    run: ({ cluster }, args) => cluster.stabilize(links(cluster, args), { print: true }),
  },
  "in-flight": {
    usage: "in-flight: print the messages in flight",
    run: ({ cluster }) => {
      for (const envelope of cluster.network.inFlight) cluster.print(describe(envelope));
    },
  },
  drop: {
    usage: "drop 1->2 x1: drop the next message on these links, by default all",
    run: ({ cluster }, args) => {
      const { selected, count } = linksAndCount(cluster, args, Infinity);
      for (let i = 0; i < count; i++) {
        const envelope = cluster.network.take(selected);
        if (envelope === undefined) return;
        cluster.print(`dropped ${describe(envelope)}`);
      }
    },
  },
  duplicate: {
    usage: "duplicate 1->2: deliver the messages in flight on these links twice",
    run: ({ cluster }, args) => {
      const taken = cluster.network.takeAll(links(cluster, args));
      cluster.network.put([...taken, ...taken]);
    },
  },
  reverse: {
    usage: "reverse 1->2: reverse the order of the messages in flight on these links",
    run: ({ cluster }, args) => {
      cluster.network.put(cluster.network.takeAll(links(cluster, args)).reverse());
    },
  },
  hold: {
    usage: "hold 1->2: delay the messages in flight on these links until `release`",
    run: ({ cluster }, args) => {
      for (const envelope of cluster.network.hold(links(cluster, args))) {
        cluster.print(`held ${describe(envelope)}`);
      }
    },
  },
  release: {
    usage: "release 1->2: put the held messages of these links back in flight",
    run: ({ cluster }, args) => cluster.network.release(links(cluster, args)),
  },
  cut: {
    usage: "cut 3 / cut 1->2 / cut 1-2: cut all links of a node, one direction, or both",
    run: ({ cluster }, args) => cluster.network.cut(links(cluster, args)),
  },
  heal: {
    usage: "heal 3: restore links that were cut, by default all",
    run: ({ cluster }, args) => cluster.network.heal(links(cluster, args)),
  },
  propose: {
    usage: "propose 1 a b: propose two commands together",
    run: ({ cluster }, [id, ...args]) => {
      const entries = args.map((name) => ({ kind: "command" as const, data: bytes(name) }));
      node(cluster, id).step({ type: "propose", entries });
    },
  },
  "propose-membership": {
    usage: "propose-membership 1 1 2 3*: propose members 1, 2 and learner 3 to node 1",
    run: ({ cluster }, [id, ...args]) => {
      const members = args.map(parseNode).map(([id, kind]) => member(id, kind === "voter"));
      const clusterId = cluster.node(nodeId(1)).disk.bootstrap?.clusterId;
      if (clusterId === undefined) throw new Error("node 1 has no membership");
      const data = encodeMembership({ clusterId, index: 0, members });
      node(cluster, id).step({ type: "propose", entries: [{ kind: "membership", data }] });
    },
  },
  read: {
    usage: "read 1: start a linearizable read; reads are numbered across all nodes",
    run: (scenario, [id]) => {
      scenario.lastRead++;
      node(scenario.cluster, id).step({ type: "read", id: scenario.lastRead });
    },
  },
  "transfer-leadership": {
    usage: "transfer-leadership 1: node 1 transfers leadership before a planned stop",
    run: ({ cluster }, [id]) => node(cluster, id).step({ type: "transfer_leadership" }),
  },
  "slow-disk": {
    usage:
      "slow-disk 2: disk operations finish only by finish-write, finish-load, install-snapshot",
    run: ({ cluster }, args) => args.forEach((id) => node(cluster, id).hasSlowDisk = true),
  },
  "fast-disk": {
    usage: "fast-disk 2: disk operations finish at once again",
    run: ({ cluster }, args) => {
      for (const id of args) {
        node(cluster, id).hasSlowDisk = false;
        node(cluster, id).finishWork();
      }
    },
  },
  "finish-write": {
    usage: "finish-write 2: finish the running write",
    run: ({ cluster }, [id]) => node(cluster, id).finishWrite(),
  },
  "finish-load": {
    usage: "finish-load 2: finish the oldest running load",
    run: ({ cluster }, [id]) => node(cluster, id).finishLoad(),
  },
  "install-snapshot": {
    usage: "install-snapshot 2: replace state and log by the received snapshot",
    run: ({ cluster }, [id]) => node(cluster, id).installSnapshot(),
  },
  snapshot: {
    usage: "snapshot 1 8: take a snapshot of the applied state, then compact the log up to entry 8",
    run: ({ cluster }, [id, compactTo]) => {
      const { position } = node(cluster, id).takeSnapshot();
      cluster.print(`  ${id} takes a snapshot at ${show.position(position)}`);
      if (compactTo !== undefined) node(cluster, id).compact(number(compactTo));
    },
  },
  "fail-snapshot": {
    usage: "fail-snapshot 1 3: abort the snapshot transfer from node 1 to node 3",
    run: ({ cluster }, [id, peer]) => node(cluster, id).failTransfer(nodeId(number(peer))),
  },
  crash: {
    usage: "crash 2 [written]: with `written`, the running write reaches the disk first",
    run: ({ cluster }, [id, written]) =>
      node(cluster, id).crash({ written: written === "written" }),
  },
  "wipe-disk": {
    usage: "wipe-disk 2: crash the node and erase its disk",
    run: ({ cluster }, [id]) => node(cluster, id).wipeDisk(),
  },
  restart: {
    usage: "restart 2",
    run: ({ cluster }, args) => args.forEach((id) => node(cluster, id).start()),
  },
  status: {
    usage: "status: print role, term and leader of all nodes",
    run: ({ cluster }) => {
      for (const { id, core } of cluster.nodes) {
        cluster.print(`${id} ${core === undefined ? "is down" : show.status(core.status)}`);
      }
    },
  },
  log: {
    usage: "log 1 2: print the log, its indexes, and the entries on disk",
    run: ({ cluster }, args) => args.forEach((id) => printLog(cluster, node(cluster, id))),
  },
  state: {
    usage: "state 1 2: print the applied commands",
    run: ({ cluster }, args) =>
      args.forEach((id) => cluster.print(`${id} ${node(cluster, id).state.join(" ")}`)),
  },
  members: {
    usage: "members 1: print the membership as the node knows it",
    run: ({ cluster }, args) =>
      args.forEach((id) => {
        const { membership } = node(cluster, id).running;
        cluster.print(`${id} ${membership === undefined ? "none" : show.members(membership)}`);
      }),
  },
  progress: {
    usage: "progress 1: print the leader's progress of each follower",
    run: ({ cluster }, [id]) => {
      for (const { id: peer, state, matchIndex, nextIndex } of node(cluster, id).running.peers()) {
        cluster.print(`${peer} ${state} match=${matchIndex} next=${nextIndex}`);
      }
    },
  },
};

function usage(): string {
  const lines = Object.values(COMMANDS).map(({ usage }) => usage);
  return [...lines, "quiet COMMAND: run a command without printing its output"].join("\n");
}

const SETTINGS: Record<string, keyof Omit<RaftConfig, "id">> = {
  timeout: "electionTimeout",
  heartbeat: "heartbeatInterval",
  entries: "messageEntries",
  bytes: "messageBytes",
  window: "inflightMessages",
  cache: "cacheBytes",
};

function setting(argument: string): [string, number] {
  const [name, value] = argument.split("=");
  const key = SETTINGS[name ?? ""];
  if (key === undefined) throw new Error(`unknown setting: ${argument}`);
  return [key, number(value)];
}

function parseNode(argument: string): [NodeId, Kind] {
  const id = nodeId(number(argument.replace(/[*-]$/, "")));
  return [id, argument.endsWith("*") ? "learner" : argument.endsWith("-") ? "outsider" : "voter"];
}

function node(cluster: Cluster, id: string | undefined): Node {
  return cluster.node(nodeId(number(id)));
}

function number(argument: string | undefined): number {
  const value = Number(argument);
  if (argument === undefined || Number.isNaN(value)) throw new Error(`not a number: ${argument}`);
  return value;
}

function bytes(value: string): Uint8Array {
  return new TextEncoder().encode(value);
}

function deliverNext(cluster: Cluster, selected: readonly Link[]): void {
  const envelope = cluster.network.take(selected);
  if (envelope === undefined) return cluster.print("no message in flight");
  cluster.print(describe(envelope));
  cluster.deliver(envelope);
}

/** Parses links and a count such as `x3`. */
function linksAndCount(
  cluster: Cluster,
  args: readonly string[],
  defaultCount: number,
): { selected: Link[]; count: number } {
  const selected = links(cluster, args.filter((arg) => !arg.startsWith("x")));
  const count = args.find((arg) => arg.startsWith("x"))?.slice(1);
  return { selected, count: count === undefined ? defaultCount : number(count) };
}

/** `1->2` is one direction, `1-2` both, `3` all links of node 3; without arguments, all links. */
function links(cluster: Cluster, args: readonly string[]): Link[] {
  const all = cluster.links();
  if (args.length === 0) return all;
  return args.flatMap((arg) => {
    const [one, arrow, other] = arg.split(/(->|-)/);
    const a = node(cluster, one).id;
    if (other === undefined) return all.filter(({ from, to }) => from === a || to === a);
    const b = node(cluster, other).id;
    return arrow === "->" ? [{ from: a, to: b }] : [{ from: a, to: b }, { from: b, to: a }];
  });
}

function setLog(node: Node, args: readonly string[]): void {
  const { disk } = node;
  disk.entries = [];
  for (const arg of args) {
    const [name, value] = arg.split(/[x=]/);
    if (name === "term") disk.hardState = { ...disk.hardState, term: number(value) };
    else if (name === "vote") {
      disk.hardState = { ...disk.hardState, votedFor: nodeId(number(value)) };
    } else disk.entries.push(...commands(disk.last.index + 1, number(name), number(value)));
  }
  node.crash({ written: false });
  node.start();
}

/** `count` commands of one term, each named after its position. */
function commands(first: number, term: number, count: number): Entry[] {
  const kind: EntryKind = "command";
  return Array.from({ length: count }, (_, i) => {
    const index = first + i;
    return { index, term, kind, data: bytes(`c${index}t${term}`) };
  });
}

function printLog(cluster: Cluster, { id, disk, running }: Node): void {
  const { basePosition, lastPosition, appliedIndex, commitIndex, persistedIndex } = running;
  cluster.print(
    `${id} base=${show.position(basePosition)} last=${show.position(lastPosition)} ` +
      `applied=${appliedIndex} committed=${commitIndex} persisted=${persistedIndex} ` +
      `disk=${show.log(disk.entries)}`,
  );
}
