/**
 * In a cluster, the records of a source that have no sequence number get one from their owner. They form
 * a source of their own, so that they move no offset that a client sees.
 */

/** Ids have no control characters. */
const SUFFIX = "\x01";

/** The number of an owner's first record is its generation, shifted by this. */
export const GENERATION_SHIFT = 44n;

export function internalSourceOf(sourceId: string): string {
  return sourceId + SUFFIX;
}

export function isInternalSource(sourceId: string): boolean {
  return sourceId.endsWith(SUFFIX);
}

/** The id that clients know. */
export function publicSourceOf(sourceId: string): string {
  return isInternalSource(sourceId) ? sourceId.slice(0, -SUFFIX.length) : sourceId;
}
