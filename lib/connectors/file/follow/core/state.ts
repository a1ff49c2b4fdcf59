/** What a follower knows. A _log_ is a path, with the files that have been there. Times named `…At` are monotonic. */
import type { Millis } from "../../../../base/mod.ts";
import type { FileInfo } from "../../../../formats/files/open_file.ts";
import type { Mark } from "../../../../formats/input.ts";
import type { Fingerprint } from "./fingerprint.ts";

/** The driver's number for a file that it holds. */
export type Handle = number;

/** The read position in a file. */
export type Cursor = {
  readonly mark: Mark;
  /** Bytes of the last record, if only the end of the file has ended it. */
  readonly openBytes: number;
  /** What the format has detected. */
  readonly detected: string;
  /** Checksum of the options with which dead letters were made; 0 if there were none. */
  readonly failedOptions: number;
};

export type Phase =
  /** The driver holds the file, and its new lines are read. */
  | { readonly kind: "open"; readonly handle: Handle }
  /** The file has to be found: after a start, or since a read has met other content. */
  | { readonly kind: "missing"; readonly cause: "start" | "change" }
  /** The content is gone. Only the text that its reader has buffered is left. */
  | { readonly kind: "cut" }
  /** The file gets no more lines. It is remembered, so that it is not taken for a new one. */
  | { readonly kind: "finished" }
  /** The file has come to this path after another log of the source has read it. */
  | { readonly kind: "foreign" };

/** What a file has after its cursor. */
export type Backlog =
  | { readonly kind: "unread" }
  /** Text that is no record yet. `ending` is what the last read has assumed. */
  | { readonly kind: "partial"; readonly waitsFor: string; readonly ending: Ending }
  | { readonly kind: "unreadable"; readonly problem: string; readonly isIncomplete: boolean }
  | { readonly kind: "none" };

export type Ending = "growing" | "resting" | "final";

export type LogFile = {
  /** Identifies the file within a run. */
  readonly key: number;
  readonly phase: Phase;
  readonly info: FileInfo;
  readonly isCompressed: boolean;
  /** Undefined for a position of 0.6.0 or earlier. */
  readonly fingerprint: Fingerprint | undefined;
  readonly cursor: Cursor;
  /** For `since: latest`: the lines that end within this size are not delivered. */
  readonly skipBytes: number;
  readonly backlog: Backlog;
  /** Whether lines can be missing before the file. A container's line is not joined across them. */
  readonly followsGap: boolean;
  /** Whether the last listing had the file or its copy. */
  readonly isInFolder: boolean;
  readonly changedAt: Millis;
  /** Since when the text at the cursor has waited for its next line, for `multiline`. */
  readonly joiningSinceAt?: Millis | undefined;
  /** When the file left the path. Undefined while it is there. */
  readonly movedAt: Millis | undefined;
};

/** The records of one file, numbered by `base` plus their offset. Each change of the file starts a new series. */
export type Series = {
  readonly key: number;
  readonly base: bigint;
  readonly firstOffset: number;
  /** Whether a sink can have further numbers of it from an earlier run. Its file is then read first. */
  readonly isResumed: boolean;
};

/** The first entry of a container's stream that is in no record yet. */
export type OpenLine = {
  readonly stream: string;
  readonly key: number;
  readonly offset: number;
  /** The last `part` of a long line, the next `line` for `multiline`, or `nothing` if the record is due. */
  readonly waitsFor: "part" | "line" | "nothing";
};

/** 1 if the numbers of rotated files rise with time, as those of log4j; -1 if they fall, as those of logrotate; 0 if that is unknown. */
export type Direction = number;

export type LogState = {
  /** The oldest first. */
  readonly files: readonly LogFile[];
  readonly nextKey: number;
  /** A file that was modified before this time is known, or older than the source. */
  readonly sinceMs: Millis;
  /** The first and last time of modification of the files that were read, and are no longer listed. */
  readonly forgotten: readonly [Millis, Millis] | undefined;
  /** How the rotated files are named, once one was found; see `RotatedName`. */
  readonly shape: string | undefined;
  /** How the rotated files were numbered when the order of two was last known. It is not stored. */
  readonly direction: Direction;
  /** Whether the last rotation has copied and truncated the log. */
  readonly isTruncated: boolean;
  readonly series: Series | undefined;
  readonly openLines: readonly OpenLine[];
  /** What is at the path. Another log reads a `taken` file, and may yet claim an `undecided` one. */
  readonly atPath: "unknown" | "nothing" | "file" | "taken" | "undecided";
  /** The inodes of files in the folder with which the log starts: backups, or copies before a truncation. */
  readonly backups: readonly number[];
  readonly startedAt: Millis;
  /** The start of the last observation. */
  readonly observedAt: Millis;
};

export type LogSettings = {
  /** The path as the user knows it. */
  readonly name: string;
  /** Whether a pattern has found the path. Then a file that is gone is no error. */
  readonly isMatch: boolean;
  /** Whether the run ends with its input, and whether a later run continues it. */
  readonly lifetime: "endless" | "continued" | "single";
  /** The timeout of `multiline`. */
  readonly joinMs?: Millis | undefined;
  /** Whether a record can continue in the next file, as the line of a container does. */
  readonly spansFiles?: boolean;
};

export const START: Cursor = {
  mark: { offset: 0, lineBreaks: 0, checksum: 0 },
  openBytes: 0,
  detected: "",
  failedOptions: 0,
};

export function emptyLog(sinceMs: Millis, now: Millis): LogState {
  return {
    files: [],
    nextKey: 0,
    sinceMs,
    forgotten: undefined,
    shape: undefined,
    direction: 0,
    isTruncated: false,
    series: undefined,
    openLines: [],
    atPath: "unknown",
    backups: [],
    startedAt: now,
    observedAt: now,
  };
}

/** Whether the file can still give records. */
export function isFollowed({ phase }: LogFile): boolean {
  return phase.kind !== "finished" && phase.kind !== "foreign";
}

export function handleOf({ phase }: LogFile): Handle | undefined {
  return phase.kind === "open" ? phase.handle : undefined;
}

/** Whether a restart needs the file to join a container's line. */
export function hasOpenLine({ files, openLines }: LogState, { key }: LogFile): boolean {
  const indexOf = (key: number): number => files.findIndex((it) => it.key === key);
  return openLines.some((line) => indexOf(line.key) <= indexOf(key));
}

export function withFile(state: LogState, key: number, change: Partial<LogFile>): LogState {
  return { ...state, files: state.files.map((it) => it.key === key ? { ...it, ...change } : it) };
}

/** The state with only `files`. */
export function forgetOthers(state: LogState, files: readonly LogFile[]): LogState {
  if (files.length === state.files.length) return { ...state, files };
  const keys = new Set(files.map(({ key }) => key));
  const times = state.files
    .filter((it) => !keys.has(it.key) && it.isInFolder && it.phase.kind !== "foreign")
    .flatMap(({ backlog, info, cursor }) =>
      backlog.kind === "none" && cursor.mark.offset > 0 ? info.modifiedMs : []
    )
    .concat(state.forgotten ?? []);
  const forgotten = [Math.min(...times), Math.max(...times)] as const;
  return { ...state, files, forgotten: times.length === 0 ? undefined : forgotten };
}
