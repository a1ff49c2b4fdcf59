/** The stored form of sidecars and assignments, and of the commands that change them. */
import * as c from "../encoding/codec.ts";
import type { StoredAssignment, StoredTarget } from "./assignment_table.ts";
import type { ReportSidecar, SidecarCommand } from "./commands.ts";
import type { AssignmentRejection, LocalService, Sidecar, SidecarSpec } from "./sidecar.ts";

const REGISTRATION = { sidecarId: c.string, registrationId: c.string };
const versions = c.map(c.interned, c.integer);
const ids = c.converted(
  c.strings,
  (it: ReadonlySet<string>) => [...it],
  (it): ReadonlySet<string> => new Set(it),
);

const spec = c.record<SidecarSpec>({
  sidecarId: c.string,
  podName: c.string,
  namespace: c.interned,
  endpoint: c.string,
  localServices: c.list(c.inline<LocalService>({
    serviceName: c.interned,
    serviceType: c.oneOf(["source", "transform", "sink"]),
    endpoint: c.interned,
  })),
  heartbeatInterval: c.number,
});

const { report_sidecar: report } = c.byType<ReportSidecar>({
  report_sidecar: {
    ...REGISTRATION,
    unhealthyServices: ids,
    appliedVersions: c.nullable(versions),
    rejections: c.stringMap,
    sentRevocations: ids,
  },
});

export const SIDECAR_COMMANDS: c.CommandCodecs<SidecarCommand> = c.byType<SidecarCommand>({
  register_sidecar: { sidecar: spec },
  deregister_sidecar: { sidecarId: c.string, drain: c.boolean },
  report_sidecar: c.nested(report),
  expire_sidecar_lease: REGISTRATION,
  renew_sidecar_lease: REGISTRATION,
  remove_sidecar: REGISTRATION,
});

const status = c.inline<Omit<Sidecar, keyof SidecarSpec>>({
  registrationId: c.string,
  registeredAt: c.number,
  leaseExpired: c.boolean,
  draining: c.boolean,
  unhealthyServices: ids,
  reportsVersions: c.boolean,
  appliedVersions: versions,
  rejections: c.map(
    c.interned,
    c.inline<AssignmentRejection>({ version: c.integer, reason: c.string, at: c.number }),
  ),
  pendingRevocations: ids,
});

/** Without its assignments, which have records of their own. */
export const STORED_SIDECAR: c.Codec<Sidecar> = {
  pack(sidecar, fields) {
    spec.pack(sidecar, fields);
    status.pack(sidecar, fields);
  },
  read: (fields) => ({ ...spec.read(fields), ...status.read(fields) }),
};

/** "" for none, "." for a local one, else ">" and the id of the host. */
const target = c.converted(
  c.interned,
  (it: StoredTarget) => it === undefined ? "" : it.type === "local" ? "." : `>${it.sidecarId}`,
  (it): StoredTarget => {
    if (it.startsWith(">")) return { type: "remote", sidecarId: it.slice(1) };
    if (it === ".") return { type: "local" };
    return it === "" ? undefined : c.invalid("the target of an assignment is invalid");
  },
);

export const STORED_ASSIGNMENT: c.Codec<StoredAssignment> = c.inline({
  sidecarId: c.interned,
  pipelineId: c.interned,
  version: c.integer,
  targets: c.list(target),
});
