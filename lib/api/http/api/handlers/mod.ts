/** One file per entity. A missing handler does not compile. */
import type { Handlers } from "../handler.ts";
import { CLUSTER_HANDLERS } from "./cluster.ts";
import { DEAD_LETTER_HANDLERS } from "./dead_letters.ts";
import { HISTORY_HANDLERS } from "./history.ts";
import { MANIFEST_HANDLERS } from "./manifests.ts";
import { OFFSET_HANDLERS } from "./offsets.ts";
import { PIPELINE_HANDLERS } from "./pipelines.ts";
import { SERVICE_HANDLERS } from "./services.ts";
import { TRIAL_HANDLERS } from "./trials.ts";

export const HANDLERS: Handlers = {
  ...CLUSTER_HANDLERS,
  ...PIPELINE_HANDLERS,
  ...HISTORY_HANDLERS,
  ...MANIFEST_HANDLERS,
  ...TRIAL_HANDLERS,
  ...DEAD_LETTER_HANDLERS,
  ...SERVICE_HANDLERS,
  ...OFFSET_HANDLERS,
};
