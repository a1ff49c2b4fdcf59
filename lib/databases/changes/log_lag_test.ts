import assert from "node:assert/strict";
import { LogLag } from "./log_lag.ts";

Deno.test("the lag is the age of the oldest transaction that is not committed", () => {
  const lag = new LogLag();
  lag.addCommit(10n, 1_000);
  lag.addCommit(20n, 5_000);
  lag.addEnd(30n, 9_000);
  assert.deepEqual([10n, 11n, 21n, 30n].map((lsn) => lag.takeMs(lsn, 10_000)), [
    9_000,
    5_000,
    1_000,
    0,
  ]);
});

Deno.test("the lag grows while nothing is read, also for days", () => {
  const lag = new LogLag();
  for (let i = 1; i <= 200_000; i++) lag.addEnd(BigInt(i), 1_000 * i);
  assert.equal(lag.takeMs(0n, 200_000_000), 199_999_000);
});
