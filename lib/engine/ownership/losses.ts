import {
  getPartitionLosses,
  inPartitionBatches,
  type PartitionId,
  type PartitionLoss,
} from "../../cluster/state/mod.ts";
import type { NodeParts } from "../node_parts.ts";
import { PartitionQueue } from "./partition_queue.ts";

/** Ends the listing of lost records once their source has sent them again. */
export class Losses {
  readonly #recovered = new PartitionQueue(() => this.#clear());

  constructor(private readonly node: Pick<NodeParts, "plane" | "buffer">) {}

  /** The source has sent all that it has after `offset`, up to `sequence`. */
  onSent(id: PartitionId, offset: bigint, sequence: bigint): void {
    this.node.buffer.findPartition(id.sourceId, id.partition)?.addSent(offset, sequence);
    this.check(id);
  }

  check(id: PartitionId): void {
    if (this.#findRecovered(id).length === 0) return;
    // If it fails, the next records of the source repeat it.
    this.#recovered.add([id]).catch(() => {});
  }

  #findRecovered(id: PartitionId): readonly PartitionLoss[] {
    const { plane, buffer } = this.node;
    const losses = getPartitionLosses(plane.localState, id);
    if (losses.length === 0) return [];
    const partition = buffer.findPartition(id.sourceId, id.partition);
    return losses.filter(({ afterOffset }) => partition?.hasSentFrom(afterOffset))
      .map(({ nodeId }) => ({ ...id, nodeId }));
  }

  async #clear(): Promise<void> {
    const recovered = this.#recovered.take().flatMap((id) => this.#findRecovered(id));
    for (const losses of inPartitionBatches(recovered)) {
      await this.node.plane.propose({ type: "clear_lost", losses });
    }
  }
}
