import { createHash } from "node:crypto";
import { NO_BYTES } from "../../../base/mod.ts";
import { StepRecord } from "../../../model/record/mod.ts";
import type { FinishedReplays } from "../../../cluster/state/mod.ts";
import type { StoredDeadLetter } from "../../../cluster/storage/mod.ts";
import { type DeadLetterInfo, decodeDeadLetterInfo } from "../../store/dead_letter_info.ts";

export type LetterDigest = {
  readonly digest: string;
  readonly epoch: number;
  /** The offset has passed its record, so no hand-over deletes it. */
  readonly isFinal: boolean;
  /** See `DeadLetterInfo`. */
  readonly replaces?: string | undefined;
};

/** `next`: the position after which the next page starts. */
export type LetterDigests = {
  readonly letters: readonly LetterDigest[];
  readonly next: number | null;
  /**
   * The letters of the origin that the node has adopted, by their positions there. It may have replayed or
   * discarded them since. From feature version 6 on.
   */
  readonly adopted?: readonly FinishedReplays[] | undefined;
};

/** Equal for a dead letter, its copies, and the one that a later owner makes of the same record. */
export function digestOf(
  { payload: record = NO_BYTES, info }: StoredDeadLetter,
  { sourceId, partition, sequence }: DeadLetterInfo = decodeDeadLetterInfo(info),
): string {
  const hash = createHash("sha256");
  // Records without a number differ only by the time and cause of their failure.
  if (sequence === "0") hash.update(info).update(record);
  // Each node that accepts a record adds its own time to it.
  else {hash.update(JSON.stringify([sourceId, partition, sequence])).update(
      new StepRecord(record).payload,
    );}
  return hash.digest().toString("base64", 0, 12);
}
