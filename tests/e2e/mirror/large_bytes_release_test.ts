import assert from "node:assert/strict";
import { testMirrors } from "../../support/postgres/mirror.ts";

const DIGESTS = "select id || md5(d) from t order by 1";

testMirrors("a mirror takes bytes up to the limit of a record", "installed", async (_, mirrors) => {
  await using m = await mirrors.create("large_bytes");
  const insert = (id: number, count: number): Promise<string[]> =>
    m.from(`insert into t values (${id}, repeat('x', ${count})::bytea)`);
  await m.from("create table t (id int primary key, d bytea)");
  await insert(1, 7_900_000);
  await m.apply({}, {}, { steps: [{ set: { seen: "true" } }] });
  await m.equal(DIGESTS);
  await insert(2, 5_000_000);
  await m.whileStopped(() => insert(3, 8_300_000));
  await m.equal(DIGESTS);
  assert.doesNotMatch(await m.status(), /dead letter/);
  await insert(4, 8_400_000);
  await m.says(/a row of table t exceeds \d+ bytes, and is a dead letter/);
});
