// The single file that `task compile` makes where Deno's release host is unreachable.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { bundle } from "../../scripts/compile/bundle.ts";
import { writeSelfExtracting } from "../../scripts/compile/self_extracting.ts";
import { run } from "../support/commands.ts";
import { needs } from "../support/needs/mod.ts";
import { ROOT, runCommand, withTempDir } from "../support/nodes.ts";
import { checkUsage } from "./usage.ts";

Deno.test("the self-extracting file", (t) =>
  withTempDir(async (dir) => {
    const file = join(dir, "a folder", "router");
    await Deno.mkdir(join(dir, "a folder"));
    assert.equal(await bundle(ROOT, { traces: true }), undefined);
    await writeSelfExtracting(ROOT, Deno.build.target, file);
    const env = { XDG_CACHE_HOME: join(dir, "cache") };
    const version = (env: Record<string, string>) => runCommand([file, "--version"], { env });
    const assertRuns = async (env: Record<string, string>) => {
      const { code, stdout, stderr } = await version(env);
      assert.deepEqual([code, stderr], [0, ""]);
      assert.match(stdout, /^conveyor-etl-router \d/);
    };

    await t.step("starts several times at once", async () => {
      await Promise.all([1, 2, 3].map(() => assertRuns(env)));
    });

    await t.step("works in any folder", async () => {
      await checkUsage({ command: [file], name: `'${file}'`, cwd: dir, env });
    });

    await t.step("unpacks again if files are missing from the cache", async () => {
      await run("find", env.XDG_CACHE_HOME, "-name", "main.js", "-delete");
      await assertRuns(env);
    });

    const name = "uses TMPDIR if the cache is unusable, and names the cause if that is too";
    await t.step(name, async () => {
      await needs("mount");
      const disk = join(dir, "disk");
      await Deno.mkdir(disk);
      const causes = { ro: /Read-only/, noexec: /noexec/, "size=1m": /No space|Wrote only/ };
      for (const [option, cause] of Object.entries(causes)) {
        await run("mount", "-t", "tmpfs", "-o", option, "tmpfs", disk);
        try {
          await assertRuns({ XDG_CACHE_HOME: disk, TMPDIR: dir });
          const { code, stderr } = await version({
            XDG_CACHE_HOME: disk,
            TMPDIR: disk,
            LC_ALL: "C",
          });
          assert.equal(code, 1);
          assert.match(stderr, cause);
          assert.match(stderr, /Set XDG_CACHE_HOME/);
          assert.equal(await run("find", disk, "-type", "f"), "");
        } finally {
          await run("umount", disk);
        }
      }
    });
  }));
