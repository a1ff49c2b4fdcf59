// Measures a running node. Needs /proc, and probe.ts in the node.

import { join } from "@std/path";
import type { ClusterNode } from "../../support/cluster.ts";
import { until } from "../../support/until.ts";
import type { Clients } from "./clients.ts";
import type { Sample } from "./growth.ts";

const OBJECTS = /^conveyor_(services|groups|pipelines|sidecars|watchers)[ {]/;

type Memory = Pick<Sample["values"], "heapBytes" | "nativeBytes" | "residentBytes">;

export type SamplerOptions = {
  readonly clients: Clients;
  readonly probeDir: string;
  /** File for a heap snapshot. */
  readonly snapshot?: string | undefined;
};

export async function measure(
  node: ClusterNode,
  options: SamplerOptions,
): Promise<Sample["values"]> {
  const memory = await readMemory(node, options);
  const { text } = await options.clients.request(node, "/metrics");
  const series = text.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
  const total = (names: RegExp): number =>
    sum(series.filter((line) => names.test(line)).map((line) => Number(line.split(" ").at(-1))));
  const descriptors = await Array.fromAsync(Deno.readDir(`/proc/${node.process.pid}/fd`));
  const sizes = await fileSizes(node.dataDir);
  return {
    ...memory,
    descriptors: descriptors.length,
    files: sizes.length,
    fileBytes: sum(sizes),
    series: series.length,
    objects: total(OBJECTS),
    stateBytes: total(/^conveyor_state_bytes /),
  };
}

async function readMemory(
  { id, process }: ClusterNode,
  { probeDir, snapshot = "" }: SamplerOptions,
): Promise<Memory> {
  const path = join(probeDir, String(process.pid));
  await Deno.writeTextFile(`${path}.snapshot`, snapshot);
  process.signal("SIGUSR2");
  const text = await until(`node ${id} reports its heap`, () => {
    if (!process.isRunning) throw new Error(`node ${id} has ended`);
    return Deno.readTextFile(`${path}.json`).catch(() => undefined);
  });
  await Deno.remove(`${path}.json`);
  return JSON.parse(text);
}

/** Leaves out the audit log, which takes days to reach its limit of 128 MiB. */
async function fileSizes(folder: string): Promise<number[]> {
  const sizes: number[] = [];
  for await (const { name, isDirectory } of Deno.readDir(folder)) {
    if (name === "audit") continue;
    const path = join(folder, name);
    if (isDirectory) sizes.push(...await fileSizes(path));
    // The node can remove a file meanwhile.
    else sizes.push(await Deno.stat(path).then(({ size }) => size, () => 0));
  }
  return sizes;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
