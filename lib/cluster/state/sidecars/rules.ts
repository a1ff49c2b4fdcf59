/** How commands change sidecars and their leases, and with them all assignments. */
import { toLeaseTtl } from "../../../base/mod.ts";
import { type ApplyContext, type Command, type Outcome, refuse } from "../command.ts";
import type {
  DeregisterSidecar,
  ExpireSidecarLease,
  RegisterSidecar,
  RemoveSidecar,
  RenewSidecarLease,
  ReportSidecar,
  SidecarCommand,
} from "./commands.ts";
import type { AssignmentChange, Sidecar } from "./sidecar.ts";
import { applyReport } from "./sidecar_report.ts";
import type { SidecarTable } from "./sidecar_table.ts";

/** What one command changed. */
export type SidecarChanges = {
  /** The sidecar that registered, changed or was removed: before and after. */
  readonly previous: Sidecar | undefined;
  readonly sidecar: Sidecar | undefined;
  /** Includes assignments of other sidecars. */
  readonly assignments: readonly AssignmentChange[];
};

type SidecarEffect<C extends Command> = {
  readonly outcome: Outcome<C>;
  readonly sidecarChanges: SidecarChanges | undefined;
};

type SidecarUpdateEffect = SidecarEffect<Exclude<SidecarCommand, RegisterSidecar>>;

const UNCHANGED: SidecarUpdateEffect = {
  outcome: { ok: true, result: { changed: false } },
  sidecarChanges: undefined,
};

export function registerSidecar(
  table: SidecarTable,
  { sidecar: spec }: RegisterSidecar,
  { revision, time }: ApplyContext,
): SidecarEffect<RegisterSidecar> {
  const previous = table.get(spec.sidecarId);
  const registrationId = `reg-${revision}`;
  const sidecar: Sidecar = {
    sidecarId: spec.sidecarId,
    podName: spec.podName,
    namespace: spec.namespace,
    endpoint: spec.endpoint,
    localServices: spec.localServices,
    heartbeatInterval: spec.heartbeatInterval,
    registrationId,
    registeredAt: time,
    leaseExpired: false,
    draining: false,
    unhealthyServices: new Set(),
    reportsVersions: false,
    appliedVersions: new Map(),
    rejections: new Map(),
    pendingRevocations: new Set(),
  };
  const assignments = table.put(sidecar, revision);
  const leaseTtl = toLeaseTtl(spec.heartbeatInterval);
  return {
    outcome: { ok: true, result: { sidecarRegistrationId: registrationId, leaseTtl } },
    sidecarChanges: { previous, sidecar: table.get(spec.sidecarId), assignments },
  };
}

export function deregisterSidecar(
  table: SidecarTable,
  { sidecarId, drain }: DeregisterSidecar,
  context: ApplyContext,
): SidecarUpdateEffect {
  const sidecar = table.get(sidecarId);
  if (sidecar === undefined) {
    const outcome = refuse("not_found", `no sidecar has the id ${JSON.stringify(sidecarId)}`);
    return { outcome, sidecarChanges: undefined };
  }
  if (!drain || sidecar.leaseExpired) return remove(table, sidecar, context);
  if (sidecar.draining) return UNCHANGED;
  return change(table, sidecar, { draining: true }, context);
}

export function expireSidecarLease(
  table: SidecarTable,
  command: ExpireSidecarLease,
  context: ApplyContext,
): SidecarUpdateEffect {
  const sidecar = findRegistration(table, command);
  if (sidecar === undefined || sidecar.leaseExpired) return UNCHANGED;
  // A draining sidecar is not expected to come back.
  if (sidecar.draining) return remove(table, sidecar, context);
  return change(table, sidecar, { leaseExpired: true }, context);
}

export function renewSidecarLease(
  table: SidecarTable,
  command: RenewSidecarLease,
  context: ApplyContext,
): SidecarUpdateEffect {
  const sidecar = findRegistration(table, command);
  if (!sidecar?.leaseExpired) return UNCHANGED;
  return change(table, sidecar, { leaseExpired: false }, context);
}

/** Changes nothing if the lease was renewed earlier in the log. */
export function removeSidecar(
  table: SidecarTable,
  command: RemoveSidecar,
  context: ApplyContext,
): SidecarUpdateEffect {
  const sidecar = findRegistration(table, command);
  if (sidecar === undefined || !(sidecar.leaseExpired || sidecar.draining)) return UNCHANGED;
  return remove(table, sidecar, context);
}

export function reportSidecar(
  table: SidecarTable,
  command: ReportSidecar,
  context: ApplyContext,
): SidecarUpdateEffect {
  const previous = findRegistration(table, command);
  const sidecar = previous && applyReport(table, previous, command, context.time);
  if (previous === undefined || sidecar === undefined) return UNCHANGED;
  const { unhealthyServices } = previous;
  const healthChanged = sidecar.unhealthyServices.size !== unhealthyServices.size ||
    [...unhealthyServices].some((name) => !sidecar.unhealthyServices.has(name));
  if (healthChanged) return change(table, previous, sidecar, context);
  table.putRecord(sidecar);
  return {
    outcome: { ok: true, result: { changed: true } },
    sidecarChanges: { previous, sidecar, assignments: [] },
  };
}

/** Undefined if the sidecar is gone or has registered again. */
function findRegistration(
  table: SidecarTable,
  { sidecarId, registrationId }: { readonly sidecarId: string; readonly registrationId: string },
): Sidecar | undefined {
  const sidecar = table.get(sidecarId);
  return sidecar?.registrationId === registrationId ? sidecar : undefined;
}

function change(
  table: SidecarTable,
  previous: Sidecar,
  changes: Partial<Sidecar>,
  { revision }: ApplyContext,
): SidecarUpdateEffect {
  const assignments = table.put({ ...previous, ...changes }, revision);
  return {
    outcome: { ok: true, result: { changed: true } },
    sidecarChanges: { previous, sidecar: table.get(previous.sidecarId), assignments },
  };
}

function remove(
  table: SidecarTable,
  previous: Sidecar,
  { revision }: ApplyContext,
): SidecarUpdateEffect {
  const assignments = table.remove(previous.sidecarId, revision);
  return {
    outcome: { ok: true, result: { changed: true } },
    sidecarChanges: { previous, sidecar: undefined, assignments },
  };
}
