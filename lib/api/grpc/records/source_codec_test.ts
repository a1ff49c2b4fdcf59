import assert from "node:assert/strict";
import { loadProtos } from "../rpc/protos.ts";
import { decodePush } from "./source_codec.ts";

Deno.test("a push request says where the source resumes", () => {
  const { requestSerialize } = loadProtos().source.PushRecords;
  const resumed = { 0: "0", 4_294_967_295: "18446744073709551615" };
  const heartbeat = decodePush(requestSerialize({ heartbeat: {}, resumed }));
  const expected = new Map([[0, 0n], [2 ** 32 - 1, 2n ** 64n - 1n]]);
  assert.deepEqual(heartbeat, { kind: "heartbeat", resumed: expected });
  const batch = decodePush(requestSerialize({ batch: { batch_id: "b" }, resumed: { 1: 5 } }));
  assert.ok(batch.kind === "batch");
  assert.deepEqual([batch.batch.batchId, batch.resumed], ["b", new Map([[1, 5n]])]);
  assert.deepEqual(decodePush(requestSerialize({ heartbeat: {} })), { kind: "heartbeat" });
});
