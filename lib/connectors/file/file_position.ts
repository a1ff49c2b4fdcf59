import * as z from "zod";
import { type Millis, tryParseJson } from "../../base/mod.ts";
import { timeOfBase } from "../../steps/numbering.ts";
import type { Mark } from "../../formats/input.ts";
import type { ResumePoint } from "../../steps/step.ts";
import type { FileState } from "../../formats/files/open_file.ts";

/** Where a source continues in a file, and how it recognizes the file. */
export type FilePosition = {
  /** Added to the offset, so that sequence numbers rise from file to file. */
  readonly base: bigint;
  readonly mark: Mark;
  readonly file: FileState;
  /** Whether the file was so old when it was read that a change must show in its state. */
  readonly isSettled: boolean;
  /** Bytes of the last record, if only the end of the file has ended it. */
  readonly openBytes: number;
  /** What the format has detected. */
  readonly detected: string;
  /** Checksum of the options with which dead letters were made; 0 if there were none. */
  readonly failedOptions: number;
};

/** The position of 0.2.0, which knows a file by its first bytes. */
export type HeadPosition = {
  readonly base: bigint;
  readonly offset: number;
  readonly inode: number;
  readonly headBytes: number;
  /** The first 16 hexadecimal digits of their SHA-256. */
  readonly head: string;
};

/** Since when a log is followed that has had no record. `inode` is that of its file then, or -1. */
export type Origin = Pick<FileState, "inode" | "modifiedMs">;

const BASE = z.string().regex(/^-?\d+$/).transform(BigInt);
const VERSION_1 = z.tuple([z.number(), z.int().min(0), z.string(), BASE]);

/** Versions 2 and 3. A position without a record has only some of the fields. */
const FIELDS = z.object({
  /** Version 3 can have `log`, and a base below 0 for lines that were skipped. */
  v: z.literal([2, 3]),
  base: BASE,
  mark: z.tuple([z.int(), z.int()]),
  file: z.tuple([z.number(), z.int(), z.number(), z.number()]),
  settled: z.boolean(),
  open: z.int(),
  detected: z.string(),
  failed: z.int(),
  pending: z.tuple([BASE, z.string()]),
  origin: z.tuple([z.number(), z.number()]),
  /** The name of the file, if it can have records after the position. Up to 0.4.0, it was `true`. */
  more: z.union([z.literal(true), z.string()]),
  reported: z.boolean(),
  log: z.unknown(),
}).partial();

/** What a position knows of the input after it. */
export type Unread = {
  /** Identifies the file as it was. */
  readonly key: string;
  readonly name: string | undefined;
  /** Of the whole file. */
  readonly size: number;
};

/** Empty lines or a closing bracket after the last record of a file. */
export const TRAILING_BYTES = 4;

/** Returns no fields for version 1, or for a position of another kind of source. */
export function parsePosition(position: Uint8Array): z.output<typeof FIELDS> {
  return FIELDS.safeParse(tryParseJson(position)).data ?? {};
}

export function encodeFilePosition(position: FilePosition, more?: string): Uint8Array {
  return new TextEncoder().encode(JSON.stringify({ ...toPositionFields(position), more }));
}

/** Without the offset, which is the sequence number minus `base`. */
export function toPositionFields(position: FilePosition): z.input<typeof FIELDS> {
  const { base, mark, file, isSettled, openBytes, detected, failedOptions } = position;
  return {
    v: base < 0n ? 3 : 2,
    base: String(base),
    mark: [mark.lineBreaks, mark.checksum],
    file: [file.inode, file.size, file.modifiedMs, file.changedMs],
    settled: isSettled || undefined,
    open: openBytes || undefined,
    detected: detected || undefined,
    failed: failedOptions || undefined,
  };
}

/** Returns undefined for a position without a record, or of another kind of source. */
export function decodeFilePosition(
  { sequence, position }: ResumePoint,
): FilePosition | HeadPosition | undefined {
  const { v, base, mark, file, settled, open, detected, failed } = parsePosition(position);
  if (v === undefined || base === undefined || mark === undefined || file === undefined) {
    return decodeHeadPosition({ sequence, position });
  }
  const [inode, size, modifiedMs, changedMs] = file;
  return {
    base,
    mark: { offset: Number(sequence - base), lineBreaks: mark[0], checksum: mark[1] },
    file: { inode, size, modifiedMs, changedMs },
    isSettled: settled ?? false,
    openBytes: open ?? 0,
    detected: detected ?? "",
    failedOptions: failed ?? 0,
  };
}

function decodeHeadPosition({ sequence, position }: ResumePoint): HeadPosition | undefined {
  const fields = VERSION_1.safeParse(tryParseJson(position)).data;
  if (fields === undefined) return undefined;
  const [inode, headBytes, head, base] = fields;
  return { base, offset: Number(sequence - base), inode, headBytes, head };
}

/**
 * Adds the point behind records that are about to be pushed. Their file must then be found again after a
 * restart, although none of them was committed.
 */
export function withPending(
  before: Uint8Array | undefined,
  pending: ResumePoint,
  more?: string,
): Uint8Array {
  const json = before && tryParseJson(before);
  if (before !== undefined && Array.isArray(json)) return before;
  const point = [String(pending.sequence), new TextDecoder().decode(pending.position)];
  return new TextEncoder().encode(JSON.stringify({ ...json ?? {}, pending: point, more }));
}

export function pendingPointOf(
  { position }: Pick<ResumePoint, "position">,
): ResumePoint | undefined {
  const { pending } = parsePosition(position);
  return pending && { sequence: pending[0], position: new TextEncoder().encode(pending[1]) };
}

export function decodePending(from: ResumePoint): FilePosition | HeadPosition | undefined {
  const pending = pendingPointOf(from);
  return pending && decodeFilePosition(pending);
}

/** Whether the file is known to have had records after the position. */
export function isUnfinished(position: Uint8Array): boolean {
  const { more, pending } = Object(tryParseJson(position)) as Record<string, unknown>;
  return (more ?? pending) !== undefined;
}

/** The position of a file that a pattern has found, and that waits for its turn. */
export function encodeListed(
  { inode, size, modifiedMs, changedMs }: FileState,
  more: string,
): Uint8Array {
  return new TextEncoder().encode(
    JSON.stringify({ file: [inode, size, modifiedMs, changedMs], more }),
  );
}

/** The position of a log without a record. */
export function encodeOrigin({ inode, modifiedMs }: Origin): Uint8Array {
  return new TextEncoder().encode(JSON.stringify({ origin: [inode, modifiedMs] }));
}

/** For a position without a record, also that of a listed file. */
export function decodeOrigin(position: Uint8Array): Origin | undefined {
  const { origin, file: listed } = parsePosition(position);
  if (origin !== undefined) return { inode: origin[0], modifiedMs: origin[1] };
  return listed && { inode: listed[0], modifiedMs: listed[3] };
}

/** The last change of its file that a position knows; 0 if it knows none. */
export function lastChangeOf(position: Uint8Array): Millis {
  return parsePosition(position).file?.[3] ?? 0;
}

/** A time at which the source was following the file of a position. */
export function followedAt(position: Uint8Array): Millis | undefined {
  const { v, base, origin } = parsePosition(position);
  return v === 2 && base !== undefined ? timeOfBase("bytes", base) : origin?.[1];
}

export function decodeUnread(position: Uint8Array): Unread {
  const own = parsePosition(position);
  const pending = pendingPointOf({ position });
  const newest = pending === undefined ? own : parsePosition(pending.position);
  return {
    key: `${newest.base} ${newest.file}`,
    name: typeof own.more === "string" ? own.more : undefined,
    size: newest.file?.[1] ?? 0,
  };
}

/** The same place, with nothing left to read after it. */
export function withoutUnread(position: Uint8Array, isReported: boolean): Uint8Array {
  const json = tryParseJson(position);
  if (Array.isArray(json)) return position;
  const rest = {
    ...json ?? {},
    more: undefined,
    pending: undefined,
    reported: isReported || undefined,
  };
  return new TextEncoder().encode(JSON.stringify(rest));
}
