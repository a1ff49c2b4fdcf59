import type { Millis, Revision } from "../../../base/mod.ts";
import type { ReportSidecar } from "./commands.ts";
import type { AssignmentRejection, Sidecar } from "./sidecar.ts";
import type { ReadonlySidecarTable } from "./sidecar_table.ts";

/** Returns the sidecar after a heartbeat report, or undefined if the report changes nothing. */
export function applyReport(
  table: ReadonlySidecarTable,
  sidecar: Sidecar,
  report: Omit<ReportSidecar, "type">,
  time: Millis,
): Sidecar | undefined {
  const assignedVersions = new Map(
    table.assignmentsOf(sidecar.sidecarId).map(({ pipelineId, version }) => [pipelineId, version]),
  );
  const unhealthyServices = new Set(
    sidecar.localServices.map(({ serviceName }) => serviceName)
      .filter((name) => report.unhealthyServices.has(name)).sort(),
  );
  const appliedVersions = report.appliedVersions === undefined
    ? sidecar.appliedVersions
    : selectAssigned(report.appliedVersions, assignedVersions);
  const rejections = updateRejections(
    sidecar.rejections,
    report.rejections,
    appliedVersions,
    assignedVersions,
    time,
  );
  const reportsVersions = sidecar.reportsVersions || report.appliedVersions !== undefined;
  const pendingRevocations = new Set(
    reportsVersions ? [] : [...sidecar.pendingRevocations]
      .filter((pipelineId) => !report.sentRevocations.has(pipelineId)),
  );
  const isSame = reportsVersions === sidecar.reportsVersions &&
    isSameSet(unhealthyServices, sidecar.unhealthyServices) &&
    isSameMap(appliedVersions, sidecar.appliedVersions, (a, b) => a === b) &&
    isSameMap(rejections, sidecar.rejections, isSameRejection) &&
    isSameSet(pendingRevocations, sidecar.pendingRevocations);
  if (isSame) return undefined;
  return {
    ...sidecar,
    unhealthyServices,
    appliedVersions,
    rejections,
    reportsVersions,
    pendingRevocations,
  };
}

/** Ignores pipelines that are not assigned, and versions later than the assigned one. */
function selectAssigned(
  reported: ReadonlyMap<string, Revision>,
  assigned: ReadonlyMap<string, Revision>,
): ReadonlyMap<string, Revision> {
  return sortById([...reported].filter(([id, version]) => version <= (assigned.get(id) ?? -1)));
}

/** A rejection stays until the sidecar runs the assigned version, or rejects that as well. */
function updateRejections(
  current: ReadonlyMap<string, AssignmentRejection>,
  reported: ReadonlyMap<string, string>,
  applied: ReadonlyMap<string, Revision>,
  assigned: ReadonlyMap<string, Revision>,
  at: Millis,
): ReadonlyMap<string, AssignmentRejection> {
  const rejections = new Map(current);
  for (const [id, reason] of reported) {
    const version = assigned.get(id);
    if (version === undefined) continue;
    const known = current.get(id);
    if (known?.version !== version || known.reason !== reason) {
      rejections.set(id, { version, reason, at });
    }
  }
  for (const [id, version] of applied) if (assigned.get(id) === version) rejections.delete(id);
  return sortById([...rejections]);
}

function sortById<V>(entries: [string, V][]): ReadonlyMap<string, V> {
  return new Map(entries.sort(([a], [b]) => a < b ? -1 : 1));
}

function isSameSet(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  return a.size === b.size && [...a].every((item) => b.has(item));
}

function isSameMap<V>(
  a: ReadonlyMap<string, V>,
  b: ReadonlyMap<string, V>,
  isSameValue: (a: V, b: V) => boolean,
): boolean {
  if (a.size !== b.size) return false;
  for (const [key, value] of a) {
    const other = b.get(key);
    if (other === undefined || !isSameValue(value, other)) return false;
  }
  return true;
}

function isSameRejection(a: AssignmentRejection, b: AssignmentRejection): boolean {
  return a.version === b.version && a.reason === b.reason;
}
