import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import { checkpointNotFound } from "../../../api/table/mod.ts";
import { saveFile } from "../../../cluster/storage/mod.ts";
import { asCommand } from "../backup_info.ts";
import { withClient } from "../client.ts";
import type { Invocation } from "../command.ts";
import { EXIT, UsageError } from "../errors.ts";
import { formatCount } from "../format.ts";
import type { Io } from "../io.ts";
import { printResult } from "../output.ts";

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
  // Saving replaces the file, which must not happen to a device or to a link such as /dev/stdout.
  const existing = await Deno.lstat(file).catch(() => undefined);
  if (file === "-" || existing?.isFile === false) {
    throw new UsageError(`--save: must be a regular file, got ${JSON.stringify(file)}`);
  }
  const { GetCheckpoint } = loadProtos().checkpoint;
  const { found, checkpoint_id, data } = await withClient(
    servers,
    io,
    (client) => client.call(GetCheckpoint, { service_id }),
  );
  if (!found) throw checkpointNotFound(service_id);
  await asCommand(() => saveFile(file, [data]));
  const text = `checkpoint ${checkpoint_id} saved to ${file}: ${formatCount(data.length, "byte")}`;
  printResult(
    io,
    invocation,
    { service_id, checkpoint_id, file, data_bytes: data.length },
    () => text,
  );
  return EXIT.ok;
}
