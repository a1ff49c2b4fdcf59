import assert from "node:assert/strict";
import { once, writeManifest } from "../../support/jobs.ts";
import type { MysqlMirror } from "../../support/mysql/mirror.ts";
import { needs } from "../../support/needs/mod.ts";
import { withTempDir } from "../../support/nodes.ts";
import { python } from "../../support/s3/tools.ts";
import { queryFor } from "../mirror/lake.ts";

export async function checkLake(m: MysqlMirror): Promise<void> {
  await needs("lake");
  await m.from(
    "create table t (id int primary key, v text); insert into t values (1, 'a'), (2, 'b'), (3, 'c')",
  );
  await withTempDir(async (folder) => {
    await writeManifest(
      folder,
      `source: { mysql_changes: { url: "${m.server.urlOf(`${m.name}_from`)}" } },
       sink: { file: { path: lake/t.parquet, changes: true, every: 24h } }`,
    );
    const run = async (): Promise<void> => {
      const { code, err } = await once(folder, ["--data-dir", "state"]);
      assert.equal(code, 0, err);
    };
    await run();
    await m.from(`delete from t where id = 1; alter table t add c int default 5;
      alter table t rename column v to w; update t set w = 'x' where id = 2`);
    await run();
    const query = JSON.stringify(await queryFor("lake", ["id"]));
    assert.equal(
      await python(
        folder,
        `import duckdb\nr = duckdb.sql(${query})\nprint(r.columns, sorted(r.fetchall()))`,
      ),
      "['id', 'w', 'c'] [(2, 'x', 5), (3, 'c', 5)]",
    );
  });
}
