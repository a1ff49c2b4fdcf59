/** Clusters under measurement: nodes of this repository, and etcd for comparison. */
import { join } from "@std/path";
import {
  type ClusterNode,
  type ClusterOptions,
  TestCluster,
} from "../../../tests/support/cluster.ts";
import { NodeClient } from "../../../tests/support/node_client.ts";
import { until } from "../../../tests/support/until.ts";
import { freeAddress } from "../../ports.ts";
import { PROGRAM, type Program } from "../../program.ts";
import { requireTools } from "./tools.ts";

/** One process of a cluster. */
export type Member = Pick<ClusterNode, "client" | "kill" | "restart"> & {
  readonly process: { readonly pid: number };
};

export type Cluster<M extends Member = Member> = {
  readonly nodes: readonly M[];
  leader(): Promise<M>;
  /** Kills all processes and removes their data. */
  dispose(): Promise<void>;
};

/** The load generator takes CPU from the nodes, which must not cause elections. */
export const STABLE_LEADER = { CONVEYOR_CLUSTER__ELECTION_TIMEOUT_MS: "5000" };

/** Starts nodes with default settings, unless `env` changes them. */
export async function startNodes(
  size: number,
  env: ClusterOptions["env"] = {},
  program: Program = PROGRAM,
): Promise<TestCluster> {
  const cluster = await TestCluster.prepare({ size, env });
  await Promise.all(cluster.nodes.map((node) => node.start({ program })));
  await cluster.leader();
  return cluster;
}

class EtcdMember implements Member {
  readonly client = new NodeClient(freeAddress());
  readonly peerAddress = freeAddress();
  #process: Deno.ChildProcess | undefined;

  constructor(readonly name: string, private readonly dir: string) {}

  get process(): Deno.ChildProcess {
    if (this.#process === undefined) throw new Error(`${this.name} is not started`);
    return this.#process;
  }

  start(initialCluster: string): void {
    const [client, peer] = [`http://${this.client.address}`, `http://${this.peerAddress}`];
    const flags = {
      "name": this.name,
      "data-dir": join(this.dir, this.name),
      "listen-client-urls": client,
      "advertise-client-urls": client,
      "listen-peer-urls": peer,
      "initial-advertise-peer-urls": peer,
      "initial-cluster": initialCluster,
    };
    const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    this.#process = new Deno.Command("etcd", { args, stdout: "null", stderr: "null" }).spawn();
  }

  async kill(): Promise<void> {
    this.#process?.kill("SIGKILL");
    await this.#process?.status;
    this.#process = undefined;
  }

  /** etcd ignores `initial-cluster` if it has data. */
  restart(): Promise<void> {
    this.start("");
    return Promise.resolve();
  }
}

class EtcdCluster implements Cluster {
  constructor(readonly dir: string, readonly nodes: readonly EtcdMember[]) {}

  leader(): Promise<EtcdMember> {
    const endpoints = this.nodes.map(({ client }) => client.address).join(",");
    const args = [`--endpoints=${endpoints}`, "endpoint", "status", "--write-out=json"];
    return until("etcd elects a leader", async () => {
      const options = { args, env: { ETCDCTL_API: "3" }, stderr: "null" } as const;
      const { stdout } = await new Deno.Command("etcdctl", options).output();
      const leader = parseStatus(new TextDecoder().decode(stdout))
        .find(({ Status }) => Status.leader === Status.header.member_id);
      return this.nodes.find(({ client }) => client.address === leader?.Endpoint);
    });
  }

  async dispose(): Promise<void> {
    await Promise.all(this.nodes.map((node) => {
      node.client.close();
      return node.kill();
    }));
    await Deno.remove(this.dir, { recursive: true });
  }
}

type EtcdStatus = {
  readonly Endpoint: string;
  readonly Status: { readonly leader: number; readonly header: { readonly member_id: number } };
};

/** etcdctl prints nothing if no member answers. */
function parseStatus(output: string): EtcdStatus[] {
  return output.trim() === "" ? [] : JSON.parse(output);
}

/** Starts etcd with default settings. Throws MissingTool if it is not installed. */
export async function startEtcd(size: number): Promise<Cluster> {
  requireTools("etcd", "etcdctl");
  const dir = await Deno.makeTempDir({ prefix: "bench-etcd-" });
  const members = Array.from({ length: size }, (_, i) => new EtcdMember(`etcd${i + 1}`, dir));
  const initialCluster = members.map((one) => `${one.name}=http://${one.peerAddress}`).join(",");
  for (const member of members) member.start(initialCluster);
  const cluster = new EtcdCluster(dir, members);
  await cluster.leader();
  return cluster;
}
