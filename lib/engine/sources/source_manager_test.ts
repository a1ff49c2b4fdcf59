import assert from "node:assert/strict";
import { eventually } from "../../../tests/support/eventually.ts";
import { pipelineOf } from "../../../tests/support/pipelines.ts";
import { seededRng } from "../../base/mod.ts";
import { silentLogger } from "../../base/telemetry/mod.ts";
import { FEATURE_VERSION } from "../../cluster/state/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { AllowedFiles } from "../../formats/mod.ts";
import { ON_NODE } from "../../steps/mod.ts";
import { TestNode } from "../fixtures_test.ts";
import { SourceManager } from "./source_manager.ts";

/** The pipeline `p`, whose source `src` reads files on the node `nodeId`. */
function readingFiles(path: string, nodeId: number): PipelineSpec {
  const spec = pipelineOf("p", [["src", "sink"]]);
  const file = { builtin: "file", config: new Map([["path", path]]) };
  const stages = spec.stages.map((it) => it.id === "src" ? { ...it, ...file } : it);
  return { ...spec, stages, nodeId };
}

async function withSources(test: (node: TestNode, dir: string) => Promise<void>): Promise<void> {
  const node = new TestNode();
  await node.plane.propose({ type: "raise_feature_version", version: FEATURE_VERSION });
  await node.restart();
  const { router: records, plane, clock, timers } = node;
  const dir = await Deno.makeTempDir();
  const stepAccess = {
    files: new AllowedFiles({ folders: [dir], dataDir: "/nonexistent" }),
    mode: ON_NODE,
    http: { add: () => () => {} },
    env: () => undefined,
  };
  const system = { clock, timers, rng: seededRng(1), logger: silentLogger() };
  const sources = SourceManager.start({ ...system, records, plane, stepAccess });
  try {
    await test(node, dir);
  } finally {
    await sources.stop();
    await records.stop();
    await Deno.remove(dir, { recursive: true });
  }
}

Deno.test("only the node of a pipeline reports that its files are missing", () =>
  withSources(async ({ plane, router }, dir) => {
    const pattern = `${dir}/missing/*.jsonl`;
    const wait = () => router.sourceNotices.get("src")?.wait;
    await plane.propose({ type: "create_pipeline", spec: readingFiles(pattern, 1) });
    await eventually("the pattern matches no file", () => wait() !== undefined);
    const spec = readingFiles(pattern, 2);
    await plane.propose({ type: "update_pipeline", spec, expectedVersion: 0n });
    await eventually("the source does not wait", () => wait() === undefined);
  }));

Deno.test("a pipeline warns if it continues at the offsets of a deleted one", () =>
  withSources(async (node, dir) => {
    const { plane, router } = node;
    const spec = readingFiles(`${dir}/input.jsonl`, 1);
    const warnings = () => router.sourceNotices.get("src")?.warnings ?? [];
    await Deno.writeTextFile(`${dir}/input.jsonl`, "{}\n");
    await plane.propose({ type: "create_pipeline", spec });
    await eventually("the line is read", () => node.ledger.waiting === 1);
    await node.deliver();
    await eventually("it is committed", () => node.committedOffset() > 0n);
    assert.deepEqual(warnings(), []);
    await plane.propose({
      type: "delete_pipeline",
      pipelineId: "p",
      force: true,
      expectedVersion: 0n,
    });
    await plane.propose({ type: "create_pipeline", spec });
    await eventually("it warns", () => /offsets of a deleted pipeline/.test(warnings().join()));
  }));
