/** What the offset of a Kafka source is an offset of. */
import { Buffer } from "node:buffer";
import * as z from "zod";

const POSITION = z.object({
  version: z.literal(2),
  topic: z.string(),
  /** Changes when the topic is created again. Brokers before Kafka 2.8 have none. */
  topicId: z.string().optional(),
  /** Offsets of the partition that were deleted before they were read. */
  lostCount: z.number(),
  /** The offset to read next, if it does not follow a message: at the start, or after a gap. */
  next: z.string().regex(/^\d+$/).optional(),
  /** For `since: latest`: where reading has started, and the partitions that the topic had then. */
  start: z.object({ offset: z.string().regex(/^\d+$/), partitionCount: z.number() }).optional(),
});

export type Position = Omit<z.output<typeof POSITION>, "version">;

export function encodePosition(position: Position): Uint8Array {
  return Buffer.from(JSON.stringify({ version: 2, ...position }));
}

/** Version 1 is the name of the topic. The position of another source is taken for such a name. */
export function decodePosition(bytes: Uint8Array): Position {
  const text = Buffer.from(bytes).toString();
  try {
    const { version: _, ...position } = POSITION.parse(JSON.parse(text));
    return position;
  } catch {
    return { topic: text, lostCount: 0 };
  }
}

/** For an earlier sequence number, after which reading has to continue. */
export function withoutNext(bytes: Uint8Array): Uint8Array {
  const { next, ...position } = decodePosition(bytes);
  return next === undefined ? bytes : encodePosition(position);
}

/** For a broker without topic ids, the client reports the name or zeros. */
export function topicIdOf(reported: string, topic: string): string | undefined {
  return reported === topic || /^[0-]*$/.test(reported) ? undefined : reported;
}
