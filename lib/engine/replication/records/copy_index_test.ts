import assert from "node:assert/strict";
import { encodeRecord } from "../../fixtures_test.ts";
import { encodeBatch } from "../../ownership/hand_over_sender.ts";
import { encodeWithIndex, salvage } from "./copy_index.ts";
import { encodeContent, recordsOfCopy } from "../nodes/messages.ts";

const NUMBERS = ["7", "8", "12", "13"];
const RECORDS = NUMBERS.map((n) => encodeRecord({ key: n, payload: n.repeat(90) }));
const CONTENT = { batch: encodeBatch(RECORDS), pipelineIds: ["p"], numbers: NUMBERS };

Deno.test("a copy has the same records with and without an index", () => {
  assert.deepEqual(
    recordsOfCopy(encodeWithIndex(CONTENT, 4)),
    recordsOfCopy(encodeContent(CONTENT)),
  );
  assert.equal(salvage(encodeContent(CONTENT)), undefined);
});

Deno.test("a flipped bit in a record costs only that record, and none changes another", () => {
  const whole = recordsOfCopy(encodeContent(CONTENT));
  const end = encodeContent(CONTENT).length;
  for (let at = 0; at < encodeWithIndex(CONTENT, 4).length; at++) {
    const bytes = encodeWithIndex(CONTENT, 4);
    bytes[at]! ^= 1 << at % 8;
    const found = salvage(bytes);
    if (at >= end - CONTENT.batch.length && at < end) assert.equal(found?.count, 3);
    for (const [number, record] of found ? recordsOfCopy(encodeContent(found.content)) : []) {
      assert.deepEqual(record, whole.get(number));
    }
  }
});
