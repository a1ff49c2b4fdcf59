import { impure, type Layers } from "../layer.ts";

/** The folders that steps are built from. They and the connectors import their parts directly, so a large part loads on first use. */
export const STEP_FOLDERS: readonly string[] = ["steps", "formats", "databases", "transforms"];

/** The components that the code of every step may import. */
export const BELOW_STEPS: readonly string[] = [
  "base",
  "base/config",
  "base/credentials",
  "base/https",
  "base/protobuf",
  "model/aliases",
  "model/expressions",
  "model/pipeline",
  "model/record",
  "model/values",
];

/** The files directly in `steps` that the code of every step may import. */
export const STEP_HELPERS: readonly string[] = [
  "advice.ts",
  "column_entries.ts",
  "define_step.ts",
  "hold.ts",
  "http_client.ts",
  "http_request.ts",
  "in_slices.ts",
  "input_stream.ts",
  "job.ts",
  "lines.ts",
  "literals.ts",
  "loads.ts",
  "login_options.ts",
  "missing_fields.ts",
  "names.ts",
  "numbering.ts",
  "quoted_values.ts",
  "ranges.ts",
  "read_again.ts",
  "short_value.ts",
  "similar_names.ts",
  "stage_notices.ts",
  "step.ts",
  "time_limit.ts",
  "tls_option.ts",
  "tombstone.ts",
  "unused_exclusion.ts",
  "value_counts.ts",
  "write_records.ts",
];

export const STEPS: Layers = {
  steps: impure({
    purpose: "The interface of steps, and helpers for all of them",
    folders: BELOW_STEPS,
    packages: ["fastest-levenshtein", "zod"],
    subfolders: {
      capabilities: {
        purpose: "What a step can declare beyond the basics",
        folders: ["options", "plan"],
      },
      journal: {
        purpose: "The list of loads, as a sink writes it with its rows",
        folders: ["capabilities"],
      },
      options: { purpose: "Validation of options, references to secrets", folders: ["plan"] },
      plan: { purpose: "What a job will do, decided before its first row", folders: [] },
      servers: {
        purpose: "Connections, answers per record, streams",
        folders: ["options"],
      },
      queues: { purpose: "When a source fetches and acknowledges messages", folders: ["servers"] },
      places: { purpose: "The steps for the paths and URLs of `copy`", folders: ["options"] },
    },
    shared: [
      "advice.ts",
      "in_slices.ts",
      "job.ts",
      "loads.ts",
      "login_options.ts",
      "names.ts",
      "numbering.ts",
      "ranges.ts",
      "step_errors.ts",
      "source_run.ts",
      "step.ts",
      "time_limit.ts",
      "tls_option.ts",
      "write_records.ts",
    ],
  }),
};
