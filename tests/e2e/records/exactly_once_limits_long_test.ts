// Where `exactlyOnce` ends: edits, deleted offsets and jobs.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { once, writeManifest } from "../../support/jobs.ts";
import { PROTOS, runProgram } from "../../support/nodes.ts";
import { PostingNode, webService } from "../../support/posting_node.ts";
import { retry, until } from "../../support/until.ts";

Deno.test("what exactlyOnce writes again", (t) =>
  PostingNode.run({}, async (posting) => {
    const path = join(posting.folder, "out.db");
    using database = new DatabaseSync(path, { timeout: 30_000 });
    database.exec("pragma journal_mode = wal");
    let status = 503;
    await using service = webService(() => status);
    const cli = (...args: string[]) => runProgram([...args, "--server", posting.node.address]);
    const countOf = (table: string) => database.prepare(`select 1 from ${table}`).all().length;
    const sinkOf = (table: string, exactlyOnce = true) => {
      database.exec(`create table if not exists ${table} (n, parts)`);
      return { id: "db", sqlite: { path, table, exactlyOnce } };
    };
    const waitForRows = (table: string, count: number) =>
      until(`${count} rows in ${table}`, () => countOf(table) >= count || undefined);
    const finish = (name: string) => posting.when(name, ({ ledger }) => ledger.waiting === 0);

    await t.step(
      "a waiting record is written again after an edit of table, split or the option",
      async () => {
        // The second sink keeps the record waiting.
        const held = (sink: object) => ({ sinks: [sink, { http: { url: service.url } }] });
        const before = {
          same: held(sinkOf("same")),
          moved: held(sinkOf("moved")),
          unsplit: { ...held(sinkOf("unsplit")), steps: [{ split: "parts" }] },
          added: held(sinkOf("added", false)),
        };
        await posting.apply(before);
        for (const name of Object.keys(before)) {
          await posting.post(name, { parts: [{ n: 1 }] });
          await waitForRows(name, 1);
        }
        await posting.apply({
          moved: held(sinkOf("other")),
          unsplit: held(sinkOf("unsplit")),
          added: held(sinkOf("added")),
        });
        // A running node remembers which sinks have written a record.
        await posting.node.crash();
        status = 200;
        await posting.start();
        for (const name of Object.keys(before)) await finish(name);
        assert.deepEqual(["same", "other", "unsplit", "added"].map(countOf), [1, 1, 2, 2]);
      },
    );

    await t.step("a repeated post is written once for each branch", async () => {
      const from = ["left", "right"];
      const steps = from.map((id) => ({ id, from: "source", keep: ["n"] }));
      await posting.apply({ forked: { steps, sink: { ...sinkOf("forked"), from } } });
      for (let i = 0; i < 2; i++) {
        const headers = { "Idempotency-Key": "a" };
        assert.equal((await posting.tryPost("forked", { n: 1 }, { headers })).status, 200);
        await finish("forked");
        assert.equal(countOf("forked"), 2);
      }
    });

    await t.step("dead letters of another sink with the same id need --force", async () => {
      status = 422;
      await posting.apply({ taken: { sink: { id: "db", http: { url: service.url } } } });
      await posting.post("taken", { n: 1 });
      await posting.when("taken", (it) => it.dead_letters === 1);
      await posting.apply({ taken: { sink: sinkOf("taken") } });
      assert.match((await cli("dead", "replay", "taken")).stderr, /--force/);
      assert.equal(countOf("taken"), 0);
      await cli("dead", "replay", "taken", "--force");
      await waitForRows("taken", 1);
    });

    await t.step("a file is written again when a pattern replaces its path", async () => {
      await Deno.writeTextFile(join(posting.folder, "in.jsonl"), '{"n":1}\n');
      for (const [name, count] of [["in.jsonl", 1], ["in*.jsonl", 2]] as const) {
        const source = { file: join(posting.folder, name) };
        await posting.apply({ matched: { source, sink: sinkOf("matched") } });
        await posting.when("matched", ({ ledger }) => ledger.delivered >= count);
        assert.equal(countOf("matched"), count);
      }
    });

    const source = { generate: { count: 1, template: { n: "1" } } };

    await t.step("offsets delete writes the rows again", async () => {
      await posting.apply({ again: { source, sink: sinkOf("again") } });
      await until("the commit", async () => {
        const request = { source_id: "again/source" };
        const { offsets } = await posting.node.call(PROTOS.checkpoint.GetSourceOffset, request);
        return Number(offsets[0]) > 0 || undefined;
      });
      await retry("the offsets are deleted", async () => {
        const { code, stderr } = await cli("offsets", "delete", "again/source");
        assert.equal(code, 0, stderr);
      });
      await waitForRows("again", 2);
    });

    await t.step("a job writes generated rows again only without --data-dir", async () => {
      const sink = JSON.stringify(sinkOf("job"));
      await writeManifest(posting.folder, `source: ${JSON.stringify(source)}, sink: ${sink}`);
      const state = ["--data-dir", "state"];
      for (const [args, count] of [[state, 1], [state, 1], [[], 2]] as const) {
        const { code, err } = await once(posting.folder, args);
        assert.equal(code, 0, err);
        assert.equal(countOf("job"), count);
      }
    });

    await t.step("a job resumes after a restore, and knows the rows of its replays", async () => {
      const path = join(posting.folder, "restored.db");
      using restored = new DatabaseSync(path, { timeout: 30_000 });
      const sink = `sink: { sqlite: { path: ${path}, table: t, exactlyOnce: true } }`;
      const run = async (count: number, ...args: string[]) => {
        await writeManifest(
          posting.folder,
          `source: { generate: { count: ${count}, rate: 1000 } }, ${sink}`,
        );
        return (await once(posting.folder, [
          "--data-dir",
          "restored",
          "--rejects",
          "rejects.jsonl",
          ...args,
        ])).code;
      };
      restored.exec(`create table t (id); create trigger refuse before insert on t when new.id = 2
        begin select raise(abort, 'refused'); end`);
      assert.equal(await run(3), 3);
      restored.exec("drop trigger refuse");
      assert.equal(await run(3, "--replay"), 0);
      // As a backup from before the last audit, so that the source goes back before the replayed record.
      restored.exec(`create table saved as select * from conveyor_progress;
        update saved set content = json_remove(content, '$.finished') where last_number = ''`);
      assert.equal(await run(5), 0);
      restored.exec(`delete from t where id > 3; delete from conveyor_progress;
        insert into conveyor_progress select * from saved`);
      assert.equal(await run(5), 4);
      assert.deepEqual(restored.prepare("select id from t order by 1").all().map(({ id }) => id), [
        1,
        2,
        3,
        4,
        5,
      ]);
    });
  }));
