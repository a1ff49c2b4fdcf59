import assert from "node:assert/strict";
import type { Timers } from "../../base/mod.ts";
import { systemTimers } from "../../base/system.ts";
import { MANIFEST_STEPS } from "../../engine/catalog/mod.ts";
import { loadManifests } from "../../model/manifest/mod.ts";
import { requireFeatures } from "./require_features.ts";

const AT_ONCE: Timers = { ...systemTimers, after: (_, run) => systemTimers.after(0, run) };

/** The cluster reports `versions` in their order, and then 7. */
function check(path: string, ...versions: number[]): Promise<void> {
  const content = `{ apiVersion: conveyor.etl/v1, kind: Pipeline, metadata: { name: p },
    spec: { source: { file: ${path} }, sink: { stdout: {} } } }`;
  const { spec } = loadManifests([{ name: "p", content }], MANIFEST_STEPS).pipelines[0]!;
  const call = () => Promise.resolve({ feature_version: versions.shift() ?? 7 } as never);
  return requireFeatures({ call }, spec, AT_ONCE);
}

Deno.test("a list of paths is not sent to a cluster of 0.7.0", async () => {
  await assert.rejects(check("[a, b]"), /path.* upgrade them first/);
  await check("[a, b]", 1, 8);
  await check("[a]");
});
