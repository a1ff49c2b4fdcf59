import type { NodeId, Revision } from "../../../base/mod.ts";
import type { Partition } from "../../buffer/mod.ts";
import { ALL } from "../core/mod.ts";
import { getOwnership, isGapOpen } from "../../../cluster/state/mod.ts";
import type { Comparisons } from "./comparisons.ts";
import type { CopyRecovery } from "./copy_recovery.ts";
import type { Holding, Offer } from "../nodes/messages.ts";
import { unpackSpan } from "../nodes/spans.ts";
import type { CopyParts } from "../../copy_parts.ts";

export type OffersOptions = CopyParts & {
  readonly comparisons: Comparisons;
  readonly recovery: CopyRecovery;
};

/** By node, the lowest number that it has and the owner may lack. */
type Lacks = { readonly epoch: Revision; readonly from: Map<NodeId, bigint> };

/**
 * The owner's side of offers. Copies can be spread over nodes, none of which has room for all. So the owner
 * delivers what precedes the offered records while its gap is open, which makes room for them.
 */
export class Offers {
  readonly #lacks = new WeakMap<Partition, Lacks>();
  /** A node repeats its offer while the first one still moves copies. */
  readonly #moves = new Map<Partition, Promise<void>>();

  constructor(private readonly options: OffersOptions) {}

  /** Fails with ConveyorError `unavailable`. */
  async answer(offer: Offer): Promise<Holding[]> {
    const { buffer, comparisons, recovery } = this.options;
    const partition = buffer.findPartition(offer.sourceId, offer.partition);
    const { allOf, epoch } = offer;
    if (allOf === undefined || partition?.epoch !== epoch || !partition.hasEarlierOwners) {
      return comparisons.holdingsOf(offer);
    }
    const move = this.#moves.get(partition) ??
      recovery.takeWhole(offer).finally(() => this.#moves.delete(partition));
    this.#moves.set(partition, move);
    await move;
    const holdings = comparisons.holdingsOf(offer);
    const missing = offer.spans[holdings.indexOf("missing")];
    const known = this.#lacks.get(partition);
    const lacks = known?.epoch === epoch ? known : { epoch, from: new Map<NodeId, bigint>() };
    lacks.from.set(allOf, missing === undefined ? ALL.last : unpackSpan(missing).first);
    this.#lacks.set(partition, lacks);
    this.#vouch(partition, lacks);
    return holdings;
  }

  /** Below all that is missing, the nodes that have made an offer count as settled. */
  #vouch(partition: Partition, { epoch, from }: Lacks): void {
    const { plane: { localState }, copyStore, events } = this.options;
    const id = { sourceId: partition.sourceId, partition: partition.number };
    const ownership = getOwnership(localState, id);
    const earlier = ownership.earlier.filter((nodeId) => !from.has(nodeId));
    if (ownership.epoch !== epoch || isGapOpen(localState, { ...ownership, earlier })) return;
    const [own] = copyStore.of(id);
    const lowest = [...from.values(), own?.first ?? ALL.last].reduce((a, b) => a < b ? a : b);
    if (lowest === ALL.last) return;
    partition.vouch(0n, lowest - 1n);
    events.onDeliverable(partition);
  }
}
