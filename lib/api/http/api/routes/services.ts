import * as z from "zod";
import { PERMISSIONS } from "../../../table/mod.ts";
import { COMMANDS } from "../commands.ts";
import type { Route } from "../route.ts";
import { count, next, page } from "../schemas/common.ts";
import * as services from "../schemas/services.ts";

const { checkpoint, registry, sidecars } = PERMISSIONS;

export const SERVICE_ROUTES = {
  "GET /api/services": {
    summary: "List services by name",
    roles: registry.ListServiceNames.roles,
    input: z.object({
      search: z.string().optional().describe("Part of the name"),
      health: z.literal("unhealthy").optional().describe("Only names with such an instance"),
      ...page,
    }),
    output: z.object({
      services: z.array(services.serviceSummary),
      next,
      total_instances: count.describe("Of the whole cluster"),
      unhealthy_instances: count.describe("Of the whole cluster, with degraded ones"),
    }),
    command: COMMANDS.listServices,
    isWatchable: true,
  },
  "GET /api/services/{name}": {
    summary: "List the instances of a service",
    roles: registry.ListServices.roles,
    input: z.object({ name: z.string(), ...page }),
    output: z.object({ instances: z.array(services.serviceInstance), next }),
    command: COMMANDS.getService,
    isWatchable: true,
  },
  "GET /api/discovery/prometheus": {
    summary: "List the instances of services as targets for `http_sd_configs` of Prometheus",
    roles: registry.ListServices.roles,
    input: services.targetFilter,
    output: z.array(services.targetGroup),
  },
  "GET /api/sidecars": {
    summary: "List sidecars with their services and assigned pipelines",
    roles: sidecars.ListSidecars.roles,
    input: z.object(page),
    output: z.object({ sidecars: z.array(services.sidecar), next }),
    command: COMMANDS.listSidecars,
    isWatchable: true,
  },
  "GET /api/groups": {
    summary: "List consumer groups with their members and lag",
    roles: registry.ListGroups.roles,
    input: z.object({ id: z.string().optional().describe("Only this group"), ...page }),
    output: z.object({ groups: z.array(services.group), next }),
    command: COMMANDS.listGroups,
    isWatchable: true,
  },
  "GET /api/offsets": {
    summary: "List committed offsets by source and partition",
    roles: checkpoint.ListSources.roles,
    input: z.object({
      source_id: z.string().optional(),
      name: z.string().optional().describe("An id, or a pipeline; ignored with `source_id`"),
      ...page,
    }),
    output: z.object({ offsets: z.array(services.partitionOffset), next }),
    command: COMMANDS.listOffsets,
    isWatchable: true,
  },
  "POST /api/offsets/{source_id}/reset": {
    summary: "Continue a source after another record",
    roles: checkpoint.CommitOffset.roles,
    input: services.resetRequest,
    output: services.resetResult,
    command: COMMANDS.resetOffset,
  },
  "POST /api/group-offsets/{group_id}/reset": {
    summary: "Continue a consumer group without members after another record",
    roles: checkpoint.CommitGroupOffset.roles,
    input: services.resetRequest.extend({ group_id: z.string() }),
    output: services.resetResult,
  },
  "DELETE /api/offsets/{source_id}": {
    summary: "Forget offsets and watermarks of a source",
    roles: checkpoint.DeleteOffsets.roles,
    input: z.object({
      source_id: z.string(),
      partition: services.partition.optional(),
    }),
    output: z.object({ source_id: z.string(), deleted_partitions: z.int() }),
    command: COMMANDS.deleteOffsets,
  },
} as const satisfies Record<string, Route>;
