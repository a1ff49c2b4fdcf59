import assert from "node:assert/strict";
import { needs, toolPath } from "../../support/needs/mod.ts";
import { runCommand, withTempDir } from "../../support/nodes.ts";

async function check(tool: string, ...args: string[]): Promise<void> {
  await needs("python-checks");
  const command = [toolPath(`python-checks/bin/${tool}`), ...args];
  const { code, stdout, stderr } = await runCommand(command, { cwd: import.meta.dirname! });
  assert.equal(code, 0, stdout + stderr);
}

Deno.test("the Python of the applications passes ruff", () =>
  check("ruff", "check", "--no-cache", "--target-version=py315", "."));

Deno.test("the Python of the applications passes mypy", () =>
  withTempDir(async (cache) => {
    const flags = ["--disallow-untyped-defs", "--ignore-missing-imports", `--cache-dir=${cache}`];
    // The applications have modules of the same names.
    for (const folder of ["cms", "jobs", "upgrades"]) {
      await check("mypy", ...flags, "harness.py", folder);
    }
  }));
