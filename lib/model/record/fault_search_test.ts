import assert from "node:assert/strict";
import { FaultSearch } from "./fault_search.ts";

function find(count: number, isBad: (position: number) => boolean) {
  const search = new FaultSearch([...Array(count).keys()]);
  const [written, bad]: number[][] = [[], []];
  let calls = 0;
  for (let next; (next = search.next()).length > 0; calls++) {
    const hasFailed = next.some(isBad);
    if (hasFailed && next.length > 1) search.onFailed(next.length);
    else {
      (hasFailed ? bad : written)!.push(...next);
      search.onAnswered(next.length);
    }
  }
  return { written, bad, calls };
}

Deno.test("every bad record is found, and all others are written once and in order", () => {
  const all = [...Array(10).keys()];
  for (let mask = 0; mask < 2 ** all.length; mask++) {
    const isBad = (position: number) => (mask >> position & 1) === 1;
    const { written, bad, calls } = find(all.length, isBad);
    assert.deepEqual([written, bad], [all.filter((it) => !isBad(it)), all.filter(isBad)]);
    assert.ok(calls < 2 * all.length, `${calls} calls for ${mask}`);
  }
});

Deno.test("one bad record costs a logarithmic number of calls", () => {
  for (let position = 0; position < 1_024; position++) {
    const { calls } = find(1_024, (it) => it === position);
    assert.ok(calls <= 31, `${calls} calls for ${position}`);
  }
});

Deno.test("records that a failed call has answered are not sent again", () => {
  const search = new FaultSearch([0, 1, 2, 3, 4, 5]);
  search.onAnswered(search.next(4).length, [1, 3]);
  search.onFailed(2);
  assert.deepEqual([search.next(), search.open], [[1], [1, 3, 4, 5]]);
});
