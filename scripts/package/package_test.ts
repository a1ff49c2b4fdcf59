import assert from "node:assert/strict";
import { join } from "@std/path";
import manifest from "../../deno.json" with { type: "json" };
import npmPackage from "../../package.json" with { type: "json" };
import { runDeno, withTempDir } from "../../tests/support/nodes.ts";
import { ASSETS, BUNDLE } from "../compile/bundle.ts";
import { ROOT } from "../program.ts";

Deno.test("package.json has the version of deno.json, and all files of the program", () => {
  assert.equal(npmPackage.version, manifest.version);
  const folders = npmPackage.files.map((pattern) => pattern.replace("/*.proto", ""));
  assert.deepEqual(folders.sort(), [...ASSETS, BUNDLE].sort());
});

Deno.test("task cli resolves paths against the caller's folder", () =>
  withTempDir(async (dir) => {
    const args = ["task", "--quiet", "--config", join(ROOT, "deno.json"), "cli", "init", "first"];
    // An outer task has set it.
    const { code, stderr } = await runDeno(args, { cwd: dir, env: { INIT_CWD: dir } });
    assert.equal(code, 0, stderr);
    assert.ok((await Deno.stat(join(dir, "first", "pipelines", "orders.yaml"))).isFile);
  }));
