import assert from "node:assert/strict";
import { jobManifest } from "../../../tests/support/job_manifests.ts";
import { MemoryPlane } from "../../../tests/support/memory_plane.ts";
import { JOBS_VERSION } from "../../cluster/state/mod.ts";
import { MANIFEST_STEPS } from "../../engine/catalog/mod.ts";
import { loadManifests } from "../../model/manifest/mod.ts";
import { applyJob } from "./apply_job.ts";

Deno.test("a job waits for the feature version and for the jobs before it", async () => {
  const plane = new MemoryPlane();
  const apply = async (name: string, options = ""): Promise<string> => {
    const file = { name, content: jobManifest(name, options) };
    const [job = assert.fail()] = loadManifests([file], MANIFEST_STEPS, []).jobs;
    return Object.values(await applyJob(plane, job)).join(": ");
  };
  assert.match(await apply("a"), /^postponed: this needs feature version/);
  await plane.propose({ type: "raise_feature_version", version: JOBS_VERSION });
  assert.equal(await apply("b", "after: [a]"), 'postponed: after: job "a" not found');
  assert.equal(await apply("a"), "created");
  assert.equal(await apply("b", "after: [a]"), "created");
  assert.equal(await apply("a"), "unchanged");
  assert.equal(await apply("a", "retries: 0"), "updated");
  assert.match(await apply("a", "after: [b]"), /^refused: after: jobs wait for each other/);
  assert.match(await apply("a", "node: 7"), /^refused: spec.node: node 7 is not a member/);
});
