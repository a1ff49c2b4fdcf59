import { type Cancel, ConveyorError, type Revision } from "../../../base/mod.ts";
import {
  type AssignmentChange,
  getSentAssignments,
  type Sidecar,
  type SidecarChanges,
  toSentAssignment,
} from "../../state/mod.ts";
import type { AssignmentListener } from "../api.ts";
import type { Applier } from "../consensus/applier.ts";

type Watcher = {
  readonly listener: AssignmentListener;
  /** The sidecar's endpoint when the watch started. */
  readonly endpoint: string;
  /** The assignments that were sent, by pipeline. */
  readonly sent: Map<string, AssignmentChange["assignment"]>;
};

/** Sends sidecars the changes of their assignments as entries are applied. */
export class AssignmentHub {
  readonly #watchers = new Map<string, Set<Watcher>>();

  constructor(private readonly applier: Pick<Applier, "state">) {}

  /** The number of watches. */
  get size(): number {
    let size = 0;
    for (const watchers of this.#watchers.values()) size += watchers.size;
    return size;
  }

  /**
   * Sends the current assignments as `assigned`, then every change. Throws ConveyorError `not_found`
   * if the sidecar is not registered.
   */
  watch(sidecarId: string, listener: AssignmentListener): Cancel {
    const sidecar = this.applier.state.sidecars.get(sidecarId);
    if (sidecar === undefined) throw notRegistered(sidecarId);
    const watcher = { listener, endpoint: sidecar.endpoint, sent: new Map() };
    const watchers = this.#watchers.getOrInsertComputed(sidecarId, () => new Set());
    watchers.add(watcher);
    // Later, so that the caller can cancel the watch from the first call of `next`.
    queueMicrotask(() => this.#sendMissing(sidecarId, watcher));
    return () => this.#remove(sidecarId, watcher);
  }

  onChange({ previous, sidecar, assignments }: SidecarChanges): void {
    if (this.#watchers.size === 0) return;
    if (previous !== undefined) this.#endOutdated(previous.sidecarId, sidecar);
    for (const change of assignments) {
      const watchers = this.#watchers.get(change.sidecarId);
      if (watchers === undefined) continue;
      const sent = this.#toSent(change);
      for (const watcher of watchers) send(watcher, sent);
    }
    // From now on it is sent complete assignments.
    if (!sidecar?.reportsVersions || previous?.reportsVersions) return;
    for (const watcher of [...this.#watchers.get(sidecar.sidecarId) ?? []]) {
      this.#sendMissing(sidecar.sidecarId, watcher);
    }
  }

  #toSent(change: AssignmentChange): AssignmentChange {
    const { state } = this.applier;
    const sidecar = state.sidecars.get(change.sidecarId);
    if (sidecar === undefined || change.kind === "revoked") return change;
    return { ...change, assignment: toSentAssignment(state, sidecar, change.assignment) };
  }

  /** Call when a snapshot has replaced the state. Sends the differences. */
  onStateReplaced(): void {
    for (const [sidecarId, watchers] of [...this.#watchers]) {
      this.#endOutdated(sidecarId, this.applier.state.sidecars.get(sidecarId));
      for (const watcher of [...watchers]) this.#sendMissing(sidecarId, watcher);
    }
  }

  /** Ends the watches of a sidecar that was removed or registered at another endpoint. */
  #endOutdated(sidecarId: string, sidecar: Sidecar | undefined): void {
    for (const watcher of [...this.#watchers.get(sidecarId) ?? []]) {
      if (sidecar?.endpoint === watcher.endpoint) continue;
      this.#remove(sidecarId, watcher);
      watcher.listener.end(sidecar === undefined ? removed(sidecarId) : replaced(sidecar));
    }
  }

  /** Sends all differences between the state and what was sent. */
  #sendMissing(sidecarId: string, watcher: Watcher): void {
    if (this.#watchers.get(sidecarId)?.has(watcher) !== true) return;
    const assignments = getSentAssignments(this.applier.state, sidecarId);
    const current = new Set(assignments.map(({ pipelineId }) => pipelineId));
    for (const [pipelineId, assignment] of [...watcher.sent]) {
      if (!current.has(pipelineId)) send(watcher, { kind: "revoked", sidecarId, assignment });
    }
    for (const assignment of assignments) {
      send(watcher, { kind: "updated", sidecarId, assignment });
    }
  }

  #remove(sidecarId: string, watcher: Watcher): void {
    const watchers = this.#watchers.get(sidecarId);
    watchers?.delete(watcher);
    if (watchers?.size === 0) this.#watchers.delete(sidecarId);
  }
}

/** Sends a change unless it is not one for this watcher. */
function send({ listener, sent }: Watcher, change: AssignmentChange): void {
  const { kind, assignment } = change;
  const { pipelineId, version } = assignment;
  const sentVersion: Revision | undefined = sent.get(pipelineId)?.version;
  if (kind === "revoked") {
    if (sentVersion === undefined) return;
    sent.delete(pipelineId);
    return listener.next(change);
  }
  if (sentVersion === version) return;
  sent.set(pipelineId, assignment);
  listener.next({ ...change, kind: sentVersion === undefined ? "assigned" : "updated" });
}

function notRegistered(sidecarId: string): ConveyorError {
  const message = `no sidecar has the id ${JSON.stringify(sidecarId)}: register it, then watch`;
  return new ConveyorError("not_found", message);
}

function removed(sidecarId: string): ConveyorError {
  const message = `sidecar ${JSON.stringify(sidecarId)} was removed: register it, then watch again`;
  return new ConveyorError("not_found", message);
}

function replaced({ sidecarId, endpoint }: Sidecar): ConveyorError {
  const message = `sidecar ${JSON.stringify(sidecarId)} is now registered at ${endpoint}; ` +
    "use another sidecar id, or register again to replace that registration";
  return new ConveyorError("aborted", message);
}
