import type { Cancel } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import type { ReplicatedState } from "../../cluster/state/mod.ts";

export type Changes = { readonly hasNewPipelines: boolean; readonly hasNewServices: boolean };

type Table = { readonly changeCount: number };

/** Tells whether a table has changed. A snapshot replaces the table, and its count starts again. */
export class ChangeDetector {
  #table: Table | undefined;
  #changeCount = 0;

  /** Since the last call. */
  hasChanged(table: Table): boolean {
    if (table === this.#table && table.changeCount === this.#changeCount) return false;
    [this.#table, this.#changeCount] = [table, table.changeCount];
    return true;
  }
}

/** Tells which pipelines have changed, so that applying one does not visit all. */
export class PipelineChanges {
  #table: ReplicatedState["pipelines"] | undefined;
  #changeCount = 0;

  /** The ids since the last call. Undefined if any pipeline may have changed, or may be gone. */
  take(table: ReplicatedState["pipelines"]): readonly string[] | undefined {
    const ids = table === this.#table ? table.storedSince(this.#changeCount) : undefined;
    this.#table = table;
    this.#changeCount = table.changeCount;
    return ids;
  }
}

/** Calls `listener` once for all entries that are applied together and change pipelines or services. */
export function watchChanges(plane: ControlPlane, listener: (changes: Changes) => void): Cancel {
  const [pipelines, services] = [new ChangeDetector(), new ChangeDetector()];
  const changesOf = (state: ReplicatedState): Changes => ({
    hasNewPipelines: pipelines.hasChanged(state.pipelines),
    hasNewServices: services.hasChanged(state.services),
  });
  let isScheduled = false;
  return plane.watchState(() => {
    if (isScheduled) return;
    isScheduled = true;
    queueMicrotask(() => {
      isScheduled = false;
      listener(changesOf(plane.localState));
    });
  });
}
