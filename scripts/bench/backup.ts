import assert from "node:assert/strict";
import { join } from "@std/path";
import type { TestCluster } from "../../tests/support/cluster.ts";
import { GrpcClient } from "../../tests/support/grpc_client.ts";
import { PROTOS, runProgram } from "../../tests/support/nodes.ts";
import { type Bench, format } from "./bench.ts";
import { startNodes } from "./support/clusters.ts";
import { registerServices, secondsOf } from "./support/services.ts";
import { usageOf } from "./support/usage.ts";

const SERVICES = 200_000;
const { CreateSnapshot, GetStateMetadata, RestoreSnapshot } = PROTOS.backup;

export const backup: Bench = {
  name: "backup",
  title: "backup and restore of a node with 200,000 services",
  async run({ scale }) {
    const cluster = await startNodes(1);
    try {
      return await measure(cluster, Math.ceil(SERVICES * scale));
    } finally {
      await cluster.dispose();
    }
  },
};

async function measure(cluster: TestCluster, services: number): Promise<string[][]> {
  const node = cluster.node(1);
  const file = join(cluster.dir, "cluster.backup");
  const rows = [["step", "seconds", "peak MB of the node"]];
  const step = async (name: string, work: (client: GrpcClient) => Promise<unknown>) => {
    using client = new GrpcClient(node.addresses.grpc);
    const seconds = await secondsOf(() => work(client));
    assert.equal((await client.call(GetStateMetadata, {})).service_count, services);
    rows.push([name, format(seconds, 1), format(usageOf(node.process.pid).peakBytes / 1e6)]);
  };
  await step("services registered", () => registerServices(node, 0, services));
  await step("backup save", () => run("backup", "save", file, "--server", node.addresses.grpc));
  await step("backup verify", () => run("backup", "verify", file));
  await node.kill();
  await Deno.remove(node.dataDir, { recursive: true });
  await step("restore and first start", async () => {
    await run("restore", file, "--data-dir", node.dataDir);
    await node.restart();
  });
  await step("CreateSnapshot", (client) => client.call(CreateSnapshot, { snapshot_id: "s" }));
  await step("RestoreSnapshot", (client) => client.call(RestoreSnapshot, { snapshot_id: "s" }));
  return rows;
}

async function run(...args: string[]): Promise<void> {
  const { code, stderr } = await runProgram(args);
  assert.equal(code, 0, stderr);
}
