import assert from "node:assert/strict";
import * as z from "zod";
import { until } from "../../../tests/support/until.ts";
import { createLogger } from "../../base/telemetry/mod.ts";
import { systemClock, systemTimers } from "../../base/system.ts";
import { sink } from "../../steps/define_step.ts";
import {
  call,
  record,
  SourceRun,
  testContext,
  TestRoutes,
  withFolder,
} from "../../steps/fixtures_test.ts";
import { openSource, openStep } from "./open_step.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { DONE, ON_NODE, rejected, StepUnavailableError } from "../../steps/step.ts";
import { findStep } from "./steps.ts";

/** A sink that works only with the password "right". */
function lockedSink(closed: string[]) {
  return sink({
    name: "locked",
    summary: "",
    details: "",
    example: "",
    options: z.strictObject({ password: z.string() }),
    create: ({ password }, { logger }) => ({
      call: (records) => {
        logger.warn(`trying ${password}`, { password, url: `x://me:${password}@host` });
        if (password !== "right") throw new StepUnavailableError(`wrong password ${password}`);
        return Promise.resolve(
          Array.from(records, ({ text }) => text === "1" ? DONE : rejected(`no ${password}`)),
        );
      },
      close: () => {
        closed.push(password);
        return Promise.resolve();
      },
    }),
  });
}

Deno.test("a new password takes effect after a failure, and is never shown", async () => {
  const env: Record<string, string> = {};
  const closed: string[] = [];
  const log: string[] = [];
  const write = (line: string) => void log.push(line);
  const logger = createLogger({ level: "debug", format: "text", clock: systemClock, write });
  const options = { password: { env: "PASSWORD" } };
  const step = openStep(lockedSink(closed), options, testContext({ env, logger }));
  await assert.rejects(call(step, [record(1)]), /the environment variable PASSWORD is not set/);
  env.PASSWORD = "wrong";
  await assert.rejects(call(step, [record(1)]), {
    name: "StepUnavailableError",
    message: "*** password ***",
  });
  env.PASSWORD = "right";
  assert.deepEqual(await call(step, [record(1), record(2)]), ["done", "no ***"]);
  await step.close();
  assert.deepEqual(closed, ["wrong", "right"]);
  assert.equal(log.length, 2);
  assert.doesNotMatch(log.join(), /wrong|right/);
});

Deno.test("a source that is stopped ends without an error", async () => {
  const generate = findStep("source", "generate");
  assert.ok(generate);
  const source = openSource(generate, { rate: 0.001 }, testContext());
  const run = new SourceRun(source);
  await run.waitFor(1);
  assert.deepEqual(await run.stop(), ['{"id":1}']);
});

/** Time passes 50 times as fast. */
const HURRIED = {
  clock: { wall: systemClock.wall, monotonic: () => 50 * systemClock.monotonic() },
  timers: { after: (ms: number, callback: () => void) => systemTimers.after(ms / 50, callback) },
};

Deno.test("a step that works takes the new content of a file, and keeps the old without one", () =>
  withFolder(async (folder) => {
    const [file, status] = [`${folder}/secret`, new StageNotices(systemClock)];
    await Deno.writeTextFile(file, "first secret");
    const options = { fields: ["a"], with: "hash", secret: { file } };
    const context = testContext({ folder, status, ...HURRIED });
    const step = openStep(findStep("transform", "mask")!, options, context);
    const hash = async () => (await call(step, [record({ a: "x" })]))[0];
    const first = await hash();
    await Deno.writeTextFile(file, "");
    await until("a warning", async () => (assert.equal(await hash(), first), status.warnings[0]));
    assert.match(status.warnings[0]!, /is empty; the step keeps the previous value/);
    await Deno.writeTextFile(file, "other secret");
    await until("another hash", async () => await hash() !== first || undefined);
    assert.deepEqual(status.warnings, []);
  }));

Deno.test("a running http source takes a new token, and its path is never missing", () =>
  withFolder(async (folder) => {
    const [file, http] = [`${folder}/token`, new TestRoutes()];
    await Deno.writeTextFile(file, "old");
    const context = testContext({ folder, http, mode: ON_NODE, ...HURRIED });
    const run = new SourceRun(
      openSource(findStep("source", "http")!, { token: { file } }, context),
    );
    await until("the path", () => http.handlers.get("/push/orders"));
    const post = async (token: string) =>
      (await http.handlers.get("/push/orders")!({
        headers: { authorization: `Bearer ${token}` },
        body: new Blob(["{}"]).stream(),
      })).status;
    assert.deepEqual([await post("old"), await post("new")], [200, 401]);
    await Deno.writeTextFile(file, "new\n");
    await until("the new token counts", async () => await post("new") === 200 || undefined);
    assert.equal(await post("old"), 401);
    assert.equal((await run.stop()).length, 2);
  }));

Deno.test("a running source continues after its last record with the new value", () =>
  withFolder(async (folder) => {
    const file = `${folder}/value`;
    await Deno.writeTextFile(file, '"old"');
    const options = { rate: 10, template: { n: "record.sequence_number", value: { file } } };
    const context = testContext({ folder, mode: ON_NODE, ...HURRIED });
    const run = new SourceRun(openSource(findStep("source", "generate")!, options, context));
    await run.waitFor(3);
    await Deno.writeTextFile(file, '"new"');
    await until("the new value", () => run.payloads.find((it) => it.includes("new")));
    const numbers = (await run.stop()).map((it) => JSON.parse(it).n);
    assert.deepEqual(numbers, numbers.map((_, i) => i + 1));
  }));
