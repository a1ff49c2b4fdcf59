// Unused state is removed on all nodes, and a clock that was wrong leaves nothing behind.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { PROTOS, type TestCluster, withNodes } from "../support/cluster.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { withTempDir } from "../support/nodes.ts";
import { ShiftedClock, YEAR_MS } from "../support/shifted_clock.ts";
import { recordsOf, SourceStream } from "../support/source_stream.ts";
import { until } from "../support/until.ts";
import { createPipeline } from "../support/user_pipelines.ts";
import {
  applySpool,
  assertRightTime,
  command,
  delivered,
  listed,
  metricsOf,
  untilWarns,
} from "./retention.ts";

const { CommitGroupOffset, CommitOffset, ReportWatermark, SaveCheckpoint } = PROTOS.checkpoint;

const SETTINGS = {
  CONVEYOR_RETENTION__FILES_SECS: "1",
  CONVEYOR_RETENTION__GROUP_OFFSETS_SECS: "3600",
  CONVEYOR_LIMITS__MAX_STATE_BYTES: String(1 << 20),
};

Deno.test("the state of a cluster is bounded", (t) =>
  withTempDir((folder) =>
    withNodes({ env: { ...SETTINGS, CONVEYOR_STEPS__PATHS: folder } }, async (cluster) => {
      const clocks = cluster.nodes.map(({ id }) => new ShiftedClock(join(folder, `clock-${id}`)));
      await Promise.all(cluster.nodes.map((node, i) => node.start({ program: clocks[i]!.in() })));
      await t.step(
        "a finished file is forgotten once it is gone, and not read again silently",
        () => forgetFiles(cluster, folder),
      );
      await t.step(
        "a clock that is a year ahead is reported, and leaves nothing behind",
        () => correctClock(cluster, clocks),
      );
      await t.step("a full state refuses only new names", () => fillState(cluster, folder));
      await t.step("a removed node has no series", () => removeNode(cluster));
    })
  ));

async function deliver(folder: string, id: string): Promise<void> {
  const count = delivered(folder).length;
  await Deno.writeTextFile(join(folder, "in", `${id}.jsonl`), `{"id":"${id}"}\n`);
  await until(`${id} is delivered`, () => delivered(folder).length > count || undefined);
}

async function forgetFiles(cluster: TestCluster, folder: string): Promise<void> {
  const node = await cluster.follower();
  await applySpool(node, folder);
  await Deno.writeTextFile(join(folder, "in", "stays.jsonl"), '{"id":"stays"}\n');
  await until("the first file is delivered", () => delivered(folder).length === 1 || undefined);
  await deliver(folder, "goes");
  await Deno.rename(join(folder, "in", "goes.jsonl"), join(folder, "goes.jsonl"));
  await until(
    "one offset is left",
    async () => (await listed(node, "offsets")).length === 1 || undefined,
    { everyMs: 100 },
  );
  await deliver(folder, "fresh");
  assert.doesNotMatch(await command(node, "describe", "pipeline", "spool"), /forgotten/);

  await Deno.rename(join(folder, "goes.jsonl"), join(folder, "in", "goes.jsonl"));
  await until("the file is read again", () => delivered(folder).length === 4 || undefined);
  assert.deepEqual(delivered(folder), ["fresh", "goes", "goes", "stays"]);
  assert.match(
    await command(node, "describe", "pipeline", "spool"),
    /goes\.jsonl is read from its start, .* forgotten after retention\.files_secs/,
  );
}

async function correctClock(cluster: TestCluster, clocks: readonly ShiftedClock[]): Promise<void> {
  const leader = await cluster.leader();
  const follower = await cluster.follower();
  const clock = clocks[leader.id - 1]!;
  await command(leader, "token", "create", "month", "--role", "viewer", "--expires", "30d");
  await leader.client.call(CommitGroupOffset, {
    group_id: "billing",
    source_id: "shop",
    offset: 5,
  });

  clock.set(YEAR_MS);
  await command(leader, "token", "create", "late", "--role", "viewer", "--expires", "2s");
  await untilWarns(follower, new RegExp(`clock of node ${leader.id} is 315\\d{5} s ahead`));
  const series = `conveyor_clock_offset_seconds{peer="${leader.id}"}`;
  assert.ok((await metricsOf(follower))[series]! > 31_000_000);

  clock.set(0);
  await leader.process.event(/the last write is dated after this node's clock/);
  await assertRightTime(follower, "new");
  await untilWarns(follower, /dated in the future, and so expire too late: 1;/);
  assert.match(await command(follower, "token", "list"), /month/);
  const offset = { group_id: "billing", source_id: "shop", partition: 0, offset: "5", members: 0 };
  for (const resource of ["groups", "offsets"]) {
    assert.deepEqual(await listed(follower, resource, "group_offsets"), [{ ...offset, lag: null }]);
    assert.match(await command(follower, "get", resource), /billing +shop +0 +5 +0/);
  }
  await command(follower, "delete", "group", "billing");
  assert.deepEqual(await listed(follower, "groups", "group_offsets"), []);
}

async function fillState(cluster: TestCluster, folder: string): Promise<void> {
  const node = await cluster.leader();
  const { client } = node;
  const pusher = new GrpcClient(node.addresses.grpc);
  await createPipeline(pusher, { id: "pushed", edges: [["till", "absent"]], services: {} });
  const id = (i: number) => `${i}`.padEnd(200, "x");
  const commit = (i: number, offset: number) =>
    client.tryCall(CommitGroupOffset, { group_id: id(i), source_id: id(i), offset });
  for (let first = 0;; first += 100) {
    assert.ok(first < 2_000, "no name was refused");
    const results = await Promise.all(Array.from({ length: 100 }, (_, i) => commit(first + i, 1)));
    if (results.some(({ type }) => type !== "done")) break;
  }
  const refused = [
    await client.tryCall(CommitOffset, { source_id: "new", offset: 1 }),
    await client.tryCall(ReportWatermark, { watermark: { source_id: "new", position: 1 } }),
    await client.tryCall(SaveCheckpoint, { service_id: "other" }),
  ];
  for (const result of refused) {
    assert.ok(result.type !== "done" && /limits\.max_state_bytes/.test(result.details));
  }
  const stream = new SourceStream(pusher);
  stream.send({ records: recordsOf("till", [1, 1], () => Uint8Array.of(1)) });
  assert.match(JSON.stringify(await stream.end()), /limits\.max_state_bytes/);
  pusher.close();
  assert.equal((await commit(0, 2)).type, "done");
  await client.call(SaveCheckpoint, { service_id: "new", data: new Uint8Array(10) });
  await untilWarns(node, /of limits\.max_state_bytes, mostly for group offsets/);

  await deliver(folder, "full");
  await until("the offset of the new file is committed", async () => {
    const offsets = await listed(node, "offsets");
    return offsets.filter(({ offset }) => offset !== "0").length === 4 || undefined;
  });
}

async function removeNode(cluster: TestCluster): Promise<void> {
  const leader = await cluster.leader();
  const [{ node_id: ownerId } = {}] = await listed(leader, "offsets");
  const removed = cluster.others(leader).find(({ id }) => String(id) !== ownerId)!;
  const hasSeries = async () =>
    Object.keys(await metricsOf(leader)).some((name) => name.includes(`peer="${removed.id}"`));
  assert.ok(await hasSeries());
  await command(leader, "cluster", "remove", String(removed.id));
  await until("its series are gone", async () => !await hasSeries() || undefined, { everyMs: 100 });
}
