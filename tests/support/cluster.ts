// Clusters of node processes that live as long as a test.

import type { ChannelSecurity } from "../../lib/base/credentials/channel.ts";
import { loadProtos } from "../../lib/api/grpc/rpc/protos.ts";
import { type Exit, NodeProcess } from "../../scripts/node_process.ts";
import { PROGRAM, type Program } from "../../scripts/program.ts";
import type { GetClusterStatusResponse__Output } from "../../proto/gen/conveyor_etl/router/GetClusterStatusResponse.ts";
import { NodeClient } from "./node_client.ts";
import { freeAddress } from "../../scripts/ports.ts";
import { TestWorker } from "./test_worker.ts";
import { until, withTimeout } from "./until.ts";

export const PROTOS = loadProtos();

export type Status = GetClusterStatusResponse__Output;

export type NodeAddresses = {
  readonly grpc: string;
  readonly raft: string;
  /** Command that starts the process, such as `ip netns exec …`; see `NodeProcess`. */
  readonly under?: readonly string[];
  /** The flags of a node that uses TLS, and the credentials of its clients. */
  readonly tls?: { readonly flags: readonly string[]; readonly client: ChannelSecurity };
};

export type StartOptions = {
  /** Raft addresses of the other nodes; null starts the node without `--peers`. */
  readonly peers?: readonly string[] | null;
  readonly flags?: readonly string[];
  /** Replaces the program under test. */
  readonly program?: Program;
  /** Adds to the environment variables of the cluster. */
  readonly env?: Readonly<Record<string, string>>;
};

/** A member of a cluster. Its process can be stopped and started again. */
export class ClusterNode {
  readonly client: NodeClient;
  #process: NodeProcess | undefined;

  constructor(
    readonly id: number,
    readonly addresses: NodeAddresses,
    readonly dataDir: string,
    readonly peers: readonly string[],
    readonly env: Readonly<Record<string, string>>,
  ) {
    this.client = new NodeClient(addresses.grpc, addresses.tls?.client);
  }

  /** The latest process. */
  get process(): NodeProcess {
    if (this.#process === undefined) throw new Error(`node ${this.id} was never started`);
    return this.#process;
  }

  get isRunning(): boolean {
    return this.#process?.isRunning ?? false;
  }

  /** Starts the process without waiting for it. */
  spawn(
    { peers = this.peers, flags = [], program = PROGRAM, env }: StartOptions = {},
  ): NodeProcess {
    const { grpc, raft, under = [], tls } = this.addresses;
    const isLocal = grpc.startsWith("127.");
    this.#process = NodeProcess.start({
      dataDir: this.dataDir,
      env: { ...this.env, ...env },
      commandPrefix: under,
      program,
      flags: [
        ...["--node-id", String(this.id), "--listen-addr", grpc, "--raft-addr", raft],
        ...(peers === null ? [] : ["--peers", peers.join(",")]),
        ...(isLocal ? [] : ["--insecure"]),
        ...tls?.flags ?? [],
        ...flags,
      ],
    });
    return this.#process;
  }

  /** Starts the process and waits until it serves. */
  async start(options: StartOptions = {}): Promise<void> {
    this.spawn(options);
    await this.waitUntilServing();
  }

  async waitUntilServing(): Promise<void> {
    await withTimeout(`node ${this.id} serves`, this.process.address());
  }

  /** Starts the process on its existing data, without `--peers`. */
  restart(): Promise<void> {
    return this.start({ peers: null });
  }

  async kill(): Promise<void> {
    await withTimeout(`node ${this.id} ends after SIGKILL`, this.process.stop("SIGKILL"));
  }

  async stop(): Promise<void> {
    const { code } = await withTimeout(`node ${this.id} stops`, this.process.stop("SIGTERM"));
    if (code !== 0) throw new Error(`exit code ${code}:\n${this.process.describe()}`);
  }

  /** Waits until the process ends by itself. */
  waitForExit(): Promise<Exit> {
    return withTimeout(`node ${this.id} ends`, this.process.exited);
  }

  pause(): void {
    this.process.signal("SIGSTOP");
  }

  resume(): void {
    this.process.signal("SIGCONT");
  }

  /** Returns undefined if the node does not answer. */
  async status(): Promise<Status | undefined> {
    const answer = await this.client.tryCall(PROTOS.admin.GetClusterStatus, {}, {
      deadlineMs: 3_000,
    });
    return answer.type === "done" ? answer.value : undefined;
  }

  async dispose(): Promise<void> {
    this.client.close();
    await this.#process?.[Symbol.asyncDispose]();
  }
}

export type ClusterOptions = {
  readonly size?: number;
  /** Settings, as environment variables. */
  readonly env?: Readonly<Record<string, string>>;
  /** Addresses of the nodes. Default: free ports of the loopback interface. */
  readonly addresses?: readonly NodeAddresses[];
  /** Data directory of node `id`. Default: a temporary directory. */
  readonly dataDir?: (id: number) => string | undefined;
};

export class TestCluster {
  readonly env: Readonly<Record<string, string>>;
  readonly #nodes: ClusterNode[];
  readonly #workers: TestWorker[] = [];

  private constructor(readonly dir: string, options: ClusterOptions) {
    const { size = 3, env = {} } = options;
    this.env = env;
    const addresses = options.addresses ??
      Array.from({ length: size }, () => ({ grpc: freeAddress(), raft: freeAddress() }));
    this.#nodes = addresses.map((own, i) => {
      const peers = addresses.filter((other) => other !== own).map(({ raft }) => raft);
      const dataDir = options.dataDir?.(i + 1) ?? `${dir}/node-${i + 1}`;
      return new ClusterNode(i + 1, own, dataDir, peers, env);
    });
  }

  /** Creates a cluster without starting its nodes. */
  static async prepare(options: ClusterOptions = {}): Promise<TestCluster> {
    return new TestCluster(await Deno.makeTempDir({ prefix: "conveyor-cluster-" }), options);
  }

  get nodes(): readonly ClusterNode[] {
    return this.#nodes;
  }

  /** Adds another node to the cluster. */
  async add(addresses = { grpc: freeAddress(), raft: freeAddress() }): Promise<void> {
    const id = this.#nodes.length + 1;
    const node = new ClusterNode(id, addresses, `${this.dir}/node-${id}`, [], this.env);
    this.#nodes.push(node);
    await this.join(node);
  }

  /** Makes a node a member, starts it, and waits until it votes. */
  async join(node: ClusterNode): Promise<void> {
    const peers = this.running.map(({ addresses }) => addresses.raft);
    const request = { node_id: node.id, raft_address: node.addresses.raft };
    await this.running[0]?.client.call(PROTOS.admin.AddNode, request);
    await node.start({ peers });
    await node.process.event("caught up; this node votes now");
  }

  /** Prepares a worker, without starting it. It is not one of `nodes`. */
  createWorker(): TestWorker {
    const peers = this.nodes.map(({ addresses }) => addresses.raft);
    const worker = new TestWorker(
      `${this.dir}/worker-${this.#workers.length + 1}`,
      peers,
      this.env,
    );
    this.#workers.push(worker);
    return worker;
  }

  get running(): ClusterNode[] {
    return this.nodes.filter((node) => node.isRunning);
  }

  node(id: number): ClusterNode {
    const node = this.nodes[id - 1];
    if (node === undefined) throw new Error(`no node ${id} in this cluster`);
    return node;
  }

  others(node: ClusterNode): ClusterNode[] {
    return this.nodes.filter((other) => other !== node);
  }

  /** Starts all nodes and waits until they serve. */
  async start(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.start()));
  }

  /** Waits until a majority of the cluster, all of it in `nodes`, agrees on a leader. */
  leader(nodes: readonly ClusterNode[] = this.nodes): Promise<ClusterNode> {
    let statuses: (Status | undefined)[] = [];
    return until("a leader", async () => {
      statuses = await Promise.all(nodes.map((node) => node.status()));
      return this.#findLeader(statuses);
    }, { state: () => JSON.stringify(statuses.map(summarize)) });
  }

  #findLeader(statuses: readonly (Status | undefined)[]): ClusterNode | undefined {
    for (const candidate of statuses) {
      if (candidate === undefined || candidate.leader_id !== candidate.node_id) continue;
      const supporters = statuses.filter((status) =>
        status?.leader_id === candidate.leader_id && status.term === candidate.term
      );
      const voters = candidate.nodes.filter(({ role, is_worker }) =>
        role !== "NODE_ROLE_AWAITED" && !is_worker
      );
      if (supporters.length * 2 > voters.length) return this.node(Number(candidate.node_id));
    }
    return undefined;
  }

  async follower(): Promise<ClusterNode> {
    const leader = await this.leader();
    return this.others(leader)[0] ?? leader;
  }

  /** Returns the end of each node's log. */
  describe(): string {
    return [...this.nodes, ...this.#workers].map((node) => {
      try {
        const lines = node.process.describe().split("\n").slice(-40).join("\n");
        return `--- node ${node.id}, process ${node.process.pid}\n${lines}`;
      } catch (error) {
        return `--- ${error instanceof Error ? error.message : error}`;
      }
    }).join("\n");
  }

  async dispose(): Promise<void> {
    await Promise.all([...this.nodes, ...this.#workers].map((node) => node.dispose()));
    await Deno.remove(this.dir, { recursive: true });
  }
}

function summarize(status: Status | undefined): string {
  if (status === undefined) return "no answer";
  const { node_id, leader_id, term, commit_index } = status;
  return `node ${node_id}: leader ${leader_id} term ${term} commit ${commit_index}`;
}

/** Runs `body` with a cluster whose nodes are not started. Errors include the nodes' logs. */
export async function withNodes<T>(
  options: ClusterOptions,
  body: (cluster: TestCluster) => Promise<T>,
): Promise<T> {
  const cluster = await TestCluster.prepare(options);
  try {
    return await body(cluster);
  } catch (error) {
    const what = error instanceof Error ? error.stack ?? error.message : String(error);
    throw new Error(`${what}\n\nThe nodes' logs:\n${cluster.describe()}`, { cause: error });
  } finally {
    await cluster.dispose();
  }
}

/** Another process can take a port between its choice and the start of the node. */
const START_ATTEMPTS = 5;

/** Runs `body` with a running cluster. */
export async function withCluster(
  options: ClusterOptions,
  body: (cluster: TestCluster) => Promise<void>,
): Promise<void> {
  for (let left = START_ATTEMPTS;; left--) {
    const started = await withNodes(options, async (cluster) => {
      try {
        await cluster.start();
      } catch (error) {
        const isPortTaken = cluster.nodes.some(({ process }) =>
          /port is in use/.test(process.describe())
        );
        if (isPortTaken && left > 1) return false;
        throw error;
      }
      await body(cluster);
      return true;
    });
    if (started) return;
  }
}
