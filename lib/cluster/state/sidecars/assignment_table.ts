import type { Revision } from "../../../base/mod.ts";
import {
  type AssignmentEntry,
  hasSameStages,
  hostedTarget,
  isSameAssignment,
  newPipelineEntry,
  newSidecarEntry,
  type PipelineEntry,
  setTarget,
  type SidecarEntry,
  updateTargets,
} from "./assignment_entries.ts";
import { AssignmentIndex } from "./assignment_index.ts";
import { isSameTarget, type PlannedPipeline, type PlannedSidecar } from "./assignment_planner.ts";
import { chooseHost, hostWeight } from "./rendezvous_hash.ts";
import type { AssignmentChange, PipelineAssignment, StageTarget } from "./sidecar.ts";

/** Weights of local targets and of missing ones: above and below that of every host. */
const LOCAL_WEIGHT = Infinity;
const NO_TARGET_WEIGHT = -1;

/**
 * All assignments, updated incrementally; `planAssignments` defines the result. When a sidecar
 * changes, only stages that it hosts or hosted are looked at, with one weight comparison for each
 * assignment: that is what rendezvous hashing is for. Only stages whose host is gone choose again
 * among all hosts.
 */
export class AssignmentTable {
  readonly #index = new AssignmentIndex();

  /** In code-unit order of the pipeline ids. */
  assignmentsOf(sidecarId: string): PipelineAssignment[] {
    const entries = [...this.#index.getSidecar(sidecarId)?.assignments.values() ?? []];
    return entries.map(({ assignment }) => assignment)
      .sort((a, b) => a.pipelineId < b.pipelineId ? -1 : 1);
  }

  assignment(sidecarId: string, pipelineId: string): PipelineAssignment | undefined {
    return this.#index.getSidecar(sidecarId)?.assignments.get(pipelineId)?.assignment;
  }

  /** The sidecars that the pipeline is assigned to, in code-unit order. */
  assignedSidecarIds(pipelineId: string): string[] {
    const entries = [...this.#index.getPipeline(pipelineId)?.assignments ?? []];
    return entries.map(({ sidecar }) => sidecar.sidecarId).sort();
  }

  /** True if any sidecar hosts stages with this key for others. */
  isHosted(key: string): boolean {
    return this.#index.isHosted(key);
  }

  /**
   * Adds, replaces or, if `pipeline` is undefined, removes an enabled pipeline. With `redefined`
   * every assignment gets a new version, even if its targets stay the same.
   */
  setPipeline(
    id: string,
    pipeline: PlannedPipeline | undefined,
    redefined: boolean,
    revision: Revision,
  ): AssignmentChange[] {
    const before = this.#index.getPipeline(id);
    const after = pipeline && newPipelineEntry(pipeline);
    if (!redefined && before !== undefined && after !== undefined && hasSameStages(before, after)) {
      return [];
    }
    if (before !== undefined) this.#index.removePipeline(before);
    if (after !== undefined) this.#index.addPipeline(after);
    const sidecars = after === undefined ? new Set<SidecarEntry>() : this.#index.sidecarsFor(after);
    const changes: AssignmentChange[] = [];
    for (const entry of before?.assignments ?? []) {
      if (!sidecars.has(entry.sidecar)) changes.push(this.#revoke(entry));
    }
    if (after === undefined) return changes;
    for (const sidecar of sidecars) {
      const change = this.#assign(sidecar, after, redefined, revision);
      if (change !== undefined) changes.push(change);
    }
    return changes;
  }

  /**
   * Adds, replaces or, if `sidecar` is undefined, removes a sidecar. Assignments that end because
   * the sidecar itself is gone are not reported as changes.
   */
  setSidecar(
    sidecarId: string,
    sidecar: PlannedSidecar | undefined,
    revision: Revision,
  ): AssignmentChange[] {
    const entry = this.#index.getSidecar(sidecarId) ?? newSidecarEntry(sidecarId);
    const before = { remoteTarget: entry.remoteTarget, localTargets: entry.localTargets };
    this.#index.removeSidecar(entry);
    updateTargets(entry, sidecar);
    if (sidecar !== undefined) this.#index.addSidecar(entry);
    const changes = this.#updateOthers(entry, before, revision);
    const pipelines = this.#index.pipelinesFor(entry);
    for (const assigned of [...entry.assignments.values()]) {
      const pipeline = this.#index.getPipeline(assigned.assignment.pipelineId);
      if (pipeline !== undefined && pipelines.has(pipeline)) continue;
      pipeline?.assignments.delete(assigned);
      const change = this.#revoke(assigned);
      if (sidecar !== undefined) changes.push(change);
    }
    for (const pipeline of pipelines) {
      const change = this.#assign(entry, pipeline, false, revision);
      if (change !== undefined) changes.push(change);
    }
    return changes;
  }

  /** For snapshots, which also store the assignments. */
  restorePipeline(pipeline: PlannedPipeline): void {
    this.#index.addPipeline(newPipelineEntry(pipeline));
  }

  /** For snapshots, which also store the assignments. */
  restoreSidecar(sidecar: PlannedSidecar): void {
    const entry = newSidecarEntry(sidecar.sidecarId);
    updateTargets(entry, sidecar);
    this.#index.addSidecar(entry);
  }

  /**
   * Call after all pipelines and sidecars are restored. Returns false if the assignment does not fit
   * them.
   */
  restoreAssignment(stored: StoredAssignment): boolean {
    const { pipelineId, version } = stored;
    const sidecar = this.#index.getSidecar(stored.sidecarId);
    const pipeline = this.#index.getPipeline(pipelineId);
    if (sidecar === undefined || pipeline === undefined) return false;
    if (sidecar.assignments.has(pipelineId)) return false;
    if (!this.#index.pipelinesFor(sidecar).has(pipeline)) return false;
    if (pipeline.stageKeys.length !== stored.targets.length) return false;
    const targets: (StageTarget | undefined)[] = [];
    const weights: number[] = [];
    for (const [i, target] of stored.targets.entries()) {
      const host = target?.type === "remote" ? this.#index.getSidecar(target.sidecarId) : undefined;
      const found = target?.type === "local"
        ? sidecar.localTargets.get(pipeline.stageKeys[i]!)
        : host?.remoteTarget;
      if (target !== undefined && found === undefined) return false;
      targets.push(found);
      if (host === undefined) weights.push(target === undefined ? NO_TARGET_WEIGHT : LOCAL_WEIGHT);
      else weights.push(hostWeight(pipeline.stageHashes[i]!, sidecar.hash, host.hash));
    }
    const assignment = { pipelineId, version, stageIds: pipeline.stageIds, targets };
    this.#add({ sidecar, sidecarHash: sidecar.hash, assignment, weights }, pipeline);
    return true;
  }

  /** True if no assignment is missing. O(n): for restored tables. */
  get isComplete(): boolean {
    for (const pipeline of this.#index.pipelines()) {
      if (this.#index.sidecarsFor(pipeline).size !== pipeline.assignments.size) return false;
    }
    return true;
  }

  #add(entry: AssignmentEntry, pipeline: PipelineEntry): void {
    entry.sidecar.assignments.set(pipeline.id, entry);
    pipeline.assignments.add(entry);
  }

  /** Updates the assignments of other sidecars after the targets that `host` offers have changed. */
  #updateOthers(
    host: SidecarEntry,
    before: Pick<SidecarEntry, "remoteTarget" | "localTargets">,
    revision: Revision,
  ): AssignmentChange[] {
    const changed = new Set<AssignmentEntry>();
    for (const key of new Set([...before.localTargets.keys(), ...host.localTargets.keys()])) {
      const target = hostedTarget(host, key);
      if (isSameTarget(hostedTarget(before, key), target)) continue;
      for (const pipeline of this.#index.pipelinesWith(key)) {
        for (let stage = 0; stage < pipeline.stageKeys.length; stage++) {
          if (pipeline.stageKeys[stage] !== key) continue;
          if (target === undefined) this.#removeHost(host, pipeline, stage, changed, revision);
          else this.#addHost(host, target, pipeline, stage, changed, revision);
        }
      }
    }
    return [...changed].map(({ sidecar: { sidecarId }, assignment }) => ({
      kind: "updated",
      sidecarId,
      assignment,
    }));
  }

  /** Moves a stage to `host`, which is new or has a new endpoint, wherever it has the most weight. */
  #addHost(
    host: SidecarEntry,
    target: StageTarget,
    pipeline: PipelineEntry,
    stage: number,
    changed: Set<AssignmentEntry>,
    revision: Revision,
  ): void {
    const stageHash = pipeline.stageHashes[stage]!;
    for (const entry of pipeline.assignments) {
      const weight = hostWeight(stageHash, entry.sidecarHash, host.hash);
      const currentWeight = entry.weights[stage]!;
      if (weight < currentWeight || entry.sidecar === host) continue;
      const current = entry.assignment.targets[stage];
      const currentHost = current?.type === "remote" ? current.sidecarId : undefined;
      const isTie = weight === currentWeight && currentHost !== undefined;
      if (isTie && currentHost < host.sidecarId) continue;
      setTarget(entry, stage, target, weight, revision);
      changed.add(entry);
    }
  }

  /** Chooses another host wherever `host` was the target of the stage. */
  #removeHost(
    host: SidecarEntry,
    pipeline: PipelineEntry,
    stage: number,
    changed: Set<AssignmentEntry>,
    revision: Revision,
  ): void {
    const stageHash = pipeline.stageHashes[stage]!;
    for (const entry of pipeline.assignments) {
      if (entry.sidecar === host) continue;
      // The weight rules out most assignments faster than the target does.
      if (hostWeight(stageHash, entry.sidecarHash, host.hash) !== entry.weights[stage]) continue;
      const current = entry.assignment.targets[stage];
      if (current?.type !== "remote" || current.sidecarId !== host.sidecarId) continue;
      const { target, weight } = this.#chooseTarget(entry.sidecar, pipeline, stage);
      setTarget(entry, stage, target, weight, revision);
      changed.add(entry);
    }
  }

  #chooseTarget(
    sender: SidecarEntry,
    pipeline: PipelineEntry,
    stage: number,
  ): { readonly target: StageTarget | undefined; readonly weight: number } {
    const key = pipeline.stageKeys[stage]!;
    const local = sender.localTargets.get(key);
    if (local !== undefined) return { target: local, weight: LOCAL_WEIGHT };
    const hosts = this.#index.hostsOf(key);
    const chosen = chooseHost(pipeline.stageHashes[stage]!, sender.hash, hosts);
    if (chosen === undefined) return { target: undefined, weight: NO_TARGET_WEIGHT };
    return { target: chosen.host.remoteTarget, weight: chosen.weight };
  }

  /** Chooses all targets. Without `redefined`, returns undefined if they are the same as before. */
  #assign(
    sidecar: SidecarEntry,
    pipeline: PipelineEntry,
    redefined: boolean,
    revision: Revision,
  ): AssignmentChange | undefined {
    const chosen = pipeline.stageKeys.map((_, stage) =>
      this.#chooseTarget(sidecar, pipeline, stage)
    );
    const weights = chosen.map(({ weight }) => weight);
    const assignment = {
      pipelineId: pipeline.id,
      version: revision,
      stageIds: pipeline.stageIds,
      targets: chosen.map(({ target }) => target),
    };
    const { sidecarId, hash: sidecarHash } = sidecar;
    const entry = sidecar.assignments.get(pipeline.id);
    if (entry === undefined) {
      this.#add({ sidecar, sidecarHash, assignment, weights }, pipeline);
      return { kind: "assigned", sidecarId, assignment };
    }
    pipeline.assignments.add(entry);
    entry.weights = weights;
    if (!redefined && isSameAssignment(entry.assignment, assignment)) return undefined;
    entry.assignment = assignment;
    return { kind: "updated", sidecarId, assignment };
  }

  #revoke({ sidecar, assignment }: AssignmentEntry): AssignmentChange {
    sidecar.assignments.delete(assignment.pipelineId);
    return { kind: "revoked", sidecarId: sidecar.sidecarId, assignment };
  }
}

/** An assignment in a snapshot. Its stages are those of the pipeline. */
export type StoredAssignment = {
  readonly sidecarId: string;
  readonly pipelineId: string;
  readonly version: Revision;
  readonly targets: readonly StoredTarget[];
};

/** A target in a snapshot. Its endpoint is that of the sidecar. */
export type StoredTarget =
  | { readonly type: "local" }
  | { readonly type: "remote"; readonly sidecarId: string }
  | undefined;
