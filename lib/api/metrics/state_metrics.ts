import { type MetricFamilies, type Sample, single } from "./metric_families.ts";
import type { GetNodeStats } from "./raft_metrics.ts";

export function addStateMetrics(families: MetricFamilies, getStats: GetNodeStats): void {
  const state = () => getStats()?.state;
  families.gauge({
    name: "conveyor_services",
    help: "Registered services, by type and health.",
    labels: ["type", "health"],
    read: () =>
      (state()?.services ?? []).map(({ type, health, count }): Sample => [{ type, health }, count]),
  });
  families.gauge({
    name: "conveyor_groups",
    help: "Consumer groups.",
    read: () => single(state()?.groups),
  });
  families.gauge({
    name: "conveyor_groups_unsettled",
    help: "Consumer groups in which partitions are moving between members.",
    read: () => single(state()?.rebalancingGroups),
  });
  families.gauge({
    name: "conveyor_pipelines",
    help: "Pipelines, by whether they are enabled.",
    labels: ["enabled"],
    read: () => {
      const { pipelines, enabledPipelines } = state() ?? {};
      if (pipelines === undefined || enabledPipelines === undefined) return [];
      return [
        [{ enabled: "true" }, enabledPipelines],
        [{ enabled: "false" }, pipelines - enabledPipelines],
      ];
    },
  });
  families.gauge({
    name: "conveyor_vanished_inputs",
    help: "Notices of input that vanished before a pipeline read it, until they are dismissed.",
    labels: ["pipeline"],
    read: () =>
      Array.from(state()?.noticeCounts ?? [], ([pipeline, count]): Sample => [{ pipeline }, count]),
  });
  families.gauge({
    name: "conveyor_sidecars",
    help: "Registered sidecars.",
    read: () => single(state()?.sidecars),
  });
  families.gauge({
    name: "conveyor_state_bytes",
    help: "Estimated memory of the replicated state.",
    read: () => single(state()?.bytes),
  });
  families.gauge({
    name: "conveyor_state_part_bytes",
    help: "Estimated memory of the replicated state, by part.",
    labels: ["part"],
    read: () =>
      Object.entries(state()?.sizes ?? {}).map(([part, bytes]): Sample => [{ part }, bytes]),
  });
  families.gauge({
    name: "conveyor_state_limit_bytes",
    help: "The setting limits.max_state_bytes, above which new names are refused.",
    read: () => single(state()?.maxBytes),
  });
  families.gauge({
    name: "conveyor_watchers",
    help: "Open watches on this node, by kind of resource.",
    labels: ["kind"],
    read: () => {
      const stats = getStats();
      if (stats === undefined) return [];
      const { serviceWatches, assignmentWatches } = stats;
      return [[{ kind: "services" }, serviceWatches], [{ kind: "assignments" }, assignmentWatches]];
    },
  });
  addLeases(families, getStats);
}

function addLeases(families: MetricFamilies, getStats: GetNodeStats): void {
  const leases = () => getStats()?.leases;
  families.gauge({
    name: "conveyor_leases",
    help: "Leases of services. Reported by the leader; 0 on other nodes.",
    read: () => single(leases()?.active),
  });
  families.counter({
    name: "conveyor_lease_heartbeats_total",
    help: "Service heartbeats processed by this node as the leader.",
    read: () => single(leases()?.heartbeats ?? 0),
  });
  families.counter({
    name: "conveyor_leases_expired_total",
    help: "Leases that expired while this node was the leader, by outcome: the service becomes " +
      "unhealthy (lapsed), and is removed after another period without heartbeats (removed).",
    labels: ["outcome"],
    read: () => [
      [{ outcome: "lapsed" }, leases()?.expired ?? 0],
      [{ outcome: "removed" }, leases()?.removed ?? 0],
    ],
  });
}
