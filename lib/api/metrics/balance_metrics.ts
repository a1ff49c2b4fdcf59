import { type MetricFamilies, single } from "./metric_families.ts";

export type BalanceSource = {
  readonly load: number;
  readonly problems: { readonly crashCount: number } | undefined;
  countNeededNodes(): number | undefined;
};

export function addBalanceMetrics(
  families: MetricFamilies,
  getBalancer: () => BalanceSource | undefined,
): void {
  families.gauge({
    name: "conveyor_node_load_ratio",
    help: "Busy time of the main thread per second, over the last 20 seconds.",
    read: () => single(getBalancer()?.load),
  });
  families.gauge({
    name: "conveyor_node_crashes",
    help: "Recent crashes of this node in a row. A single node does not count them.",
    read: () => single(getBalancer()?.problems?.crashCount),
  });
  families.gauge({
    name: "conveyor_nodes_needed",
    help: "Nodes that the pipelines need, at 70 % of a core each. Only the leader reports it.",
    read: () => single(getBalancer()?.countNeededNodes()),
  });
}
