// Compiles the manifest of a job.

import { MANIFEST_STEPS } from "../../lib/engine/catalog/mod.ts";
import { loadManifests, type Manifests } from "../../lib/model/manifest/mod.ts";
import type { PipelineSpec } from "../../lib/model/pipeline/mod.ts";

/** `steps` are the fields of its `spec`, as YAML in one line. */
export function loadJob(steps: string): Manifests {
  const content = "apiVersion: conveyor.etl/v1\nkind: Job\nmetadata: { name: job }\n" +
    `spec: { schedule: { cron: "@daily" }, ${steps} }`;
  return loadManifests([{ name: "job.yaml", content }], MANIFEST_STEPS, []);
}

export function compileJob(steps: string): PipelineSpec {
  const { jobs: [job], errors } = loadJob(steps);
  if (job === undefined || errors.length > 0) throw new Error(JSON.stringify(errors));
  return job.spec;
}
