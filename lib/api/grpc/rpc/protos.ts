/** Loads the service definitions from `proto/*.proto`. */
import { loadPackageDefinition } from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";
import { PROTO_DIR } from "../../../base/mod.ts";
import type { ProtoGrpcType as AccessProto } from "../../../../proto/gen/access.ts";
import type { ProtoGrpcType as BackupProto } from "../../../../proto/gen/backup.ts";
import type { ProtoGrpcType as CheckpointProto } from "../../../../proto/gen/checkpoint.ts";
import type { ProtoGrpcType as RegistryProto } from "../../../../proto/gen/registry.ts";
import type { ProtoGrpcType as RouterProto } from "../../../../proto/gen/router.ts";
import type { ProtoGrpcType as SourceProto } from "../../../../proto/gen/source.ts";
import type { ProtoGrpcType as SidecarProto } from "../../../../proto/gen/sidecar.ts";
import type { Services } from "../../table/mod.ts";

/** Each declares the package `conveyor_etl.NAME`. */
export const PROTO_FILES: readonly string[] = [
  "registry.proto",
  "checkpoint.proto",
  "router.proto",
  "source.proto",
  "sidecar.proto",
  "access.proto",
  "backup.proto",
];

/** Must match the options that generated the types in `proto/gen/`. */
const OPTIONS = {
  keepCase: true,
  longs: String,
  enums: String,
  defaults: true,
  oneofs: true,
  includeDirs: [PROTO_DIR],
};

export type Protos = Services;

let protos: Protos | undefined;

/** Loads the definitions on the first call, which takes some 20 ms. */
export function loadProtos(): Protos {
  return protos ??= readProtos();
}

function readProtos(): Protos {
  const { conveyor_etl } = loadPackageDefinition(loadSync([...PROTO_FILES], OPTIONS)) as unknown as
    & RegistryProto
    & CheckpointProto
    & RouterProto
    & SourceProto
    & SidecarProto
    & AccessProto
    & BackupProto;
  return {
    registry: conveyor_etl.registry.ServiceRegistry.service,
    checkpoint: conveyor_etl.checkpoint.CheckpointService.service,
    admin: conveyor_etl.router.RouterAdmin.service,
    source: conveyor_etl.source.SourceRouter.service,
    sidecars: conveyor_etl.sidecar.SidecarCoordinator.service,
    access: conveyor_etl.access.AccessControl.service,
    backup: conveyor_etl.backup.BackupService.service,
  };
}
