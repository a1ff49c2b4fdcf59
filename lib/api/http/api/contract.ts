/**
 * Types of requests and responses, for the web page and other clients in TypeScript:
 *
 *     const { pipelines }: Output<"GET /api/pipelines"> = await response.json();
 */
import type { z } from "zod";
import type { ROUTES } from "./routes.ts";
import type * as cluster from "./schemas/cluster.ts";
import type * as common from "./schemas/common.ts";
import type * as letters from "./schemas/dead_letters.ts";
import type * as manifests from "./schemas/manifests.ts";
import type * as pipelines from "./schemas/pipelines.ts";
import type * as services from "./schemas/services.ts";

/** For example `GET /api/pipelines/{id}`. */
export type RouteName = keyof typeof ROUTES;

/** Parameters of a request as a client gives them: in the path, the query or the JSON body. */
export type Input<Name extends RouteName> = z.input<typeof ROUTES[Name]["input"]>;

/** Body of a successful response; for a stream, the data of one event. */
export type Output<Name extends RouteName> = z.output<typeof ROUTES[Name]["output"]>;

/** Body of every other response. */
export type ApiError = z.output<typeof common.error>;

export type PipelineState = z.output<typeof pipelines.state>;
export type PipelineSummary = z.output<typeof pipelines.pipelineSummary>;
export type Pipeline = z.output<typeof pipelines.pipeline>;
export type Stage = z.output<typeof pipelines.stage>;
export type Edge = z.output<typeof pipelines.edge>;
export type Ledger = z.output<typeof pipelines.ledger>;
export type HeldPartition = z.output<typeof pipelines.heldPartition>;
export type TappedRecord = z.output<typeof pipelines.tappedRecord>;
export type WaitingRecord = z.output<typeof pipelines.waitingRecord>;
export type SearchCounts = z.output<typeof common.searchCounts>;
export type ApiRecord = z.output<typeof common.record>;
export type ApiBytes = z.output<typeof common.bytes>;
export type DeadLetter = z.output<typeof letters.deadLetter>;
export type DeadLetterReason = z.output<typeof letters.deadLetterReason>;
export type PipelineChange = z.output<typeof manifests.pipelineChange>;
export type Cluster = z.output<typeof cluster.cluster>;
export type ClusterNode = z.output<typeof cluster.node>;
export type Session = z.output<typeof cluster.session>;
export type ServiceSummary = z.output<typeof services.serviceSummary>;
export type ServiceInstance = z.output<typeof services.serviceInstance>;
export type Sidecar = z.output<typeof services.sidecar>;
export type Group = z.output<typeof services.group>;
export type PartitionOffset = z.output<typeof services.partitionOffset>;
export type Checkpoint = Output<"GET /api/checkpoints">["checkpoints"][number];
export type Watermark = Output<"GET /api/watermarks">["watermarks"][number];
export type Job = Output<"GET /api/jobs/{id}">;
export type Run = Output<"GET /api/runs">["runs"][number];
export type Problem = PipelineSummary["problems"][number];
