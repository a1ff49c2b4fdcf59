// `deno task sim --balance --seeds=FROM..TO` runs other seeds.

import assert from "node:assert/strict";
import { explain, sweepBalance } from "../mod.ts";

Deno.test("the work evens out after each change, without a repeat or a refused push", async () => {
  const { failures, missing } = await sweepBalance({ from: 1, to: 40 });
  assert.equal(failures.length, 0, failures.map(explain).join("\n\n"));
  assert.deepEqual(missing, []);
});
