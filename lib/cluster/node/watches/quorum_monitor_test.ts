import assert from "node:assert/strict";
import { VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { QuorumMonitor } from "./quorum_monitor.ts";

function monitored(electionTimeout = 300) {
  const time = new VirtualTime();
  const reads: (() => void)[] = [];
  const seen: string[] = [];
  const confirm = () => new Promise<void>((resolve) => reads.push(resolve));
  const monitor = new QuorumMonitor({ timers: time, electionTimeout, confirm });
  const cancel = monitor.subscribe(({ code }) => seen.push(code));
  return { time, reads, seen, monitor, cancel };
}

Deno.test("watches outlast a failover, and end once when no read succeeds", async () => {
  for (const [electionTimeout, limitMs] of [[300, 4_500], [5_000, 23_500]] as const) {
    const { time, reads, seen } = monitored(electionTimeout);
    await time.advance(limitMs - 500);
    reads[0]!();
    await time.advance(limitMs - 1);
    assert.deepEqual(seen, []);
    await time.advance(1);
    assert.deepEqual(seen, ["unavailable"]);
    await time.advance(60_000);
    assert.equal(seen.length, 1);
  }
});

Deno.test("a read that has started earlier confirms no bookmark", async () => {
  const { time, reads, seen, monitor } = monitored();
  await time.advance(500);
  monitor.whenConfirmed(() => seen.push("bookmark"));
  reads[0]!();
  await time.advance(500);
  assert.equal(seen.length, 0);
  reads[1]!();
  await time.advance(1);
  assert.deepEqual(seen, ["bookmark"]);
});

Deno.test("a node without watches makes no reads", async () => {
  const { time, reads, seen, cancel } = monitored();
  cancel();
  await time.advance(60_000);
  assert.deepEqual([reads, seen], [[], []]);
});
