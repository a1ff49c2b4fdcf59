import type { Stage } from "../../../model/pipeline/mod.ts";
import { type CommandRefusal, quote, refuse } from "../command.ts";
import type { ReplicatedState } from "../state.ts";
import { findHealthyService, localServiceKey, stageKey } from "./assignment_planner.ts";
import type { SidecarPageQuery } from "./queries.ts";
import { toSentAssignment } from "./sent_assignment.ts";
import type { Sidecar, StageTarget } from "./sidecar.ts";

/** Why others do not send a stage's records to a sidecar that has a service with the right name. */
export type Hindrance = "other_type" | "unhealthy" | "lease_expired" | "draining";

/** A sidecar that has a service with the name that the stage selects. */
export type StageHost = {
  readonly sidecarId: string;
  /** Undefined if others may send to it. */
  readonly hindrance: Hindrance | undefined;
};

/** Where one sidecar sends the records of the stage, and why. */
export type TargetExplanation =
  & {
    readonly sidecarId: string;
    /** For humans. */
    readonly text: string;
  }
  & (
    | { readonly reason: "local" | "remote"; readonly target: StageTarget }
    /**
     * No target: no host, none that this sidecar may send to, the pipeline is not assigned to the
     * sidecar, or it is disabled.
     */
    | { readonly reason: "unhosted" | "omitted" | "not_assigned" | "disabled" }
  );

/** Without `sidecarId`, explains all sidecars that the pipeline is assigned to. */
export type StageQuery = SidecarPageQuery & {
  readonly pipelineId: string;
  readonly stageId: string;
};

export type StageExplanation = {
  /** Whether the pipeline is enabled. */
  readonly enabled: boolean;
  /** In code-unit order of the sidecar ids, as are the explanations. */
  readonly hosts: readonly StageHost[];
  readonly explanations: readonly TargetExplanation[];
  /** The `after` of the next page; "" if there is none. */
  readonly next: string;
};

/** Explains where records of a stage go. Errors: `not_found` (pipeline, stage or sidecar). */
export function explainStage(
  state: ReplicatedState,
  query: StageQuery,
): { readonly ok: true; readonly found: StageExplanation } | CommandRefusal {
  const { pipelineId, stageId, sidecarId, limit, after } = query;
  const spec = state.pipelines.get(pipelineId)?.spec;
  if (spec === undefined) return notFound(`pipeline ${quote(pipelineId)} not found`);
  const stageIndex = spec.stages.findIndex(({ id }) => id === stageId);
  const stage = spec.stages[stageIndex];
  if (stage === undefined) {
    return notFound(`pipeline ${quote(pipelineId)} has no stage ${quote(stageId)}`);
  }
  if (sidecarId !== "" && state.sidecars.get(sidecarId) === undefined) {
    return notFound(`no sidecar has the id ${quote(sidecarId)}`);
  }
  const hosts = findHosts(state, stage);
  const sidecarIds = sidecarId === ""
    ? state.sidecars.assignedSidecarIds(pipelineId).filter((id) => id > after)
    : [sidecarId];
  const page = sidecarIds.slice(0, limit);
  const explanations = page.map((id): TargetExplanation =>
    spec.enabled
      ? explainTarget(state, pipelineId, stageIndex, id, hosts)
      : { sidecarId: id, reason: "disabled", text: "the pipeline is not enabled" }
  );
  const next = sidecarIds.length > limit ? page.at(-1) ?? "" : "";
  return { ok: true, found: { enabled: spec.enabled, hosts, explanations, next } };
}

function explainTarget(
  state: ReplicatedState,
  pipelineId: string,
  stageIndex: number,
  sidecarId: string,
  hosts: readonly StageHost[],
): TargetExplanation {
  const sidecar = state.sidecars.get(sidecarId);
  const assignment = state.sidecars.assignment(sidecarId, pipelineId);
  if (sidecar === undefined || assignment === undefined) {
    const text = "none of its local services matches a stage of the pipeline";
    return { sidecarId, reason: "not_assigned", text };
  }
  const target = assignment.targets[stageIndex];
  if (target?.type === "local") {
    return { sidecarId, reason: "local", target, text: "the local service is healthy" };
  }
  if (target !== undefined && !toSentAssignment(state, sidecar, assignment).targets[stageIndex]) {
    const text =
      "the sidecar does not confirm assignments, so it only gets stages behind its own: " +
      "it could otherwise send records in circles";
    return { sidecarId, reason: "omitted", text };
  }
  const hindrance = hosts.find((host) => host.sidecarId === sidecarId)?.hindrance;
  const whyNotLocal = hindrance === undefined ? "" : `${HINDRANCE_TEXTS[hindrance]}; `;
  const available = hosts.filter((host) => host.hindrance === undefined).length;
  if (target !== undefined) {
    const choice = available === 1
      ? "the only sidecar that hosts the stage"
      : `one of ${available} sidecars that host the stage, chosen by rendezvous hashing`;
    return { sidecarId, reason: "remote", target, text: `${whyNotLocal}${choice}` };
  }
  const text = hosts.length === 0
    ? "no sidecar has a service with the name that the stage selects"
    : `${whyNotLocal}no sidecar with this service is available`;
  return { sidecarId, reason: "unhosted", text };
}

function findHosts(state: ReplicatedState, stage: Stage): StageHost[] {
  const { serviceName } = stage.selector;
  const hosts: StageHost[] = [];
  for (const sidecar of state.sidecars.values()) {
    const { sidecarId, localServices } = sidecar;
    if (!localServices.some((service) => service.serviceName === serviceName)) continue;
    hosts.push({ sidecarId, hindrance: findHindrance(sidecar, stageKey(stage)) });
  }
  return hosts;
}

function findHindrance(sidecar: Sidecar, key: string): Hindrance | undefined {
  if (!sidecar.localServices.some((service) => localServiceKey(service) === key)) {
    return "other_type";
  }
  if (findHealthyService(sidecar, key) === undefined) return "unhealthy";
  if (sidecar.leaseExpired) return "lease_expired";
  return sidecar.draining ? "draining" : undefined;
}

const HINDRANCE_TEXTS = {
  other_type: "the local service has another type",
  unhealthy: "the local service is unhealthy",
  lease_expired: "the lease of the sidecar has expired",
  draining: "the sidecar is draining",
} as const satisfies Record<Hindrance, string>;

function notFound(message: string): CommandRefusal {
  return refuse("not_found", message);
}
