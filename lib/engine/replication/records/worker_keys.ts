import type { NodeId } from "../../../base/mod.ts";
import { getOwnedPartitions, isInternalSource } from "../../../cluster/state/mod.ts";
import { ignoreConveyorError } from "../nodes/holders.ts";
import { sendFinishedKeys } from "./send_keys.ts";
import type { CopyParts } from "../../copy_parts.ts";

/**
 * Gives voters the idempotency keys of a worker's finished records, which travel with no copy any more. After a
 * start, the worker does not know which voters have them, and serves all.
 */
export class WorkerKeys {
  readonly #served = new Set<NodeId>();
  #isSending = false;

  constructor(private readonly options: CopyParts) {}

  get isPending(): boolean {
    const { holders, placement } = this.options;
    return placement.isWorker && holders.present.some((id) => !this.#served.has(id));
  }

  /** Call with a current state, and repeat it while `isPending`. */
  async send(): Promise<void> {
    const { holders } = this.options;
    if (this.#isSending || !this.isPending) return;
    this.#isSending = true;
    for (const id of holders.present.filter((it) => !this.#served.has(it))) {
      await this.#sendTo(id).then(() => this.#served.add(id), ignoreConveyorError);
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
