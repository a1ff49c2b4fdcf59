// The pipelines of config/deploy/logs, on programs that disagree about their fields.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { ROOT } from "../../../scripts/program.ts";
import { run } from "../../support/commands.ts";
import { addContainer, dockerEntries, LOG_TIME } from "../../support/container_logs.ts";
import { jobCommand, jobFolder } from "../../support/jobs.ts";
import { startOpenSearch } from "../../support/log_stores.ts";

const MESSAGES = [
  "Starting",
  "ERROR no payment\njava.io.IOException: closed\n\tat Shop.pay(Shop.java:8)",
  '{"level":"error","message":"inner","time":"noon","user":{"id":7}}',
  '{"level":30,"time":1,"user":"ann","user.id":"x"}',
  '{"a":null,"b":[null,[1,{"c":[]}],{}],"n":123456789012345678901234567890,"e":1e999}',
  '{"":1}',
  '{".":2,"a..b":3,"c.":{".d":4}}',
  '{"twice":1,"twice":2}',
  '{"a":{"twice":1,"twice":2}}',
  '{"only":null}',
  '{"half":"\\ud800"}',
  "{}",
  "{'python': 1}",
  "42",
  `${'{"a":'.repeat(40)}1${"}".repeat(40)}`,
  JSON.stringify({ ids: Array(15_000).fill(1) }),
  JSON.stringify({ rows: Array(3_900).fill({ b: 1 }) }),
  JSON.stringify({ stack: "é".repeat(15_900) }),
  JSON.stringify({ stack: "é".repeat(20_000) }),
  JSON.stringify(Object.fromEntries(Array.from({ length: 1_500 }, (_, i) => [`k${i}`, i]))),
];

const shipped = (name: string) => Deno.readTextFileSync(join(ROOT, "config/deploy/logs", name));

Deno.test("the collectors store each trace and each line of JSON as one document", async (t) => {
  await using home = await jobFolder();
  await using server = await startOpenSearch(home.path);
  const ask = async (method: string, path: string, body: string | null = null) => {
    const headers = { "content-type": "application/json" };
    return await (await fetch(`${server.origin}/${path}`, { method, headers, body })).json();
  };
  await ask("PUT", "_index_template/containers", shipped("index-template.json"));
  const lines = MESSAGES.join("\n").split("\n");
  for (const runtime of ["docker", "kubernetes", "dockerd"]) {
    await t.step(runtime, async () => {
      await using folder = await jobFolder({
        "log/pods/shop_web_1/app/0.log": lines.map((it) => `${LOG_TIME} stdout F ${it}\n`).join(""),
      });
      const entries = lines.flatMap((it) => dockerEntries(it));
      await addContainer(`${folder.path}/lib/docker/containers`, "ab", entries);
      if (runtime === "dockerd") {
        // Kubernetes on Docker has only links.
        const link = `${folder.path}/log/pods/shop_web_1/app/0.log`;
        await Deno.remove(link);
        await Deno.symlink(`${folder.path}/lib/docker/containers/ab/ab-json.log`, link);
      }
      const name = runtime === "docker" ? runtime : "kubernetes";
      const pipeline = shipped(`pipelines/${name}.yaml`).replaceAll("/var/", `${folder.path}/`);
      const path = `${folder.path}/job.yaml`;
      await Deno.writeTextFile(path, `${pipeline}---\n${shipped("pipelines/opensearch.yaml")}`);
      const env = [
        `OPENSEARCH_BULK_URL=${server.origin}/_bulk`,
        "OPENSEARCH_AUTHORIZATION=Basic eDp5",
      ];
      await run("env", `LOG_HOST=${runtime}`, ...env, ...jobCommand(["once", "-f", path]));
      await ask("POST", "_refresh");
      const search = async (query: string) => {
        const { hits } = await ask(
          "GET",
          `containers-2026-12-31/_search?size=99&q=host:${runtime} AND ${query}`,
        );
        return hits.hits.map((it: { _source: { message: string } }) => it._source.message).sort();
      };
      assert.deepEqual(await search("*"), MESSAGES.toSorted());
      assert.deepEqual(await search("fields.level:error"), [MESSAGES[2]]);
      assert.deepEqual(await search("fields.level:30"), [MESSAGES[3]]);
    });
  }
});
