import assert from "node:assert/strict";
import { withFolder } from "../../../steps/fixtures_test.ts";
import { IncrementGuard } from "./increment_guard.ts";

function guardOf(dataDir: string, isFromStart: boolean): IncrementGuard {
  return new IncrementGuard({
    dataDir,
    isFromStart,
    route: { from: "in/*", to: "table t of shop.db" },
    runId: "run",
    isDatabase: true,
    hasAppend: false,
    hasKey: true,
    readsFiles: true,
    isDryRun: false,
  });
}

Deno.test("a start from the beginning that ends before its plan must be repeated", () =>
  withFolder(async (folder) => {
    await guardOf(folder, true).onOpened();
    await assert.rejects(guardOf(folder, false).onOpened(), /add --from-start again/);
    const again = guardOf(folder, true);
    await again.onOpened();
    const unknown = () => Promise.resolve(undefined);
    await again.onPlanned([], { measure: unknown, countRuns: unknown });
    await guardOf(folder, false).onOpened();
  }));
