import assert from "node:assert/strict";
import { join } from "@std/path";
import { DIRECTORY_FORMAT, IdentityFile } from "../../lib/cluster/storage/mod.ts";
import { TestNode, withTempDir } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";
import { until } from "../support/until.ts";

Deno.test("a new node stores only bytes in Deno KV, whose encoding is the same in all versions of Deno", () =>
  withTempDir(async (dataDir) => {
    const node = await TestNode.start({
      dataDir,
      env: { CONVEYOR_CLUSTER__SNAPSHOT_INTERVAL: "2" },
    });
    try {
      for (const id of "abcdef") await node.register(registerRequest(id));
      await until(
        "the format is raised",
        () =>
          IdentityFile.load(join(dataDir, "identity.json"))?.format === DIRECTORY_FORMAT ||
          undefined,
      );
    } finally {
      await node.stop();
    }
    const keys: unknown[] = [];
    for (const file of ["raft.kv", "snapshots.kv", "records.kv"]) {
      using kv = await Deno.openKv(join(dataDir, file));
      for await (const { key, value } of kv.list({ prefix: [] })) {
        assert.ok(value instanceof Uint8Array, `${file}: ${key}`);
        keys.push(key[0]);
      }
    }
    assert.ok(keys.includes("hard_state") && keys.includes("current"), keys.join());
    const restarted = await TestNode.start({ dataDir });
    assert.deepEqual(await restarted.ids().finally(() => restarted.crash()), [..."abcdef"]);
  }));
