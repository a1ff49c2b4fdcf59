import { type Cancel, ConveyorError } from "../../../base/mod.ts";
import { getAssignments, type SidecarChanges } from "../../state/mod.ts";
import type { SidecarItem, SidecarListener } from "../api.ts";
import type { Applier } from "../consensus/applier.ts";

/** Sends watchers each sidecar that changes, with its assignments. It keeps no history. */
export class SidecarHub {
  readonly #listeners = new Set<SidecarListener>();

  constructor(private readonly applier: Pick<Applier, "state">) {}

  watch(listener: SidecarListener): Cancel {
    let isCancelled = false;
    // Later, so that the caller can cancel the watch from the first call of `next`.
    queueMicrotask(() => {
      if (isCancelled) return;
      this.#listeners.add(listener);
      const { sidecars, revision } = this.applier.state;
      for (const { sidecarId } of sidecars.values()) listener.next(this.#itemOf(sidecarId));
      listener.next({ type: "listed", revision });
    });
    return () => {
      isCancelled = true;
      this.#listeners.delete(listener);
    };
  }

  onChange({ previous, sidecar = previous, assignments }: SidecarChanges): void {
    if (this.#listeners.size === 0) return;
    const changed = sidecar === undefined ? assignments : [sidecar, ...assignments];
    for (const id of new Set(changed.map(({ sidecarId }) => sidecarId))) {
      const item = this.#itemOf(id);
      for (const listener of this.#listeners) listener.next(item);
    }
  }

  /** Call when a snapshot has replaced the state. */
  onStateReplaced(): void {
    for (const listener of this.#listeners) {
      listener.end(
        new ConveyorError("unavailable", "a snapshot has replaced the state; watch again"),
      );
    }
    this.#listeners.clear();
  }

  #itemOf(sidecarId: string): SidecarItem {
    const { state } = this.applier;
    const { revision } = state;
    const sidecar = state.sidecars.get(sidecarId);
    if (sidecar === undefined) return { type: "removed", sidecarId, revision };
    return { type: "changed", sidecar, assignments: getAssignments(state, sidecarId), revision };
  }
}
