import { simulateChanges } from "./run.ts";

Deno.test("the reader of changes keeps a mirror equal under seeded faults", async () => {
  for (let seed = 1; seed <= 20; seed++) await simulateChanges(seed);
});

Deno.test("changes from before a migration do not undo it after an interrupted first read", async () => {
  for (const seed of [95, 605, 767]) await simulateChanges(seed);
});
