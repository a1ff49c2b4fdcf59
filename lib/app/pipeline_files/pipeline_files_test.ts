import assert from "node:assert/strict";
import { systemClock, systemTimers } from "../../base/system.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import { silentLogger } from "../../base/telemetry/mod.ts";
import { eventually } from "../../../tests/support/eventually.ts";
import { MemoryPlane } from "../../../tests/support/memory_plane.ts";
import { needs } from "../../../tests/support/needs/mod.ts";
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
  await needs("symlinks");
  const dir = await Deno.makeTempDir();
  const plane = new MemoryPlane();
  const messages: string[] = [];
  const log = (message: string) => void messages.push(message);
  const logger: Logger = { ...silentLogger(), warn: log, error: log };
  await Deno.writeTextFile(`${dir}/a.yaml`, manifest("a"));
  await Deno.writeTextFile(`${dir}/b.yml`, manifest("b", "fliter: true"));
  await Deno.symlink("gone/old.yaml", `${dir}/old.yaml`, { type: "file" });
  await Deno.symlink("loop.yaml", `${dir}/loop.yaml`, { type: "file" });
  const files = PipelineFiles.start({
    dir,
    plane,
    clock: systemClock,
    timers: systemTimers,
    logger,
  });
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

Deno.test("a manifest counts once it has stopped changing, and a renamed pipeline is reported", async () => {
  const dir = await Deno.makeTempDir();
  const plane = new MemoryPlane();
  const warnings: string[] = [];
  const logger: Logger = { ...silentLogger(), warn: (message) => void warnings.push(message) };
  // Each poll runs when the test says so.
  let [now, poll]: [number, (() => void) | undefined] = [0, undefined];
  const clock = { wall: () => 0, monotonic: () => now };
  const timers = {
    ...systemTimers,
    after: (_: number, task: () => void) => (poll = task, () => {}),
  };
  const pollAt = async (time: number) => {
    const task = poll;
    [now, poll] = [time, undefined];
    task?.();
    await eventually("the poll has ended", () => poll !== undefined);
  };
  const head = manifest("a").replace(/ {2}steps:.*\n/, "");
  await Deno.writeTextFile(`${dir}/a.yaml`, head);
  const files = PipelineFiles.start({ dir, plane, clock, timers, logger });
  const { pipelines } = plane.state;
  try {
    await pollAt(0);
    await pollAt(900);
    await Deno.writeTextFile(`${dir}/a.yaml`, `${head}  steps: [{ remove: [email] }]\n`);
    await pollAt(1_100);
    assert.equal(pipelines.size, 0);
    await pollAt(2_100);
    assert.deepEqual([pipelines.get("a")?.version, pipelines.get("a")?.spec.stages.length], [1, 3]);

    await Deno.writeTextFile(`${dir}/a.yaml`, manifest("renamed"));
    await pollAt(3_000);
    await pollAt(4_000);
    assert.equal(pipelines.size, 2);
    assert.match(warnings.join(), /^the manifest of a pipeline is gone/);
  } finally {
    files.stop();
    await Deno.remove(dir, { recursive: true });
  }
});
