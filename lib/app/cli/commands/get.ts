import { withClient } from "../client.ts";
import type { Invocation } from "../command.ts";
import type { RESOURCES } from "../command_table.ts";
import { EXIT } from "../errors.ts";
import type { Io } from "../io.ts";
import { printResult } from "../output.ts";
import { getAudit } from "../resources/audit.ts";
import { getCluster } from "../resources/cluster.ts";
import { getGroups } from "../resources/groups.ts";
import { getOffsets } from "../resources/offsets.ts";
import { getPipelines } from "../resources/pipelines.ts";
import type { ResourceLister } from "../resources/resource.ts";
import { getServices } from "../resources/services.ts";
import { getSidecars } from "../resources/sidecars.ts";

type Resource = typeof RESOURCES[number];

const LISTERS: Readonly<Record<Resource, ResourceLister>> = {
  pipelines: getPipelines,
  services: getServices,
  sidecars: getSidecars,
  groups: getGroups,
  offsets: getOffsets,
  cluster: getCluster,
  audit: getAudit,
};

export async function run(invocation: Invocation, io: Io): Promise<number> {
  const [resource, ...names] = invocation.args;
  // Parsing has checked the resource.
  const listResources = LISTERS[resource as Resource];
  const { data, text } = await withClient(
    invocation.servers,
    io,
    (client) => listResources(client, names),
  );
  printResult(io, invocation, data, text);
  return EXIT.ok;
}
