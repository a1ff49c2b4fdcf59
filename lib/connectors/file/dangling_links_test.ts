import assert from "node:assert/strict";
import { needs } from "../../../tests/support/needs/mod.ts";
import { systemClock } from "../../base/system.ts";
import { testContext, withFolder } from "../../steps/fixtures_test.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { ON_NODE } from "../../steps/step.ts";
import { FilePattern } from "./file_pattern.ts";

const ID = "ab".repeat(32);

async function linkTo(target: string, folder: string) {
  await needs("symlinks");
  await Deno.mkdir(`${folder}/pods`, { recursive: true });
  await Deno.symlink(target, `${folder}/pods/0.log`, { type: "file" });
  const status = new StageNotices(systemClock);
  // A folder that has just changed would be listed again anyway.
  const clock = { ...systemClock, wall: () => systemClock.wall() + 10_000 };
  const context = testContext({ folder, status, clock, mode: ON_NODE });
  return {
    status,
    pattern: new FilePattern({ path: `${folder}/pods/*.log`, follow: true }, context),
  };
}

Deno.test("a link to a folder that steps cannot reach blocks the stage, and names the mount", () =>
  withFolder(async (folder) => {
    const target = `${folder}/docker/containers/${ID}/${ID}-json.log`;
    const { status, pattern } = await linkTo(target, `${folder}/log`);
    assert.deepEqual(await pattern.match(), []);
    assert.match(
      status.wait?.reason ?? "",
      /0\.log is a link to .*-json\.log, which does not exist; .* mount \S+\/docker\/containers and add/,
    );
    await Deno.remove(`${folder}/log/pods/0.log`);
    await pattern.match();
    assert.equal(status.wait, undefined);
  }));

Deno.test("a link is advice until its target appears, and is then read", () =>
  withFolder(async (folder) => {
    const { status, pattern } = await linkTo(`${folder}/late.txt`, folder);
    assert.deepEqual(await pattern.match(), []);
    assert.deepEqual(status.problems.map(({ code }) => code), ["input_empty"]);
    await Deno.writeTextFile(`${folder}/late.txt`, "a\n");
    assert.deepEqual(await pattern.match(), [`${folder}/pods/0.log`]);
    assert.deepEqual(status.problems, []);
  }));
