import * as z from "zod";
import { decodePosition, encodePosition } from "../../steps/servers/stream_progress.ts";
import type { ResumePoint } from "../../steps/step.ts";

export const POSITION = z.object({
  version: z.literal(1),
  stream: z.string(),
  /** The time at which the stream was created. */
  created: z.string(),
  /** A record's number is this plus the sequence number of its message. It is 0 until the stream is replaced. */
  base: z.number(),
  /** Reading has started after this sequence number. */
  start: z.number(),
  /** Reading continues after this sequence number. */
  after: z.number(),
  /** The time of that message in nanoseconds, if it was read. */
  timeNs: z.string().optional(),
  /** A message up to this sequence number is no loss: it has another subject, or is already reported. */
  checked: z.number(),
});

export type Position = z.output<typeof POSITION>;

export function rewind(current: ResumePoint, offset: bigint): ResumePoint {
  const position = decodePosition(POSITION, current.position);
  if (position === undefined) return { ...current, sequence: offset };
  const after = Math.max(position.start, Number(offset) - position.base);
  const earlier: Position = { ...position, after, timeNs: undefined, checked: after };
  return { sequence: offset, position: encodePosition(earlier) };
}

export function earliestOffset({ position }: ResumePoint): bigint {
  return BigInt(decodePosition(POSITION, position)?.base ?? 0);
}

/** Counts the sequence numbers after `after` that are not among `read`, and lie before the stream's `first`. */
export function countTrimmed(
  after: number,
  read: readonly { readonly sequence: number }[],
  first: number,
): number {
  if (first <= after + 1) return 0;
  return first - after - 1 - read.filter((it) => it.sequence > after && it.sequence < first).length;
}
