import assert from "node:assert/strict";
import { ReadBarrier } from "../../lib/cluster/node/consensus/read_barrier.ts";
import { drawSettings, explain, simulate } from "./mod.ts";
import { patch } from "./mutants/mutant.ts";

Deno.test("the same seed gives exactly the same run", async () => {
  const settings = drawSettings(3, 4_000, { isRestored: true, records: true });
  const [first, second] = [await simulate(settings), await simulate(settings)];
  assert.equal(first.violation, undefined, explain(first));
  assert.equal(first.digest, second.digest);
  assert.equal(first.events, second.events);
  assert.deepEqual(first.tail, second.tail);
  const other = await simulate(drawSettings(8, 4_000));
  assert.notEqual(other.digest, first.digest);
});

Deno.test("a run with too little coverage fails", async () => {
  const { violation } = await simulate(drawSettings(1, 2_000, { nodes: 3, thinkTime: 1e9 }));
  assert.equal(violation?.invariant, "coverage is sufficient");
  assert.match(violation.problem, /0 linearizable reads, at least 2 required/);
});

Deno.test("the report of a failure has the command that repeats the run", async () => {
  const failed = await simulate(drawSettings(1, 2_000, { nodes: 3, thinkTime: 1e9 }));
  assert.match(explain(failed), /deno task sim --seed=1 --steps=2000/);
});

Deno.test("the linearizability check finds stale reads without the invariant for them", async () => {
  const undo = patch(ReadBarrier.prototype, "wait", () => () => Promise.resolve());
  try {
    const disabledInvariants = new Set([
      "linearizable reads are never stale",
      "watches fail with expected errors only",
    ]);
    for (let seed = 1; seed <= 30; seed++) {
      const { violation } = await simulate(
        drawSettings(seed, 8_000, { nodes: 3, disabledInvariants }),
      );
      if (violation?.invariant === "linearizability") return;
    }
    assert.fail("not found");
  } finally {
    undo();
  }
});
