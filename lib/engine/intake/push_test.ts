import assert from "node:assert/strict";
import { batchOf, sequences } from "../fixtures_test.ts";
import { PushProgress, type RecordResult } from "./push.ts";

const ACCEPTED: RecordResult = { status: "accepted" };
const DUPLICATE: RecordResult = { status: "duplicate" };

/** Accepts the rest of a push, and returns its ranges. */
function acceptRest(push: PushProgress): [from: number, count: number, sequence: bigint][] {
  const ranges: [number, number, bigint][] = [];
  for (; !push.isComplete; push.nextBatch()) {
    for (let range = push.currentRange; range !== undefined; range = push.currentRange) {
      ranges.push([range.from, range.count, range.id?.sequence ?? 0n]);
      push.addResult(ACCEPTED, range.count);
    }
  }
  return ranges;
}

function resultsOf(push: PushProgress): [status: string, count: number][][] {
  return push.results.map((results) => results.map(({ result, count }) => [result.status, count]));
}

Deno.test("a push continues in the middle of a range", () => {
  const push = new PushProgress([batchOf([...sequences(1, 5), ...sequences(9, 10)])]);
  push.addResult(ACCEPTED, 2);
  push.addResult(DUPLICATE, 1);
  assert.deepEqual(acceptRest(push), [[3, 2, 4n], [5, 2, 9n]]);
  assert.deepEqual(resultsOf(push), [[["accepted", 2], ["duplicate", 1], ["accepted", 4]]]);
});

Deno.test("a rewound push discards later results and repeats the same ranges", () => {
  const first = batchOf([...sequences(1, 5), ...sequences(9, 10)]);
  const push = new PushProgress([first, batchOf(sequences(11, 12))]);
  push.addResult(DUPLICATE, 5);
  push.addResult(ACCEPTED, 1);
  const position = push.position();
  const ranges = acceptRest(push);
  push.rewind(position);
  assert.deepEqual(resultsOf(push), [[["duplicate", 5], ["accepted", 1]], []]);
  assert.deepEqual(acceptRest(push), ranges);
  assert.deepEqual(ranges, [[6, 1, 10n], [0, 2, 11n]]);
});

Deno.test("a push that is rewound to the end of a batch keeps the results of the batch", () => {
  const first = batchOf([...sequences(1, 3), ...sequences(7, 8)]);
  const push = new PushProgress([first, batchOf([])]);
  push.addResult(DUPLICATE, 3);
  push.addResult(ACCEPTED, 2);
  const position = push.position();
  acceptRest(push);
  push.rewind(position);
  assert.deepEqual(resultsOf(push), [[["duplicate", 3], ["accepted", 2]], []]);
});
