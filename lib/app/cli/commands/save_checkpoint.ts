import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import { checkpointNotFound } from "../../../api/table/mod.ts";
import { callOnce } from "../client.ts";
import type { Invocation } from "../command.ts";
import { EXIT, UsageError } from "../errors.ts";
import { formatCount } from "../output/format.ts";
import type { Io } from "../io.ts";
import { printResult } from "../output/output.ts";
import { canReplace, saveOutputFile, toWriteError } from "../output/output_file.ts";

const STDOUT = "-";

/** `get checkpoints ID --save FILE`. */
export async function saveCheckpoint(
  file: string,
  invocation: Invocation,
  io: Io,
): Promise<number> {
  const { args: [resource, service_id, ...others], servers, watch } = invocation;
  if (resource !== "checkpoints" || service_id === undefined || others.length > 0 || watch) {
    throw new UsageError(
      "--save: writes the checkpoint of one service: get checkpoints ID --save FILE",
    );
  }
  await checkTarget(file, io);
  const { GetCheckpoint } = loadProtos().checkpoint;
  const { found, checkpoint_id, data } = await callOnce(servers, io, GetCheckpoint, { service_id });
  if (!found) throw checkpointNotFound(service_id);
  if (file === STDOUT) {
    await io.outBytes(data).catch((error: unknown) => {
      throw toWriteError("to standard output", error);
    });
    return EXIT.ok;
  }
  await saveOutputFile(file, [data]);
  const text = `checkpoint ${checkpoint_id} saved to ${file}: ${formatCount(data.length, "byte")}`;
  printResult(
    io,
    invocation,
    { service_id, checkpoint_id, file, data_bytes: data.length },
    () => text,
  );
  return EXIT.ok;
}

async function checkTarget(file: string, { isTerminal }: Io): Promise<void> {
  if (file === STDOUT) {
    if (!isTerminal) return;
    throw new UsageError("--save -: standard output is a terminal; redirect it, or give a file");
  }
  const existing = await Deno.lstat(file).catch(() => undefined);
  if (file !== "" && !existing?.isSymlink && await canReplace(file)) return;
  throw new UsageError(
    `--save: must be a regular file, or - for standard output, got ${JSON.stringify(file)}`,
  );
}
