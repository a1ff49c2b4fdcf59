import type { Server } from "@grpc/grpc-js";
import type { Millis } from "../../base/mod.ts";
import type { PushRouter } from "../../engine/mod.ts";
import { addAccessControl } from "./access/access_control.ts";
import { ClusterAudit } from "./access/cluster_audit.ts";
import type { BackupFiles } from "../../cluster/storage/mod.ts";
import { addBackupService } from "./backups/backup_service.ts";
import { Snapshots } from "./backups/snapshots.ts";
import { addCheckpointService, type OffsetChanges } from "./checkpoints/checkpoint_service.ts";
import { addMembers, type RemoveNode } from "./cluster/members.ts";
import { addClusterStatus } from "./cluster/cluster_status.ts";
import { addListProblems } from "./cluster/problems.ts";
import { addGetMetrics } from "./cluster/metrics.ts";
import { addJobActions } from "./jobs/job_actions.ts";
import { addJobQueries } from "./jobs/job_queries.ts";
import { addPutJob } from "./jobs/put_job.ts";
import { addHistory, type HistoryAccess } from "./pipelines/history.ts";
import { addCutover } from "./cutover.ts";
import { addPipelineAdmin } from "./pipelines/pipeline_admin.ts";
import { addPipelineSummaries } from "./pipelines/pipeline_summaries.ts";
import { addDeadRecords, type DeadRecordAccess } from "./records/dead_records.ts";
import { addSearch, type SearchAccess } from "./records/search.ts";
import { addTap, type TapAccess } from "./records/tap.ts";
import { addSourceRouter } from "./records/source_router.ts";
import type { GrpcAccess } from "./access/grpc_access.ts";
import type { HandlerContext, MetricValues } from "./rpc/handler_context.ts";
import type { LocalCalls } from "./rpc/local_calls.ts";
import { MethodRegistrar } from "./rpc/method_registrar.ts";
import { loadAllProtos } from "./rpc/protos.ts";
import type { OpenStreams } from "./rpc/streams.ts";
import { addServiceRegistry } from "./services/service_registry.ts";
import { addSidecarCoordinator } from "./sidecars/sidecar_coordinator.ts";
import { healthDefinition, HealthService } from "./standard/health_service.ts";
import { LibraryServiceAdapter } from "./standard/library_service_adapter.ts";
import { addReflection, serviceName } from "./standard/reflection.ts";

/** What only some services need, in addition to the handler context. */
export type ServiceDependencies = {
  /** Without it, AccessControl is unimplemented. */
  readonly access?: GrpcAccess | undefined;
  /** Without it, BackupService is unimplemented. */
  readonly backups?: BackupFiles | undefined;
  readonly version: string;
  readonly intake: PushRouter;
  readonly metrics: MetricValues;
  readonly deadRecords?: DeadRecordAccess | undefined;
  readonly search?: SearchAccess | undefined;
  readonly history?: HistoryAccess | undefined;
  readonly taps?: TapAccess | undefined;
  readonly maxMessageSize: number;
  readonly offsets: OffsetChanges;
  readonly removeNode: RemoveNode;
  readonly sidecarHeartbeatIntervalMs: Millis;
};

/** Registers all services of the node, including health and reflection. */
export function registerServices(
  server: Server,
  calls: LocalCalls,
  streams: OpenStreams,
  context: HandlerContext,
  dependencies: ServiceDependencies,
): HealthService {
  const { intake, deadRecords, search, history, taps, access, sidecarHeartbeatIntervalMs } =
    dependencies;
  const protos = loadAllProtos();
  const methods = new MethodRegistrar(calls, context, streams);
  addServiceRegistry(methods, protos.registry, context, intake);
  addCheckpointService(methods, protos.checkpoint, context, dependencies);
  addClusterStatus(methods, protos.admin, context, dependencies.version, access);
  addListProblems(methods, protos.admin, context);
  addMembers(methods, protos.admin, context, dependencies.removeNode);
  addPipelineAdmin(methods, protos.admin, context, dependencies.offsets);
  addPipelineSummaries(methods, protos.admin, context);
  if (deadRecords !== undefined) addDeadRecords(methods, protos.admin, deadRecords);
  if (search !== undefined) addSearch(methods, protos.admin, context, search);
  if (history !== undefined) addHistory(methods, protos.admin, context, history);
  if (taps !== undefined) addTap(methods, protos.admin, context, taps);
  if (deadRecords !== undefined && taps !== undefined) {
    addCutover(methods, { admin: protos.admin, context, deadRecords, taps });
  }
  addPutJob(methods, protos.jobs, context);
  addJobQueries(methods, protos.jobs, context);
  addJobActions(methods, protos.jobs, context);
  addGetMetrics(methods, protos.admin, dependencies.metrics);
  addSourceRouter(methods, protos.source, context, intake);
  addSidecarCoordinator(methods, protos.sidecars, context, sidecarHeartbeatIntervalMs);

  const { backups, version } = dependencies;
  if (backups !== undefined) {
    addBackupService(
      methods,
      protos.backup,
      context,
      new Snapshots(backups, context, version),
      dependencies.offsets,
    );
  }

  if (access !== undefined) {
    const audit = new ClusterAudit(context.plane, access.audit, context.timers);
    addAccessControl(methods, protos.access, context, access.createSecret, audit);
  }

  const adapter = new LibraryServiceAdapter(server, context, streams);
  const services = [
    protos.registry,
    protos.checkpoint,
    protos.admin,
    protos.source,
    protos.sidecars,
    protos.access,
    protos.backup,
    protos.jobs,
  ];
  // Some Kubernetes probes ask for the status of the health service itself.
  const health = new HealthService(serviceName(healthDefinition), services.map(serviceName));
  health.addTo(adapter);
  addReflection(adapter, [...services, healthDefinition]);
  return health;
}
