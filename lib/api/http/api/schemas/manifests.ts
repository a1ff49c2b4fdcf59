import * as z from "zod";
import { API_LIMITS } from "../../../../base/mod.ts";
import { bytes, count } from "./common.ts";

const tag = z.string().regex(/^\d+(-[0-9a-f]{8})?$/)
  .describe("The version with a digest, which tells it from that of a deleted namesake");

export const manifestError = z.object({
  line: count,
  path: z.string().describe("For example `spec.steps[1].filter`; empty for the whole document"),
  message: z.string(),
});

/** What applying a manifest does, or did, to one pipeline or job. */
export const pipelineChange = z.object({
  pipeline_id: z.string(),
  is_job: z.literal(true).optional().describe("Set if `pipeline_id` is the id of a job"),
  action: z.enum(["created", "updated", "unchanged", "failed", "skipped"])
    .describe("`skipped`: not applied, since another one has failed its check"),
  version: count.describe("Version that the change is based on; 0 for a new pipeline"),
  tag,
  edits: z.array(z.string()).describe("One line per change, in the words of the manifest"),
  effects: z.array(z.object({ severity: z.enum(["note", "warning"]), message: z.string() }))
    .describe("What happens to waiting records, dead letters and offsets"),
  error: z.string().describe("Empty unless it failed"),
});

export const manifestResult = z.object({
  errors: z.array(manifestError).describe("Nothing is applied if there are any"),
  warnings: z.array(manifestError).describe("Likely mistakes, which do not prevent applying"),
  pipelines: z.array(pipelineChange).describe("The pipelines, and then the jobs"),
  message: z.string().describe("One line for each, as `apply` prints it; or else the errors"),
});

export const manifest = z.object({
  manifest: z.string().describe("YAML documents, as in a file for `apply -f`"),
});

export const guardedManifest = manifest.extend({
  versions: z.record(z.string(), z.union([z.int(), tag])).optional()
    .describe("Apply nothing if one of these has another version or tag by now; 0 for a new one"),
});

export const storedManifest = z.object({
  manifest: z.string().nullable().describe("YAML; null if no manifest can express it"),
  version: count,
  tag,
});

export const expressionWords = z.object({
  options: z.array(z.string()).describe("Paths from the name of a step, such as `set.*`"),
  fields: z.array(z.string()),
  functions: z.array(
    z.object({
      name: z.string(),
      is_method: z.boolean(),
      usage: z.string(),
      description: z.string(),
    }),
  ),
});

export const trial = manifest.extend({
  pipeline_id: z.string().optional().describe("By default the first pipeline of the manifest"),
  records: z.array(z.object({
    payload: z.string().max(API_LIMITS.trialRecordChars),
    metadata: z.record(z.string(), z.string()).default({}),
  })).min(1).max(API_LIMITS.trialRecords).describe(
    "They enter behind the first source. For a source of CSV, they can be its lines",
  ),
  answers: z.record(z.string(), z.string().max(API_LIMITS.trialRecordChars)).optional()
    .describe(
      "By an id of `uncalled_stages`: the fields that the step adds, as the text of a JSON object",
    ),
});

export const trialResult = z.object({
  warnings: z.array(z.string()),
  uncalled_stages: z.array(z.string()).describe("Services, and steps that use another system"),
  records: z.array(z.object({
    steps: z.array(z.object({
      stage_id: z.string(),
      result: z.enum(["sent", "filtered", "reached", "dead"]),
      payloads: z.array(bytes).describe("Outputs of a transform, or else the record as it arrived"),
      next_stages: z.array(z.string()),
      target: z.string().describe("Of a sink with `${…}`; empty otherwise"),
      error: z.string().describe("Why it is a dead letter; empty otherwise"),
    })),
  })),
});
