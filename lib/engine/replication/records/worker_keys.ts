import type { NodeId } from "../../../base/mod.ts";
import { countsDiskOf, getOwnedPartitions, isInternalSource } from "../../../cluster/state/mod.ts";
import type { NodeParts } from "../../node_parts.ts";
import { type Holders, ignoreConveyorError } from "../nodes/holders.ts";
import type { CopyPlacement } from "../nodes/placement.ts";
import { sendFinishedKeys } from "./send_keys.ts";

export type WorkerKeysOptions = NodeParts & {
  readonly holders: Holders;
  readonly placement: CopyPlacement;
};

/**
 * Gives new voters the idempotency keys of a worker's finished records, which travel with no copy any more. In
 * feature version 7, these may be on one voter, so all count as new.
 */
export class WorkerKeys {
  #served: Set<NodeId> | undefined;
  #isSending = false;

  constructor(private readonly options: WorkerKeysOptions) {}

  get isPending(): boolean {
    const { holders, placement } = this.options;
    return placement.isWorker && holders.present.some((id) => !this.#served?.has(id));
  }

  /** Call with a current state, and repeat it while `isPending`. */
  async send(): Promise<void> {
    const { nodeId, plane, holders } = this.options;
    if (this.#isSending || !this.isPending) return;
    const served = this.#served ??= new Set(
      countsDiskOf(plane.localState, nodeId) ? [] : holders.all,
    );
    this.#isSending = true;
    for (const id of holders.present.filter((it) => !served.has(it))) {
      await this.#sendTo(id).then(() => served.add(id), ignoreConveyorError);
    }
    this.#isSending = false;
  }

  async #sendTo(id: NodeId): Promise<void> {
    const { nodeId, plane } = this.options;
    const owned = getOwnedPartitions(plane.localState, nodeId).map(({ sourceId }) => sourceId);
    for (const sourceId of new Set(owned.filter(isInternalSource))) {
      await sendFinishedKeys(this.options, id, sourceId);
    }
  }
}
