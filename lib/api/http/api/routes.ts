/**
 * The table of the HTTP API. The server, its OpenAPI document, the web page and the tests use it.
 *
 * `input` has the parameters of a request by name. Those in the path replace `{name}`; the others are
 * query parameters of GET and DELETE requests, and members of the JSON body of POST requests.
 */
import * as z from "zod";
import { EVERYONE, PUBLIC, READERS } from "../../../base/auth/mod.ts";
import { COMMANDS } from "./commands.ts";
import * as cluster from "./schemas/cluster.ts";
import { next, page, searchCounts, unreachable } from "./schemas/common.ts";
import * as letters from "./schemas/dead_letters.ts";
import { history } from "./schemas/history.ts";
import * as manifests from "./schemas/manifests.ts";
import { cutover, verification } from "./schemas/mirrors.ts";
import { problem } from "./schemas/problems.ts";
import * as pipelines from "./schemas/pipelines.ts";
import * as services from "./schemas/services.ts";
import { PERMISSIONS } from "../../table/mod.ts";
import { OPERATION_ROUTES } from "./operation_routes.ts";
import type { Route } from "./route.ts";

export type { Route };

const { admin, checkpoint, registry, sidecars } = PERMISSIONS;

const none = z.object({});
const pipelineId = z.object({ id: z.string() });
const cutoverInput = pipelineId.extend({
  strict: z.boolean().optional().describe("Anything missing that is not accepted is a problem"),
  incremental: z.boolean().optional().describe(
    "Set in both steps: the last one compares only the rows that have changed since `prepare`",
  ),
  keep_schema: z.boolean().optional().describe(
    "Set in every step: the tables that you have created are not altered",
  ),
  accept: z.array(z.string()).optional()
    .describe("Missing objects to accept, by name; `*` matches any characters"),
});
const changed = z.object({ pipeline_id: z.string() });

export const ROUTES = {
  "GET /api/openapi.json": {
    summary: "Get this description of the API",
    roles: EVERYONE,
    input: none,
    output: z.record(z.string(), z.unknown()),
  },
  "GET /api/session": {
    summary: "Get the identity of the client",
    roles: EVERYONE,
    input: none,
    output: cluster.session,
  },
  "POST /api/session": {
    summary: "Sign in a browser with a token; sets a cookie",
    roles: PUBLIC.roles,
    input: z.object({ token: z.string() }),
    output: cluster.session,
  },
  "DELETE /api/session": {
    summary: "Sign out",
    roles: PUBLIC.roles,
    input: none,
    output: none,
  },
  "GET /api/events": {
    summary: "Watch responses of other paths: sends each one again when it changes",
    roles: READERS,
    input: z.object({
      watch: z.array(z.string()).min(1).max(12)
        .describe("Path and query of a GET request, for example /api/pipelines/orders"),
    }),
    output: z.object({
      path: z.string(),
      status: z.int().describe("HTTP status of the response"),
      body: z.unknown().describe("Body of the response"),
    }),
    isStream: true,
  },
  "GET /api/problems": {
    summary: "List the problems of all nodes and pipelines",
    roles: admin.ListProblems.roles,
    input: none,
    output: z.object({ problems: z.array(problem).describe("Grouped by code, the worst first") }),
    command: COMMANDS.listProblems,
    isWatchable: true,
  },
  "GET /api/pipelines": {
    summary: "List pipelines with their state",
    roles: admin.ListPipelineSummaries.roles,
    input: none,
    output: z.object({ pipelines: z.array(pipelines.pipelineSummary) }),
    command: COMMANDS.listPipelines,
    isWatchable: true,
  },
  "GET /api/pipelines/{id}": {
    summary: "Get the stages, counts and problems of a pipeline",
    roles: admin.ListPipelineSummaries.roles,
    input: pipelineId,
    output: pipelines.pipeline,
    command: COMMANDS.getPipeline,
    isWatchable: true,
  },
  "GET /api/pipelines/{id}/manifest": {
    summary: "Get a pipeline as a manifest that can be edited and applied",
    roles: admin.GetPipeline.roles,
    input: pipelineId,
    output: manifests.storedManifest,
  },
  "DELETE /api/pipelines/{id}": {
    summary: "Delete a pipeline",
    roles: admin.DeletePipeline.roles,
    input: pipelineId.extend({
      force: z.stringbool().optional().describe("Also if it is enabled or has a backlog"),
    }),
    output: changed.extend({
      warning: z.string().optional().describe("What remains of it, and how to remove that"),
    }),
    command: COMMANDS.deletePipeline,
  },
  "POST /api/pipelines/{id}/disable": {
    summary: "Accept no more records for a pipeline; accepted ones are still delivered",
    roles: admin.DisablePipeline.roles,
    input: pipelineId,
    output: changed.extend({ backlog: z.int() }),
    command: COMMANDS.disablePipeline,
  },
  "POST /api/pipelines/{id}/verify": {
    summary: "Compare the tables of a mirror with their source",
    roles: admin.VerifyPipeline.roles,
    input: pipelineId.extend({
      table: z.string().optional().describe("Without it, all tables"),
      repair: z.boolean().optional().describe("Send the rows that differ again"),
    }),
    output: verification,
    command: COMMANDS.verifyPipeline,
  },
  "POST /api/pipelines/{id}/cutover/plan": {
    summary: "List what the target of a mirror lacks of the source's schema",
    roles: admin.PlanCutover.roles,
    input: cutoverInput,
    output: cutover,
    command: COMMANDS.planCutover,
  },
  "POST /api/pipelines/{id}/cutover/prepare": {
    summary: "Add the slow parts of the schema while changes flow",
    roles: admin.PrepareCutover.roles,
    input: cutoverInput,
    output: cutover,
    command: COMMANDS.prepareCutover,
  },
  "POST /api/pipelines/{id}/cutover": {
    summary: "Verify a mirror, complete its schema, set its sequences, and disable it",
    roles: admin.FinishCutover.roles,
    input: cutoverInput,
    output: cutover,
    command: COMMANDS.finishCutover,
  },
  "GET /api/pipelines/{id}/tap": {
    summary: "Watch a sample of the records that pass the stages",
    roles: admin.TapPipeline.roles,
    input: pipelineId.extend({
      stage_id: z.string().optional().describe("Without it, records are followed through all"),
      per_second: z.coerce.number().int().positive().optional()
        .describe("Records to sample on each node"),
      where: z.string().min(1).optional().describe("CEL expression; only records that match"),
    }),
    output: pipelines.tapEvent,
    command: COMMANDS.tapPipeline,
    isStream: true,
  },
  "GET /api/pipelines/{id}/history": {
    summary: "Get counts per minute and events of the last 24 hours",
    roles: admin.GetPipelineHistory.roles,
    input: pipelineId.extend({
      minutes: z.coerce.number().int().min(1).max(1_440).optional().describe("A shorter period"),
    }),
    output: history,
  },
  "GET /api/pipelines/{id}/waiting": {
    summary: "List the records that have waited longest; long payloads are truncated",
    roles: admin.ListWaitingRecords.roles,
    input: pipelineId.extend({
      limit: page.limit,
      where: z.string().min(1).optional().describe("CEL expression; only records that match"),
    }),
    output: z.object({
      records: z.array(pipelines.waitingRecord),
      search: searchCounts.optional().describe("With `where`"),
      unreachable_nodes: unreachable.describe("Nodes whose records are missing"),
    }),
    command: COMMANDS.peekPipeline,
  },
  "GET /api/jobs/{id}/manifest": {
    summary: "Get a job as a manifest that can be edited and applied",
    roles: READERS,
    input: pipelineId,
    output: manifests.storedManifest.extend({ version: z.int().describe("Of this manifest") }),
  },
  "GET /api/manifests/schema": {
    summary: "Get the JSON Schema of manifests",
    roles: admin.GetPipeline.roles,
    input: none,
    output: z.record(z.string(), z.unknown()),
  },
  "POST /api/manifests/try": {
    summary: "Show sample records after every step; calls no sink or service",
    roles: admin.UpdatePipeline.roles,
    input: manifests.trial,
    output: manifests.trialResult,
  },
  "POST /api/manifests/validate": {
    summary: "Validate manifests and show what applying them would change",
    roles: admin.UpdatePipeline.roles,
    input: manifests.manifest,
    output: manifests.manifestResult,
    command: COMMANDS.validateManifest,
  },
  "POST /api/manifests/apply": {
    summary: "Create or update the pipelines and jobs of manifests",
    roles: admin.UpdatePipeline.roles,
    input: manifests.manifest.extend({
      versions: z.record(z.string(), z.int()).optional()
        .describe("Fail for a pipeline or job that has another version by now; 0 for a new one"),
    }),
    output: manifests.manifestResult,
    command: COMMANDS.applyManifest,
  },
  "GET /api/dead-letters": {
    summary: "List dead letters; long payloads are truncated",
    roles: admin.ListDeadRecords.roles,
    input: z.object({ pipeline_id: z.string(), ...letters.deadLetterFilter, ...page }),
    output: z.object({
      dead_letters: z.array(letters.deadLetter),
      next,
      unreachable_nodes: unreachable,
    }),
    command: COMMANDS.listDeadLetters,
  },
  "GET /api/dead-letters/reasons": {
    summary: "Count dead letters by pipeline, stage and reason",
    roles: admin.ListDeadLetterReasons.roles,
    input: z.object({ pipeline_id: z.string().optional() }),
    output: z.object({
      reasons: z.array(letters.deadLetterReason),
      is_complete: z.boolean().describe("Whether all dead letters were counted"),
      unreachable_nodes: unreachable,
    }),
    isWatchable: true,
  },
  "GET /api/dead-letters/{pipeline_id}/{id}": {
    summary: "Get a dead letter with its whole payload",
    roles: admin.SearchDeadRecords.roles,
    input: z.object({ pipeline_id: z.string(), id: z.string(), stage_id: z.string().optional() }),
    output: letters.deadLetter,
  },
  "POST /api/dead-letters/replay": {
    summary: "Deliver dead letters again, also with corrected payloads",
    roles: admin.ReplayDeadRecords.roles,
    input: letters.replayRequest,
    output: letters.replayResponse,
    command: COMMANDS.replayDeadLetters,
  },
  "POST /api/dead-letters/discard": {
    summary: "Delete dead letters",
    roles: admin.DiscardDeadRecords.roles,
    input: letters.deadLetterSelection,
    output: letters.discardResponse,
    command: COMMANDS.discardDeadLetters,
  },
  "GET /api/dead-letters/search": {
    summary: "List the dead letters for which an expression is true",
    roles: admin.SearchDeadRecords.roles,
    input: letters.deadLetterSearch.extend({ limit: page.limit }),
    output: letters.searchProgress.extend({ dead_letters: z.array(letters.deadLetter) }),
    command: COMMANDS.listDeadLetters,
  },
  "POST /api/dead-letters/replay-matching": {
    summary: "Deliver the dead letters again for which an expression is true",
    roles: admin.ReplayMatchingDeadRecords.roles,
    input: letters.deadLetterSearch.extend(letters.replayOptions),
    output: letters.searchProgress.extend({ replayed: letters.replayResponse.shape.replayed }),
    command: COMMANDS.replayDeadLetters,
  },
  "POST /api/dead-letters/discard-matching": {
    summary: "Delete the dead letters for which an expression is true",
    roles: admin.DiscardMatchingDeadRecords.roles,
    input: letters.deadLetterSearch,
    output: letters.searchProgress.extend({ discarded: letters.discardResponse.shape.discarded }),
    command: COMMANDS.discardDeadLetters,
  },
  "GET /api/cluster": {
    summary: "Get the nodes of the cluster and their state",
    roles: admin.GetClusterStatus.roles,
    input: none,
    output: cluster.cluster,
    command: COMMANDS.getCluster,
    isWatchable: true,
  },
  "GET /api/services": {
    summary: "List services by name",
    roles: registry.ListServiceNames.roles,
    input: z.object({ search: z.string().optional().describe("Part of the name"), ...page }),
    output: z.object({ services: z.array(services.serviceSummary), next }),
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
    input: z.object(page),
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
    input: z.object({
      source_id: z.string(),
      to: z.string().regex(/^\d{1,20}$/),
      partition: z.int().nonnegative().optional()
        .describe("Without it, all partitions with a higher offset"),
    }),
    output: z.object({ source_id: z.string(), partitions: z.array(services.offsetReset) }),
    command: COMMANDS.resetOffset,
  },
  "DELETE /api/offsets/{source_id}": {
    summary: "Forget offsets and watermarks of a source",
    roles: checkpoint.DeleteOffsets.roles,
    input: z.object({
      source_id: z.string(),
      partition: z.coerce.number().int().nonnegative().optional(),
    }),
    output: z.object({ source_id: z.string(), deleted_partitions: z.int() }),
    command: COMMANDS.deleteOffsets,
  },
  ...OPERATION_ROUTES,
} as const satisfies Record<string, Route>;
