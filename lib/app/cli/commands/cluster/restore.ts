import { restoreBackup, restoreChunks, restoreDataDir } from "../../../restore/mod.ts";
import { asCommand, formatBackupInfo, toBackupData } from "../../output/backup_info.ts";
import type { Invocation } from "../../command.ts";
import { EXIT } from "../../errors.ts";
import type { Io } from "../../io.ts";
import { printResult } from "../../output/output.ts";
import { isStdin, readStdinChunks, STDIN_NAME } from "../../standard_streams.ts";

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const [source = ""] = invocation.args;
  const { dataDir = "" } = invocation;
  const isDataDir = !isStdin(source) &&
    await Deno.stat(source).then((stat) => stat.isDirectory, () => false);
  const info = await asCommand(() =>
    isDataDir
      ? restoreDataDir(source, dataDir, io.version.version, io.clock)
      : isStdin(source)
      ? restoreChunks([...readStdinChunks()], STDIN_NAME, dataDir)
      : restoreBackup(source, dataDir)
  );
  const data = { source, data_dir: dataDir, ...toBackupData(info) };
  printResult(io, invocation, data, () => {
    const records = isDataDir ? "they are kept" : "they were not part of the backup";
    return `restored revision ${info.revision} to ${dataDir}
${formatBackupInfo(info, records)}
Start one node with --data-dir ${dataDir}. Nodes of the old cluster must stay stopped.`;
  });
  return EXIT.ok;
}
