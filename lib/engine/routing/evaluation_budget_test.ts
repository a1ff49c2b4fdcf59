import assert from "node:assert/strict";
import type { Timers } from "../../base/mod.ts";
import { systemTimers } from "../../base/system.ts";
import { eventually } from "../../../tests/support/eventually.ts";
import { collectPayloads, mapPayloads, UserService } from "../../../tests/support/user_services.ts";
import { TestPipeline } from "../dispatch/fixtures_test.ts";
import { sequences } from "../fixtures_test.ts";

const TEN = "[1, 2, 3, 4, 5, 6, 7, 8, 9, 10]";
/** Exceeds the cost limit of a record, which becomes a dead letter. Two of them exceed a time slice. */
const EXPENSIVE = `${TEN}.all(a, ${TEN}.all(b, ${TEN}.all(c, ${TEN}.all(d, a + b + c + d > 0))))`;
const CHEAP = "record.partition > 7";
const RECORDS = 20;

/** Counts how often other work could run. */
class CountingTimers implements Timers {
  yieldCount = 0;

  after(delay: number, work: () => void): () => void {
    if (delay === 0) this.yieldCount++;
    return systemTimers.after(delay, work);
  }
}

async function countYields(expression: string, at: "intake" | "transform"): Promise<number> {
  const timers = new CountingTimers();
  let received = 0;
  const services = {
    mid: await UserService.transform(mapPayloads((payload) => payload)),
    all: await UserService.sink(collectPayloads((payloads) => void (received += payloads.length))),
    some: await UserService.sink(collectPayloads(() => assert.fail("no record matches"))),
  };
  const condition = { type: "expression", expression } as const;
  const from = at === "intake" ? "src" : "mid";
  const edges = [["src", "mid"], ["mid", "all"], [from, "some", condition]] as const;
  await TestPipeline.run([...edges], { services, timers }, async ({ node }) => {
    await node.push(sequences(1, RECORDS));
    const expected = BigInt(RECORDS);
    await eventually("all records are committed", () => node.committedOffset() === expected);
  });
  assert.equal(received, expression === CHEAP ? RECORDS : 0);
  return timers.yieldCount;
}

for (const at of ["intake", "transform"] as const) {
  Deno.test(`expensive conditions let other work run: ${at}`, async () => {
    const [cheap, expensive] = [await countYields(CHEAP, at), await countYields(EXPENSIVE, at)];
    assert.ok(expensive >= cheap + RECORDS / 2 - 2, `${expensive} yields, ${cheap} when cheap`);
  });
}
