import assert from "node:assert/strict";
import { systemClock } from "../../../base/system.ts";
import { testContext } from "../../../steps/fixtures_test.ts";
import { StageNotices } from "../../../steps/stage_notices.ts";
import { checkCatalog } from "./warnings.ts";

Deno.test("a log that can lack a truncate is more than advice", () => {
  const status = new StageNotices(systemClock);
  const catalog = { tables: [], sequences: [], missingGrants: [] };
  checkCatalog(
    catalog as never,
    {} as never,
    { isFiltered: true } as never,
    testContext({ status }),
  );
  assert.deepEqual(status.problems.map(({ code }) => code), ["changes_not_logged"]);
});
