/** What `copy --data-dir` checks of its new files, since it could not take back their rows in a later run. */
import { createHash } from "node:crypto";
import { crc32 } from "node:zlib";
import { NO_BYTES } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import {
  type FileState,
  isSameState,
  OpenFile,
  readState,
} from "../../../formats/files/open_file.ts";
import { PermanentError, type StepContext } from "../../../steps/step.ts";
import { decodeFilePosition, type FilePosition } from "../file_position.ts";
import { FILE_LIMITS } from "../limits.ts";

/** Reading such a file shows whether it is complete. */
const HAS_OWN_END = /\.(gz|zst|xlsx|xlsm|parquet|avro|json|jsonl|ndjson)$/i;
const CHUNK_BYTES = 256 * 1_024;

/** `positions`: by partition. Throws PermanentError. */
export async function checkNewFiles(
  files: ReadonlyMap<string, number>,
  positions: ReadonlyMap<number, Uint8Array>,
  context: StepContext,
  signal: AbortSignal,
): Promise<void> {
  const loaded = [...positions.values()].flatMap((position) => {
    const decoded = decodeFilePosition({ sequence: 0n, position });
    return decoded && "mark" in decoded ? [decoded] : [];
  });
  const read = new Set(loaded.map(({ file }) => identityOf(file)));
  const bySize = Map.groupBy(
    loaded.sort((a, b) => a.file.size - b.file.size),
    ({ file }) => file.size,
  );
  const hasKey = context.mode.job?.hasKey?.(context.pipelineId);
  for (const [name, partition] of files) {
    const state = await readState(name);
    if (state === undefined) continue;
    if (!positions.has(partition) && state.inode !== 0 && read.has(identityOf(state))) {
      throw new PermanentError(
        `${name} was read under another name, and its rows would arrive twice; move it to another ` +
          "folder, or run touch on it if it is new",
      );
    }
    // A file with a position can start with its own loaded rows, which are not read again.
    const starts: typeof bySize = positions.has(partition) ? new Map() : bySize;
    if (!hasKey) await compareContent(name, state, starts, context);
    if (!HAS_OWN_END.test(name)) await waitForLastLine(name, state, context, signal);
  }
}

/** Two exports can be equal, so a copy is not refused. */
async function compareContent(
  name: string,
  state: FileState,
  bySize: ReadonlyMap<number, readonly FilePosition[]>,
  { files, status, mode }: StepContext,
): Promise<void> {
  const file = await OpenFile.open(await files.resolve(name));
  if (file === undefined) return;
  try {
    if (await startsWithLoaded(file, state, bySize)) {
      const text = `${name} starts with all rows of a file that was loaded, so they arrive twice`;
      status.report({ kind: "warning", key: `copy ${name}`, text });
    } else mode.job?.increment?.addContent({ name, digest: await readDigest(file, state) });
  } finally {
    file.release();
  }
}

async function readDigest(file: OpenFile, { size }: FileState): Promise<string> {
  const hash = createHash("sha256");
  for (let at = 0; at < size;) {
    const chunk = await file.read(at, CHUNK_BYTES);
    if (chunk.length === 0) break;
    hash.update(chunk);
    at += chunk.length;
  }
  return hash.digest("base64url");
}

/** `bySize`: the smallest first. Only for plain text does a position have the checksum of its file. */
async function startsWithLoaded(
  file: OpenFile,
  state: FileState,
  bySize: ReadonlyMap<number, readonly FilePosition[]>,
): Promise<boolean> {
  let checksum = 0;
  let at = 0;
  let chunk: Uint8Array = NO_BYTES;
  for (const [size, loaded] of bySize) {
    if (size > state.size) break;
    while (at < size) {
      if (chunk.length === 0) chunk = await file.read(at, CHUNK_BYTES);
      if (chunk.length === 0) return false;
      const part = chunk.subarray(0, size - at);
      checksum = crc32(part, checksum);
      at += part.length;
      chunk = chunk.subarray(part.length);
    }
    if (size > 0 && loaded.some(({ mark }) => mark.checksum === checksum)) return true;
  }
  return false;
}

/** A new name changes none of these. */
function identityOf({ inode, size, modifiedMs }: FileState): string {
  return `${inode} ${size} ${modifiedMs}`;
}

/** A last line without a line break is complete only if the file has stopped changing. */
async function waitForLastLine(
  name: string,
  state: FileState,
  { clock, timers, files }: StepContext,
  signal: AbortSignal,
): Promise<void> {
  const { restMs } = FILE_LIMITS;
  const waitMs = Math.min(restMs, state.modifiedMs + restMs - clock.wall());
  if (waitMs <= 0 || state.size === 0) return;
  const file = await OpenFile.open(await files.resolve(name));
  const end = await file?.read(Math.max(0, state.size - 2), 2).finally(() => file.release());
  // In UTF-16, a NUL follows the line break.
  if (end === undefined || /[\r\n]\0?$/.test(end.toString("latin1"))) return;
  await sleep(timers, waitMs, signal);
  if (isSameState(state, await readState(name))) return;
  throw new PermanentError(`${name} is being written; run the copy again when it is complete`);
}
