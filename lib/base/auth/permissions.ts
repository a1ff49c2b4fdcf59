/**
 * The permission of every gRPC method and HTTP path. A method that a .proto file declares, but this
 * table doesn't list, is a type error. `deno task fix` writes the table into docs/security.md.
 */
import type { AccessControlDefinition } from "../../../proto/gen/conveyor_etl/access/AccessControl.ts";
import type { BackupServiceDefinition } from "../../../proto/gen/conveyor_etl/backup/BackupService.ts";
import type { CheckpointServiceDefinition } from "../../../proto/gen/conveyor_etl/checkpoint/CheckpointService.ts";
import type { ServiceRegistryDefinition } from "../../../proto/gen/conveyor_etl/registry/ServiceRegistry.ts";
import type { RouterAdminDefinition } from "../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";
import type { SidecarCoordinatorDefinition } from "../../../proto/gen/conveyor_etl/sidecar/SidecarCoordinator.ts";
import type { SourceRouterDefinition } from "../../../proto/gen/conveyor_etl/source/SourceRouter.ts";
import {
  administer,
  allow,
  enroll,
  EVERYONE,
  operate,
  type Permission,
  PUBLIC,
  READERS,
} from "./permission.ts";

/** One permission for each method of a generated service definition, typed by its request. */
type Permissions<Service> = {
  readonly [
    // The definitions also have an index signature, which would accept any name.
    Name in keyof Service as string extends Name ? never : Name
  ]: Service[Name] extends {
    readonly requestDeserialize: (bytes: never) => infer Request;
  } ? Permission<Request>
    : never;
};

const REGISTRY: Permissions<ServiceRegistryDefinition> = {
  Register: enroll(["source", "worker"], ({ identity }) => [
    identity?.service_id ?? "",
    identity?.name ?? "",
  ]),
  Deregister: enroll(["source", "worker"], ({ service_id }) => [service_id]),
  Heartbeat: allow(["source", "worker"], ({ service_id }) => [service_id]),
  ListServices: allow(EVERYONE),
  ListServiceNames: allow(EVERYONE),
  WatchServices: allow(EVERYONE),
  GetServiceEndpoints: allow(EVERYONE),
  JoinGroup: enroll(["worker"], ({ service_id, group_id }) => [service_id, group_id]),
  LeaveGroup: enroll(["worker"], ({ service_id, group_id }) => [service_id, group_id]),
  ListGroups: allow([...READERS, "worker"]),
};

const CHECKPOINTS: Permissions<CheckpointServiceDefinition> = {
  CommitOffset: {
    ...allow(["operator", "source", "worker"], ({ source_id }) => [source_id]),
    isAudited: ({ reset }) => reset,
  },
  GetSourceOffset: allow(EVERYONE),
  ListSources: allow(EVERYONE),
  CommitGroupOffset: {
    ...allow(["operator", "worker"], ({ group_id }) => [group_id]),
    isAudited: ({ reset }) => reset,
  },
  GetGroupOffsets: allow(EVERYONE),
  ReportWatermark: allow(["source", "worker"], ({ watermark }) => [watermark?.source_id ?? ""]),
  GetWatermark: allow(EVERYONE),
  SaveCheckpoint: allow(["source", "worker"], ({ service_id }) => [service_id]),
  GetCheckpoint: allow([...READERS, "source", "worker"], ({ service_id }) => [service_id]),
  DeleteCheckpoint: operate(({ service_id }) => [service_id]),
  DeleteOffsets: operate(({ source_id }) => [source_id]),
  GetPipelineCheckpoints: allow(
    [...READERS, "worker", "sidecar"],
    ({ pipeline_id }) => [pipeline_id],
  ),
};

const SOURCES: Permissions<SourceRouterDefinition> = {
  // The names are the source ids of the records.
  PushRecords: allow(["source"]),
  RequestCredits: allow(["source"], ({ source_id }) => [source_id]),
};

const SIDECARS: Permissions<SidecarCoordinatorDefinition> = {
  RegisterSidecar: enroll(["sidecar"], ({ sidecar_id, local_services }) => [
    sidecar_id,
    ...local_services.map(({ service_name }) => service_name),
  ]),
  Heartbeat: allow(["sidecar"], ({ sidecar_id }) => [sidecar_id]),
  DeregisterSidecar: enroll(["sidecar"], ({ sidecar_id }) => [sidecar_id]),
  WatchPipelineAssignments: allow(["sidecar"], ({ sidecar_id }) => [sidecar_id]),
  ListSidecars: allow([...READERS, "sidecar"]),
  ExplainStage: allow([...READERS, "sidecar"], ({ pipeline_id }) => [pipeline_id]),
};

const ADMIN: Permissions<RouterAdminDefinition> = {
  CreatePipeline: {
    ...operate(({ config }) => [config?.id ?? ""]),
    isAudited: ({ validate_only }) => !validate_only,
  },
  UpdatePipeline: {
    ...operate(({ pipeline_id, config }) => [pipeline_id, config?.id || pipeline_id]),
    isAudited: ({ validate_only }) => !validate_only,
  },
  DeletePipeline: operate(({ pipeline_id }) => [pipeline_id]),
  EnablePipeline: operate(({ pipeline_id }) => [pipeline_id]),
  DisablePipeline: operate(({ pipeline_id }) => [pipeline_id]),
  PausePipeline: operate(({ pipeline_id }) => [pipeline_id]),
  ResumePipeline: operate(({ pipeline_id }) => [pipeline_id]),
  DismissNotices: operate(({ pipeline_id }) => [pipeline_id]),
  RereadTable: operate(({ pipeline_id }) => [pipeline_id]),
  // It loads both databases, and shows keys.
  VerifyPipeline: operate(({ pipeline_id }) => [pipeline_id]),
  GetPipeline: allow([...READERS, "sidecar"], ({ pipeline_id }) => [pipeline_id]),
  // A limited token sees only its pipelines.
  ListPipelines: allow([...READERS, "sidecar"]),
  ListPipelineSummaries: allow(READERS),
  GetPipelineHistory: allow(READERS, ({ pipeline_id }) => [pipeline_id]),
  GetClusterStatus: allow(EVERYONE),
  GetMetrics: allow(READERS),
  ListDeadRecords: allow(READERS, ({ pipeline_id }) => [pipeline_id]),
  // Without a pipeline, a limited token sees those of its own.
  ListDeadLetterReasons: allow(READERS, ({ pipeline_id }) => pipeline_id ? [pipeline_id] : []),
  ReplayDeadRecords: operate(({ pipeline_id }) => [pipeline_id]),
  DiscardDeadRecords: operate(({ pipeline_id }) => [pipeline_id]),
  SearchDeadRecords: allow(READERS, ({ pipeline_id }) => [pipeline_id]),
  ReplayMatchingDeadRecords: operate(({ pipeline_id }) => [pipeline_id]),
  DiscardMatchingDeadRecords: operate(({ pipeline_id }) => [pipeline_id]),
  // Records can contain secrets, so the audit log shows who has looked at them.
  TapPipeline: operate(({ pipeline_id }) => [pipeline_id]),
  ListWaitingRecords: operate(({ pipeline_id }) => [pipeline_id]),
  AddNode: administer(({ node_id, raft_address }) => [node_id, raft_address]),
  RemoveNode: administer(({ node_id }) => [node_id]),
  TransferLeadership: administer(({ node_id }) => [node_id]),
};

const BACKUPS: Permissions<BackupServiceDefinition> = {
  CreateSnapshot: administer(),
  StreamSnapshot: administer(({ snapshot_id }) => [snapshot_id]),
  DeleteSnapshot: administer(({ snapshot_id }) => [snapshot_id]),
  UploadSnapshot: administer(),
  RestoreSnapshot: administer(({ snapshot_id }) => [snapshot_id]),
  GetStateMetadata: allow(READERS),
  ListSnapshots: allow(READERS),
};

const ACCESS: Permissions<AccessControlDefinition> = {
  CreateToken: administer(({ name }) => [name]),
  RevokeToken: administer(({ name }) => [name]),
  ListTokens: allow([]),
  ListAuditEvents: allow([]),
};

export const METHOD_PERMISSIONS = {
  "conveyor_etl.registry.ServiceRegistry": REGISTRY,
  "conveyor_etl.checkpoint.CheckpointService": CHECKPOINTS,
  "conveyor_etl.source.SourceRouter": SOURCES,
  "conveyor_etl.sidecar.SidecarCoordinator": SIDECARS,
  "conveyor_etl.router.RouterAdmin": ADMIN,
  "conveyor_etl.backup.BackupService": BACKUPS,
  "conveyor_etl.access.AccessControl": ACCESS,
  "grpc.health.v1.Health": { Check: PUBLIC, Watch: PUBLIC, List: PUBLIC },
  "grpc.reflection.v1.ServerReflection": { ServerReflectionInfo: allow(EVERYONE) },
  "grpc.reflection.v1alpha.ServerReflection": { ServerReflectionInfo: allow(EVERYONE) },
} as const;

export const HTTP_PERMISSIONS = {
  "/livez": PUBLIC,
  "/readyz": PUBLIC,
  "/metrics": allow(READERS),
} as const satisfies Record<string, Permission>;

/** `POST /push/…`, unless the HTTP source has a token of its own. */
export const PUSH_PERMISSION = rolesOf(SOURCES.PushRecords);

export type HttpPath = keyof typeof HTTP_PERMISSIONS;

/**
 * Roles that may call the routes of the HTTP API, those of the gRPC method that does the work. That
 * method also checks names and writes the audit log.
 */
export const API_PERMISSIONS = {
  "GET /api/openapi.json": allow(EVERYONE),
  "GET /api/session": allow(EVERYONE),
  // The token is in the request.
  "POST /api/session": PUBLIC,
  "DELETE /api/session": PUBLIC,
  "GET /api/events": allow(READERS),
  "GET /api/pipelines": rolesOf(ADMIN.ListPipelineSummaries),
  "GET /api/pipelines/{id}": rolesOf(ADMIN.ListPipelineSummaries),
  "GET /api/pipelines/{id}/manifest": rolesOf(ADMIN.GetPipeline),
  "DELETE /api/pipelines/{id}": rolesOf(ADMIN.DeletePipeline),
  "POST /api/pipelines/{id}/enable": rolesOf(ADMIN.EnablePipeline),
  "POST /api/pipelines/{id}/disable": rolesOf(ADMIN.DisablePipeline),
  "POST /api/pipelines/{id}/pause": rolesOf(ADMIN.PausePipeline),
  "POST /api/pipelines/{id}/resume": rolesOf(ADMIN.ResumePipeline),
  "POST /api/pipelines/{id}/dismiss": rolesOf(ADMIN.DismissNotices),
  "POST /api/pipelines/{id}/reread": rolesOf(ADMIN.RereadTable),
  "POST /api/pipelines/{id}/verify": rolesOf(ADMIN.VerifyPipeline),
  "GET /api/pipelines/{id}/tap": rolesOf(ADMIN.TapPipeline),
  "GET /api/pipelines/{id}/history": rolesOf(ADMIN.GetPipelineHistory),
  "GET /api/pipelines/{id}/waiting": rolesOf(ADMIN.ListWaitingRecords),
  "GET /api/manifests/schema": rolesOf(ADMIN.GetPipeline),
  "POST /api/manifests/try": rolesOf(ADMIN.UpdatePipeline),
  "POST /api/manifests/validate": rolesOf(ADMIN.UpdatePipeline),
  "POST /api/manifests/apply": rolesOf(ADMIN.UpdatePipeline),
  "GET /api/dead-letters": rolesOf(ADMIN.ListDeadRecords),
  "GET /api/dead-letters/reasons": rolesOf(ADMIN.ListDeadLetterReasons),
  "GET /api/dead-letters/{pipeline_id}/{id}": rolesOf(ADMIN.ListDeadRecords),
  "POST /api/dead-letters/replay": rolesOf(ADMIN.ReplayDeadRecords),
  "POST /api/dead-letters/discard": rolesOf(ADMIN.DiscardDeadRecords),
  "GET /api/dead-letters/search": rolesOf(ADMIN.SearchDeadRecords),
  "POST /api/dead-letters/replay-matching": rolesOf(ADMIN.ReplayMatchingDeadRecords),
  "POST /api/dead-letters/discard-matching": rolesOf(ADMIN.DiscardMatchingDeadRecords),
  "GET /api/cluster": rolesOf(ADMIN.GetClusterStatus),
  "GET /api/services": rolesOf(REGISTRY.ListServiceNames),
  "GET /api/services/{name}": rolesOf(REGISTRY.ListServices),
  "GET /api/sidecars": rolesOf(SIDECARS.ListSidecars),
  "GET /api/groups": rolesOf(REGISTRY.ListGroups),
  "GET /api/offsets": rolesOf(CHECKPOINTS.ListSources),
  "POST /api/offsets/{source_id}/reset": rolesOf(CHECKPOINTS.CommitOffset),
  "DELETE /api/offsets/{source_id}": rolesOf(CHECKPOINTS.DeleteOffsets),
} as const satisfies Record<string, Permission>;

export type ApiRoute = keyof typeof API_PERMISSIONS;

function rolesOf({ roles }: Pick<Permission, "roles">): Permission {
  return { roles };
}

/** A permission whose request type is only known at run time. */
// deno-lint-ignore no-explicit-any -- decoded requests of the method that the permission belongs to
export type MethodPermission = Permission<any>;

const BY_METHOD: ReadonlyMap<string, MethodPermission> = new Map(
  Object.entries(METHOD_PERMISSIONS).flatMap(([service, methods]) =>
    Object.entries(methods).map(([name, permission]) => [`${service}/${name}`, permission])
  ),
);

/** `method` is `package.Service/Method`. Throws for a method that is not in the table. */
export function permissionOf(method: string): MethodPermission {
  const permission = BY_METHOD.get(method);
  if (permission === undefined) throw new Error(`no permission for ${method} in lib/base/auth`);
  return permission;
}
