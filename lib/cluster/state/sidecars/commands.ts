/** Commands that change sidecars, and their results. */
import type { Millis, Revision } from "../../../base/mod.ts";
import type { SidecarSpec } from "./sidecar.ts";

/** Registers a sidecar, or replaces the registration with the same `sidecarId`. */
export type RegisterSidecar = { readonly type: "register_sidecar"; readonly sidecar: SidecarSpec };

/**
 * Removes a sidecar: at once, or, with `drain`, after it has finished its records while others no
 * longer send to it.
 * Errors: `not_found` (no such sidecar).
 */
export type DeregisterSidecar = {
  readonly type: "deregister_sidecar";
  readonly sidecarId: string;
  readonly drain: boolean;
};

/** Stores what a heartbeat reported. Ignored unless the registration is the current one. */
export type ReportSidecar = {
  readonly type: "report_sidecar";
  readonly sidecarId: string;
  readonly registrationId: string;
  /** Names of all local services that are unhealthy now. */
  readonly unhealthyServices: ReadonlySet<string>;
  /** Assignment versions that it runs, by pipeline; undefined for sidecars that don't report them. */
  readonly appliedVersions: ReadonlyMap<string, Revision> | undefined;
  /** Reasons why it does not run an assignment, by pipeline. */
  readonly rejections: ReadonlyMap<string, string>;
  /** Pipelines whose revocation was sent to it. */
  readonly sentRevocations: ReadonlySet<string>;
};

/** Marks a sidecar as unreachable because its lease expired without a heartbeat. */
export type ExpireSidecarLease = {
  readonly type: "expire_sidecar_lease";
  readonly sidecarId: string;
  readonly registrationId: string;
};

/** Renews an expired lease after a late heartbeat. */
export type RenewSidecarLease = {
  readonly type: "renew_sidecar_lease";
  readonly sidecarId: string;
  readonly registrationId: string;
};

/** Removes a sidecar if its lease is still expired, or if it is draining and has finished. */
export type RemoveSidecar = {
  readonly type: "remove_sidecar";
  readonly sidecarId: string;
  readonly registrationId: string;
};

export type SidecarCommand =
  | RegisterSidecar
  | DeregisterSidecar
  | ReportSidecar
  | ExpireSidecarLease
  | RenewSidecarLease
  | RemoveSidecar;

/** Result of `register_sidecar`. */
export type SidecarRegistration = {
  readonly sidecarRegistrationId: string;
  readonly leaseTtl: Millis;
};
