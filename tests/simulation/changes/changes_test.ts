import { simulateChanges } from "./run.ts";

Deno.test("the reader of changes keeps a mirror equal under seeded faults", async () => {
  for (let seed = 1; seed <= 20; seed++) await simulateChanges(seed);
});
