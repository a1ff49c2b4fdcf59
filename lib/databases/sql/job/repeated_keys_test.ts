import assert from "node:assert/strict";
import type { ColumnValues } from "../dialect.ts";
import { keyFormOf, RepeatedKeys } from "./repeated_keys.ts";

Deno.test("repeated keys are counted in memory and across runs on disk", async () => {
  for (const runHashes of [100_000, 1_000]) {
    const keys = new RepeatedKeys(undefined, runHashes);
    const ids = (count: number, step: number) =>
      Array.from({ length: count }, (_, i) => `${i * step}`);
    await keys.add("a", ids(5_000, 1));
    await keys.add("b", ids(5_000, 1));
    await keys.add("a", ids(1_000, 7));
    assert.equal(await keys.count(), Math.ceil(5_000 / 7));
    keys.close();
  }
});

Deno.test("keys are equal as their column compares them", () => {
  const formsOf = (values: Partial<ColumnValues>, ...all: string[]) =>
    new Set(
      all.map(keyFormOf({ type: undefined, rounds: false, hasEmptyString: false, ...values })),
    ).size;
  assert.equal(formsOf({ type: { kind: "decimal" } }, "1.1", "1.10", '"01.1"', "11e-1"), 1);
  assert.equal(formsOf({ holds: "number" }, "10", "10.0", "1", "100"), 3);
  assert.equal(formsOf({ type: { kind: "string" } }, '"1.1"', "1.1", '"1.10"', '"a"', '"A"'), 4);
  assert.equal(formsOf({ type: { kind: "string" }, ignoresCase: true }, '"a"', '"A"'), 1);
  const type = { kind: "timestamp", hasZone: true, precision: 6 } as const;
  assert.equal(formsOf({ type }, '"2026-01-01T01:00:00+01:00"', '"2026-01-01T00:00:00Z"'), 1);
});
