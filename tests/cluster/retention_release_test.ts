// Bounds of the state that take long to reach, and state that 0.5.0 has left.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { MIB } from "../../lib/base/mod.ts";
import { type ClusterNode, PROTOS, withCluster, withNodes } from "../support/cluster.ts";
import { run } from "../support/commands.ts";
import { withTempDir } from "../support/nodes.ts";
import { ShiftedClock, YEAR_MS } from "../support/shifted_clock.ts";
import { until } from "../support/until.ts";
import { checkOut, RELEASE_0_5_0 } from "./released_program.ts";
import {
  applySpool,
  assertRightTime,
  command,
  delivered,
  listed,
  metricsOf,
  untilWarns,
} from "./retention.ts";

const { CommitGroupOffset, SaveCheckpoint } = PROTOS.checkpoint;

function logMib({ dataDir }: ClusterNode): number {
  return Deno.statSync(join(dataDir, "raft.kv")).size / MIB;
}

async function saveCheckpoints({ client }: ClusterNode, count: number): Promise<void> {
  const request = { service_id: "large", data: new Uint8Array(4 * MIB).fill(1) };
  for (let i = 0; i < count; i++) await client.call(SaveCheckpoint, request);
}

async function untilUpgraded(node: ClusterNode): Promise<void> {
  await until(
    "the feature version is raised",
    async () => ((await node.status())?.feature_version ?? 0) >= 6 || undefined,
  );
}

Deno.test("the log stays small while a large checkpoint is saved 350 times", () =>
  withNodes({ size: 1 }, async (cluster) => {
    const node = cluster.node(1);
    await node.start({ peers: null });
    await saveCheckpoints(node, 350);
    console.log(`raft.kv has ${logMib(node).toFixed(0)} MiB`);
    assert.ok(logMib(node) < 160, `${logMib(node)} MiB`);
  }));

Deno.test("an upgrade corrects the time of 0.5.0, and shrinks its log", () =>
  withTempDir((folder) =>
    withNodes({ size: 1 }, async (cluster) => {
      const node = cluster.node(1);
      const clock = new ShiftedClock(join(folder, "clock"));
      const released = await checkOut(join(folder, "release"), RELEASE_0_5_0);
      await node.start({ peers: null, program: clock.in(released) });
      await command(node, "token", "create", "month", "--role", "viewer", "--expires", "30d");
      clock.set(YEAR_MS);
      await node.client.call(CommitGroupOffset, { group_id: "g", source_id: "s", offset: 1 });
      clock.set(0);
      await saveCheckpoints(node, 60);
      await assert.rejects(assertRightTime(node, "before"));
      await node.stop();
      const mibBefore = logMib(node);

      await node.restart();
      await untilUpgraded(node);
      await assertRightTime(node, "after");
      await untilWarns(node, /dated in the future, and so expire too late: 1;/);
      await node.process.event("took a snapshot");
      await assertRightTime(node, "compacted");
      await node.stop();

      await node.restart();
      await assertRightTime(node, "restarted");
      assert.match(await command(node, "token", "list"), /month/);
      console.log(`raft.kv had ${mibBefore.toFixed(0)} MiB, and has ${logMib(node).toFixed(0)}`);
      assert.ok(mibBefore > 200 && logMib(node) < 32, `${mibBefore}, ${logMib(node)} MiB`);
    })
  ));

Deno.test("idle groups and expired tokens are removed, also across a restart", () => {
  const env = {
    CONVEYOR_RETENTION__GROUP_OFFSETS_SECS: "5",
    CONVEYOR_RETENTION__EXPIRED_TOKENS_SECS: "2",
  };
  return withNodes({ size: 1, env }, async (cluster) => {
    const node = cluster.node(1);
    await node.start({ peers: null });
    await command(node, "token", "create", "short", "--role", "viewer", "--expires", "1s");
    await node.client.call(CommitGroupOffset, { group_id: "g", source_id: "s", offset: 1 });
    await until(
      "the token is removed",
      async () => !(await command(node, "token", "list")).includes("short") || undefined,
    );
    await node.stop();
    await node.restart();
    await until(
      "the state is empty",
      async () => (await metricsOf(node))["conveyor_state_bytes"] === 0 || undefined,
    );
    assert.deepEqual(await listed(node, "groups", "group_offsets"), []);
  });
});

Deno.test("an older disk does not bring back the records of a forgotten file", () =>
  withTempDir((folder) => {
    const env = { CONVEYOR_RETENTION__FILES_SECS: "1", CONVEYOR_STEPS__PATHS: folder };
    return withCluster({ env }, async (cluster) => {
      const node = cluster.node(1);
      const write = (id: string) =>
        Deno.writeTextFile(join(folder, "in", `${id}.jsonl`), `{"id":"${id}"}\n`);
      const shows = (text: string) =>
        until(
          text,
          async () =>
            (await command(node, "describe", "pipeline", "spool")).includes(text) || undefined,
        );
      await applySpool(node, folder);
      await command(node, "pause", "spool");
      await write("old");
      await shows("1 waiting");
      await node.stop();
      await run("cp", "-a", node.dataDir, join(folder, "older"));

      await node.restart();
      await command(node, "resume", "spool");
      await shows("1 delivered");
      await Deno.remove(join(folder, "in", "old.jsonl"));
      await until(
        "the file is forgotten",
        async () => (await listed(node, "offsets")).length === 0 || undefined,
        { everyMs: 100 },
      );
      await node.stop();
      for (const name of ["records.kv", "records.mark"]) {
        await Deno.copyFile(join(folder, "older", name), join(node.dataDir, name));
      }

      await node.restart();
      await write("new");
      await shows("2 accepted: 2 delivered, 0 filtered, 0 dead, 0 waiting");
      assert.deepEqual(delivered(folder), ["new", "old"]);
    });
  }));
