/** A file of lines that a sink appends to. */
import { basename, dirname, extname, join } from "../../base/paths/mod.ts";
import { isJson } from "../../model/record/mod.ts";
import { Semaphore } from "../../base/concurrency.ts";
import { MIB, type Millis, RECORD_LIMITS } from "../../base/mod.ts";
import { withoutCompression } from "../compression.ts";
import type { FileAccess, StepContext } from "../../steps/step.ts";
import { explainBusy, retryWhileBusy } from "./busy_file.ts";

const NEWLINE = 0x0a;
/** A kill or a power loss cuts a write between two pages of the file. */
const PAGE_BYTES = 4_096;
const SHOWN_BYTES = 200;
const SCANNED_BYTES = 8 * MIB;

/** The sinks of this process that write to a file. They take turns, and repair its end once. */
export type FileWriters = {
  readonly turn: Semaphore;
  /** Number of sinks by pipeline. */
  readonly pipelines: Map<string, number>;
  isRepaired: boolean;
  /** Whether one of them has had rows for it. */
  hasRows?: boolean;
};

/** By real path. */
const WRITERS = new Map<string, FileWriters>();

/** Registers a sink, until `leave` is called. */
export function joinWriters(
  path: string,
  pipelineId: string,
): { readonly writers: FileWriters; readonly leave: () => void } {
  const writers = WRITERS.get(path) ??
    { turn: new Semaphore(1), pipelines: new Map<string, number>(), isRepaired: false };
  const { pipelines } = writers;
  WRITERS.set(path, writers);
  pipelines.set(pipelineId, (pipelines.get(pipelineId) ?? 0) + 1);
  const leave = () => {
    pipelines.set(pipelineId, pipelines.get(pipelineId)! - 1);
    if (pipelines.values().every((count) => count === 0)) WRITERS.delete(path);
  };
  return { writers, leave };
}

export function isWrittenBy(path: string, pipelineId: string): boolean {
  return Boolean(WRITERS.get(path)?.pipelines.get(pipelineId));
}

/** Opens the file, which is created with its folder. Other programs may append to it too. `mode` is for a new file. */
export async function openForAppending(path: string, mode = 0o666): Promise<Deno.FsFile> {
  const open = () => Deno.open(path, { read: true, append: true, create: true, mode });
  return await open().catch(() => Deno.mkdir(dirname(path), { recursive: true }).then(open));
}

/** The line without a newline at the end of a file. `unknown`: it would look the same if it was cut. `kept`: it stays anyway. */
export type LastLine = {
  readonly start: number;
  readonly state: "whole" | "cut" | "unknown" | "kept";
};

/**
 * Ends the file with a newline. A crash during a write leaves a part of a line, which is removed: its record was
 * not acknowledged, and is written again. Returns a warning unless the line is certainly whole, since another
 * program may have written it.
 */
export async function repairEnd(
  file: Deno.FsFile,
  path: string,
  findLastLine: (size: number) => Promise<LastLine>,
  lineEnd = "\n",
): Promise<string | undefined> {
  const { size } = await file.stat();
  if (size === 0 || (await readFrom(file, size - 1, 1))[0] === NEWLINE) return undefined;
  const { start, state } = await findLastLine(size);
  const head = await readFrom(file, start, Math.min(size - start, SHOWN_BYTES));
  const ending = `ended with ${JSON.stringify(new TextDecoder().decode(head))}` +
    `${head.length < size - start ? "…" : ""} and no line break`;
  const isCut = state === "cut" || (state === "unknown" && size % PAGE_BYTES === 0);
  if (isCut && size - start <= RECORD_LIMITS.payloadBytes) {
    await truncate(file, path, start);
    return `${ending}, as after a crash; that line was removed, and the sink writes it again if it was its own`;
  }
  const hasReturn = (await readFrom(file, size - 1, 1))[0] === 0x0d;
  await append(file, new TextEncoder().encode(hasReturn ? "\n" : lineEnd));
  return state === "whole"
    ? undefined
    : `${ending}; that line stays, so remove it if it is incomplete`;
}

/**
 * For CSV that ends with a newline, which can be within a quoted value. Removes or closes that row, and returns a
 * warning. Finding it reads the whole file, so a large one is checked only if a crash can have cut it.
 */
export async function repairOpenQuote(
  file: Deno.FsFile,
  path: string,
  findLastRow: () => Promise<LastLine>,
): Promise<string | undefined> {
  const { size } = await file.stat();
  const isAtPageEnd = size % PAGE_BYTES === 0;
  if (!isAtPageEnd && size > SCANNED_BYTES) return undefined;
  const { start } = await findLastRow();
  if (start === size) return undefined;
  const ending = `ended within a quoted value, in the row at byte ${start}`;
  if (isAtPageEnd && size - start <= RECORD_LIMITS.payloadBytes) {
    await truncate(file, path, start);
    return `${ending}, as after a crash; that row was removed, and the sink writes it again if it was its own`;
  }
  await append(file, new TextEncoder().encode('"\n'));
  return `${ending}; the quote was closed, so remove that row if it is incomplete`;
}

export async function findLastLine(file: Deno.FsFile, size: number): Promise<LastLine> {
  const length = Math.min(size, RECORD_LIMITS.payloadBytes + 1);
  const end = await readFrom(file, size - length, length);
  const lineStart = end.lastIndexOf(NEWLINE) + 1;
  return { start: size - length + lineStart, state: stateOf(end.subarray(lineStart)) };
}

export async function readFrom(
  file: Deno.FsFile,
  start: number,
  length: number,
): Promise<Uint8Array> {
  file.seekSync(start, Deno.SeekMode.Start);
  const bytes = new Uint8Array(length);
  for (let at = 0; at < length;) {
    const count = await file.read(bytes.subarray(at));
    if (count === null) return bytes.subarray(0, at);
    at += count;
  }
  return bytes;
}

function stateOf(line: Uint8Array): LastLine["state"] {
  const text = new TextDecoder().decode(line);
  if (!/^\[?\{("|$)/.test(text)) return "unknown";
  return isJson(text) ? "whole" : "cut";
}

export async function append(file: Deno.FsFile, bytes: Uint8Array): Promise<void> {
  for (let at = 0; at < bytes.length;) at += await file.write(bytes.subarray(at));
}

/** Shortens a file that is open for appending. Windows refuses that through such a handle, so `path` is opened again. */
export async function truncate(file: Deno.FsFile, path: string, size: number): Promise<void> {
  try {
    await file.truncate(size);
  } catch (error) {
    if (!(error instanceof Deno.errors.PermissionDenied)) throw error;
    using writable = await Deno.open(path, { write: true });
    // Another program can have rotated the file.
    if ((await writable.stat()).ino !== (await file.stat()).ino) throw error;
    await writable.truncate(size);
  }
}

/** Makes the name of the file at `path` durable. */
export async function syncFolder(path: string): Promise<void> {
  if (Deno.build.os === "windows") return;
  // The bundler drops a `using` whose variable is read only once.
  const folder = await Deno.open(dirname(path));
  await folder.sync().finally(() => folder.close());
}

/** Renames the file with the time in its name, such as `orders-20261217T101500000Z.jsonl`. */
export async function rotate(
  path: string,
  keep: number | undefined,
  { clock, timers, files }: StepContext,
): Promise<void> {
  const rotated = await files.resolve(await rotatedName(path, clock.wall()), "write");
  await retryWhileBusy(timers, () => Deno.rename(path, rotated));
  await pruneRotated(path, keep, files);
}

export async function rotatedName(path: string, nowMs: Millis): Promise<string> {
  const { stem, extension } = splitName(path);
  // Names rise even if the clock does not: the oldest are removed first.
  const timeMs = Math.max(nowMs, ((await rotatedFiles(path)).at(-1)?.timeMs ?? 0) + 1);
  const time = new Date(timeMs).toISOString().replaceAll(/[-:.]/g, "");
  return join(dirname(path), `${stem}-${time}${extension}`);
}

/** Removes all but the newest `keep` files with the time in their names. */
export async function pruneRotated(
  path: string,
  keep: number | undefined,
  files: FileAccess,
): Promise<void> {
  const rotated = keep === undefined ? [] : await rotatedFiles(path);
  for (const { path: old } of rotated.slice(0, Math.max(0, rotated.length - (keep ?? 0)))) {
    // What steps may not use is not the sink's, whatever its name is.
    if (!await files.resolve(old, "write").catch(() => false)) continue;
    // A file that another program has open is removed with the next one.
    await Deno.remove(old).catch((error) => {
      if (explainBusy(error) === undefined) throw error;
    });
  }
}

type RotatedFile = { readonly path: string; readonly timeMs: Millis };

/** The oldest first. */
export async function rotatedFiles(path: string): Promise<RotatedFile[]> {
  const { stem, extension } = splitName(path);
  const rotated: RotatedFile[] = [];
  for await (const { name } of Deno.readDir(dirname(path))) {
    if (!name.startsWith(`${stem}-`) || !name.endsWith(extension)) continue;
    const time = name.slice(stem.length + 1, name.length - extension.length);
    const parts = /^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\d)(\d{3}Z)$/.exec(time)?.slice(1);
    if (parts === undefined) continue;
    const [year, month, dayAndHour, minute, second, millis] = parts;
    const timeMs = Date.parse(`${year}-${month}-${dayAndHour}:${minute}:${second}.${millis}`);
    rotated.push({ path: join(dirname(path), name), timeMs });
  }
  return rotated.sort((a, b) => a.timeMs - b.timeMs);
}

function splitName(path: string): { readonly stem: string; readonly extension: string } {
  const plain = withoutCompression(path);
  const extension = extname(plain) + path.slice(plain.length);
  return { stem: basename(path, extension), extension };
}
