import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { withTempDir } from "../../tests/support/nodes.ts";
import { until } from "../../tests/support/until.ts";
import { type FileRun, runFiles } from "./run_files.ts";

const UNMET_NEED = import.meta.resolve("../../tests/support/needs/unmet_need.ts");

/** Returns a line for each test, and for each file that has failed. */
function runSources(sources: string[], options: Partial<FileRun> = {}) {
  return withTempDir(async (dir) => {
    const files = sources.map((_, index) => `${dir}/${index}.ts`);
    for (const [index, file] of files.entries()) await Deno.writeTextFile(file, sources[index]!);
    const results = await runFiles({ files, limitSecondsOf: () => 90, ...options });
    return results.filter(({ name, errors }) => name !== undefined || errors.length > 0)
      .map(({ name = "file", errors, unmetNeeds }) =>
        [name, ...errors.map((error) => error.split("\n")[0]), ...unmetNeeds].join(" | ")
      );
  });
}

Deno.test("the runner reports failed steps, unmet needs and files that do not load", async () => {
  const tests = `import { UnmetNeed } from "${UNMET_NEED}";
    Deno.test("steps", (t) => t.step("a", (t) => t.step("b", () => { throw new Error("no"); })));
    Deno.test("skips", () => { throw new Error("log", { cause: new UnmetNeed("kafka") }); });
    Deno.test("in part", (t) => t.step("a", () => { throw new UnmetNeed("mount"); }));
    Deno.test("passes", () => {});`;
  assert.deepEqual(await runSources(['Deno.test({ name: "a", ignore: true, fn() {} })', tests]), [
    "file | Error: give a test a name and a function; to skip it, call needs()",
    'steps | step "a": step "b": Error: no',
    "skips | kafka",
    "in part | mount",
    "passes",
  ]);
  assert.deepEqual(await runSources([tests], { only: "passes" }), ["passes"]);
});

Deno.test("a timeout ends one test with its processes, and the others run once", () =>
  withTempDir(async (dir) => {
    const lock = `${dir}/lock`;
    const child = `Deno.openSync("${lock}", { create: true, write: true }).lockSync(true);
      Deno.mkdirSync("${dir}/locked");
      setTimeout(() => {}, 200_000);`;
    const tests = `Deno.test("before", () => {});
      Deno.test("hangs", () => {
        const args = ["eval", ${JSON.stringify(child)}];
        const detached = Deno.build.os === "linux";
        new Deno.Command(Deno.execPath(), { args, detached, stdout: "null", stderr: "null" }).spawn();
        for (;;);
      });
      Deno.test("after", () => {});`;
    const lines = await runSources([tests], {
      limitSecondsOf: ({ name }) => name === "hangs" && existsSync(`${dir}/locked`) ? 0 : 90,
    });
    assert.deepEqual(lines, [
      "before",
      "hangs | timeout after 0 s; the test was killed with its processes",
      "after",
    ]);
    using file = await Deno.open(lock);
    await until("the child has ended", async () => await file.tryLock(true) || undefined);
  }));

Deno.test("a running test gets the priority of its run", async () => {
  const tests = `import { getPriority } from "node:os";
    import { setTimeout } from "node:timers/promises";
    Deno.test("yields", async () => {
      while (Deno.build.os === "linux" && getPriority() !== 19) await setTimeout(10);
    });`;
  // On a busy machine, the process needs its normal priority in between.
  let count = 0;
  const getPriority = () => count++ % 2 === 0 ? "low" : "normal";
  assert.deepEqual(await runSources([tests], { getPriority }), ["yields"]);
});

Deno.test("an uncaught error fails one test, and the others run", async () => {
  const tests = `Deno.test("crashes", () => new Promise(() => setTimeout(() => { throw 1; })));
    Deno.test("after", () => {});`;
  assert.deepEqual(await runSources([tests]), ["crashes | the test process has failed", "after"]);
});

Deno.test("a failed process without failed tests counts as one failure", async () => {
  const tests = `Deno.test("passes", () => addEventListener("unload", () => { throw 1; }));`;
  assert.deepEqual(await runSources([tests]), ["passes", "file | the test process has failed"]);
});
