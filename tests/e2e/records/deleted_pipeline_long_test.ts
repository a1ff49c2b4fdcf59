import assert from "node:assert/strict";
import { join } from "@std/path";
import { PROTOS, runProgram, TestNode, withTempDir } from "../../support/nodes.ts";
import { pushRecords } from "../../support/push_source.ts";
import { retry } from "../../support/until.ts";

const { DeletePipeline, GetPipeline, PausePipeline } = PROTOS.admin;
const pipeline_id = "p";

const manifest = (folder: string) => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: p }
spec:
  sources:
    - { id: lines, file: { path: ${folder}/in.jsonl, follow: true } }
    - service: shop
  sink: { file: ${folder}/out.jsonl }
`;

Deno.test("deleting a pipeline deletes the offsets of its built-in sources, and no others", () =>
  withTempDir(async (folder) => {
    const [input, path] = [join(folder, "in.jsonl"), join(folder, "pipeline.yaml")];
    await Deno.writeTextFile(path, manifest(folder));
    await Deno.writeTextFile(input, "1\n2\n");
    const env = { CONVEYOR_STEPS__PATHS: folder };
    const node = await TestNode.start({ dataDir: join(folder, "data"), env });
    const apply = () => runProgram(["apply", "-f", path, "--server", node.address]);
    const checkOffsets = async (source_id: string, expected: object) => {
      const { offsets } = await node.call(PROTOS.checkpoint.GetSourceOffset, { source_id });
      assert.deepEqual(offsets, expected);
    };
    const checkOutput = async (expected: string) =>
      assert.equal(await Deno.readTextFile(join(folder, "out.jsonl")), expected);
    try {
      assert.equal((await apply()).code, 0);
      await retry("the file is read", () => checkOutput("1\n2\n"));
      assert.ok(await pushRecords(node, "shop", 0, [1, 1], () => "0", () => {}));
      await retry("the push is finished", () => checkOffsets("shop", { 0: "1" }));
      await node.call(PausePipeline, { pipeline_id });
      await Deno.writeTextFile(input, "3\n", { append: true });
      await retry("a record waits", async () => {
        assert.equal((await node.call(GetPipeline, { pipeline_id })).status?.ledger?.waiting, "1");
      });

      const deleted = await node.call(DeletePipeline, { pipeline_id, force: true });
      assert.deepEqual([deleted.success, deleted.error], [true, ""]);
      await checkOffsets("p/lines", {});
      await apply();
      await retry("the file is read again", () => checkOutput("1\n2\n0\n1\n2\n3\n"));
      await checkOffsets("shop", { 0: "1" });
    } finally {
      await node.crash();
    }
  }));
