import assert from "node:assert/strict";
import { once, read, rows, start, writeManifest } from "../support/jobs.ts";
import { withTempDir } from "../support/nodes.ts";
import { until } from "../support/until.ts";

const STATE = ["--data-dir", "state"];

Deno.test("a job is refused while another one uses its data directory", () =>
  withTempDir(async (folder) => {
    await writeManifest(folder, "source: { file: '-' }, sink: { file: out.jsonl }");
    const first = start(folder, STATE);
    try {
      await first.write(rows(1, 2));
      await until("the first job runs", async () => await read(folder, "out.jsonl") || undefined);
      const { code, err } = await once(folder, STATE);
      assert.equal(code, 1);
      assert.match(err, /is in use/);
    } finally {
      await first.close();
      await first.ended;
    }
  }));
