import assert from "node:assert/strict";
import { openSource } from "../../engine/catalog/open_step.ts";
import { findWaitingSince, testContext, withFolder } from "../../steps/fixtures_test.ts";
import { GrowthTimes } from "./growth_times.ts";
import { FILE_SOURCE } from "./source.ts";

Deno.test("unread bytes keep their time while their file grows", () => {
  const times = new GrowthTimes();
  assert.equal(times.findTime(10, 100, 1_000), 1_000);
  assert.equal(times.findTime(100, 200, 5_000), 1_000);
  assert.equal(times.findTime(110, 300, 9_000), 5_000);
  assert.equal(times.findTime(10, 20, 12_000), 12_000, "the file was truncated");
});

Deno.test("the lag of a file counts from its arrival, and that of a log from its write", () =>
  withFolder(async (folder) => {
    const path = `${folder}/a.jsonl`;
    const written = new Date("2020-01-01");
    await Deno.writeTextFile(path, "{}\n");
    await Deno.utime(path, written, written);
    const read = (follow: boolean) =>
      findWaitingSince(openSource(FILE_SOURCE, { path, follow }, testContext({ folder })));
    assert.equal(await read(false), (await Deno.stat(path)).ctime?.getTime());
    assert.equal(await read(true), written.getTime());
  }));
