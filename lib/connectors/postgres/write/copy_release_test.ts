import assert from "node:assert/strict";
import { JsonObject } from "../../../model/record/mod.ts";
import type { Row } from "../../../databases/sql/rows.ts";
import { testContext } from "../../../steps/fixtures_test.ts";
import {
  ALL_VALUES,
  compareLines,
  compareRecords,
  createTarget,
  ODD_SETTINGS,
  type TestTarget,
  TYPES,
} from "./copy_fixtures_test.ts";
import { canEncode, copyStatement, encodeLines } from "./copy_format.ts";
import { Database, type Query } from "../connection/database.ts";
import { readTable } from "./table.ts";
import { upsertStatement } from "./upsert.ts";
import { encodeRows } from "./values.ts";

for (const encoding of ["UTF8", "LATIN1", "SQL_ASCII"]) {
  Deno.test(`COPY has the result of the ordinary statement in ${encoding}`, async (t) => {
    await using target = await createTarget(encoding, encoding === "UTF8" ? [] : ODD_SETTINGS);
    await t.step("for every type and value", () => compareValues(target, target.url));
    await t.step(
      "also in another time zone",
      () => compareValues(target, `${target.url}?TimeZone=Europe/Berlin`, /time|date/),
    );
    await t.step("for seeded records", () => compareRecords(target, 40));
    await t.step(
      "for the lines of a table",
      () => compareLines(target, target, { withRareCases: true }),
    );
  });
}

/** Whatever `COPY` stores, the ordinary statement stores too. */
async function compareValues(target: TestTarget, url: string, selection = /./): Promise<void> {
  const database = new Database({ url, connections: 1, applicationName: "test" }, testContext());
  await using _ = { [Symbol.asyncDispose]: () => database.close() };
  let copiedCount = 0;
  for (const type of TYPES.filter((it) => selection.test(it))) {
    await target.run(`drop table if exists t; create table t (v ${type})`);
    await database.transaction(new AbortController().signal, async (query) => {
      const table = await readTable(query, "t", undefined, false);
      const { columns } = table;
      const cell = { name: "v", field: undefined, check: undefined, isForOddStrings: false };
      const cells = new Map(columns.map((column) => [column, cell]));
      const insert = upsertStatement({ ...table, table: "t", key: [] }, columns, columns, false);
      for (const json of columns.every(canEncode) ? ["null", ...ALL_VALUES] : []) {
        const object = JsonObject.parse(`{"v":${json}}`);
        const run = { columns, rows: [{ object } as Row] };
        const copied = await storedBy(query, () => {
          const lines = object && encodeLines(run, () => cells);
          return lines ? query(copyStatement("t", columns), [], [lines]) : Promise.reject();
        });
        if (copied === undefined) continue;
        copiedCount++;
        const inserted = await storedBy(query, () => query(insert, [encodeRows(run, () => cells)]));
        assert.deepEqual(copied, inserted, `${json} as ${type}`);
      }
    });
  }
  assert.ok(copiedCount > 10);
}

/** Undefined if it fails. */
async function storedBy(query: Query, write: () => Promise<unknown>): Promise<unknown> {
  await query("savepoint value");
  try {
    await write();
    return await query("select t::text from t");
  } catch {
    return undefined;
  } finally {
    await query("rollback to value; release value");
  }
}
