import assert from "node:assert/strict";
import { systemTimers } from "../base/system.ts";
import type { Logger } from "../telemetry/mod.ts";
import { silentLogger } from "../telemetry/mod.ts";
import { eventually } from "../../tests/support/eventually.ts";
import { MemoryPlane } from "../../tests/support/memory_plane.ts";
import { PipelineFiles } from "./pipeline_files.ts";

const manifest = (name: string, step = "filter: record.json.id > 1") => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: ${name} }
spec:
  source: { generate: { rate: 1 } }
  steps: [{ ${step} }]
  sink: { stdout: {} }
`;

Deno.test("manifests are applied at start and when they change, a broken one alone is not", async () => {
  const dir = await Deno.makeTempDir();
  const plane = new MemoryPlane();
  const messages: string[] = [];
  const log = (message: string) => void messages.push(message);
  const logger: Logger = { ...silentLogger(), warn: log, error: log };
  await Deno.writeTextFile(`${dir}/a.yaml`, manifest("a"));
  await Deno.writeTextFile(`${dir}/b.yml`, manifest("b", "fliter: true"));
  await Deno.symlink("gone/old.yaml", `${dir}/old.yaml`);
  await Deno.symlink("loop.yaml", `${dir}/loop.yaml`);
  const files = PipelineFiles.start({ dir, plane, timers: systemTimers, logger });
  const { pipelines } = plane.state;
  try {
    await eventually("the valid one is created", () => pipelines.get("a") !== undefined);
    await eventually("the error is reported", () => messages.some((it) => /fliter/.test(it)));
    assert.equal(pipelines.get("b"), undefined);
    assert.equal(messages.filter((it) => it === "cannot read a manifest").length, 2);

    await Deno.writeTextFile(`${dir}/b.yml`, manifest("b"));
    await eventually("the corrected one is created", () => pipelines.get("b") !== undefined);
    assert.equal(pipelines.get("a")?.version, 1);

    await Deno.remove(`${dir}/a.yaml`);
    await eventually("a warning", () => messages.some((it) => /is gone/.test(it)));
    assert.ok(pipelines.get("a"));
  } finally {
    files.stop();
    await Deno.remove(dir, { recursive: true });
  }
});
