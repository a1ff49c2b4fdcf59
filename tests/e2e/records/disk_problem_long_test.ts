import assert from "node:assert/strict";
import { MIB } from "../../../lib/base/mod.ts";
import { runProgram, TestNode } from "../../support/nodes.ts";
import { fillDisk, withSmallDisk } from "../../support/storage/small_disk.ts";

Deno.test("a disk is a problem before its node refuses records, and until it has room", () =>
  withSmallDisk(64 * MIB, async (dir) => {
    const node = await TestNode.start({ dataDir: `${dir}/data` });
    const check = () => runProgram(["status", "--check", "--server", node.address]);
    try {
      assert.equal((await check()).code, 0);
      await fillDisk(dir, 12 * MIB);
      const soon = await check();
      assert.equal(soon.code, 1);
      assert.match(soon.stdout, /its disk has \d+ MiB free, so it will soon refuse records/);
      await Deno.remove(`${dir}/filler`);
      const filler = await fillDisk(dir, 6 * MIB);
      assert.match((await check()).stdout, /so it refuses records/);
      await Deno.remove(filler);
      assert.equal((await check()).code, 0);
    } finally {
      await node.crash();
    }
  }));
