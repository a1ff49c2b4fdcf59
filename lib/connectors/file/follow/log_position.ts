/**
 * The position of a log. Version 3 lists its files under `log`. It also has the fields of version 2 for the newest file
 * that was read, from which a source without `follow` continues.
 */
import * as z from "zod";
import type { Millis } from "../../../base/mod.ts";
import type { FileInfo, FileState } from "../../../formats/files/open_file.ts";
import type { ResumePoint } from "../../../steps/step.ts";
import {
  decodeOrigin,
  type FilePosition,
  parsePosition,
  toPositionFields,
} from "../file_position.ts";
import {
  emptyLog,
  forgetOthers,
  hasOpenLine,
  isFollowed,
  LOG_LIMITS,
  type LogFile,
  type LogState,
  START,
} from "./core/mod.ts";

/** What a position says about its log, beside the files. */
export type LogIdentity = {
  /** Undefined if the path is a secret. */
  readonly name?: string | undefined;
  /** A hash of the absolute path, which stays when the option `path` is written in another way. */
  readonly id: string;
  /** How often such an edit has moved the log to another partition. */
  readonly moves: number;
  /** When the source first ran. */
  readonly startedMs: Millis;
  /** Whether the source has `multiline`. */
  readonly joinsLines?: boolean;
};

export type StoredLog = { readonly identity: LogIdentity | undefined; readonly state: LogState };

const N = z.number();

const FILE = z.object({
  /** Inode, size, and the times of modification and creation. */
  i: z.tuple([N, N, N, N]),
  /** Length and checksum of the fingerprint, and of its start. */
  f: z.tuple([N, N, N, N]).optional(),
  /** Offset, line breaks and checksum. */
  m: z.tuple([N, N, N]),
  open: N.optional(),
  detected: z.string().optional(),
  failed: N.optional(),
  skip: N.optional(),
  packed: z.literal(true).optional(),
  unread: z.literal(true).optional(),
  gone: z.literal(true).optional(),
  gap: z.literal(true).optional(),
  phase: z.enum(["finished", "foreign"]).optional(),
});

/** `series` and `lines` name a file by its index. Only `multiline` writes `joins` and "line". */
const LOG = z.object({
  name: z.string().optional(),
  id: z.string(),
  moves: N.default(0),
  since: N,
  forgotten: z.tuple([N, N]).readonly().optional(),
  shape: z.string().optional(),
  truncated: z.literal(true).optional(),
  joins: z.literal(true).optional(),
  series: z.tuple([N, z.string().regex(/^-?\d+$/), z.int()]).optional(),
  lines: z.array(z.tuple([z.string(), N, N, z.literal("line").optional()])).default([]),
  files: z.array(FILE),
});

export function encodeLog(
  state: LogState,
  { name, id, moves, startedMs, joinsLines }: LogIdentity,
  sequence: bigint,
): Uint8Array {
  const { series, openLines } = state;
  const { files, sinceMs, forgotten } = chooseStored(state);
  const indexOf = (key: number): number => files.findIndex((it) => it.key === key);
  const log: z.input<typeof LOG> = {
    name,
    id,
    moves: moves || undefined,
    since: sinceMs,
    forgotten,
    shape: name && state.shape,
    truncated: state.isTruncated || undefined,
    joins: joinsLines || undefined,
    series: series && [indexOf(series.key), String(series.base), series.firstOffset],
    lines: openLines.length === 0
      ? undefined
      : openLines.map(({ stream, key, offset, waitsFor }) =>
        waitsFor === "part"
          ? [stream, indexOf(key), offset]
          : [stream, indexOf(key), offset, "line"]
      ),
    files: files.map(encodeFile),
  };
  const newest = toFilePosition(state, sequence);
  const fields = { ...newest && toPositionFields(newest), v: 3, origin: [-1, startedMs], log };
  return new TextEncoder().encode(JSON.stringify(fields));
}

/** `older` is the position as versions 1 and 2 have it. Returns undefined for that of another kind of source. */
export function decodeLog(
  { position }: Pick<ResumePoint, "position">,
  older: FilePosition | undefined,
  now: Millis,
): StoredLog | undefined {
  const fields = parsePosition(position);
  const log = LOG.safeParse(fields.log).data;
  if (log === undefined) {
    const state = older ? fromFilePosition(older, position, now) : fromOrigin(position, now);
    return state && { identity: undefined, state };
  }
  const { name, id, moves, series } = log;
  const state: LogState = {
    ...emptyLog(log.since, now),
    files: log.files.map((it, key) => decodeFile(it, key, now)),
    nextKey: log.files.length,
    forgotten: log.forgotten,
    shape: log.shape,
    isTruncated: log.truncated === true,
    series: series &&
      { key: series[0], base: BigInt(series[1]), firstOffset: series[2], isResumed: true },
    openLines: log.lines.map(([stream, key, offset, waitsFor = "part" as const]) => ({
      stream,
      key,
      offset,
      waitsFor,
    })),
  };
  return { identity: { name, id, moves, startedMs: fields.origin?.[1] ?? log.since }, state };
}

/**
 * The number after which a second read gives the same records: the start of the last series. It would not repeat the
 * timeouts of `multiline`. Undefined before version 3.
 */
export function findEarliestOffset({ position, sequence }: ResumePoint): bigint | undefined {
  const { series, joins } = LOG.safeParse(parsePosition(position).log).data ?? {};
  return joins ? sequence : series && BigInt(series[1]) + BigInt(series[2]);
}

function isStarted({ cursor }: LogFile): boolean {
  return cursor.mark.offset > 0;
}

/** A search finds the unread files that are left out. */
function chooseStored(state: LogState): LogState {
  const { storedFiles } = LOG_LIMITS;
  const firstUnread = state.files.findLastIndex(isStarted) + 1;
  const later = state.files.slice(firstUnread + storedFiles);
  const files = state.files.slice(0, firstUnread + storedFiles).filter((file, index) =>
    index >= firstUnread - storedFiles || file.key === state.series?.key ||
    (isFollowed(file) && file.backlog.kind !== "none") || hasOpenLine(state, file)
  );
  return {
    ...forgetOthers(state, files),
    sinceMs: Math.min(state.sinceMs, ...later.map((it) => it.info.modifiedMs - 1)),
  };
}

function toFilePosition({ files }: LogState, sequence: bigint): FilePosition | undefined {
  const newest = files.findLast(isStarted);
  if (newest === undefined) return undefined;
  const { cursor, info } = newest;
  return { ...cursor, base: sequence - BigInt(cursor.mark.offset), file: info, isSettled: false };
}

function encodeFile(file: LogFile): z.input<typeof FILE> {
  const { info, fingerprint: print, cursor, phase: { kind } } = file;
  return {
    i: [info.inode, info.size, info.modifiedMs, info.bornMs],
    f: print && [print.length, print.checksum, print.start.length, print.start.checksum],
    m: [cursor.mark.offset, cursor.mark.lineBreaks, cursor.mark.checksum],
    open: cursor.openBytes || undefined,
    detected: cursor.detected || undefined,
    failed: cursor.failedOptions || undefined,
    skip: file.skipBytes || undefined,
    packed: file.isCompressed || undefined,
    unread: file.backlog.kind !== "none" || undefined,
    gone: !file.isInFolder || undefined,
    gap: file.followsGap || undefined,
    phase: kind === "finished" || kind === "foreign" ? kind : undefined,
  };
}

function decodeFile(stored: z.output<typeof FILE>, key: number, now: Millis): LogFile {
  const { i: [inode, size, modifiedMs, bornMs], f, m: [offset, lineBreaks, checksum] } = stored;
  const { open: openBytes = 0, detected = "", failed: failedOptions = 0 } = stored;
  const file = toMissingFile({ inode, size, modifiedMs, changedMs: modifiedMs }, now);
  return {
    ...file,
    key,
    phase: stored.phase === undefined ? file.phase : { kind: stored.phase },
    info: { ...file.info, bornMs },
    isCompressed: stored.packed === true,
    fingerprint: f && { length: f[0], checksum: f[1], start: { length: f[2], checksum: f[3] } },
    cursor: { mark: { offset, lineBreaks, checksum }, openBytes, detected, failedOptions },
    isInFolder: stored.gone !== true,
    followsGap: stored.gap === true,
    skipBytes: stored.skip ?? 0,
    backlog: { kind: stored.unread ? "unread" : "none" },
  };
}

function fromFilePosition(older: FilePosition, position: Uint8Array, now: Millis): LogState {
  const { base, mark, openBytes, detected, failedOptions } = older;
  const { more, pending, reported } = parsePosition(position);
  const missing = toMissingFile(older.file, now);
  const file: LogFile = {
    ...missing,
    phase: reported ? { kind: "finished" } : missing.phase,
    cursor: { mark, openBytes, detected, failedOptions },
    backlog: { kind: more || pending ? "unread" : "none" },
  };
  // A source that has only skipped lines has given no numbers.
  const series = base < 0n ? undefined : { key: 0, base, firstOffset: 0, isResumed: true };
  return { ...emptyLog(older.file.modifiedMs, now), files: [file], nextKey: 1, series };
}

/** The log has had no record. Its file can have been empty, or have waited for its turn. */
function fromOrigin(position: Uint8Array, now: Millis): LogState | undefined {
  const origin = decodeOrigin(position);
  if (origin === undefined) return undefined;
  const empty = emptyLog(origin.modifiedMs, now);
  if (origin.inode < 0) return empty;
  const [, size = 0, modifiedMs = origin.modifiedMs] = parsePosition(position).file ?? [];
  const file = toMissingFile({ inode: origin.inode, size, modifiedMs, changedMs: modifiedMs }, now);
  return {
    ...empty,
    files: [{ ...file, backlog: { kind: size > 0 ? "unread" : "none" } }],
    nextKey: 1,
  };
}

function toMissingFile(state: FileState, now: Millis): LogFile {
  const info: FileInfo = { ...state, bornMs: 0, device: 0, isDeleted: false };
  return {
    key: 0,
    phase: { kind: "missing", cause: "start" },
    info,
    isCompressed: false,
    fingerprint: undefined,
    cursor: START,
    skipBytes: 0,
    backlog: { kind: "none" },
    followsGap: false,
    isInFolder: true,
    changedAt: now,
    movedAt: undefined,
  };
}
