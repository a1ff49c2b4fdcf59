/** Queries of sidecars and their assignments. */
import type { Millis, Revision } from "../../../base/mod.ts";
import type { Stage } from "../../../model/pipeline/mod.ts";
import type { ReplicatedState } from "../state.ts";
import { stageKey } from "./assignment_planner.ts";
import type { ReportSidecar } from "./commands.ts";
import type { PipelineAssignment, Sidecar } from "./sidecar.ts";
import { toSentAssignment } from "./sent_assignment.ts";
import { applyReport } from "./sidecar_report.ts";

/** Selects a page of sidecars, or a single one. */
export type SidecarPageQuery = {
  /** "" for all sidecars. */
  readonly sidecarId: string;
  readonly limit: number;
  /** Starts after this id. */
  readonly after: string;
};

export type SidecarPage = {
  readonly sidecars: readonly (readonly [Sidecar, readonly PipelineAssignment[]])[];
  /** The `after` of the next page; "" if there is none. */
  readonly next: string;
};

/** Sidecars with their assignments, in code-unit order of the sidecar ids. */
export function listSidecars(state: ReplicatedState, query: SidecarPageQuery): SidecarPage {
  const { sidecarId, limit, after } = query;
  const found = sidecarId === ""
    ? [...state.sidecars.values()].filter((sidecar) => sidecar.sidecarId > after)
    : [state.sidecars.get(sidecarId)].filter((sidecar) => sidecar !== undefined);
  const page = found.slice(0, limit);
  return {
    sidecars: page.map((sidecar) => [sidecar, getAssignments(state, sidecar.sidecarId)]),
    next: found.length > limit ? page.at(-1)?.sidecarId ?? "" : "",
  };
}

/** In code-unit order of the pipeline ids. */
export function getAssignments(state: ReplicatedState, sidecarId: string): PipelineAssignment[] {
  return state.sidecars.assignmentsOf(sidecarId);
}

/** The assignments of a sidecar as they are sent to it. In code-unit order of the pipeline ids. */
export function getSentAssignments(
  state: ReplicatedState,
  sidecarId: string,
): PipelineAssignment[] {
  const sidecar = state.sidecars.get(sidecarId);
  if (sidecar === undefined) return [];
  return getAssignments(state, sidecarId).map((one) => toSentAssignment(state, sidecar, one));
}

/** What a sidecar has to be sent. */
export type PendingAssignments = {
  /** The latest first. */
  readonly assign: readonly PipelineAssignment[];
  /** Pipeline ids. */
  readonly revoke: readonly string[];
};

/**
 * Compares the assignments with `appliedVersions`, which the sidecar reported. Version 0 means that it
 * does not run the pipeline yet.
 */
export function getPendingAssignments(
  state: ReplicatedState,
  sidecarId: string,
  appliedVersions: ReadonlyMap<string, Revision>,
): PendingAssignments {
  const assignments = state.sidecars.assignmentsOf(sidecarId);
  const assignedIds = new Set(assignments.map(({ pipelineId }) => pipelineId));
  const { pendingRevocations = [] } = state.sidecars.get(sidecarId) ?? {};
  const appliedIds = [...appliedVersions].flatMap(([id, version]) => version > 0 ? [id] : []);
  const runningIds = new Set([...appliedIds, ...pendingRevocations]);
  return {
    assign: assignments
      .filter(({ pipelineId, version }) => appliedVersions.get(pipelineId) !== version)
      .sort((a, b) => b.version - a.version),
    revoke: [...runningIds].filter((pipelineId) => !assignedIds.has(pipelineId)).sort(),
  };
}

/** True if applying the report would change anything: only then should it be proposed. */
export function isNewReport(
  state: ReplicatedState,
  report: Omit<ReportSidecar, "type">,
): boolean {
  const sidecar = state.sidecars.get(report.sidecarId);
  if (sidecar?.registrationId !== report.registrationId) return false;
  return applyReport(state.sidecars, sidecar, report, state.time) !== undefined;
}

/** True if any sidecar hosts the stage for others. */
export function isHostedBySidecar(state: ReplicatedState, stage: Stage): boolean {
  return state.sidecars.isHosted(stageKey(stage));
}

/** A sidecar that does not run its assignment. */
export type SidecarRejection = {
  readonly sidecarId: string;
  readonly version: Revision;
  readonly reason: string;
  readonly at: Millis;
};

/** Rejections of an enabled pipeline, in code-unit order of the sidecar ids. */
export function listRejections(state: ReplicatedState, pipelineId: string): SidecarRejection[] {
  const rejections: SidecarRejection[] = [];
  for (const sidecarId of state.sidecars.assignedSidecarIds(pipelineId)) {
    const rejection = state.sidecars.get(sidecarId)?.rejections.get(pipelineId);
    if (rejection !== undefined) rejections.push({ sidecarId, ...rejection });
  }
  return rejections;
}
