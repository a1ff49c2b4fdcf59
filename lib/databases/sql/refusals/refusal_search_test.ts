import assert from "node:assert/strict";
import { VirtualTime } from "../../../../tests/support/virtual_time.ts";
import { testContext } from "../../../steps/fixtures_test.ts";
import type { StageNotices } from "../../../steps/stage_notices.ts";
import { WriteError, writeRecords } from "../../../steps/write_records.ts";
import { RefusalSearch } from "./refusal_search.ts";
import type { Row } from "../rows.ts";

/** Writes 1,000 rows to a database in which each statement takes a millisecond. */
async function write(refuses: (index: number, nowMs: number) => boolean) {
  const time = new VirtualTime();
  const context = testContext({ timers: time });
  const notices = context.status as StageNotices;
  const rows = Array.from({ length: 1_000 }, (_, index) => ({ index, isChange: false }) as Row);
  const stored: number[] = [];
  const warnings = new Set<string>();
  let transactionCount = 0;
  const execute = async (some: readonly Row[]): Promise<WriteError | undefined> => {
    await time.advance(1);
    for (const warning of notices.warnings) warnings.add(warning);
    const refused = some.find(({ index }) => refuses(index, time.monotonic()));
    return refused && new WriteError(`no ${refused.index}`, "unknown");
  };
  const search = new RefusalSearch({
    async write(some) {
      transactionCount++;
      const error = await execute(some);
      if (error !== undefined) throw error;
      stored.push(...some.map(({ index }) => index));
    },
    runTrial(_, body) {
      transactionCount++;
      return body((some) => execute(some).then((error) => error && (() => error)));
    },
  }, context);
  const results = await writeRecords(rows.map(() => undefined), {
    write: (items) => search.write(items.map((i) => rows[i] as Row)),
  });
  search[Symbol.dispose]();
  assert.deepEqual(notices.warnings, []);
  const texts = results.map((it) =>
    it.kind === "failed" ? `${it.isRetryable ? "retry" : "dead"} ${it.error}` : it.kind
  );
  return { texts, stored, transactionCount, warnings: [...warnings] };
}

Deno.test("refused rows cost three transactions in all, and a long search is reported", async () => {
  const { texts, stored, transactionCount, warnings } = await write((i) => i !== 997);
  assert.deepEqual(texts.slice(995), [
    "dead no 995",
    "dead no 996",
    "done",
    "retry no 998",
    "retry no 999",
  ]);
  assert.deepEqual([stored, transactionCount], [[997], 3]);
  assert.deepEqual(warnings, ["searching a batch for the rows that the database refuses: no 0"]);
});

Deno.test("a table that is repaired during the search gets all rows in order", async () => {
  const { stored } = await write((_, nowMs) => nowMs < 300);
  assert.deepEqual(stored, [...Array(1_000).keys()]);
});
