import assert from "node:assert/strict";
import { ConveyorError, DELIVERY_LIMITS, nodeId } from "../../base/mod.ts";
import { RecordRun } from "../buffer/mod.ts";
import { encodeRecord } from "../fixtures_test.ts";
import type { ResultRange } from "../intake/push.ts";
import { decodeBatch } from "../wire/record_batch.ts";
import { HandOverSender, type Transfer } from "./hand_over_sender.ts";

const { batchRecords, batchBytes } = DELIVERY_LIMITS;
const ACCEPTED = { status: "accepted" } as const;
const DUPLICATE = { status: "duplicate" } as const;
const WATERMARK = { sourceId: "src", partition: 0, position: 9n, timestamp: undefined };

function transferOf(count: number, { owner = 2, pipelineId = "p", size = 1 } = {}): Transfer {
  const pipelineIds = [pipelineId];
  const audience = { id: 1, pipelineIds, stageId: undefined };
  const run = new RecordRun(audience, { first: 1n }, new Uint32Array(count).fill(size));
  return { owner: nodeId(owner), parts: [{ run, from: 0, to: count, pipelineIds }] };
}

/** Sends the transfers while another one is in progress. Pushes are `OWNER PIPELINE RECORDS`. */
async function send(
  transfers: readonly Transfer[],
  respond = (count: number, _owner: number): ResultRange[] => [{ result: ACCEPTED, count }],
) {
  const pushes: string[] = [];
  const sender = new HandOverSender({
    writer: { read: (positions) => Promise.resolve(positions.map(() => encodeRecord({}))) },
    pushTo(owner, { batch, pipelineIds }) {
      const { records: { length }, watermark } = decodeBatch(batch);
      pushes.push(
        `${owner} ${pipelineIds} ${length}${watermark === undefined ? "" : " watermark"}`,
      );
      const results = respond(length, owner);
      return Promise.resolve({ results, resumed: [], credits: 0, backpressure: undefined });
    },
  });
  const [, ...results] = await Promise.all(
    [transferOf(1), ...transfers].map((it) => sender.send(it).catch((error) => error.code)),
  );
  return { pushes: pushes.slice(1), results };
}

Deno.test("records for the same owner and pipelines share a push", async () => {
  const others = [transferOf(2, { owner: 3 }), transferOf(4, { pipelineId: "q" })];
  const { pushes } = await send([transferOf(1), ...others, transferOf(8)]);
  assert.deepEqual(pushes, ["2 p 9", "3 p 2", "2 q 4"]);
});

Deno.test("a push ends at the limits of a batch, and at a watermark", async () => {
  const one = transferOf(1);
  const pushesOf = async (first: Transfer) => (await send([first, one, one])).pushes;
  assert.deepEqual(await pushesOf(transferOf(batchRecords - 1)), [`2 p ${batchRecords}`, "2 p 1"]);
  assert.deepEqual(await pushesOf(transferOf(1, { size: batchBytes - 1 })), ["2 p 2", "2 p 1"]);
  assert.deepEqual(await pushesOf({ ...one, watermark: WATERMARK }), ["2 p 1 watermark", "2 p 2"]);
});

Deno.test("each partition gets the results of its own records, as far as there are any", async () => {
  const { results } = await send([2, 3, 2, 1].map((count) => transferOf(count)), () => [
    { result: DUPLICATE, count: 3 },
    { result: ACCEPTED, count: 3 },
  ]);
  assert.deepEqual(results, [
    [{ result: DUPLICATE, count: 2 }],
    [{ result: DUPLICATE, count: 1 }, { result: ACCEPTED, count: 2 }],
    [{ result: ACCEPTED, count: 1 }],
    [],
  ]);
});

Deno.test("a push that fails affects only its own partitions", async () => {
  const transfers = [3, 2, 3].map((owner) => transferOf(1, { owner }));
  const { results } = await send(transfers, (count, owner) => {
    if (owner === 3) throw new ConveyorError("unavailable", "node 3 is unreachable");
    return [{ result: ACCEPTED, count }];
  });
  assert.deepEqual(results, ["unavailable", [{ result: ACCEPTED, count: 1 }], "unavailable"]);
});
