/** One file per entity. A missing handler does not compile. */
import type { ApiContext, Handlers } from "../handler.ts";
import { CLUSTER_HANDLERS } from "./cluster.ts";
import { CUTOVER_HANDLERS } from "./cutover.ts";
import { DEAD_LETTER_HANDLERS } from "./dead_letters.ts";
import { DISCOVERY_HANDLERS } from "./discovery.ts";
import { GROUP_HANDLERS } from "./groups.ts";
import { HISTORY_HANDLERS } from "./history.ts";
import { MANIFEST_HANDLERS } from "./manifests.ts";
import { OFFSET_HANDLERS } from "./offsets.ts";
import { PIPELINE_HANDLERS } from "./pipelines.ts";
import { SERVICE_HANDLERS } from "./services.ts";
import { TRIAL_HANDLERS } from "./trials.ts";
import { type DeclaredOperation, OPERATIONS } from "../../../table/mod.ts";
import { runOperation } from "../../../operations/run_operation.ts";

const OPERATION_HANDLERS = Object.fromEntries(OPERATIONS.map((row) => {
  return [row.route, (input: unknown, { grpc }: ApiContext) => runOperation(row, input, grpc)];
})) as Handlers<DeclaredOperation["route"]>;

export const HANDLERS: Handlers = {
  ...OPERATION_HANDLERS,
  ...CLUSTER_HANDLERS,
  ...PIPELINE_HANDLERS,
  ...HISTORY_HANDLERS,
  ...MANIFEST_HANDLERS,
  ...TRIAL_HANDLERS,
  ...CUTOVER_HANDLERS,
  ...DEAD_LETTER_HANDLERS,
  ...SERVICE_HANDLERS,
  ...GROUP_HANDLERS,
  ...DISCOVERY_HANDLERS,
  ...OFFSET_HANDLERS,
};
