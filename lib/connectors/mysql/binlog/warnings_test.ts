import assert from "node:assert/strict";
import { refuseUnlogged } from "./warnings.ts";

Deno.test("a log that can lack a truncate blocks until that is accepted", () => {
  const check = (accepted: readonly string[]): void =>
    refuseUnlogged({ tables: [] }, {} as never, { isFiltered: true }, accepted);
  assert.throws(() => check(["cascades"]), /binlog_do_db.*`acceptUnlogged: \[statements\]`/);
  check(["statements"]);
});
