import { planAssignments, type ReplicatedState } from "../../../lib/cluster/state/mod.ts";
import type { Invariant, SimulationView } from "../invariant.ts";
import type { CommittedEntry } from "../ledger.ts";

/** The incrementally updated assignments equal those planned from the whole state. */
export class Assignments implements Invariant {
  readonly name = "assignments match the plan";

  constructor(readonly world: SimulationView) {}

  onCommit({ entry, command }: CommittedEntry): void {
    const isRelevant = command?.type.includes("sidecar") || command?.type.includes("pipeline");
    if (!isRelevant) return;
    const { reference } = this.world.ledger;
    const [stored, planned] = [storedAssignments(reference), plannedAssignments(reference)];
    this.world.coverage.count("assignments compared", planned.length);
    const difference = stored.find((assignment) => !planned.includes(assignment)) ??
      planned.find((assignment) => !stored.includes(assignment));
    if (difference !== undefined) {
      this.world.fail(this.name, `after entry ${entry.index}: ${difference} is not in both`);
    }
  }
}

function storedAssignments({ sidecars }: ReplicatedState): string[] {
  return [...sidecars.values()].flatMap(({ sidecarId }) =>
    sidecars.assignmentsOf(sidecarId).map(({ pipelineId, stageIds, targets }) =>
      JSON.stringify([sidecarId, pipelineId, stageIds, targets])
    )
  );
}

function plannedAssignments({ sidecars, pipelines }: ReplicatedState): string[] {
  const enabled = [...pipelines.values()].map(({ spec }) => spec).filter((spec) => spec.enabled);
  return planAssignments(enabled, [...sidecars.values()]).map(
    ({ sidecarId, pipelineId, stageIds, targets }) =>
      JSON.stringify([sidecarId, pipelineId, stageIds, targets]),
  );
}
