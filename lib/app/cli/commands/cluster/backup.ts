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
import { canReplace, saveOutputFile, toWriteError } from "../../output/output_file.ts";
import {
  isStdin,
  isStdout,
  readStdinChunks,
  STDIN_NAME,
  withoutStdout,
} from "../../standard_streams.ts";

const NOT_SAVED = "they are not part of the backup";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const [action, file = ""] = invocation.args;
  const isSave = action === "save";
  const isStream = isSave ? isStdout(file) : isStdin(file);
  const name = !isStream ? file : isSave ? "standard output" : STDIN_NAME;
  const info = await asCommand(async () => {
    if (!isSave) {
      return await verifyBackup(isStream ? readStdinChunks() : readBackupFile(file), name);
    }
    await checkTarget(file, io);
    return await withClient(
      invocation.servers,
      io,
      (client) =>
        withSnapshot(client, (chunks) => isStream ? print(chunks, io) : save(chunks, file)),
    );
  });
  const data = { file, ...toBackupData(info) };
  printResult(isSave && isStream ? withoutStdout(io) : io, invocation, data, () => {
    const result = isSave ? `saved revision ${info.revision} to ${name}` : `${name}: ok`;
    return `${result}\n${formatBackupInfo(info, NOT_SAVED)}`;
  });
  return EXIT.ok;
}

async function checkTarget(file: string, { isTerminal }: Io): Promise<void> {
  if (isStdout(file) && isTerminal) {
    throw new CommandError(
      "standard output is a terminal, which would damage the backup; " +
        "redirect it, and run docker or kubectl without -t",
    );
  }
  if (isStdout(file) || await canReplace(file)) return;
  throw new CommandError(`cannot write ${file}: not a regular file; give the path of a file`);
}

async function withSnapshot(
  client: ClusterClient,
  write: (chunks: AsyncIterable<Uint8Array>) => Promise<BackupInfo>,
): Promise<BackupInfo> {
  const { CreateSnapshot, DeleteSnapshot } = loadProtos().backup;
  const { snapshot_id } = await client.call(CreateSnapshot, {}, CLI_LIMITS.snapshotTimeoutMs);
  try {
    return await write(download(client, snapshot_id));
  } finally {
    // If this fails, the node deletes it after a day.
    await client.call(DeleteSnapshot, { snapshot_id }).catch(() => {});
  }
}

/** The file appears, or replaces an older one, only once it is complete and verified. */
async function save(chunks: AsyncIterable<Uint8Array>, file: string): Promise<BackupInfo> {
  await saveOutputFile(
    file,
    chunks,
    (partial) => verifyBackup(readBackupFile(partial), "the download"),
  );
  return await verifyBackup(readBackupFile(file), file);
}

/** Verifies the backup while it passes, so only the exit code says whether the output is whole. */
function print(chunks: AsyncIterable<Uint8Array>, io: Io): Promise<BackupInfo> {
  async function* printed(): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      await io.outBytes(chunk).catch((error: unknown) => {
        throw toWriteError("standard output", error);
      });
      yield chunk;
    }
  }
  return verifyBackup(printed(), "the download");
}

async function* download(client: ClusterClient, snapshot_id: string): AsyncGenerator<Uint8Array> {
  let isComplete = false;
  for await (const chunk of client.stream(loadProtos().backup.StreamSnapshot, { snapshot_id })) {
    yield chunk.data;
    isComplete = chunk.is_last;
  }
  if (!isComplete) throw new CommandError("the download was interrupted; try again");
}
