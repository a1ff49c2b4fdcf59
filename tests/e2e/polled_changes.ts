// The changes that a polling source notices in every database.

import assert from "node:assert/strict";
import { systemClock } from "../../lib/base/system.ts";
import { openSource } from "../../lib/engine/catalog/mod.ts";
import { SourceRun, testContext } from "../../lib/steps/fixtures_test.ts";
import { ON_NODE, type ResumePoint, type SourceKind, StageNotices } from "../../lib/steps/mod.ts";

type Read = {
  readonly ids: number[];
  readonly warnings: string;
  readonly codes: string[];
  readonly position: string;
};

export async function testChangedTables(
  t: Deno.TestContext,
  kind: SourceKind,
  url: string,
  run: (statements: string) => Promise<unknown>,
): Promise<void> {
  const create = (table: string, count: number): Promise<unknown> => {
    const rows = Array.from({ length: count }, (_, i) => `(${i + 2}, '2020-03-01 10:00:00', 0)`);
    return run(
      `create table ${table} (id int primary key, at timestamp null, n int); insert into ${table} values ${rows}`,
    );
  };
  /** Each call of the result is a restart, which knows only the last position. */
  const restarts = (
    options: object,
    key: string[],
  ): (edit?: (position: string) => string) => Promise<Read> => {
    let from: ResumePoint | undefined;
    return async (edit) => {
      if (from && edit) {
        const position = new TextEncoder().encode(edit(new TextDecoder().decode(from.position)));
        from = { sequence: from.sequence, position };
      }
      const status = new StageNotices(systemClock);
      const context = testContext({ status, sinkKey: () => key });
      const source = new SourceRun(openSource(kind, { url, cursor: ["at"], ...options }, context), {
        from,
      });
      await source.finished;
      assert.ifError(source.error);
      from = source.records.at(-1) ?? from;
      const ids = source.payloads.map((it) => JSON.parse(it).id);
      return {
        ids,
        warnings: status.warnings.join(),
        codes: status.problems.map(({ code }) => code),
        position: new TextDecoder().decode(from?.position),
      };
    };
  };

  await t.step(
    "ties and columns are read again with a key, and block or are reported without",
    async () => {
      await create("tied", 2);
      const keyed = restarts({ table: "tied" }, ["id"]);
      const plain = restarts({ table: "tied" }, []);
      const blocked = restarts({ table: "tied" }, []);
      await keyed();
      await blocked();
      await run("insert into tied values (1, '2020-03-01 10:00:00', 0)");
      assert.deepEqual((await keyed()).ids, [1, 2, 3]);
      await assert.rejects(blocked(), /1 rows of table tied got the cursor .* give the sink `key`/);
      await plain();
      const changes = [
        ["alter table tied add m int default 7", /new or changed column "m"/],
        ["alter table tied rename column m to k", /new or changed column "k"/],
      ] as const;
      for (const [change, warning] of changes) {
        await run(change);
        assert.deepEqual((await keyed()).ids, [1, 2, 3]);
        const { ids, warnings } = await plain();
        assert.deepEqual(ids, []);
        assert.match(warnings, warning);
      }
      assert.deepEqual((await keyed()).ids, []);
      await run("update tied set n = 1 where id = 1");
      assert.deepEqual((await keyed()).ids, [1, 2, 3]);
    },
  );

  await t.step(
    "a new column is still named after a restart, until a key has it filled",
    async () => {
      await create("lacking", 1);
      const key: string[] = [];
      const read = restarts({ table: "lacking" }, key);
      await read();
      await run("alter table lacking add m int default 7");
      await run("insert into lacking (id, at) values (3, '2020-03-02 10:00:00')");
      assert.deepEqual((await read()).ids, [3]);
      assert.match((await read()).warnings, /^the columns of table lacking have changed/);
      key.push("id");
      assert.deepEqual((await read()).ids, [2, 3]);
      const { ids, warnings } = await read();
      assert.deepEqual([ids, warnings], [[], ""]);
    },
  );

  await t.step("a changed row with the last cursor is reported without a key", async () => {
    await create("edited", 2);
    const read = restarts({ table: "edited" }, []);
    await read();
    assert.equal((await read()).warnings, "");
    await run("update edited set n = 1 where id = 2");
    const { ids, warnings, codes } = await read();
    assert.deepEqual([ids, codes], [[], ["target_differs"]]);
    assert.match(warnings, /rows that have changed but kept the cursor .*: 1;/);
  });

  await t.step("an overlap is read again only if it has changed", async () => {
    await create("lapped", 300);
    const read = restarts({ table: "lapped", overlap: "1h" }, ["id"]);
    await read();
    assert.deepEqual((await read()).ids, []);
    await run(
      "insert into lapped values (0, '2020-03-01 08:30:00', 0), (1, '2020-03-01 09:30:00', 0)",
    );
    const { ids } = await read();
    assert.deepEqual([ids[0], ids.length], [1, 301]);
  });

  await t.step("a position of 0.7.0 lacks the field seen, and continues", async () => {
    await create("older", 2);
    const read = restarts({ table: "older" }, ["id"]);
    await read();
    await run("insert into older values (4, '2020-03-01 10:00:00', 0)");
    const { ids, position } = await read((text) => {
      // The first of two equal keys has the origin, which `JSON.parse` would drop.
      const older = text.replace(/,"seen":\{.*\}\},/, "},");
      assert.doesNotMatch(older, /seen/);
      return older;
    });
    assert.deepEqual(ids, [4]);
    assert.match(position, /seen/);
  });

  await t.step(
    "a running source notices a new column, but not a change of its last id",
    async () => {
      await create("running", 2);
      const context = testContext({ mode: ON_NODE, sinkKey: () => ["id"] });
      const source = new SourceRun(
        openSource(kind, { url, table: "running", interval: "100ms" }, context),
      );
      await source.waitFor(2);
      await run("update running set n = 1; insert into running (id) values (4)");
      await source.waitFor(3);
      await run("alter table running add m int default 7");
      await source.waitFor(6);
      const rows = (await source.stop()).map((it) => JSON.parse(it));
      assert.equal(rows.map(({ id, m = "" }) => `${id}:${m}`).join(" "), "2: 3: 4: 2:7 3:7 4:7");
    },
  );
}
