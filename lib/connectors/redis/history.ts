/** Finds what has happened to a stream since a position was taken. */
import { isBefore, type Position, timeOf } from "./position.ts";

/** What `XINFO STREAM` says. A missing key is an empty stream. */
export type StreamState = {
  readonly exists: boolean;
  readonly length: number;
  readonly addedCount: number;
  readonly firstId: string | undefined;
  /** The highest id that the stream ever had. */
  readonly lastId: string;
  /** The highest id that `XDEL` has deleted. Trimming does not raise it. */
  readonly deletedId: string;
};

export type Observation = {
  readonly state: StreamState;
  /** The checksum of the entry at the position, if the stream has it. */
  readonly checksum: number | undefined;
  /** Counts the entries after the position, if all of them were read. */
  readonly restCount: number | undefined;
};

export type History =
  /** `lostCount` is undefined if entries may be lost. */
  | {
    readonly kind: "continued";
    readonly lostCount: number | undefined;
    readonly passedCount: number | undefined;
  }
  /** The server has lost its newest entries, and kept older ones. */
  | { readonly kind: "set_back" }
  | { readonly kind: "replaced" };

export function findHistory(position: Position, observed: Observation): History {
  const { state: { firstId, lastId, deletedId, addedCount, length }, checksum, restCount } =
    observed;
  const { after, passedCount: known } = position;
  const wasRead = position.checksum !== undefined;
  if (wasRead && checksum !== undefined && checksum !== position.checksum) {
    return { kind: "replaced" };
  }
  const hasOlder = firstId !== undefined && !isBefore(after, firstId);
  const unreadCount = hasOlder ? restCount : length;
  const passedCount = unreadCount === undefined ? known : addedCount - unreadCount;
  const lostCount = known === undefined ? 0 : (passedCount ?? known) - known;
  const lacksEntry = wasRead && hasOlder && checksum === undefined && isBefore(deletedId, after);
  const endsBefore = (wasRead || known !== undefined) && isBefore(lastId, after);
  if (lacksEntry || endsBefore || lostCount < 0) {
    const hasTimes = hasOlder && timeOf(after) !== undefined && timeOf(firstId) !== undefined;
    return { kind: hasTimes ? "set_back" : "replaced" };
  }
  // Until the time of `since` has come, new entries are left out and are no loss.
  if (isBefore(lastId, after)) return { kind: "continued", lostCount: 0, passedCount: undefined };
  const isInDoubt = known === undefined && wasRead && !hasOlder && lastId !== after;
  return { kind: "continued", lostCount: isInDoubt ? undefined : lostCount, passedCount };
}
