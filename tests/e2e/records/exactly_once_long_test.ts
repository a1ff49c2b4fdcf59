// A sink with `exactlyOnce` on a real node: what is written once, and what is written again on purpose.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { PROTOS } from "../../support/nodes.ts";
import { PostingNode, webService } from "../../support/posting_node.ts";
import { until } from "../../support/until.ts";
import { rows } from "../../support/jobs.ts";
import { run } from "../../support/commands.ts";
import { MockS3 } from "../../support/s3/mock.ts";
import { mapPayloads, UserService } from "../../support/user_services.ts";

const ROWS = 30_000;

Deno.test("exactlyOnce over crashes, resets, a new pipeline and a restored database", (t) =>
  PostingNode.run({}, async (posting) => {
    const [path, input] = [join(posting.folder, "out.db"), join(posting.folder, "in.jsonl")];
    using database = new DatabaseSync(path, { timeout: 30_000 });
    database.exec("pragma journal_mode = wal; create table items (id, n); create table posts (id)");
    const countOf = (table: string) =>
      Number(database.prepare(`select count(*) as n from ${table}`).get()?.n);
    const sinkOf = (table: string) => ({ sqlite: { path, table, exactlyOnce: true } });
    const items = {
      source: { file: input },
      steps: [{ split: { field: "parts", set: { id: "record.json.id" } } }],
      sink: sinkOf("items"),
    };
    const offsetOf = async (source_id: string) => {
      const { offsets } = await posting.node.call(PROTOS.checkpoint.GetSourceOffset, { source_id });
      return offsets[0] ?? "0";
    };
    const finish = async (table: string, count: number) => {
      await until(`${count} rows`, () => countOf(table) >= count || undefined, {
        progress: () => countOf(table),
      });
      await posting.when(table, ({ ledger }) => ledger.waiting === 0);
      assert.equal(countOf(table), count);
    };
    const writeInput = (count: number) =>
      Deno.writeTextFile(
        input,
        Array.from({ length: count }, (_, id) => `{"id":${id},"parts":[{"n":1},{"n":2}]}\n`).join(
          "",
        ),
      );

    await t.step("the parts of a file arrive once, although the node is killed", async () => {
      await writeInput(ROWS);
      // The sink cannot finish before a kill: all rows after the gate fail with an integer overflow,
      // which blocks the stage. `raise` would make them dead letters.
      database.exec(`create table gate as select ${ROWS / 4} as id;
        create trigger outage before insert on items when new.id >= (select id from gate)
        begin select abs(-9223372036854775807 - sign(new.id)); end`);
      await posting.apply({ items });
      for (const rows of [1, ROWS / 2, ROWS]) {
        await until(`${rows} rows`, () => countOf("items") >= rows || undefined, { everyMs: 5 });
        await posting.node.crash();
        assert.ok(countOf("items") < 2 * ROWS, "the kill came after the last row");
        database.exec(`update gate set id = id + ${ROWS / 4}`);
        await posting.start();
      }
      await finish("items", 2 * ROWS);
      assert.equal(countOf("(select distinct id, n from items)"), 2 * ROWS);
    });

    await t.step("a new pipeline of the same name writes again, and so does a reset", async () => {
      await posting.node.call(PROTOS.admin.DeletePipeline, { pipeline_id: "items", force: true });
      database.exec("delete from items");
      await writeInput(10);
      await posting.apply({ items });
      await finish("items", 20);
      await until("the commit", async () => await offsetOf("items/source") !== "0" || undefined);
      await until("the reset", async () => {
        const request = { source_id: "items/source", partition: 0, offset: "0", reset: true };
        return await posting.node.call(PROTOS.checkpoint.CommitOffset, request).catch(() => {});
      });
      await finish("items", 40);
    });

    await t.step("posts arrive once, and a database that goes back is reported", async () => {
      await posting.apply({ posts: { sink: sinkOf("posts") } });
      await posting.post("posts", { id: 1 });
      await finish("posts", 1);
      database.exec("create table backup as select * from conveyor_progress");
      await posting.post("posts", { id: 2 });
      await finish("posts", 2);
      await until("the cluster knows the second write", async () => {
        const request = { service_id: "posts/sink/progress" };
        const { data } = await posting.node.call(PROTOS.checkpoint.GetCheckpoint, request);
        return /"writes":2/.test(new TextDecoder().decode(data as never)) || undefined;
      });
      await posting.node.crash();
      database.exec(`delete from conveyor_progress; delete from posts where id = 2;
        insert into conveyor_progress select * from backup`);
      await posting.start();
      await posting.post("posts", { id: 3 });
      await posting.when(
        "posts",
        (it) => /database was restored: rows are missing/.test(JSON.stringify(it)),
      );
      assert.equal(countOf("posts"), 1);
      database.exec("update conveyor_progress set warning = null");
      await finish("posts", 2);
      database.exec("delete from conveyor_progress");
      await posting.post("posts", { id: 4 });
      await posting.when("posts", (it) => /was emptied/.test(JSON.stringify(it)));
      assert.equal(countOf("posts"), 2);
      database.exec("update conveyor_progress set warning = null");
      await posting.post("posts", { id: 5 });
      await finish("posts", 4);
      await posting.when("posts", ({ state }) => state !== "blocked");
    });

    await t.step("rows of s3 and of a followed file arrive once after a kill", async () => {
      await using s3 = new MockS3();
      let status = 503;
      await using other = webService(() => status);
      const path = join(posting.folder, "followed.jsonl");
      s3.put("a.jsonl", rows(1, 20));
      await Deno.writeTextFile(path, rows(1, 20));
      for (
        const [name, source] of Object.entries({
          objects: { s3: s3.options },
          followed: { file: { path, follow: true } },
          touched: { file: path },
        })
      ) {
        status = 503;
        database.exec(`create table ${name} (id)`);
        // The second sink keeps the offset from passing the written rows.
        await posting.apply({
          [name]: { source, sinks: [sinkOf(name), { http: { url: other.url } }] },
        });
        await until("the rows", () => countOf(name) === 20 || undefined, { everyMs: 5 });
        await posting.node.crash();
        if (name === "touched") await Deno.utime(path, new Date(), new Date());
        status = 200;
        await posting.start();
        await posting.when(name, ({ ledger }) => ledger.delivered >= 20);
        assert.equal(countOf(name), 20);
      }
    });

    await t.step("the outputs of a service arrive once after a kill", async () => {
      let callCount = 0;
      const service = await UserService.transform(mapPayloads((payload) => {
        callCount++;
        return [payload, payload, '{"id":0}'];
      }));
      using cleanUp = new DisposableStack();
      cleanUp.defer(() => service.crash());
      let status = 503;
      await using other = webService(() => status);
      database.exec("create table outputs (id)");
      const { host, port } = service.endpoint;
      await posting.apply({
        outputs: {
          steps: [{ grpc: { endpoint: `${host}:${port}` } }],
          sinks: [sinkOf("outputs"), { http: { url: other.url } }],
        },
      });
      await posting.post("outputs", [{ id: 1 }, { id: 2 }]);
      await until("the rows", () => countOf("outputs") >= 6 || undefined);
      await posting.node.crash();
      status = 200;
      await posting.start();
      await finish("outputs", 6);
      assert.ok(callCount > 2, "the kill has repeated no record");
      const ids = database.prepare("select id from outputs order by id").all().map(({ id }) => id);
      assert.deepEqual(ids, [0, 0, 1, 1, 2, 2]);
    });

    await t.step("a file keeps its ids with new options, and as a copy of itself", async () => {
      const path = join(posting.folder, "kept.jsonl");
      database.exec("create table kept (id)");
      await Deno.writeTextFile(path, `${rows(1, 100)}{"id":}\n`);
      await posting.apply({ kept: { source: { file: path }, sink: sinkOf("kept") } });
      await posting.when("kept", ({ ledger }) => ledger.dead === 1);
      await posting.apply({
        kept: { source: { file: { path, format: "jsonl" } }, sink: sinkOf("kept") },
      });
      await posting.node.stop();
      await run("cp", "-p", path, `${path}.copy`);
      await Deno.rename(`${path}.copy`, path);
      await posting.start();
      await until("the file is read", async () => {
        const { status } = await posting.node.call(PROTOS.admin.GetPipeline, {
          pipeline_id: "kept",
        });
        return status?.stage_statuses.source?.finished && status.ledger?.waiting === "0" ||
          undefined;
      });
      assert.equal(countOf("kept"), 100);
    });

    await t.step("after a restore, every file resumes where the database is", async () => {
      const append = (name: string, from: number, to: number) =>
        Deno.writeTextFile(join(posting.folder, `${name}.log`), rows(from, to), { append: true });
      const restore = () =>
        database.exec(`begin; delete from logs where id > 100;
          delete from conveyor_progress; insert into conveyor_progress select * from saved; commit`);
      database.exec("create table logs (id)");
      await append("a", 1, 100);
      const file = { path: join(posting.folder, "*.log"), format: "jsonl", follow: true };
      await posting.apply({ logs: { source: { file }, sink: sinkOf("logs") } });
      await finish("logs", 100);
      database.exec("create table saved as select * from conveyor_progress");
      await append("a", 101, 150);
      await append("b", 151, 200);
      await finish("logs", 200);
      restore();
      await append("a", 201, 210);
      await finish("logs", 210);
      // Also without a new record.
      await posting.node.stop();
      restore();
      await posting.start();
      await finish("logs", 210);
      assert.equal(countOf("(select distinct id from logs)"), 210);
    });

    await t.step(
      "an edit that moves the items of a split neither skips nor repeats one",
      async () => {
        await using down = webService(() => 503);
        database.exec("create table parts (n)");
        const keep = (list: string) =>
          posting.apply({
            parts: {
              steps: [{ set: { list } }, { split: "list" }],
              sinks: [sinkOf("parts"), { http: { url: down.url } }],
            },
          });
        await keep("[record.json.parts[1]]");
        await posting.post("parts", { parts: [{ n: 1 }, { n: 2 }] });
        await until("the second item", () => countOf("parts") === 1 || undefined);
        await keep("record.json.parts");
        await until("the first item", () => countOf("parts") > 1 || undefined);
        assert.deepEqual(database.prepare("select n from parts").all().map(({ n }) => n), [2, 1]);
      },
    );
  }));
