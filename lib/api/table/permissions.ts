/**
 * The permission of every gRPC method and HTTP path. A method that a .proto file declares, but neither
 * this file nor a row of `OPERATIONS`, is a type error. `deno task fix` writes the table into docs/permissions.md.
 */
import {
  administer,
  allow,
  enroll,
  EVERYONE,
  ofInstance,
  operate,
  type Permission,
  PUBLIC,
  READERS,
} from "../../base/auth/mod.ts";
import { type DeclaredOperation, OPERATIONS } from "./operations.ts";
import type { Services } from "./services.ts";

/** Of the methods without a row. */
type Permissions<Name extends keyof Services> = Omit<
  AllPermissions<Services[Name]>,
  Extract<DeclaredOperation, { service: Name }>["method"]
>;

/** One permission for each method of a generated service definition, typed by its request. */
type AllPermissions<Service> = {
  readonly [
    // The definitions also have an index signature, which would accept any name.
    Name in keyof Service as string extends Name ? never : Name
  ]: Service[Name] extends {
    readonly requestDeserialize: (bytes: never) => infer Request;
  } ? Permission<Request>
    : never;
};

const REGISTRY: Permissions<"registry"> = {
  Register: ofInstance(enroll(["source", "worker"], ({ identity }) => [
    identity?.service_id ?? "",
    identity?.name ?? "",
  ])),
  Deregister: ofInstance(enroll(["source", "worker"], ({ service_id }) => [service_id])),
  Heartbeat: ofInstance(allow(["source", "worker"], ({ service_id }) => [service_id])),
  ListServices: allow(EVERYONE),
  ListServiceNames: allow(EVERYONE),
  WatchServices: allow(EVERYONE),
  GetServiceEndpoints: allow(EVERYONE),
  JoinGroup: ofInstance(enroll(["worker"], ({ service_id, group_id }) => [service_id, group_id])),
  LeaveGroup: ofInstance(enroll(["worker"], ({ service_id, group_id }) => [service_id, group_id])),
  ListGroups: allow([...READERS, "worker"]),
};

const CHECKPOINTS: Permissions<"checkpoint"> = {
  CommitOffset: {
    ...allow(["operator", "source", "worker"], ({ source_id }) => [source_id]),
    isAudited: ({ reset }) => reset,
    changes: ({ source_id }) => ({ sourceId: source_id }),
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
  DeleteOffsets: {
    ...operate(({ source_id }) => [source_id]),
    changes: ({ source_id }) => ({ sourceId: source_id }),
  },
  GetPipelineCheckpoints: allow(
    [...READERS, "worker", "sidecar"],
    ({ pipeline_id }) => [pipeline_id],
  ),
};

const SOURCES: Permissions<"source"> = {
  // The names are the source ids of the records.
  PushRecords: allow(["source"]),
  RequestCredits: allow(["source"], ({ source_id }) => [source_id]),
};

const SIDECARS: Permissions<"sidecars"> = {
  RegisterSidecar: enroll(["sidecar"], ({ sidecar_id, local_services }) => [
    sidecar_id,
    ...local_services.map(({ service_name }) => service_name),
  ]),
  Heartbeat: allow(["sidecar"], ({ sidecar_id }) => [sidecar_id]),
  DeregisterSidecar: enroll(["sidecar"], ({ sidecar_id }) => [sidecar_id]),
  WatchPipelineAssignments: allow(["sidecar"], ({ sidecar_id }) => [sidecar_id]),
  ListSidecars: allow([...READERS, "sidecar"]),
  WatchSidecars: allow([...READERS, "sidecar"]),
  ExplainStage: allow([...READERS, "sidecar"], ({ pipeline_id }) => [pipeline_id]),
};

const ADMIN: Permissions<"admin"> = {
  CreatePipeline: {
    ...operate(({ config }) => [config?.id ?? ""]),
    isAudited: ({ validate_only, list_obstacles }) => !validate_only || list_obstacles,
    // The handlers of this call and the next also check the new stages.
    changes: ({ config }) => ({ pipelineId: config?.id ?? "" }),
  },
  UpdatePipeline: {
    ...operate(({ pipeline_id, config }) => [pipeline_id, config?.id || pipeline_id]),
    isAudited: ({ validate_only, list_obstacles }) => !validate_only || list_obstacles,
    changes: ({ pipeline_id, config }) => ({ pipelineId: pipeline_id || config?.id || "" }),
  },
  // It loads both databases, and shows keys.
  VerifyPipeline: operate(({ pipeline_id }) => [pipeline_id]),
  // It shows the schema of the source.
  PlanCutover: operate(({ pipeline_id }) => [pipeline_id]),
  PrepareCutover: operate(({ pipeline_id }) => [pipeline_id]),
  FinishCutover: operate(({ pipeline_id }) => [pipeline_id]),
  GetPipeline: allow([...READERS, "sidecar"], ({ pipeline_id }) => [pipeline_id]),
  // A limited token sees only its pipelines.
  ListPipelines: allow([...READERS, "sidecar"]),
  ListPipelineSummaries: allow(READERS),
  ListProblems: allow(READERS),
  GetPipelineHistory: allow(READERS, ({ pipeline_id }) => [pipeline_id]),
  GetClusterStatus: allow(EVERYONE),
  GetMetrics: allow(READERS),
  ListDeadRecords: allow(READERS, ({ pipeline_id }) => [pipeline_id]),
  // Without a pipeline, a limited token sees those of its own.
  ListDeadLetterReasons: allow(READERS, ({ pipeline_id }) => pipeline_id ? [pipeline_id] : []),
  ReplayDeadRecords: operate(({ pipeline_id }) => [pipeline_id]),
  DiscardDeadRecords: operate(({ pipeline_id }) => [pipeline_id]),
  // A search reveals payloads by its matches.
  SearchDeadRecords: allow(["operator"], ({ pipeline_id }) => [pipeline_id]),
  ReplayMatchingDeadRecords: operate(({ pipeline_id }) => [pipeline_id]),
  DiscardMatchingDeadRecords: operate(({ pipeline_id }) => [pipeline_id]),
  // Records can contain secrets, so the audit log shows who has looked at them.
  TapPipeline: operate(({ pipeline_id }) => [pipeline_id]),
  ListWaitingRecords: operate(({ pipeline_id }) => [pipeline_id]),
  AddNode: administer(({ node_id, raft_address }) => [node_id, raft_address]),
  RemoveNode: administer(({ node_id }) => [node_id]),
  TransferLeadership: administer(({ node_id }) => [node_id]),
};

const JOBS: Permissions<"jobs"> = {
  PutJob: {
    // A job keeps those of its `after` from being deleted, and shows their results.
    ...operate(({ config }) => [
      config?.pipeline?.id ?? "",
      ...config?.settings?.after.map(({ job_id }) => job_id) ?? [],
    ]),
    isAudited: ({ validate_only }) => !validate_only,
  },
};

const BACKUPS: Permissions<"backup"> = {
  CreateSnapshot: administer(),
  StreamSnapshot: administer(({ snapshot_id }) => [snapshot_id]),
  DeleteSnapshot: administer(({ snapshot_id }) => [snapshot_id]),
  UploadSnapshot: administer(),
  RestoreSnapshot: administer(({ snapshot_id }) => [snapshot_id]),
  GetStateMetadata: allow(READERS),
  ListSnapshots: allow(READERS),
};

const ACCESS: Permissions<"access"> = {
  CreateToken: administer(({ name }) => [name]),
  RevokeToken: administer(({ name }) => [name]),
  ListTokens: allow([]),
  ListAuditEvents: allow([]),
};

export const PERMISSIONS = {
  registry: REGISTRY,
  checkpoint: CHECKPOINTS,
  source: SOURCES,
  sidecars: SIDECARS,
  admin: ADMIN,
  jobs: JOBS,
  backup: BACKUPS,
  access: ACCESS,
} as const;

function permissionsOf(name: keyof Services): Readonly<Record<string, Permission>> {
  const declared = OPERATIONS.filter(({ service }) => service === name)
    .map(({ method, permission }) => [method, permission]);
  return { ...PERMISSIONS[name], ...Object.fromEntries(declared) };
}

export const METHOD_PERMISSIONS = {
  "conveyor_etl.registry.ServiceRegistry": permissionsOf("registry"),
  "conveyor_etl.checkpoint.CheckpointService": permissionsOf("checkpoint"),
  "conveyor_etl.source.SourceRouter": permissionsOf("source"),
  "conveyor_etl.sidecar.SidecarCoordinator": permissionsOf("sidecars"),
  "conveyor_etl.router.RouterAdmin": permissionsOf("admin"),
  "conveyor_etl.job.JobService": permissionsOf("jobs"),
  "conveyor_etl.backup.BackupService": permissionsOf("backup"),
  "conveyor_etl.access.AccessControl": permissionsOf("access"),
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
export const PUSH_PERMISSION: Permission = { roles: SOURCES.PushRecords.roles };

export type HttpPath = keyof typeof HTTP_PERMISSIONS;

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
  if (permission === undefined) throw new Error(`no permission for ${method} in lib/api/table`);
  return permission;
}
