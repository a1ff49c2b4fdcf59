// What the commands of docs/recipes.md and docs/apis.md do not show: the content of databases.

import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { join } from "@std/path";
import { ROOT } from "../../scripts/program.ts";
import { stepsOf } from "./page.ts";
import { Session } from "./session.ts";

const FILES = new Map(
  ["docs/recipes.md", "docs/apis.md"]
    .flatMap((page) => stepsOf(Deno.readTextFileSync(join(ROOT, page))))
    .flatMap((step) => step.kind === "file" ? [[step.name, step.text]] : []),
);

Deno.test("no recipe has more than 15 lines", () => {
  const manifests = [...FILES].filter(([name]) => name.endsWith(".yaml"));
  assert.equal(manifests.length, 7);
  for (const [name, text] of manifests) assert.ok(text.trim().split("\n").length <= 15, name);
});

Deno.test("the recipes fill their databases", async () => {
  const api = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
    if (request.headers.get("authorization") !== "Bearer t") {
      return new Response("", { status: 401 });
    }
    const isSecond = new URL(request.url).searchParams.get("cursor") === "b";
    return Response.json(
      isSecond ? { data: [{ id: 2 }] } : { data: [{ id: 1 }], next_cursor: "b" },
    );
  });
  const session = await Session.open();
  const query = (file: string, sql: string, before = "") => {
    using db = new DatabaseSync(join(session.dir, "work", file));
    db.exec(before);
    return db.prepare(sql).all().map(Object.values);
  };
  try {
    for (const [name, text] of FILES) {
      const local = text.replace("https://example.com", `http://127.0.0.1:${api.addr.port}`);
      await Deno.writeTextFile(join(session.dir, "work", name), local);
    }
    const command = "conveyor-etl-router once -f load.yaml -f requests.yaml -f tickets.yaml";
    const lines = await session.run(`TICKETS_AUTHORIZATION='Bearer t' ${command}; echo $?`);
    assert.equal(lines.at(-1), "0", lines.join("\n"));
    assert.deepEqual(query("shop.db", "select id, ordered, net from orders"), [
      [1, "2026-12-17T00:00:00.000Z", 1200.5],
      [2, "2026-12-18T00:00:00.000Z", 80],
    ]);
    assert.deepEqual(
      query("web.db", "select * from requests_per_minute", FILES.get("per_minute.sql")),
      [["2026-12-17 09:00", 2, 1], ["2026-12-17 09:01", 1, 0]],
    );
    assert.deepEqual(query("support.db", "select id from tickets"), [[1], [2]]);
  } finally {
    await session.close();
    await api.shutdown();
  }
});
