// Secrets in files are replaced while records flow.

import assert from "node:assert/strict";
import { join } from "@std/path";
import postgres from "postgres";
import { HttpApiClient } from "../../support/http_api.ts";
import { withNode, withTempDir } from "../../support/nodes.ts";
import { TestPostgres } from "../../support/postgres/start.ts";
import { until } from "../../support/until.ts";

Deno.test(
  "running steps take a replaced secret, and every record arrives once",
  () =>
    withTempDir(async (dir) => {
      await using server = await TestPostgres.start("server", {
        settings: ["wal_level = logical"],
      });
      const sql = postgres(server.url, { onnotice() {}, max: 1 });
      await using _ = { [Symbol.asyncDispose]: () => sql.end() };
      await sql.unsafe(`create table a (id int primary key); insert into a values (1);
      create table b (id int, writer text default current_user)`);
      const [url, token] = [{ file: join(dir, "url") }, { file: join(dir, "token") }];
      // The node must not find an empty file.
      const write = async (path: string, text: string) => {
        await Deno.writeTextFile(`${path}.new`, text);
        await Deno.rename(`${path}.new`, path);
      };
      const replace = async (user: string) => {
        await sql.unsafe(`create role ${user} login superuser`);
        await write(url.file, server.url.replace("postgres@", `${user}@`));
        await write(token.file, `token-${user}`);
      };
      await replace("u0");
      const specs = {
        rows: {
          source: {
            postgres: { url, table: "a", cursor: ["id"], follow: true, interval: "100ms" },
          },
        },
        changes: { source: { postgres_changes: { url, tables: ["a"] } } },
        posts: { source: { http: { token } }, sink: { postgres: { url, table: "b" } } },
      };
      await withNode(async (node) => {
        const { http } = await node.process.event("serving");
        const manifest = Object.entries(specs).map(([name, spec]) =>
          JSON.stringify({
            ...{ apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name } },
            spec: { sink: { file: join(dir, `${name}.jsonl`) }, ...spec },
          })
        ).join("\n---\n");
        const api = await HttpApiClient.connect(`http://${http}`);
        assert.deepEqual((await api.call("POST /api/manifests/apply", { manifest })).errors, []);
        const idsIn = async (name: string) => {
          const text = await Deno.readTextFile(join(dir, `${name}.jsonl`)).catch(() => "");
          return [...text.matchAll(/"id":(\d+)/g)].map(([, id]) => Number(id));
        };
        let [rowCount, postCount] = [1, 0];
        const post = async (user: string) => {
          const response = await fetch(`http://${http}/push/posts`, {
            ...{ method: "POST", body: `{"id":${postCount + 1}}` },
            headers: { authorization: `Bearer token-${user}` },
          });
          await response.body?.cancel();
          if (response.ok) postCount++;
          return response.status;
        };
        await until("the path is served", async () => await post("u0") === 200 || undefined);
        await until("the snapshot is read", async () => (await idsIn("changes"))[0]);

        for (const [old, user] of [["u0", "u1"], ["u1", "u2"]] as const) {
          await replace(user);
          await until(`only ${user} is in use`, async () => {
            await sql`insert into a values (${++rowCount})`;
            const status = await post(user);
            assert.ok([200, 401, 503].includes(status), String(status));
            const sessions = await sql`select from pg_stat_activity where usename = ${old}`;
            const written = await sql`select from b where writer = ${user}`;
            return (status === 200 && sessions.length === 0 && written.length > 0) || undefined;
          });
          assert.equal(await post(old), 401);
        }
        await sql`insert into a values (${++rowCount})`;
        const read = async () => [
          ...await Promise.all(["rows", "changes"].map(idsIn)),
          (await sql`select id from b order by id`).map(({ id }) => id),
        ];
        const expected = [rowCount, rowCount, postCount]
          .map((length) => Array.from({ length }, (_, i) => i + 1));
        await until(
          "the last records arrive",
          async () =>
            (await read()).every((ids, i) => ids.at(-1) === expected[i]!.length) || undefined,
        );
        assert.deepEqual(await read(), expected);
      }, { env: { CONVEYOR_STEPS__PATHS: dir } });
    }),
);
