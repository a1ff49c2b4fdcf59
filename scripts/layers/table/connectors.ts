import { impure, type Layer, type Layers } from "../layer.ts";

/** What every connector may import. Its `layer.json` adds packages and sub-folders of `steps`. */
export const EVERY_CONNECTOR: Layer = impure({
  purpose: "The source, sink, limits and unit tests for one system",
  folders: [
    "base",
    "base/config",
    "base/credentials",
    "base/https",
    "base/protobuf",
    "model/expressions",
    "model/pipeline",
    "model/record",
    "model/values",
  ],
  packages: ["@std/path", "zod"],
});

/** Files directly in `steps` that every connector may import. */
export const STEP_HELPERS: readonly string[] = [
  "advice.ts",
  "changed_values.ts",
  "csv.ts",
  "define_step.ts",
  "hold.ts",
  "http_client.ts",
  "http_request.ts",
  "in_slices.ts",
  "job.ts",
  "lines.ts",
  "missing_fields.ts",
  "numbering.ts",
  "read_again.ts",
  "stage_notices.ts",
  "step.ts",
  "time_limit.ts",
  "tls_option.ts",
  "tombstone.ts",
  "write_records.ts",
];

export const CONNECTORS: Layers = {
  connectors: impure({ purpose: "`mod.ts` lists the steps of all connectors", folders: ["steps"] }),
};
