import { testMirrors } from "../../support/postgres/mirror.ts";
import { runCases } from "../mirror/cases.ts";
import { CASES, testKilledNode } from "./cases.ts";
import { CATALOG_CASES } from "./catalog_cases.ts";

testMirrors("a cut-over ends well, or says why not", "installed", async (t, mirrors) => {
  await runCases(t, mirrors, { ...CASES, ...CATALOG_CASES });
  await t.step(
    "the index that a killed node has left is built again",
    () => testKilledNode(mirrors),
  );
});
