import { withClient } from "../client.ts";
import type { Invocation } from "../command.ts";
import { EXIT, UsageError } from "../errors.ts";
import type { Io } from "../io.ts";
import { printResult } from "../output/output.ts";
import { getAudit } from "../resources/audit.ts";
import { getCluster } from "../resources/cluster.ts";
import { getGroups } from "../resources/groups.ts";
import { getOffsets } from "../resources/offsets.ts";
import { getPipelines } from "../resources/pipelines.ts";
import { getProblems } from "../resources/problems.ts";
import type { ResourceLister } from "../resources/resource.ts";
import { getServices } from "../resources/services.ts";
import { getSidecars } from "../resources/sidecars.ts";
import { findOperation } from "../operation_commands.ts";
import { runDeclared } from "./operation.ts";
import { watchServices, watchSidecars } from "../resources/watches.ts";

/** The resources without a row in the table of operations. */
const LISTERS: Readonly<Record<string, ResourceLister>> = {
  problems: getProblems,
  pipelines: getPipelines,
  services: getServices,
  sidecars: getSidecars,
  groups: getGroups,
  offsets: getOffsets,
  cluster: getCluster,
  audit: getAudit,
};

const WATCHERS: Readonly<Record<string, typeof watchServices>> = {
  services: watchServices,
  sidecars: watchSidecars,
};

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const [resource = "", ...names] = invocation.args;
  const file = invocation.flagValues.get("save")?.at(-1);
  if (file !== undefined) {
    const { saveCheckpoint } = await import("./save_checkpoint.ts");
    return await saveCheckpoint(file, invocation, io);
  }
  if (invocation.watch) {
    const watch = WATCHERS[resource];
    if (watch === undefined) {
      throw new UsageError(`--watch: follows services and sidecars, not ${resource}`);
    }
    return await withClient(
      invocation.servers,
      io,
      (client) => watch(client, names, invocation, io),
    );
  }
  const row = findOperation("get", resource);
  if (row !== undefined) return await runDeclared(row, invocation, io);
  // Parsing has checked the resource.
  const listResources = LISTERS[resource] as ResourceLister;
  const list = await withClient(
    invocation.servers,
    io,
    (client) => listResources(client, names, invocation.output === "table"),
  );
  printResult(io, invocation, invocation.output === "table" ? undefined : list.data, list.text);
  return EXIT.ok;
}
