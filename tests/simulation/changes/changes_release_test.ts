import assert from "node:assert/strict";
import { ChangeBatcher } from "../../../lib/databases/changes/change_batcher.ts";
import { Rereads } from "../../../lib/databases/changes/rereads.ts";
import { Review } from "../../../lib/databases/changes/review.ts";
import { freshSeed } from "../../support/fresh_seeds.ts";
import { simulateChanges } from "./run.ts";

async function sweep(count: number): Promise<void> {
  for (let seed = 1; seed <= count; seed++) await simulateChanges(seed);
}

Deno.test("the reader of changes keeps a mirror equal in 600 new seeds", async () => {
  for (let i = 0; i < 600; i++) await simulateChanges(freshSeed() + i);
});

Deno.test("a mirror that replaces the rows of its copies stays equal in 200 new seeds", async () => {
  for (let i = 0; i < 200; i++) await simulateChanges(freshSeed() + i, "replace");
});

const BUGS: Record<string, readonly [object, string, () => unknown]> = {
  "changes are repeated on a table without a key": [Rereads.prototype, "covers", () => false],
  "a migration is ignored": [Rereads.prototype, "schedule", () => {}],
  "a gap is ignored": [Review.prototype, "closeGap", () => {}],
  "a table is not emptied before it is read again": [
    ChangeBatcher.prototype,
    "addTruncate",
    () => {},
  ],
  "a sweep does not wait for the sink": [
    ChangeBatcher.prototype,
    "commit",
    () => Promise.resolve(),
  ],
};

for (const [name, [prototype, method, bug]] of Object.entries(BUGS)) {
  Deno.test(`the simulator finds that ${name}`, async () => {
    const mirrorSource = Reflect.get(prototype, method);
    Reflect.set(prototype, method, bug);
    await assert.rejects(sweep(500), assert.AssertionError)
      .finally(() => Reflect.set(prototype, method, mirrorSource));
  });
}
