import { statfsSync } from "node:fs";
import { countOpenDescriptors, knownDescriptorLimit } from "../../base/descriptors/mod.ts";
import type { PortStatus } from "../../base/ports/mod.ts";
import { type MetricFamilies, type Sample, single } from "./metric_families.ts";

/** What a node gets from its machine. */
export type Resources = {
  readonly dataDir: string;
  readonly ports: { readonly statuses: readonly PortStatus[] };
};

export function addResourceMetrics(
  families: MetricFamilies,
  getResources: () => Resources | undefined,
): void {
  const byPort = (read: (status: PortStatus) => number) => (): Sample[] =>
    getResources()?.ports.statuses.map((status) => [{ port: status.name }, read(status)]) ?? [];
  families.gauge({
    name: "conveyor_disk_free_bytes",
    help: "Space that the node can still use on the file system of its data directory.",
    read: () => single(diskBytes(getResources()?.dataDir, "bavail")),
  });
  families.gauge({
    name: "conveyor_disk_size_bytes",
    help: "Size of the file system of the data directory.",
    read: () => single(diskBytes(getResources()?.dataDir, "blocks")),
  });
  families.gauge({
    name: "process_open_fds",
    help: "Open file descriptors.",
    read: () => single(countOpenDescriptors()),
  });
  families.gauge({
    name: "process_max_fds",
    help: "Limit of file descriptors.",
    read: () => single(knownDescriptorLimit()),
  });
  families.gauge({
    name: "conveyor_port_up",
    help: "1 if the port accepts connections.",
    labels: ["port"],
    read: byPort(({ isDead }) => isDead ? 0 : 1),
  });
  families.counter({
    name: "conveyor_port_failures_total",
    help: "Times that the port has stopped accepting connections.",
    labels: ["port"],
    read: byPort(({ failures }) => failures),
  });
  families.counter({
    name: "conveyor_port_connections_shed_total",
    help: "Connections that were closed to keep file descriptors free.",
    labels: ["port"],
    read: byPort(({ shed }) => shed),
  });
}

function diskBytes(dataDir: string | undefined, field: "bavail" | "blocks"): number | undefined {
  if (dataDir === undefined) return undefined;
  try {
    const stats = statfsSync(dataDir);
    return stats[field] * stats.bsize;
  } catch {
    // The node has not created the directory yet.
    return undefined;
  }
}
