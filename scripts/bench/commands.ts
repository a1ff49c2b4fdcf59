/** Whole commands against a node, beside etcdctl with as many keys. */
import { PROTOS, type TestCluster } from "../../tests/support/cluster.ts";
import { type Bench, format, percentile } from "./bench.ts";
import { runMeasured } from "./pipelines/copy/measure.ts";
import type { Run } from "./pipelines/job.ts";
import { applySpecs } from "./scale/pipelines.ts";
import { type Cluster, startEtcd, startNodes } from "./support/clusters.ts";
import { ETCD_PUT, etcdPut, registration } from "./support/requests.ts";
import { registerServices } from "./support/services.ts";
import { startOptional } from "./support/tools.ts";
import { findVersions } from "./support/versions.ts";

type Size = { readonly services: number; readonly pipelines: number };

const SMALL: Size = { services: 3, pipelines: 1 };
const LARGE: Size = { services: 10_000, pipelines: 200 };

/** Each command with the nearest one of etcdctl. */
const COMMANDS = [
  { ours: ["status"], etcd: ["endpoint", "status"] },
  { ours: ["get", "services"], etcd: ["get", "--prefix", "service/"] },
  { ours: ["get", "pipelines"], etcd: ["get", "--prefix", "service/", "--limit=200"] },
  { ours: ["describe", "pipeline", "p0"], etcd: ["get", "service/0"] },
] as const;

export const commands: Bench = {
  name: "commands",
  title: "commands against one node; medians of alternating runs, start included",
  async run({ scale, rounds }) {
    await using stack = new AsyncDisposableStack();
    const node = stack.adopt(await startNodes(1), (it) => it.dispose());
    const etcd = stack.adopt(await startOptional(() => startEtcd(1)), (it) => it?.dispose());
    const large = {
      services: Math.ceil(LARGE.services * scale),
      pipelines: Math.ceil(LARGE.pipelines * scale),
    };
    const rows = [["command", "services", "pipelines", "program", "ms", "CPU ms", "peak MiB"]];
    for (const size of [SMALL, large]) {
      await fill(node, etcd, size);
      for (const command of COMMANDS) {
        const head = [command.ours.join(" "), format(size.services), format(size.pipelines)];
        const figures = await measure(findPrograms(command, node, etcd), rounds);
        rows.push(...figures.map((row) => [...head, ...row]));
      }
    }
    return rows;
  },
};

async function fill(node: TestCluster, etcd: Cluster | undefined, size: Size): Promise<void> {
  await registerServices(node.node(1), 0, size.services);
  const spec = { source: { http: {} }, sink: { stdout: {} } };
  await applySpecs(node, Array(size.pipelines).fill(spec), 1);
  if (etcd !== undefined) await putServices(etcd, size.services);
}

function findPrograms(
  command: typeof COMMANDS[number],
  node: TestCluster,
  etcd: Cluster | undefined,
): Map<string, () => Promise<Run>> {
  const programs = new Map<string, () => Promise<Run>>();
  const args = [...command.ours, "--server", node.node(1).addresses.grpc];
  for (const [name, { command: program, cwd }] of findVersions()) {
    programs.set(name, () => runMeasured([...program, ...args], { cwd }));
  }
  const [member] = etcd?.nodes ?? [];
  if (member === undefined) return programs;
  const etcdctl = ["etcdctl", `--endpoints=${member.client.address}`, ...command.etcd];
  return programs.set("etcdctl", () => runMeasured(etcdctl, { env: { ETCDCTL_API: "3" } }));
}

async function measure(
  programs: ReadonlyMap<string, () => Promise<Run>>,
  rounds: number,
): Promise<string[][]> {
  const runs = new Map(Array.from(programs.keys(), (name) => [name, new Array<Run>()]));
  // The first run fills the cache of Deno.
  for (let round = 0; round <= rounds; round++) {
    for (const [name, run] of programs) runs.get(name)?.push(await run());
  }
  return Array.from(runs, ([name, [, ...all]]) => {
    const median = (of: (run: Run) => number | undefined): number =>
      percentile(all.map((run) => of(run) ?? NaN), 0.5);
    return [
      name,
      format(median((run) => run.seconds) * 1_000),
      format(median((run) => run.usage?.cpuSeconds) * 1_000),
      format(median((run) => run.usage?.peakBytes) / 2 ** 20),
    ];
  });
}

async function putServices({ nodes: [member] }: Cluster, count: number): Promise<void> {
  let next = 0;
  await Promise.all(Array.from({ length: 128 }, async () => {
    while (next < count) {
      const value = PROTOS.registry.Register.requestSerialize(registration(next));
      await member?.client.call(ETCD_PUT, etcdPut(`service/${next++}`, value));
    }
  }));
}
