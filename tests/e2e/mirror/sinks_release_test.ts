import { testMirrors } from "../../support/postgres/mirror.ts";
import { runCases } from "./cases.ts";
import { FILTER_CASES } from "./filter_cases.ts";
import { RARE_TRANSACTION_CASES, testStoredTransactions } from "./transaction_cases.ts";

testMirrors("whole transactions and filters", "installed", async (t, mirrors) => {
  await runCases(t, mirrors, { ...RARE_TRANSACTION_CASES, ...FILTER_CASES });
  await t.step(
    "stored transactions stay whole after a restart",
    () => testStoredTransactions(mirrors),
  );
});
