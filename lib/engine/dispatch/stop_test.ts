import assert from "node:assert/strict";
import { systemTimers } from "../../base/system.ts";
import { sequences } from "../fixtures_test.ts";
import { collectPayloads, UserService } from "../../../tests/support/user_services.ts";
import { TestPipeline } from "./fixtures_test.ts";

Deno.test("no call starts near the end of a stop, and the open one is finished", async () => {
  const graceMs = 1e8;
  const beforeEnd: (() => void)[] = [];
  const timers: typeof systemTimers = {
    after(ms, task) {
      if (ms > graceMs / 2 && ms < graceMs) beforeEnd.push(task);
      return systemTimers.after(ms, task);
    },
  };
  const [called, gate] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const received: string[] = [];
  const collect = collectPayloads((payloads) => void received.push(...payloads));
  const sink = await UserService.sink(async (...call) => {
    called.resolve();
    await gate.promise;
    return collect(...call);
  });
  await TestPipeline.run([["src", "sink"]], {
    ...{ services: { sink }, timers },
    changeStage: (stage) =>
      stage.id === "sink" ? { ...stage, batch: { ...stage.batch, maxRecords: 5 } } : stage,
  }, async ({ node, dispatcher }) => {
    await node.push(sequences(1, 20));
    await called.promise;
    const stopping = dispatcher.stop(graceMs);
    for (const task of beforeEnd) task();
    gate.resolve();
    await stopping;
    assert.deepEqual([received.length, node.ledger.delivered], [5, 5]);
  });
});
