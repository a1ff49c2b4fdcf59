// `deno task sim --exactly-once --seeds=FROM..TO` runs other seeds.

import assert from "node:assert/strict";
import { explain, freshSeeds, sweepExactlyOnce } from "../mod.ts";

Deno.test("a sink with exactlyOnce has each row once", async () => {
  const { failures, missing } = await sweepExactlyOnce(freshSeeds(10));
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});
