import type { Millis, Revision } from "../../../base/mod.ts";
import type { StageType } from "../../../model/pipeline/mod.ts";

/** A service that runs next to a sidecar. */
export type LocalService = {
  readonly serviceName: string;
  readonly serviceType: StageType;
  /** `host:port` */
  readonly endpoint: string;
};

/** What a sidecar declares when it registers. */
export type SidecarSpec = {
  readonly sidecarId: string;
  readonly podName: string;
  readonly namespace: string;
  /** `host:port` for other sidecars. */
  readonly endpoint: string;
  /** Unique by name and type. */
  readonly localServices: readonly LocalService[];
  readonly heartbeatInterval: Millis;
};

/** Why a sidecar does not run an assignment. */
export type AssignmentRejection = {
  /** The version of the rejected assignment. */
  readonly version: Revision;
  readonly reason: string;
  /** Wall-clock time of the leader that received the rejection. */
  readonly at: Millis;
};

/** A registered sidecar. Immutable: every change replaces the whole record. */
export type Sidecar = SidecarSpec & {
  /** Fences off earlier registrations of the same `sidecarId`. */
  readonly registrationId: string;
  readonly registeredAt: Millis;
  /** Other sidecars do not send to it until its lease is renewed. */
  readonly leaseExpired: boolean;
  /** It finishes its records, and other sidecars do not send to it. */
  readonly draining: boolean;
  /** Names of local services that it reported as unhealthy. */
  readonly unhealthyServices: ReadonlySet<string>;
  /** Whether it has ever reported which versions it runs. Older sidecars never do. */
  readonly reportsVersions: boolean;
  /** The assignment versions that it runs, by pipeline, as last reported. */
  readonly appliedVersions: ReadonlyMap<string, Revision>;
  /** By pipeline. */
  readonly rejections: ReadonlyMap<string, AssignmentRejection>;
  /**
   * Revoked pipelines whose revocation may not have been sent yet. Only for sidecars that do not
   * report versions: from the others' reports it is known what they still run.
   */
  readonly pendingRevocations: ReadonlySet<string>;
};

/** Where a sidecar sends the records of a stage. */
export type StageTarget =
  | { readonly type: "local"; readonly endpoint: string }
  | { readonly type: "remote"; readonly sidecarId: string; readonly endpoint: string };

/** One sidecar's part in a pipeline: a target for each stage. */
export type PipelineAssignment = {
  readonly pipelineId: string;
  /** The revision of the last change of this assignment. */
  readonly version: Revision;
  /** All stages of the pipeline, in its order. */
  readonly stageIds: readonly string[];
  /** By index of the stage; undefined if no sidecar hosts it. */
  readonly targets: readonly (StageTarget | undefined)[];
};

/** True if all stages run next to this sidecar. */
export function isLocalComplete({ targets }: Pick<PipelineAssignment, "targets">): boolean {
  return targets.every((target) => target?.type === "local");
}

export type AssignmentChange = {
  readonly kind: "assigned" | "updated" | "revoked";
  readonly sidecarId: string;
  /** After the change; for `revoked`, before it. */
  readonly assignment: PipelineAssignment;
};
