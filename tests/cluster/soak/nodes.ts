// The three nodes of a soak, each with the probe.

import { fromFileUrl, join } from "@std/path";
import type { NodeProcess } from "../../../scripts/node_process.ts";
import type { Program } from "../../../scripts/program.ts";
import type { ClusterNode, TestCluster } from "../../support/cluster.ts";
import type { TestWorker } from "../../support/test_worker.ts";
import { ADMIN_TOKEN } from "./clients.ts";

const PROBE = fromFileUrl(new URL("probe.ts", import.meta.url));

const SETTINGS = {
  // A busy machine must cause no takeover, and calls must outlast the removal of a destroyed worker.
  CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "15",
  CONVEYOR_CLUSTER__ELECTION_TIMEOUT_MS: "1000",
  CONVEYOR_CLUSTER__HEARTBEAT_INTERVAL_MS: "200",
  // Low bounds are reached before the last third of a short run.
  CONVEYOR_CLUSTER__SNAPSHOT_INTERVAL: "500",
  CONVEYOR_SIDECARS__HEARTBEAT_INTERVAL_SECS: "5",
  CONVEYOR_RETENTION__FILES_SECS: "10",
  CONVEYOR_RETENTION__GROUP_OFFSETS_SECS: "10",
  CONVEYOR_RETENTION__EXPIRED_TOKENS_SECS: "5",
};

export type NodeOptions = {
  /** A command that starts with `deno run`. */
  readonly program: Program;
  /** Plants a leak of heap and descriptors in node 2. */
  readonly leakMibPerMinute?: number | undefined;
};

export class SoakNodes {
  readonly probeDir: string;
  readonly stepsDir: string;
  /** Nodes that have been asked to stop, or do not serve yet. */
  readonly #restarting = new Set<ClusterNode>();
  readonly #processes: [nodeId: number, process: NodeProcess][] = [];

  constructor(
    private readonly cluster: TestCluster,
    private readonly options: NodeOptions,
    private readonly onEnd: (message: string) => void,
  ) {
    this.probeDir = join(cluster.dir, "probe");
    this.stepsDir = join(cluster.dir, "steps");
  }

  get serving(): ClusterNode[] {
    return this.cluster.running.filter((node) => !this.#restarting.has(node));
  }

  /** The output of all processes so far. */
  describe(): string {
    return this.#processes.map(([id, process]) => `--- node ${id}\n${process.describe()}\n`).join(
      "",
    );
  }

  async start(): Promise<void> {
    await Deno.mkdir(this.probeDir);
    await Deno.mkdir(this.stepsDir);
    await Deno.writeTextFile(this.#tokenFile, ADMIN_TOKEN);
    await Promise.all(this.cluster.nodes.map((node) => this.#start(node)));
  }

  async restart(node: ClusterNode): Promise<void> {
    this.#restarting.add(node);
    await node.stop();
    await this.#start(node);
    this.#restarting.delete(node);
  }

  async startWorker(): Promise<TestWorker> {
    const worker = await this.cluster.createWorker().start({
      program: this.options.program,
      flags: ["--admin-token-file", this.#tokenFile],
      env: SETTINGS,
    });
    this.#processes.push([worker.id, worker.process]);
    return worker;
  }

  get #tokenFile(): string {
    return join(this.cluster.dir, "admin.token");
  }

  async #start(node: ClusterNode): Promise<void> {
    const { program, leakMibPerMinute } = this.options;
    const env = {
      ...SETTINGS,
      CONVEYOR_STEPS__PATHS: this.stepsDir,
      SOAK_PROBE: this.probeDir,
      ...(node.id === 2 && leakMibPerMinute ? { SOAK_LEAK: String(leakMibPerMinute) } : {}),
    };
    await node.start({
      program: { ...program, command: program.command.toSpliced(2, 0, `--preload=${PROBE}`) },
      flags: ["--admin-token-file", this.#tokenFile],
      env,
    });
    this.#processes.push([node.id, node.process]);
    node.process.exited.then(({ code, signal, errors }) => {
      if (this.#restarting.has(node)) return;
      this.onEnd(`node ${node.id} has ended with ${signal ?? `exit code ${code}`}\n${errors}`);
    });
  }
}
