/** Loads the service definitions from `proto/*.proto`. */
import { loadPackageDefinition } from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";
import { PROTO_DIR } from "../../../base/mod.ts";
import type { ProtoGrpcType as AccessProto } from "../../../../proto/gen/access.ts";
import type { ProtoGrpcType as BackupProto } from "../../../../proto/gen/backup.ts";
import type { ProtoGrpcType as CheckpointProto } from "../../../../proto/gen/checkpoint.ts";
import type { ProtoGrpcType as JobProto } from "../../../../proto/gen/job.ts";
import type { ProtoGrpcType as RegistryProto } from "../../../../proto/gen/registry.ts";
import type { ProtoGrpcType as RouterProto } from "../../../../proto/gen/router.ts";
import type { ProtoGrpcType as SourceProto } from "../../../../proto/gen/source.ts";
import type { ProtoGrpcType as SidecarProto } from "../../../../proto/gen/sidecar.ts";
import type { Services } from "../../table/mod.ts";

/** The file of each service. Each declares the package `conveyor_etl.NAME`. */
const FILES = {
  registry: "registry.proto",
  checkpoint: "checkpoint.proto",
  admin: "router.proto",
  source: "source.proto",
  sidecars: "sidecar.proto",
  access: "access.proto",
  backup: "backup.proto",
  jobs: "job.proto",
} as const satisfies Record<keyof Services, string>;

export const PROTO_FILES: readonly string[] = Object.values(FILES);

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

type Packages = (
  & RegistryProto
  & CheckpointProto
  & RouterProto
  & SourceProto
  & SidecarProto
  & AccessProto
  & BackupProto
  & JobProto
)["conveyor_etl"];

/** What has been loaded with each file. */
const LOADED = new Map<string, Packages>();
let allPackages: Packages | undefined;

const PROTOS: Protos = {
  get registry() {
    return packagesOf(FILES.registry).registry.ServiceRegistry.service;
  },
  get checkpoint() {
    return packagesOf(FILES.checkpoint).checkpoint.CheckpointService.service;
  },
  get admin() {
    return packagesOf(FILES.admin).router.RouterAdmin.service;
  },
  get source() {
    return packagesOf(FILES.source).source.SourceRouter.service;
  },
  get sidecars() {
    return packagesOf(FILES.sidecars).sidecar.SidecarCoordinator.service;
  },
  get access() {
    return packagesOf(FILES.access).access.AccessControl.service;
  },
  get backup() {
    return packagesOf(FILES.backup).backup.BackupService.service;
  },
  get jobs() {
    return packagesOf(FILES.jobs).job.JobService.service;
  },
};

/** A service is loaded on its first use: a command needs one or two, and all would take a quarter of its time. */
export function loadProtos(): Protos {
  return PROTOS;
}

/** For a server. It loads the files together, so that reflection has each of their imports once. */
export function loadAllProtos(): Protos {
  allPackages ??= readFiles(PROTO_FILES);
  for (const file of PROTO_FILES) LOADED.set(file, allPackages);
  return { ...PROTOS };
}

function packagesOf(file: string): Packages {
  return LOADED.getOrInsertComputed(file, () => readFiles([file]));
}

function readFiles(files: readonly string[]): Packages {
  return loadPackageDefinition(loadSync([...files], OPTIONS)).conveyor_etl as unknown as Packages;
}
