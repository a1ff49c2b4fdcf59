import assert from "node:assert/strict";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { call, record, testContext } from "../../steps/fixtures_test.ts";
import { openStep } from "../../engine/catalog/mod.ts";
import { StageNotices } from "../../steps/mod.ts";
import { STDOUT } from "./stdout.ts";

Deno.test("stdout waits for a slow reader however long it takes, and says so", async () => {
  const time = new VirtualTime();
  const status = new StageNotices(time);
  const { write } = Deno.stdout;
  const [started, read] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  Deno.stdout.write = (bytes) => (started.resolve(), read.promise.then(() => bytes.length));
  try {
    const step = openStep(STDOUT, {}, testContext({ clock: time, timers: time, status }));
    const results = call(step, [record({ id: 1 })]);
    await started.promise;
    await time.advance(86_400_000);
    assert.equal(status.wait?.reason, "waiting for the reader of standard output");
    read.resolve();
    assert.deepEqual(await results, ["done"]);
  } finally {
    Deno.stdout.write = write;
  }
});
