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
import { page, searchCounts, unreachable } from "./schemas/common.ts";
import { history } from "./schemas/history.ts";
import { cutover, verification } from "./schemas/mirrors.ts";
import { problem } from "./schemas/problems.ts";
import * as pipelines from "./schemas/pipelines.ts";
import { PERMISSIONS } from "../../table/mod.ts";
import { OPERATION_ROUTES } from "./operation_routes.ts";
import type { Route } from "./route.ts";
import { DEAD_LETTER_ROUTES } from "./routes/dead_letters.ts";
import { MANIFEST_ROUTES } from "./routes/manifests.ts";
import { SERVICE_ROUTES } from "./routes/services.ts";

export type { Route };

const { admin } = PERMISSIONS;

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
    output: z.object({
      pipelines: z.array(pipelines.pipelineSummary),
      unreachable_nodes: unreachable.describe("Nodes whose records are not counted"),
    }),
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
  ...MANIFEST_ROUTES,
  ...DEAD_LETTER_ROUTES,
  "GET /api/cluster": {
    summary: "Get the nodes of the cluster and their state",
    roles: admin.GetClusterStatus.roles,
    input: none,
    output: cluster.cluster,
    command: COMMANDS.getCluster,
    isWatchable: true,
  },
  ...SERVICE_ROUTES,
  ...OPERATION_ROUTES,
} as const satisfies Record<string, Route>;
