import type { BackupInfo } from "../../../cluster/backup/mod.ts";
import { ConveyorError } from "../../../base/mod.ts";
import { CommandError } from "../errors.ts";
import { formatCount } from "./format.ts";

/** The content of a backup, for JSON and YAML. */
export function toBackupData(info: BackupInfo): Readonly<Record<string, unknown>> {
  return {
    cluster_id: info.clusterId,
    revision: info.revision,
    created_at: new Date(info.createdAt).toISOString(),
    version: info.version,
    services: info.services,
    pipelines: info.pipelines,
    ...info.jobs !== undefined && { jobs: info.jobs },
    waiting_records: info.waitingRecords,
    absent_nodes: info.absentNodes,
  };
}

/** `records` says what happens to the records that waited for delivery. */
export function formatBackupInfo(info: BackupInfo, records: string): string {
  const { absentNodes, waitingRecords } = info;
  const unknown = absentNodes.length === 0 ? "" : `, without nodes ${absentNodes.join(", ")}`;
  const counts = [formatCount(info.services, "service"), formatCount(info.pipelines, "pipeline")];
  if (info.jobs !== undefined) counts.push(formatCount(info.jobs, "job"));
  return `  Cluster:   ${info.clusterId}
  Revision:  ${info.revision}
  Saved:     ${new Date(info.createdAt).toISOString()}, version ${info.version}
  State:     ${counts.join(", ")}
  Records:   ${waitingRecords} waited for delivery${unknown}; ${records}`;
}

/** Runs `work`. Its expected errors become those of the command. */
export async function asCommand<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof ConveyorError) throw new CommandError(error.message);
    const isSystemError = error instanceof Error && "code" in error;
    if (isSystemError) throw new CommandError(error.message);
    throw error;
  }
}
