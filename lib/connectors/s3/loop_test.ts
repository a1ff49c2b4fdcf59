import assert from "node:assert/strict";
import { toStageConfig } from "../../steps/options/stage_config.ts";
import { checkBucketLoop } from "./loop.ts";

Deno.test("an s3 source that would read what its pipeline writes is refused", () => {
  const s3 = (options: object) => ({
    builtin: "s3",
    config: toStageConfig({ bucket: "lake", ...options }),
  });
  const loops = (source: object, sink: object) =>
    checkBucketLoop(s3(source), [s3(sink)]).length > 0;
  assert.ok(loops({}, {}));
  assert.ok(loops({ prefix: "in/" }, { prefix: "in/${record.json.day}/" }));
  assert.ok(loops({ match: "*.csv.gz" }, { format: "csv", compression: "gzip" }));
  assert.ok(loops({ match: "*.parquet" }, { format: "parquet", compression: "gzip" }));
  assert.ok(!loops({ match: "*.csv" }, { format: "parquet" }));
  assert.ok(!loops({ prefix: "in/" }, { prefix: "in/_out/" }));
  assert.ok(!loops({ prefix: "in/" }, { prefix: "out/" }));
  assert.ok(!loops({}, { bucket: "other" }));
  assert.ok(!loops({}, { endpoint: "http://127.0.0.1:9000" }));
  assert.ok(!loops({}, { prefix: { env: "PREFIX" } }));
});
