import assert from "node:assert/strict";
import { run } from "../fixtures_test.ts";

const runFailing = (error: Error) =>
  run(["licenses"], { readFile: () => "MIT\n", outBytes: () => Promise.reject(error) });

Deno.test("licenses fails on a full disk, but not when its reader leaves", async () => {
  const { code, err } = await runFailing(new Error("No space left on device (os error 28)"));
  assert.deepEqual([code, err], [1, "cannot write standard output: no space left on device\n"]);
  assert.equal((await runFailing(new Deno.errors.BrokenPipe())).code, 0);
});
