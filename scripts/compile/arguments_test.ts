import assert from "node:assert/strict";
import { UsageError } from "../usage_error.ts";
import { compileArgs, outputName, TARGETS } from "./arguments.ts";
import { parseCommandLine } from "./command_line.ts";

Deno.test("a binary has the permissions it needs and never prompts for more", () => {
  const args = compileArgs({ output: "out", target: undefined });
  const allowed = args.filter((arg) => arg.startsWith("--allow-"));
  assert.deepEqual(allowed, ["--allow-all"]);
  assert.ok(args.includes("--no-prompt"));
  assert.equal(args.filter((arg) => arg.startsWith("--v8-flags=")).length, 1);
  assert.deepEqual(args.slice(-2), ["--output=out", "dist/bundle/main.js"]);
});

Deno.test("the file name differs for each platform", () => {
  const names = [undefined, ...TARGETS].map(outputName);
  assert.equal(new Set(names).size, TARGETS.length + 1);
  assert.equal(names[0], "conveyor-etl-router");
  assert.ok(names.at(-1)?.endsWith("-x86_64-pc-windows-msvc.exe"));
});

Deno.test("the command line selects one platform or all", () => {
  const [target] = TARGETS;
  const defaults = { target: undefined, traces: false, output: undefined, archives: false };
  assert.deepEqual(parseCommandLine([]), defaults);
  assert.deepEqual(parseCommandLine(["--archive"]), { ...defaults, archives: true });
  assert.deepEqual(parseCommandLine([`--target=${target}`]), { ...defaults, target });
  assert.deepEqual(parseCommandLine(["--all", "--traces"]), {
    ...defaults,
    target: "all",
    traces: true,
  });
  for (
    const args of [["--target=vax"], ["--target"], ["--all", "--target", target], ["x"], ["-A"]]
  ) {
    assert.throws(() => parseCommandLine(args), UsageError, args.join(" "));
  }
});
