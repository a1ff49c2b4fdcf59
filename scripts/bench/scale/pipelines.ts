/** Applies and watches pipelines as a user does. */
import type { PipelineSummary__Output } from "../../../proto/gen/conveyor_etl/router/PipelineSummary.ts";
import { PROTOS, type TestCluster } from "../../../tests/support/cluster.ts";
import { runProgram } from "../../../tests/support/nodes.ts";

/** `apply` commits its pipelines one by one, so several commands share the manifests. */
const APPLY_COMMANDS = 4;

/** Runs a command against node 1. */
export async function runOn(cluster: TestCluster, ...args: string[]): Promise<void> {
  const { code, stdout, stderr } = await runProgram([
    ...args,
    "--server",
    cluster.node(1).addresses.grpc,
  ]);
  if (code !== 0) throw new Error(`${args[0]} failed: ${stderr || stdout.match(/.* failed: .*/)}`);
}

export async function applySpecs(
  cluster: TestCluster,
  specs: readonly object[],
  commandCount: number = APPLY_COMMANDS,
): Promise<void> {
  const manifests = specs.map((spec, i) =>
    JSON.stringify({
      apiVersion: "conveyor.etl/v1",
      kind: "Pipeline",
      metadata: { name: `p${i}` },
      spec,
    })
  );
  const files = Map.groupBy(manifests, (_, i) => i % commandCount);
  await Promise.all(Array.from(files, async ([number, own]) => {
    const path = `${cluster.dir}/pipelines-${number}.yaml`;
    await Deno.writeTextFile(path, own.join("\n---\n"));
    await runOn(cluster, "apply", "-f", path);
  }));
}

/** Undefined unless all nodes respond. */
export async function readSummaries(
  cluster: TestCluster,
): Promise<readonly PipelineSummary__Output[] | undefined> {
  const response = await cluster.node(1).client.call(PROTOS.admin.ListPipelineSummaries, {});
  return response.unreachable_nodes.length === 0 ? response.pipelines : undefined;
}
