import * as z from "zod";
import { decodePosition, encodePosition } from "../../steps/servers/stream_progress.ts";
import type { ResumePoint } from "../../steps/step.ts";

/** No entry has this id. */
export const NO_ID = "0-0";

const ID = z.string().regex(/^\d+-\d+$/);
const PER_MS = 1_000_000n;
/** Ids between these times, in 2001 and 2223, are taken to come from the server's clock. */
const MIN_MS = 1e12;
const MAX_MS = 8e12;

export const POSITION = z.object({
  version: z.literal(1),
  stream: z.string(),
  /** Reading has started after this id. */
  start: ID,
  /** Reading continues after this id. */
  after: ID,
  /** The CRC-32 of that entry's payload, if it was read. */
  checksum: z.number().optional(),
  /** The option `field`, on which the payload depends. */
  field: z.string().optional(),
  /** Counts the entries that were read, left out or deleted. After a start within the stream, only its end tells. */
  passedCount: z.number().optional(),
  /** No number above this one was counted. New numbers are higher. */
  floor: z.string().regex(/^\d+$/),
});

export type Position = z.output<typeof POSITION>;

export function isBefore(a: string, b: string): boolean {
  return toInteger(a) < toInteger(b);
}

function toInteger(id: string): bigint {
  const [ms = "", count = ""] = id.split("-");
  return BigInt(ms) << 64n | BigInt(count);
}

/** Returns the highest id before a time. */
export function idBefore(timeMs: number): string {
  return timeMs > 0 ? `${timeMs - 1}-${2n ** 64n - 1n}` : NO_ID;
}

/** Returns undefined for an id that is no time. */
export function timeOf(id: string): number | undefined {
  const ms = parseInt(id);
  return ms >= MIN_MS && ms < MAX_MS ? ms : undefined;
}

/** Returns 0 if the id does not fit into a record's number. */
export function numberOf(id: string): bigint {
  const ms = parseInt(id);
  const count = Number(id.slice(id.indexOf("-") + 1));
  return ms < MAX_MS && count < 1e6 ? BigInt(ms) * PER_MS + BigInt(count) : 0n;
}

export function rewind(current: ResumePoint, offset: bigint): ResumePoint {
  const position = decodePosition(POSITION, current.position);
  if (position === undefined) return { ...current, sequence: offset };
  const id = `${offset / PER_MS}-${offset % PER_MS}`;
  const after = isBefore(id, position.start) ? position.start : id;
  const earlier: Position = { ...position, after, checksum: undefined, passedCount: undefined };
  return { sequence: offset, position: encodePosition(earlier) };
}

export function earliestOffset({ position }: ResumePoint): bigint {
  const floor = BigInt(decodePosition(POSITION, position)?.floor ?? 0);
  return floor === 0n ? 0n : floor + 1n;
}
