import type { AccessControlDefinition } from "../../../proto/gen/conveyor_etl/access/AccessControl.ts";
import type { BackupServiceDefinition } from "../../../proto/gen/conveyor_etl/backup/BackupService.ts";
import type { CheckpointServiceDefinition } from "../../../proto/gen/conveyor_etl/checkpoint/CheckpointService.ts";
import type { JobServiceDefinition } from "../../../proto/gen/conveyor_etl/job/JobService.ts";
import type { ServiceRegistryDefinition } from "../../../proto/gen/conveyor_etl/registry/ServiceRegistry.ts";
import type { SourceRouterDefinition } from "../../../proto/gen/conveyor_etl/source/SourceRouter.ts";
import type { SidecarCoordinatorDefinition } from "../../../proto/gen/conveyor_etl/sidecar/SidecarCoordinator.ts";
import type { RouterAdminDefinition } from "../../../proto/gen/conveyor_etl/router/RouterAdmin.ts";

/** The gRPC services of a node. */
export type Services = {
  readonly registry: ServiceRegistryDefinition;
  readonly checkpoint: CheckpointServiceDefinition;
  readonly admin: RouterAdminDefinition;
  readonly source: SourceRouterDefinition;
  readonly sidecars: SidecarCoordinatorDefinition;
  readonly access: AccessControlDefinition;
  readonly backup: BackupServiceDefinition;
  readonly jobs: JobServiceDefinition;
};
