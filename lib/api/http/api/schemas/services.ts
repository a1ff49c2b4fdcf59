import * as z from "zod";
import { count, offset, time } from "./common.ts";

const serviceType = z.enum(["source", "transform", "sink", "lookup", "unspecified"]);

/** All instances that are registered under one name. */
export const serviceSummary = z.object({
  name: z.string(),
  type: serviceType,
  instances: count,
  healthy: count,
  versions: z.array(z.string()),
  pipelines: z.array(z.string()).describe("Pipelines with a stage that selects the name"),
});

export const serviceInstance = z.object({
  id: z.string(),
  name: z.string(),
  type: serviceType,
  version: z.string(),
  endpoint: z.string(),
  health: z.enum(["healthy", "degraded", "unhealthy", "unspecified"]),
  health_reason: z.string(),
  group_id: z.string().describe("For selectors"),
  joined_groups: z.array(z.string()).describe("Consumer groups"),
  partitions: z.array(count),
  labels: z.record(z.string(), z.string()),
  last_heartbeat: time.nullable(),
});

export const targetFilter = z.object({
  name: z.string().min(1).optional().describe("Only instances with this name"),
  type: serviceType.exclude(["unspecified"]).optional(),
  health: serviceInstance.shape.health.exclude(["unspecified"]).optional()
    .describe("Without it, also instances that are not healthy"),
  label: z.string().regex(/^[^=]+=/, "must be NAME=VALUE").optional()
    .describe("Only instances with this label, as NAME=VALUE"),
});

/** One instance, in the format of Prometheus. */
export const targetGroup = z.object({
  targets: z.array(z.string()),
  labels: z.record(z.string(), z.string()),
});

export const sidecar = z.object({
  id: z.string(),
  pod: z.string(),
  endpoint: z.string(),
  state: z.enum(["healthy", "draining", "expired"]),
  services: z.array(z.object({ name: z.string(), is_healthy: z.boolean() })),
  assignments: z.array(z.object({
    pipeline_id: z.string(),
    version: count,
    applied_version: count,
    rejected: z.string().describe("Why the sidecar refused the version; empty if it did not"),
  })),
});

export const group = z.object({
  id: z.string(),
  generation: count,
  partition_count: count,
  lag: count.nullable().describe("Records between the offsets of the sources and of the group"),
  members: z.array(z.object({
    service_id: z.string(),
    partitions: z.array(count),
    releasing: z.array(count),
    waiting_for: z.array(count),
    is_leaving: z.boolean(),
  })),
});

export const partitionOffset = z.object({
  source_id: z.string(),
  partition: count,
  offset,
  committed_at: time.nullable().describe("Only if a client has committed it with a time"),
  node_id: count.nullable().describe("Owner of the partition"),
  held_by: z.array(count).describe("Previous owners that may still hold records"),
});

const uint64 = offset.refine(
  (text) => !/^\d+$/.test(text) || BigInt(text) < 2n ** 64n,
  `must be at most ${2n ** 64n - 1n}`,
);

export const partition = z.coerce.number().int().min(0).max(2 ** 32 - 1);

export const resetRequest = z.object({
  source_id: z.string(),
  to: uint64,
  partition: z.int().min(0).max(2 ** 32 - 1).optional()
    .describe("Without it, all partitions with a higher offset"),
  from: uint64.optional().describe("Fail if `partition` has another offset by now"),
});

export const offsetReset = z.object({
  partition: count,
  from: offset,
  to: offset,
  error: z.string().describe("Empty if it was reset"),
});

export const resetResult = z.object({
  source_id: z.string(),
  partitions: z.array(offsetReset),
  message: z.string().describe("One line for each partition"),
});
