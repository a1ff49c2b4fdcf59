import assert from "node:assert/strict";
import { RUN_ARGUMENT } from "../../lib/app/runs/launcher.ts";
import { runDeno } from "../support/nodes.ts";

const REPORT = `addEventListener("unload", () => console.log(
  ["run", "ffi", "import"].filter((name) => Deno.permissions.querySync({ name }).state === "granted"),
))`;

Deno.test("the program gives up native code, imports and, except for register, other programs", async () => {
  const preload = `--preload=data:text/javascript;base64,${btoa(REPORT)}`;
  const commands = [["run", "[]"], [RUN_ARGUMENT, "[]"], ["register", '[ "run" ]']] as const;
  for (const [command, kept] of commands) {
    const { stdout, stderr } = await runDeno([
      "run",
      "--allow-all",
      preload,
      "main.ts",
      command,
      "--help",
    ]);
    assert.equal(stdout.trimEnd().split("\n").at(-1), kept, stderr);
  }
});
