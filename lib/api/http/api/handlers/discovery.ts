/** The registered services in the format of Prometheus' `http_sd`. */
import type { RegisteredService__Output } from "../../../../../proto/gen/conveyor_etl/registry/RegisteredService.ts";
import { API_LIMITS, bareHost } from "../../../../base/mod.ts";
import { loadProtos } from "../../../grpc/rpc/protos.ts";
import type { Output } from "../contract.ts";
import { toAddress, toEnum } from "../convert.ts";
import type { Handlers } from "../handler.ts";

type DiscoveryRoute = "GET /api/discovery/prometheus";
type TargetGroup = Output<DiscoveryRoute>[number];

const PREFIX = "__meta_conveyor_";

export const DISCOVERY_HANDLERS = {
  "GET /api/discovery/prometheus": async ({ name = "", type, health, label }, { grpc }) => {
    const [, key, value = ""] = /^([^=]+)=(.*)$/s.exec(label ?? "") ?? [];
    const filter = {
      name,
      type_filter: `SERVICE_TYPE_${type?.toUpperCase() ?? "UNSPECIFIED"}` as "SERVICE_TYPE_SINK",
      label_selector: key === undefined ? {} : { [key]: value },
      include_unhealthy: true,
    };
    const groups: TargetGroup[] = [];
    let after = "";
    // Decoding all services at once would delay the heartbeats of Raft.
    do {
      const request = { ...filter, limit: API_LIMITS.discoveryPageSize, after };
      const { services, next } = await grpc.call(loadProtos().registry.ListServices, request);
      groups.push(...services.map(toTargetGroup));
      after = next;
    } while (after !== "");
    return groups.filter(({ labels }) => !health || labels[`${PREFIX}health`] === health);
  },
} satisfies Partial<Handlers>;

function toTargetGroup(
  { identity, endpoint, metadata, health }: RegisteredService__Output,
): TargetGroup {
  const host = bareHost(endpoint?.host ?? "");
  const port = endpoint?.port ?? 0;
  const labels: [name: string, value: string][] = [
    ["name", identity?.name ?? ""],
    ["id", identity?.service_id ?? ""],
    ["type", toEnum(identity?.service_type ?? "unspecified", "SERVICE_TYPE_")],
    ["version", identity?.version ?? ""],
    ["group", identity?.group_id ?? ""],
    ["health", toEnum(health?.status ?? "unspecified", "HEALTH_STATUS_")],
    ["host", host],
    ["port", String(port)],
    ["tls", String(endpoint?.use_tls ?? false)],
    ...sanitizeLabels(metadata?.labels ?? {}),
  ];
  return {
    targets: [toAddress({ host, port })],
    labels: Object.fromEntries(labels.map(([name, value]) => [PREFIX + name, value])),
  };
}

/**
 * Prometheus 2 discards the whole list for one invalid name. A valid name is kept. If another becomes
 * equal to a name in use, it gets the suffix `_conflict1`, `_conflict2` and so on.
 */
function sanitizeLabels(given: Readonly<Record<string, string>>): [string, string][] {
  const taken = new Set(Object.keys(given));
  return Object.entries(given).sort(([a], [b]) => a < b ? -1 : 1).map(([name, value]) => {
    const sanitized = name.replace(/\W/gu, "_");
    let free = sanitized;
    for (let n = 1; free !== name && taken.has(free); n++) free = `${sanitized}_conflict${n}`;
    taken.add(free);
    return [`label_${free}`, value];
  });
}
