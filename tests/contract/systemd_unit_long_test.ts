import assert from "node:assert/strict";
import { join } from "@std/path";
import { needs } from "../support/needs/mod.ts";
import { ROOT, runCommand, withTempDir } from "../support/nodes.ts";

const UNIT = "conveyor-etl-router.service";

Deno.test("systemd accepts the unit and rates its security as good", async () => {
  await needs("systemd");
  const unit = await Deno.readTextFile(join(ROOT, "config", "deploy", "systemd", UNIT));
  await withTempDir(async (dir) => {
    const path = join(dir, UNIT);
    // systemd-analyze checks that the program exists.
    await Deno.writeTextFile(
      path,
      unit.replace("/usr/local/bin/conveyor-etl-router", "/bin/true"),
    );
    const verified = await runCommand(["systemd-analyze", "verify", path]);
    const aboutUnit = verified.stderr.split("\n").filter((line) => line.includes(UNIT));
    assert.deepEqual([verified.code, aboutUnit], [0, []]);
    const judged = await runCommand(["systemd-analyze", "security", "--offline=true", path]);
    const [, exposure] = /exposure level for \S+: ([\d.]+)/.exec(judged.stdout) ?? [];
    assert.ok(Number(exposure) <= 2, judged.stdout);
  });
});
