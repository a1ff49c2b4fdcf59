import { findPresence } from "../../cluster/state/mod.ts";
import { ignoreConveyorError } from "../replication/nodes/holders.ts";
import type { RecordRouter } from "../record_router.ts";
import type { ClusterProgress } from "./cluster_progress.ts";

/**
 * Finds out whether the copies have been whole since this node's start, so that the next node may restart.
 * Later failures do not count: the stop of one node would make all others unready.
 */
export class RestartReadiness {
  /** Pipelines that have not been seen whole. On a busy cluster, not all are at the same moment. */
  #pending: readonly string[] | undefined;
  #survey: Promise<string | undefined> | undefined;

  constructor(
    private readonly progress: Pick<ClusterProgress, "summaries">,
    private readonly records: RecordRouter,
  ) {}

  /** The text names no pipeline, since health checks need no credentials. */
  findProblem(): Promise<string | undefined> {
    if (this.#pending?.length === 0) return Promise.resolve(undefined);
    return this.#survey ??= this.#ask()
      .catch((error: Error) => ignoreConveyorError(error) ?? error.message)
      .finally(() => this.#survey = undefined);
  }

  async #ask(): Promise<string | undefined> {
    const { records } = this;
    if (!records.nodeStart.isRunning) {
      return "the node is comparing its records with their copies";
    }
    const { summaries, missing, unreachable } = await this.progress.summaries();
    const { presences, offsets } = records.state;
    const silent = unreachable.find((id) =>
      offsets.ownedCount(id) > 0 && !findPresence(presences, id)?.isAway
    );
    if (silent !== undefined) return `node ${silent} has not reported its copies`;
    const isExposed = (id: string): boolean => {
      const { heldBy, awaitedNode } = missing.get(id) ?? {};
      // A pipeline that is pinned to an absent node cannot recover without it.
      if (awaitedNode !== undefined) return false;
      return (summaries.get(id)?.onOneDisk ?? 0) > 0 || (heldBy?.size ?? 0) > 0;
    };
    const ids = this.#pending ?? [...new Set([...summaries.keys(), ...missing.keys()])];
    const { length } = this.#pending = ids.filter((id) => isExposed(id) && this.#getsCopies(id));
    if (length === 0) return undefined;
    return `pipelines with records on one disk only: ${length}; status names them`;
  }

  #getsCopies(pipelineId: string): boolean {
    const { pipelines, copies: { placement } } = this.records;
    const stages = pipelines.get(pipelineId)?.spec.stages ?? [];
    return placement.isOn &&
      !stages.some(({ stageType, selector }) =>
        stageType === "source" && placement.isBoundToOwner(selector.serviceName)
      );
  }
}
