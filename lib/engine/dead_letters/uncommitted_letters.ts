import type { Millis } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { committedOffsetsOf, getOwnership } from "../../cluster/state/mod.ts";
import type { StoredDeadLetter } from "../../cluster/storage/mod.ts";
import type { DeadLetterIndex } from "../store/dead_letter_index.ts";
import { decodeDeadLetterInfo } from "../store/dead_letter_info.ts";
import type { NodeParts } from "../node_parts.ts";

export type UncommittedLettersOptions = Pick<NodeParts, "nodeId" | "buffer" | "timers"> & {
  readonly plane: Pick<ControlPlane, "localState" | "localMembers">;
  readonly deadLetterIndex: DeadLetterIndex;
};

const COMMIT_WAIT_MS: Millis = 1_000;
const POLL_MS: Millis = 20;

/**
 * Dead letters that the committed offset has not passed. The next owner of the partition delivers their
 * records again, so a replay would count twice.
 */
export class UncommittedLetters {
  constructor(private readonly options: UncommittedLettersOptions) {}

  /** Whether the record of the dead letter stays on this node, can still get another owner, or has one. */
  stateOf(letter: StoredDeadLetter): "stays" | "can move" | "has moved" {
    const { nodeId, plane, buffer, deadLetterIndex } = this.options;
    if (deadLetterIndex.isGivenAway(letter)) return "has moved";
    const { sourceId, partition: number, sequence } = decodeDeadLetterInfo(letter.info);
    const partition = buffer.findPartition(sourceId, number);
    if (partition === undefined || !deadLetterIndex.has(partition, BigInt(sequence))) {
      return "stays";
    }
    const id = { sourceId, partition: number };
    const { countedUpTo } = committedOffsetsOf(plane.localState, id, nodeId);
    if (BigInt(sequence) <= countedUpTo) return "stays";
    const { owner = nodeId } = getOwnership(plane.localState, id);
    if (owner !== nodeId) return "has moved";
    return plane.localMembers.length > 1 ? "can move" : "stays";
  }

  /** The commit follows a dead letter at once, unless an earlier record waits. */
  async waitForCommits(): Promise<void> {
    const { plane, buffer, deadLetterIndex, timers } = this.options;
    if (plane.localMembers.length <= 1) return;
    let leftMs = COMMIT_WAIT_MS;
    for (const partition of [...buffer.sources()].flatMap((source) => [...source.partitions()])) {
      const { lastNumber } = partition.numbered;
      while (
        leftMs > 0 && deadLetterIndex.has(partition) && partition.committedOffset < lastNumber
      ) {
        await sleep(timers, POLL_MS);
        leftMs -= POLL_MS;
      }
    }
  }
}
