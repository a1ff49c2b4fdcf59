/** Lists the local files of a job. */
import { basename, join, nameKey, relative, toSlashes } from "../../../base/paths/mod.ts";
import { sleep } from "../../../base/wait.ts";
import { withoutCompression } from "../../../formats/compression.ts";
import { FileError } from "../../../formats/file_text.ts";
import { isWrittenBy } from "../../../formats/files/line_file.ts";
import {
  type FileInfo,
  isSameState,
  OpenFile,
  readState,
} from "../../../formats/files/open_file.ts";
import {
  type ListedFile,
  type Listing,
  loadedUpTo,
  newFileLoad,
} from "../../../formats/files/listing.ts";
import { FileChangedError } from "../../../formats/text_stream.ts";
import type { EarlierProgress, FileLoad } from "../../../steps/loads.ts";
import { PermanentError, startsAfresh, type StepContext } from "../../../steps/step.ts";
import { isPattern, pathOf, patternOf } from "../file_pattern.ts";
import { decodeFilePosition, decodePending, decodeUnread, isUnfinished } from "../file_position.ts";
import { SETTLE_MS } from "../file_reading.ts";
import { TableGuard } from "../find_tables.ts";
import { FILE_LIMITS } from "../limits.ts";
import { partitionOf } from "../path_partitions.ts";
import { QuickStat } from "../quick_stat.ts";
import { checksumOfOptions } from "../repair.ts";
import type { LoadOptions } from "../source_options.ts";

/** Reading such a file shows whether it is complete. */
const HAS_OWN_END = /\.(gz|zst|xlsx|xlsm|parquet|avro|json|jsonl|ndjson)$/i;

/** Throws PermanentError. */
export async function listFiles(
  options: LoadOptions,
  context: StepContext,
  signal: AbortSignal,
): Promise<Listing> {
  const pattern = patternOf(options, context);
  const paths = await pattern?.match() ?? [pathOf(options)];
  const skipsExisting = options.since === "latest";
  const onEmpty = (hasLoaded: boolean): void => {
    const text = `${pathOf(options)} ${pattern ? "matches no file" : "does not exist"}`;
    const hasFolder = pattern?.changedMs !== undefined;
    if (skipsExisting && hasFolder) return;
    if (hasLoaded && hasFolder) return;
    // Until a file is loaded, an empty folder can be a wrong path or a volume that is not mounted.
    const isEarly = hasFolder && !startsAfresh(context.mode);
    const remedy = "; correct the path, or run again after the first file has arrived; from then " +
      "on, the folder can be empty";
    throw new PermanentError(isEarly ? text + remedy : text);
  };
  await new TableGuard(options, context).check(paths);
  const stat = new QuickStat();
  const folder = folderOf(pathOf(options));
  const files: ListedFile[] = [];
  let state: FileInfo | undefined;
  for (const path of paths) {
    state = await stat.read(path, state);
    if (state === undefined) continue;
    files.push(toListed(path, pattern ? nameIn(folder, path) : basename(path), state, context));
    // Only a later run could read the rest of a line.
    if (startsAfresh(context.mode) || HAS_OWN_END.test(path)) continue;
    if (await isComplete(path, state, context, signal)) continue;
    throw new PermanentError(`${path} is being written; run the copy again when it is complete`);
  }
  const optionsChecksum = checksumOfOptions(options);
  return {
    files,
    optionsChecksum,
    skipsExisting,
    nameKey: (name) => nameKey(toSlashes(name)),
    onEmpty,
    convert: (earlier) => convert(earlier, files),
  };
}

/** Returns the folders before the first wildcard, as the matches of the pattern have them. */
function folderOf(pattern: string): string {
  return join(/^(?:[^*?[{/]*\/)*/.exec(toSlashes(pattern))?.[0] || ".");
}

function nameIn(folder: string, path: string): string {
  return folder.endsWith("/") && path.startsWith(folder)
    ? path.slice(folder.length)
    : relative(folder, path);
}

function toListed(path: string, name: string, state: FileInfo, context: StepContext): ListedFile {
  const { inode, size, modifiedMs, changedMs } = state;
  // Deno gives the time of the change in whole seconds.
  const isSettled = [modifiedMs, changedMs].every((it) =>
    Math.abs(context.clock.wall() - it) > SETTLE_MS
  );
  return {
    path,
    name,
    size,
    modifiedMs,
    changedMs,
    version: isSettled ? `${inode} ${size} ${modifiedMs} ${changedMs}` : undefined,
    async open() {
      const resolved = await context.files.resolve(path);
      if (isWrittenBy(resolved, context.pipelineId)) {
        throw new FileError("is written by a sink of the same pipeline; move one of them");
      }
      const file = await OpenFile.open(resolved);
      if (file === undefined) throw new FileError("was removed before it was read");
      const now = file.openedState;
      const isKept = now.size > size || (now.size === size && now.modifiedMs === modifiedMs);
      if (now.inode !== inode || !isKept) {
        file.release();
        throw new FileChangedError();
      }
      return {
        // Lines that were added since the listing wait for the next run.
        read: (at, count) => file.read(at, Math.max(0, Math.min(count, size - at))),
        readSize: () => Promise.resolve(size),
        get readUpTo() {
          return file.readUpTo;
        },
        [Symbol.dispose]: () => file.release(),
      };
    },
  };
}

/** A last line without a line break is complete only if the file has stopped changing. */
async function isComplete(
  name: string,
  state: FileInfo,
  { clock, timers, files }: StepContext,
  signal: AbortSignal,
): Promise<boolean> {
  const { restMs } = FILE_LIMITS;
  const waitMs = Math.min(
    restMs,
    state.modifiedMs + restMs - clock.wall(),
  );
  if (waitMs <= 0 || state.size === 0) return true;
  const file = await OpenFile.open(await files.resolve(name));
  const end = await file?.read(Math.max(0, state.size - 2), 2).finally(() => file.release());
  // In UTF-16, a NUL follows the line break.
  if (end === undefined || /[\r\n]\0?$/.test(end.toString("latin1"))) return true;
  await sleep(timers, waitMs, signal);
  return isSameState(state, await readState(name));
}

/** The hash of each path has a position. */
function convert(earlier: EarlierProgress, files: readonly ListedFile[]): FileLoad[] {
  const [from = "", ...others] = earlier.paths;
  const folder = others.length > 0 ? "." : folderOf(from);
  const names = [
    ...earlier.files.map(({ name }) => nameIn(folder, name)),
    ...files.flatMap(({ name }) => [name, withoutCompression(name)]),
  ];
  const byPartition = new Map(
    names.map((
      name,
    ) => [isPattern(from) || others.length > 0 ? partitionOf(join(folder, name)) : 0, name]),
  );
  return [...earlier.points].flatMap(([partition, point]) => {
    const position = decodeFilePosition(point);
    const known = position ?? decodePending(point);
    if (known === undefined || !("mark" in known)) return [];
    const { base, mark: { offset, checksum }, file, openBytes, detected, failedOptions } = known;
    const name = byPartition.get(partition) ?? decodeUnread(point.position).name ?? "";
    const trusted = position && !earlier.isRestored ? offset : 0;
    const settled = Math.max(trusted, Number((point.written ?? base) - base));
    return {
      ...loadedUpTo(newFileLoad(`partition ${partition}`, name, file.modifiedMs), settled),
      order: Math.floor(file.changedMs),
      mark: { offset, checksum, openBytes },
      detected,
      isComplete: !isUnfinished(point.position) && (!earlier.isRestored || settled >= offset),
      failedOptions: failedOptions || undefined,
    };
  });
}
