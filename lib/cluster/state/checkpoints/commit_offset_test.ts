import assert from "node:assert/strict";
import { Replica } from "../fixtures_test.ts";
import type { CommitOffset } from "./commands.ts";
import { getSourceOffsets } from "./queries.ts";

const MAX_UINT64 = 2n ** 64n - 1n;

function commit(offset: bigint, rest: Partial<CommitOffset> = {}): CommitOffset {
  const base = { type: "commit_offset", sourceId: "s", partition: 0 } as const;
  return { ...base, offset, timestamp: undefined, reset: false, ...rest };
}

Deno.test("offsets are exact up to 2^64 - 1", () => {
  const replica = new Replica();
  for (const offset of [0n, 2n ** 53n + 1n, MAX_UINT64 - 1n, MAX_UINT64]) {
    assert.deepEqual(replica.apply(commit(offset)), {
      outcome: { ok: true, result: { changed: true } },
    });
    assert.equal(getSourceOffsets(replica.state, "s").get(0)?.offset, offset);
  }
});

Deno.test("an offset lower than the committed one needs a reset", () => {
  const replica = new Replica();
  replica.apply(commit(9n));
  const { outcome } = replica.apply(commit(8n));
  assert.deepEqual(outcome, {
    ok: false,
    code: "failed_precondition",
    message: 'offset 8 of partition 0 of source "s" is lower than the committed offset 9; ' +
      "set reset to go back",
  });
  assert.equal(getSourceOffsets(replica.state, "s").get(0)?.offset, 9n);
  assert.equal(replica.apply(commit(8n, { reset: true })).outcome.ok, true);
  assert.equal(getSourceOffsets(replica.state, "s").get(0)?.offset, 8n);
});

Deno.test("a commit is refused until its sender knows the last reset", () => {
  const replica = new Replica();
  const offset = () => getSourceOffsets(replica.state, "s").get(0)?.offset;
  const ok = (command: CommitOffset) => replica.apply(command).outcome.ok;
  assert.equal(ok(commit(9n, { knownResetRevision: 0 })), true);
  // Does not go back, so it does not count as a reset.
  assert.equal(ok(commit(9n, { reset: true })), true);
  assert.equal(ok(commit(10n, { knownResetRevision: 0 })), true);
  assert.equal(ok(commit(3n, { reset: true })), true);
  const { resetRevision } = getSourceOffsets(replica.state, "s").get(0) ?? {};
  assert.equal(resetRevision, replica.state.revision);
  assert.deepEqual([ok(commit(10n, { knownResetRevision: 0 })), offset()], [false, 3n]);
  assert.deepEqual([ok(commit(4n, { knownResetRevision: resetRevision })), offset()], [true, 4n]);
  assert.deepEqual([ok(commit(5n)), offset()], [true, 5n]);
  assert.deepEqual([ok(commit(10n, { knownResetRevision: 0 })), offset()], [false, 5n]);
});

Deno.test("committing the same offset again updates its timestamp", () => {
  const replica = new Replica();
  const timestamp = { seconds: 5n, nanos: 1 };
  replica.apply(commit(9n, { timestamp }));
  const same = replica.apply(commit(9n, { timestamp: { ...timestamp } }));
  assert.deepEqual(same.outcome, { ok: true, result: { changed: false } });
  const later = replica.apply(commit(9n, { timestamp: { seconds: 5n, nanos: 2 } }));
  assert.deepEqual(later.outcome, { ok: true, result: { changed: true } });
  assert.deepEqual(getSourceOffsets(replica.state, "s").get(0)?.timestamp, {
    seconds: 5n,
    nanos: 2,
  });
});

Deno.test("offsets are separate by source and sorted by partition", () => {
  const replica = new Replica();
  for (const partition of [10, 2, 0]) {
    replica.apply(commit(BigInt(partition), { partition }));
  }
  replica.apply(commit(77n, { sourceId: "__proto__" }));
  assert.deepEqual([...getSourceOffsets(replica.state, "s").keys()], [0, 2, 10]);
  assert.deepEqual([...getSourceOffsets(replica.state, "s", 2).keys()], [2]);
  assert.equal(getSourceOffsets(replica.state, "s", 1).size, 0);
  assert.equal(getSourceOffsets(replica.state, "unknown").size, 0);
  assert.equal(getSourceOffsets(replica.state, "__proto__").get(0)?.offset, 77n);
  assert.equal(replica.state.offsets.size, 4);
});
