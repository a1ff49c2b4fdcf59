import assert from "node:assert/strict";
import { join } from "@std/path";
import { MockS3 } from "../../../tests/support/s3/mock.ts";
import { systemClock } from "../../base/system.ts";
import { openStep } from "../../engine/catalog/open_step.ts";
import { call, record, testContext, withFolder, withSink } from "../../steps/fixtures_test.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { TOMBSTONE_AS_OBJECT } from "../../steps/tombstone.ts";
import { SET } from "../../transforms/set.ts";
import { FILE_SINK } from "../file/sink.ts";
import { S3_SINK } from "../s3/sink.ts";

async function write(
  kind: Parameters<typeof withSink>[0],
  options: Record<string, unknown>,
  key: string,
  folder = "/nonexistent",
) {
  const status = new StageNotices(systemClock);
  let results: string[] = [];
  await withSink(kind, options, testContext({ status, folder }), async (sink) => {
    results = await call(sink, [record({ id: 1 }), record("", { key })]);
  });
  return { results: results.join(), warnings: status.warnings.join() };
}

Deno.test("a tombstone in JSON lines gets a warning, and an empty line without a key gets none", () =>
  withFolder(async (folder) => {
    await using s3 = new MockS3();
    const file = { path: join(folder, "out.jsonl") };
    for (const [kind, options] of [[FILE_SINK, file], [S3_SINK, s3.options]] as const) {
      const { results, warnings } = await write(kind, options, "k", folder);
      assert.equal(results, "done,done");
      assert.match(warnings, /tombstone was written as an empty line.*filter:.*set:/);
      assert.equal((await write(kind, options, "", folder)).warnings, "");
    }
  }));

Deno.test("a tombstone that cannot be a row is named as one, with the remedy", async () => {
  await using s3 = new MockS3();
  for (const format of ["parquet", "csv"]) {
    const { results } = await write(S3_SINK, { ...s3.options, format }, "k");
    assert.match(results, /^done,.*Kafka tombstone has a key and no value.*filter:.*set:/);
  }
});

Deno.test("the remedy for tombstones keeps their keys, and the other records", async () => {
  const step = openStep(SET, { ".": TOMBSTONE_AS_OBJECT }, testContext());
  const results = await call(step, [record('{"id":9007199254740993}'), record("", { key: "k" })]);
  assert.deepEqual(results, ['{"id":9007199254740993}', '{"key":"k","deleted":true}']);
});
