// The commands in the manuals of earlier releases name an older Deno.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { PROGRAM, type Program, ROOT, sourceProgram } from "../../scripts/program.ts";
import { denoCommand, OLDEST_DENO } from "../support/deno_versions.ts";
import { needs } from "../support/needs/mod.ts";
import { PROTOS, runCommand, TestNode, withTempDir } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";

Deno.test("a node on the oldest Deno warns once, and opens the data of the current one", () =>
  withTempDir(async (dir) => {
    await needs("oldest-deno", "current-deno");
    const deno = await denoCommand(OLDEST_DENO, dir);
    const ids: string[] = [];
    const countWarnings = async (program: Program): Promise<number> => {
      const node = await TestNode.start({ dataDir: join(dir, "data"), program });
      await using process = node.process;
      const watch = node.watch(PROTOS.registry.WatchServices, {});
      ids.push(`service-${ids.length}`);
      await node.register({
        ...registerRequest(ids.at(-1)!),
        heartbeat_interval: { seconds: 600 },
      });
      const events = await watch.first(ids.length);
      assert.deepEqual(events.map(({ service }) => service?.identity?.service_id), ids);
      const listed = await runCommand([
        ...deno,
        "task",
        "cli",
        "get",
        "services",
        "--server",
        node.address,
      ]);
      assert.ok(ids.every((id) => listed.stdout.includes(id)), listed.stdout + listed.stderr);
      await node.stop();
      return process.log.filter(({ message }) => /^Deno \S+ leaks/.test(message)).length;
    };
    assert.equal(await countWarnings(PROGRAM), 0);
    assert.equal(await countWarnings(sourceProgram(ROOT, deno)), 1);
  }));
