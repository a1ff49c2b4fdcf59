// Records that wait for an unavailable service: they use disk space instead of memory and do not delay
// other pipelines.

import assert from "node:assert/strict";
import { usageOf } from "../../../scripts/bench/support/usage.ts";
import { PROTOS, TestNode, withNode, withTempDir } from "../../support/nodes.ts";
import { pushRecords } from "../../support/push_source.ts";
import { recordsOf, SourceStream } from "../../support/source_stream.ts";
import { until } from "../../support/until.ts";
import { createPipeline } from "../../support/user_pipelines.ts";
import { collectPayloads, UserService } from "../../support/user_services.ts";
import { freePort } from "../../support/free_port.ts";

/** Returns a sink that is not running. */
async function stoppedSink(): Promise<UserService> {
  const service = await UserService.sink(collectPayloads(() => {}), freePort());
  service.crash();
  return service;
}

function residentBytes({ process }: TestNode): number {
  return usageOf(process.pid).residentBytes;
}

async function waitingCount(node: TestNode, pipeline_id: string, stage: string): Promise<number> {
  const { status } = await node.call(PROTOS.admin.GetPipeline, { pipeline_id });
  return Number(status?.stage_statuses[stage]?.records_buffered);
}

function payloadOf(bytes: number): (sequence: number) => Uint8Array {
  return (sequence) => new Uint8Array(bytes).fill(sequence);
}

Deno.test(
  "waiting records use disk space instead of memory, also after a crash",
  () =>
    withTempDir(async (dataDir) => {
      const [records, bytes, batch] = [30_000, 10_000, 100];
      // Enough for a node under load, but not for all payloads.
      const limit = 300e6;
      assert.ok(limit <= records * bytes);
      const env = { CONVEYOR_BUFFER__MAX_PER_STAGE: "100000" };
      let node = await TestNode.start({ dataDir, env });
      try {
        const sink = await stoppedSink();
        await createPipeline(node, { id: "p", edges: [["src", "sink"]], services: { sink } });
        const empty = residentBytes(node);
        const source = new SourceStream(node);
        for (let sent = 0; sent < records; sent += batch) {
          source.send({ records: recordsOf("src", [sent + 1, sent + batch], payloadOf(bytes)) });
          if (sent % 1_000 === 0) await source.waitForAcks((sent - 1_000) / batch);
        }
        await source.waitForAcks(records / batch);
        assert.deepEqual([...new Set(source.statuses.flat())], ["ACCEPTED"]);
        assert.equal(await waitingCount(node, "p", "sink"), records);
        const full = residentBytes(node) - empty;
        assert.ok(full < limit, `${full / 1e6} MB for ${records} records of ${bytes} bytes`);
        await node.crash();
        node = await TestNode.start({ dataDir, env });
        await until("the node has recovered all records", async () => {
          return await waitingCount(node, "p", "sink") === records || undefined;
        });
        const recovered = residentBytes(node) - empty;
        assert.ok(recovered < limit, `${recovered / 1e6} MB after a crash`);
        console.log(`${full / 1e6} MB, after a crash ${recovered / 1e6} MB`);
      } finally {
        await node.crash();
      }
    }),
);

Deno.test(
  "a source that ignores backpressure is no longer read; other sources are not delayed",
  () =>
    withNode(async (node) => {
      const [records, bytes, batch, capacity] = [2_000, 100_000, 10, 100];
      const received = { greedy: new Map<number, number>(), polite: new Set<string>() };
      const dead = await stoppedSink();
      const live = await UserService.sink(collectPayloads((payloads) => {
        for (const payload of payloads) received.polite.add(payload);
      }));
      const edges = (source: string, sink: string) => [[source, sink] as const];
      const services = { dead, live };
      await createPipeline(node, { id: "p", edges: edges("greedy", "dead"), services });
      await createPipeline(node, { id: "q", edges: edges("polite", "live"), services });
      const before = residentBytes(node);
      const greedy = new SourceStream(node);
      for (let sent = 0; sent < records; sent += batch) {
        greedy.send({ records: recordsOf("greedy", [sent + 1, sent + batch], payloadOf(bytes)) });
      }
      await until(
        "the source gets a pause signal",
        () => greedy.signals.some(({ pause }) => pause) || undefined,
      );
      const text = ({ sequence }: { sequence: number }) => `${sequence}`;
      assert.ok(await pushRecords(node, "polite", 0, [1, 3_000], text, () => {}));
      await until("all records of the other source have arrived", () =>
        received.polite.size === 3_000 || undefined);
      assert.equal(await waitingCount(node, "p", "dead"), capacity);
      assert.ok(greedy.acks.length <= capacity / batch);
      const pause = greedy.signals.find(({ pause }) =>
        pause
      );
      const { level, stage_id: stage, pipeline_id: pipeline } = pause ?? {};
      assert.deepEqual([level, stage, pipeline], ["BACKPRESSURE_LEVEL_CRITICAL", "dead", "p"]);
      const more = residentBytes(node) - before;
      assert.ok(more < records * bytes * 0.75, `${more / 1e6} MB while the source was paused`);
      const restarted = await UserService.sink(({ batch }) => {
        for (const { id } of batch?.records ?? []) {
          const sequence = Number(id?.sequence_number);
          received.greedy.set(sequence, (received.greedy.get(sequence) ?? 0) + 1);
        }
        return { status: "WRITE_STATUS_SUCCESS" };
      }, dead.port);
      await greedy.waitForAcks(4 * capacity / batch);
      const accepted = greedy.statuses.flat();
      const missing = () => accepted.findIndex((_, i) => !received.greedy.has(i + 1));
      await until("all accepted records have arrived", () => missing() < 0 || undefined);
      assert.deepEqual(new Set(accepted), new Set(["ACCEPTED"]));
      assert.deepEqual(new Set(received.greedy.values()), new Set([1]));
      console.log(`${more / 1e6} MB while the source was paused`);
      greedy.cancel();
      for (const service of [live, restarted]) service.crash();
    }, {
      env: { CONVEYOR_BUFFER__MAX_TOTAL_RECORDS: "1000", CONVEYOR_BUFFER__MAX_PER_STAGE: "100" },
    }),
);
