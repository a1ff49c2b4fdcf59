import assert from "node:assert/strict";
import { run, withPipeline } from "../../fixtures_test.ts";

Deno.test("enable and disable change the state of a pipeline", () =>
  withPipeline(async ({ server, runOnServer }) => {
    const enabled = () => server.pipelines.get("clean")?.config.enabled;
    server.pendingRecords = 4;
    assert.equal(
      (await runOnServer("disable", "pipeline", "clean")).out,
      "pipeline clean disabled; 4 records pending\n",
    );
    assert.equal(enabled(), false);
    assert.deepEqual(
      JSON.parse((await runOnServer("disable", "pipeline", "clean", "-o", "json")).out),
      { pipeline_id: "clean", action: "disabled", pending_records: "4" },
    );
    assert.deepEqual(server.drainFlags, [false, false]);
    assert.equal(
      (await runOnServer("enable", "pipeline", "clean")).out,
      "pipeline clean enabled\n",
    );
    assert.equal(enabled(), true);
    for (const command of ["enable", "disable"]) {
      const { code, err } = await runOnServer(command, "pipeline", "nope");
      assert.equal(code, 1);
      assert.match(err, /NOT_FOUND: pipeline nope not found\n$/);
    }
  }));

Deno.test("disable --drain waits until no records are pending", () =>
  withPipeline(async ({ server, runOnServer }) => {
    const drain = async (onSecondPoll: () => void) => {
      let pollCount = 0;
      const after = (_delay: number, work: () => void) => {
        if (++pollCount === 2) onSecondPoll();
        work();
        return () => {};
      };
      const args = ["disable", "pipeline", "clean", "--drain", "--server", server.address];
      const { out, err } = await run(args, { timers: { after } });
      return [out || err, pollCount];
    };
    server.pendingRecords = 3;
    assert.deepEqual(await drain(() => {}), ["pipeline clean disabled\n", 4]);
    assert.deepEqual(server.drainFlags, [true, true]);
    assert.deepEqual(await drain(() => {}), ["pipeline clean disabled\n", 0]);

    server.drainError = "node 2 did not respond; its records are not counted";
    for (const [drains, code] of [[true, 1], [false, 0]] as const) {
      const args = ["disable", "pipeline", "clean", ...(drains ? ["--drain"] : [])];
      const { out, err, code: found } = await runOnServer(...args);
      assert.deepEqual([out, err, found], [
        "pipeline clean disabled\n",
        `${server.drainError}\n`,
        code,
      ]);
    }
    server.drainError = "";

    server.pendingRecords = 3;
    const enabledAgain = await drain(() => server.pipelines.get("clean")!.config.enabled = true);
    assert.deepEqual(enabledAgain, ["pipeline clean was enabled while draining\n", 2]);
    server.pendingRecords = 3;
    const deleted = await drain(() => server.pipelines.clear());
    assert.deepEqual(deleted, ["pipeline clean was deleted while draining\n", 2]);
    assert.equal((await runOnServer("disable", "pipeline", "clean", "--drain")).code, 1);
  }));
