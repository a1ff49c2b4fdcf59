import { type BackupInfo, verifyBackup } from "../../../../cluster/backup/mod.ts";
import { CLI_LIMITS } from "../../../../base/mod.ts";
import { loadProtos } from "../../../../api/grpc/rpc/protos.ts";
import { readBackupFile } from "../../../restore/mod.ts";
import { asCommand, formatBackupInfo, toBackupData } from "../../output/backup_info.ts";
import { type ClusterClient, withClient } from "../../client.ts";
import type { Invocation } from "../../command.ts";
import { CommandError, EXIT } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";
import { canReplace, saveOutputFile } from "../../output/output_file.ts";

const NOT_SAVED = "they are not part of the backup";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const [action, file = ""] = invocation.args;
  const isSave = action === "save";
  const info = await asCommand(async () => {
    if (!isSave) return await verifyBackup(readBackupFile(file), file);
    return await withClient(invocation.servers, io, (client) => save(client, file));
  });
  printResult(io, invocation, { file, ...toBackupData(info) }, () => {
    const result = isSave ? `saved revision ${info.revision} to ${file}` : `${file}: ok`;
    return `${result}\n${formatBackupInfo(info, NOT_SAVED)}`;
  });
  return EXIT.ok;
}

/** The file appears, or replaces an older one, only once it is complete and verified. */
async function save(client: ClusterClient, file: string): Promise<BackupInfo> {
  if (!await canReplace(file)) {
    throw new CommandError(`cannot write ${file}: not a regular file; give the path of a file`);
  }
  const { CreateSnapshot, DeleteSnapshot } = loadProtos().backup;
  const { snapshot_id } = await client.call(CreateSnapshot, {}, CLI_LIMITS.snapshotTimeoutMs);
  try {
    await saveOutputFile(
      file,
      download(client, snapshot_id),
      (partial) => verifyBackup(readBackupFile(partial), "the download"),
    );
    return await verifyBackup(readBackupFile(file), file);
  } finally {
    // If this fails, the node deletes it after a day.
    await client.call(DeleteSnapshot, { snapshot_id }).catch(() => {});
  }
}

async function* download(client: ClusterClient, snapshot_id: string): AsyncGenerator<Uint8Array> {
  let isComplete = false;
  for await (const chunk of client.stream(loadProtos().backup.StreamSnapshot, { snapshot_id })) {
    yield chunk.data;
    isComplete = chunk.is_last;
  }
  if (!isComplete) throw new CommandError("the download was interrupted; try again");
}
