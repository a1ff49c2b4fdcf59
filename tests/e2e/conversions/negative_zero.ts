// The sign of a zero in a mirror from MySQL.

import assert from "node:assert/strict";
import type { MysqlMirror } from "../../support/mysql/mirror.ts";
import { assertEqual, waitFor } from "./cases.ts";

const SELECT = "select concat(d), concat(f) from t order by id";

/** MariaDB has no negative zero, and shows a float that has underflowed as 0. */
export async function testNegativeZero(m: MysqlMirror): Promise<void> {
  const zero = m.server.flavor === "MySQL" ? "-0" : "0";
  await m.from(`create table t (id int primary key, d double, f float);
    insert into t values (1, -0e0, -1e-60), (2, 0, 0)`);
  await m.apply();
  await waitFor(m, SELECT, [`${zero},${zero}`, "0,0"]);
  await m.from("insert into t values (3, -0e0, -1e-60)");
  const rows = [`${zero},${zero}`, "0,0", `${zero},${zero}`];
  await waitFor(m, SELECT, rows);
  await assertEqual(m);
  if (zero === "0") return;

  await m.to("update t set d = -d where id < 3");
  const { tables: [{ differing }] } = await m.post("verify");
  assert.equal(differing, 2);
  assert.equal((await m.post("verify", { repair: true })).equal, true);
  assert.deepEqual(await m.to(SELECT), rows);
  assert.doesNotMatch(await m.status(), /sign of zero/);
}
