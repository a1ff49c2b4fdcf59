import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { nodeId } from "../../base/mod.ts";
import { systemClock } from "../../base/system.ts";
import { eventually } from "../../../tests/support/eventually.ts";
import { PROTOS } from "../../../tests/support/nodes.ts";
import { decodeText, mapPayloads, UserService } from "../../../tests/support/user_services.ts";
import { encodeResponse } from "../all_nodes/dead_letter_pages.ts";
import { sequences } from "../fixtures_test.ts";
import { TestPipeline } from "./fixtures_test.ts";

/** The wall clock jumps between 1969, now and the year 2500. */
function jumpingClock() {
  const times = [-86_400_000, Date.now(), 16_725_225_600_000, -1];
  let reads = 0;
  return {
    monotonic: () => systemClock.monotonic(),
    wall: () => times[reads++ % times.length] ?? 0,
  };
}

Deno.test("jumps of the wall clock delay neither records nor retries nor dead letters", async () => {
  const ingestionSeconds = new Set<number>();
  const attempts = new Map<string, number>();
  const services = {
    map: await UserService.transform(mapPayloads((payload) => payload)),
    sink: await UserService.sink(({ batch }) => ({
      status: "WRITE_STATUS_PARTIAL",
      results: (batch?.records ?? []).map(({ id, payload, ingestion_time: time }) => {
        const name = decodeText(payload);
        const attempt = (attempts.get(name) ?? 0) + 1;
        attempts.set(name, attempt);
        ingestionSeconds.add(Number(time?.seconds));
        const isInvalid = name === "payload 3";
        return { record_id: id, success: !isInvalid && attempt > 1, retryable: !isInvalid };
      }),
    })),
  };
  const edges = [["src", "map"], ["map", "sink"]] as const;
  await TestPipeline.run([...edges], { services, clock: jumpingClock() }, async (pipeline) => {
    const { node } = pipeline;
    for (let from = 1; from <= 40; from += 5) await node.push(sequences(from, from + 4));
    await eventually("all records are committed", () => node.committedOffset() === 40n);
    assert.equal(attempts.size, 40);
    assert.deepEqual(pipeline.deadLetters().map(({ sequence }) => sequence), ["3"]);
    const seconds = [...ingestionSeconds];
    assert.ok(seconds.length > 1 && seconds.every((it) => it >= 0), `${seconds}`);
    const filter = { pipelineId: "p", stageId: "" };
    const { records } = await node.router.deadLetters.list(filter, undefined, 9, nodeId(1));
    const response = encodeResponse(records, undefined, []);
    const [record] =
      PROTOS.admin.ListDeadRecords.responseDeserialize(Buffer.from(response)).records;
    assert.ok(Number(record?.failed_at?.seconds) >= 0);
  });
});
