/**
 * grpc: the node's public gRPC API. Decodes and validates requests, calls the control plane and
 * encodes responses; it contains no cluster logic.
 *
 * In:  gRPC calls on the listen address; a `ControlPlane`, clock, timers and logger.
 * Out: responses, watch events, and a gRPC status for every failure (rpc/status.ts); a report of
 *      every finished call.
 * Owns: client connections, open streams and their limits (`GRPC_LIMITS`, `WATCH_LIMITS`); health
 *      and reflection.
 * Never: retries a write, shows internal errors to clients, or lets a request end the process.
 */
export type { GrpcAccess } from "./access/grpc_access.ts";
export type { DeadRecordAccess } from "./records/dead_records.ts";
export type { TapAccess } from "./records/tap.ts";
export type { CallReport, MetricValues, PipelineProgress } from "./rpc/handler_context.ts";
export type { ClientMethod, GrpcCaller, LocalCallOptions, LocalCalls } from "./rpc/local_calls.ts";
export { type GrpcServer, startGrpcServer } from "./server.ts";
export { WaitingNotice } from "./waiting_notice.ts";
export type { SearchAccess } from "./records/search.ts";
