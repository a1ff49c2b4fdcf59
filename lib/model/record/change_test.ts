import assert from "node:assert/strict";
import { Change } from "./change.ts";

function changeOf(metadata: Readonly<Record<string, string>>): Change {
  return new Change(new Map(Object.entries(metadata)));
}

Deno.test("an operation that a service has invented is `other`, and keeps its name", () => {
  const { op, opName } = changeOf({ op: "upsert" });
  assert.deepEqual([op, opName], ["other", "upsert"]);
  assert.equal(changeOf({ op: "delete" }).op, "delete");
  assert.equal(changeOf({ table: "orders" }).op, undefined);
});

Deno.test("a row that was read has a position in the log, but no transaction", () => {
  assert.equal(changeOf({ op: "read", lsn: "0/1" }).transaction, undefined);
  assert.equal(changeOf({ op: "insert", lsn: "0/1", commit_time: "x" }).transaction, "0/1");
});
