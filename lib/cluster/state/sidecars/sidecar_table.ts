import type { Revision } from "../../../base/mod.ts";
import { SortedRecords } from "../collections/sorted_records.ts";
import type { PlannedPipeline } from "./assignment_planner.ts";
import { AssignmentTable, type StoredAssignment } from "./assignment_table.ts";
import type { AssignmentChange, PipelineAssignment, Sidecar } from "./sidecar.ts";

export type ReadonlySidecarTable = Pick<
  SidecarTable,
  "size" | "get" | "values" | "assignmentsOf" | "assignment" | "assignedSidecarIds" | "isHosted"
>;

export type FrozenSidecar = {
  readonly sidecar: Sidecar;
  /** In code-unit order of the pipeline ids. */
  readonly assignments: readonly PipelineAssignment[];
};

/** The registered sidecars and their assignments. */
export class SidecarTable {
  readonly #byId = new Map<string, Sidecar>();
  readonly #sorted = new SortedRecords<Sidecar>((sidecar) => sidecar.sidecarId);
  readonly #assignments = new AssignmentTable();

  get size(): number {
    return this.#byId.size;
  }

  get(sidecarId: string): Sidecar | undefined {
    return this.#byId.get(sidecarId);
  }

  /** In code-unit order of the ids. */
  values(): Iterable<Sidecar> {
    return this.#sorted;
  }

  freeze(): FrozenSidecar[] {
    return this.#sorted.toArray().map((sidecar) => ({
      sidecar,
      assignments: this.assignmentsOf(sidecar.sidecarId),
    }));
  }

  /** In code-unit order of the pipeline ids. */
  assignmentsOf(sidecarId: string): PipelineAssignment[] {
    return this.#assignments.assignmentsOf(sidecarId);
  }

  assignment(sidecarId: string, pipelineId: string): PipelineAssignment | undefined {
    return this.#assignments.assignment(sidecarId, pipelineId);
  }

  /** The sidecars that an enabled pipeline is assigned to, in code-unit order. */
  assignedSidecarIds(pipelineId: string): string[] {
    return this.#assignments.assignedSidecarIds(pipelineId);
  }

  /** True if any sidecar hosts stages with this key for others. */
  isHosted(stageKey: string): boolean {
    return this.#assignments.isHosted(stageKey);
  }

  /**
   * Fills an empty table from a snapshot: `pipelines` are all enabled ones. Returns false if the
   * parts are inconsistent.
   */
  restore(
    pipelines: Iterable<PlannedPipeline>,
    sidecars: Iterable<Sidecar>,
    assignments: Iterable<StoredAssignment>,
  ): boolean {
    for (const pipeline of pipelines) this.#assignments.restorePipeline(pipeline);
    for (const sidecar of sidecars) {
      this.putRecord(sidecar);
      this.#assignments.restoreSidecar(sidecar);
    }
    for (const assignment of assignments) {
      if (!this.#assignments.restoreAssignment(assignment)) return false;
    }
    return this.#assignments.isComplete;
  }

  /** For changes that do not affect assignments; `put` for all others. */
  putRecord(sidecar: Sidecar): void {
    this.#byId.set(sidecar.sidecarId, sidecar);
    this.#sorted.put(sidecar);
  }

  put(sidecar: Sidecar, revision: Revision): readonly AssignmentChange[] {
    this.putRecord(sidecar);
    const changes = this.#assignments.setSidecar(sidecar.sidecarId, sidecar, revision);
    this.#updateRecords(changes);
    return changes;
  }

  remove(sidecarId: string, revision: Revision): readonly AssignmentChange[] {
    this.#byId.delete(sidecarId);
    this.#sorted.remove(sidecarId);
    const changes = this.#assignments.setSidecar(sidecarId, undefined, revision);
    this.#updateRecords(changes);
    return changes;
  }

  /** See `AssignmentTable.setPipeline`. */
  setPipeline(
    id: string,
    pipeline: PlannedPipeline | undefined,
    redefined: boolean,
    revision: Revision,
  ): readonly AssignmentChange[] {
    const changes = this.#assignments.setPipeline(id, pipeline, redefined, revision);
    this.#updateRecords(changes);
    return changes;
  }

  #updateRecords(changes: readonly AssignmentChange[]): void {
    for (const { kind, sidecarId, assignment: { pipelineId } } of changes) {
      const sidecar = this.#byId.get(sidecarId);
      if (sidecar === undefined) continue;
      if (kind === "revoked") {
        this.putRecord(revokePipeline(sidecar, pipelineId));
      } else if (sidecar.pendingRevocations.has(pipelineId)) {
        const pendingRevocations = new Set(sidecar.pendingRevocations);
        pendingRevocations.delete(pipelineId);
        this.putRecord({ ...sidecar, pendingRevocations });
      }
    }
  }
}

/** Drops the reports about the pipeline. */
function revokePipeline(sidecar: Sidecar, pipelineId: string): Sidecar {
  const appliedVersions = new Map(sidecar.appliedVersions);
  const rejections = new Map(sidecar.rejections);
  appliedVersions.delete(pipelineId);
  rejections.delete(pipelineId);
  const pendingRevocations = sidecar.reportsVersions
    ? sidecar.pendingRevocations
    : new Set([...sidecar.pendingRevocations, pipelineId].sort());
  return { ...sidecar, appliedVersions, rejections, pendingRevocations };
}
