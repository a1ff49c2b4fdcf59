// After a restart, a built-in source continues after the records that are stored or committed.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { PROTOS, runProgram, TestNode, withTempDir } from "../../support/nodes.ts";
import { until } from "../../support/until.ts";

const COUNT = 30_000;
const IDS = Array.from({ length: COUNT }, (_, i) => i + 1);
const isTorn = (id: number) => id % 1_000 === 1;
const hasNoNet = (id: number) => id % 1_000 === 2;
const isCancelled = (id: number) => id % 5 === 0;

function lineOf(id: number): string {
  if (isTorn(id)) return `{"id":${id},"net":}`;
  if (hasNoNet(id)) return JSON.stringify({ id, status: "new" });
  return JSON.stringify({ id, status: isCancelled(id) ? "cancelled" : "new", net: 1 });
}

Deno.test("crashes in the middle of a file leave ids, ledger and dead letters exact", () =>
  withTempDir(async (folder) => {
    const [input, output, pipelines, dataDir] = ["in.jsonl", "out.jsonl", "pipelines", "data"]
      .map((name) => join(folder, name)) as [string, string, string, string];
    await Deno.writeTextFile(input, `${IDS.map(lineOf).join("\n")}\n`);
    await Deno.mkdir(pipelines);
    const manifest = JSON.stringify({
      ...{ apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name: "orders" } },
      spec: {
        source: { file: input },
        steps: [
          { filter: 'record.json.status != "cancelled"' },
          { set: { gross: "record.json.net * 2", number: "string(record.sequence_number)" } },
        ],
        sink: { file: output, maxRecordsPerSecond: 10_000 },
      },
    });
    await Deno.writeTextFile(join(pipelines, "orders.yaml"), manifest);
    const env = { CONVEYOR_STEPS__PATHS: folder };
    const start = () => TestNode.start({ dataDir, env, flags: ["--pipelines", pipelines] });
    let node = await start();
    const finishes = (count: number) =>
      until(`${count} records are finished`, async () => {
        const { status } = await node.call(PROTOS.admin.GetPipeline, { pipeline_id: "orders" })
          .catch(() => ({ status: undefined }));
        const { accepted = "0", waiting = "0" } = status?.ledger ?? {};
        return Number(accepted) - Number(waiting) >= count ? status!.ledger! : undefined;
      });
    try {
      for (const count of [4_000, 15_000]) {
        await finishes(count);
        await node.crash();
        node = await start();
      }
      const { accepted, delivered, filtered, dead } = await finishes(COUNT);
      const kept = IDS.filter((id) => !isTorn(id) && !hasNoNet(id) && !isCancelled(id));
      assert.deepEqual(
        [accepted, delivered, filtered, dead].map(Number),
        [COUNT, kept.length, COUNT / 5, 60],
      );
      // The ledger counts a dead letter before it is stored.
      await until("the dead letters are stored", async () => {
        const { status } = await node.call(PROTOS.admin.GetPipeline, { pipeline_id: "orders" });
        const stages = Object.values(status!.stage_statuses);
        return stages.reduce((sum, it) => sum + Number(it.records_dead), 0) >= 60 || undefined;
      });
      const list = ["dead", "list", "orders", "-o", "json"];
      const { records } = JSON.parse(
        (await runProgram([...list, "--server", node.address])).stdout,
      );
      assert.deepEqual(
        records.map((it: { metadata: { line: string } }) => Number(it.metadata.line))
          .sort((a: number, b: number) => a - b),
        IDS.filter((id) => isTorn(id) || hasNoNet(id)),
      );
      const lines = new Set((await Deno.readTextFile(output)).trim().split("\n"));
      assert.deepEqual([...lines].map((line) => JSON.parse(line).id), kept);
    } finally {
      await node.crash();
    }
  }));

Deno.test("a file that is replaced while its records wait loses none at a restart", () =>
  withTempDir(async (folder) => {
    const [input, path] = [join(folder, "in.jsonl"), join(folder, "orders.yaml")];
    const manifest = JSON.stringify({
      ...{ apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name: "orders" } },
      spec: { source: { file: input }, sink: { file: join(folder, "in.jsonl", "no folder") } },
    });
    await Deno.writeTextFile(path, manifest);
    await Deno.writeTextFile(input, '{"day":1}\n');
    const options = { dataDir: join(folder, "data"), env: { CONVEYOR_STEPS__PATHS: folder } };
    let node = await TestNode.start(options);
    const run = (...args: string[]) => runProgram([...args, "--server", node.address]);
    const statusOnceWaiting = (count = "1") =>
      until("the record waits", async () => {
        const { status } = await node.call(PROTOS.admin.GetPipeline, { pipeline_id: "orders" });
        return status?.ledger?.waiting === count ? JSON.stringify(status) : undefined;
      });
    try {
      assert.equal((await run("apply", "-f", path)).code, 0);
      await statusOnceWaiting();
      await node.stop();
      node = await TestNode.start(options);
      assert.doesNotMatch(await statusOnceWaiting(), /was replaced/);
      await node.stop();
      await Deno.writeTextFile(input, '{"day":2}\n');
      node = await TestNode.start(options);
      assert.doesNotMatch(await statusOnceWaiting("2"), /was replaced/);
    } finally {
      await node.crash();
    }
  }));

Deno.test("a job delivers what its last run has read, also after the file was replaced", () =>
  withTempDir(async (folder) => {
    const [input, out, path, rejects] = ["in.jsonl", "out", "orders.yaml", "rejects.jsonl"]
      .map((name) => join(folder, name)) as [string, string, string, string];
    const manifest = JSON.stringify({
      ...{ apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name: "orders" } },
      spec: {
        source: { file: { path: input, loadChecks: "none" } },
        sink: { file: join(out, "out.jsonl") },
      },
    });
    await Deno.writeTextFile(path, manifest);
    const run = () =>
      runProgram(["once", "-f", path, "--data-dir", join(folder, "data"), "--rejects", rejects]);
    await Deno.writeTextFile(input, '{"day":1}\n');
    // A file in place of the folder fails the sink.
    await Deno.writeTextFile(out, "");
    assert.equal((await run()).code, 1);
    await Deno.remove(out);
    await Deno.writeTextFile(input, '{"day":2}\n');
    assert.equal((await run()).code, 0);
    assert.equal(await Deno.readTextFile(join(out, "out.jsonl")), '{"day":1}\n{"day":2}\n');
  }));

Deno.test("failed runs of a job do not add the items of an API again", () =>
  withTempDir(async (folder) => {
    const items = [{ id: 1 }, { id: 2 }];
    await using api = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
      return Response.json(items.slice(Number(new URL(request.url).searchParams.get("skip"))));
    });
    const [out, path] = [join(folder, "out"), join(folder, "orders.yaml")];
    const manifest = JSON.stringify({
      ...{ apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name: "orders" } },
      spec: {
        source: {
          poll: {
            url: `http://127.0.0.1:${api.addr.port}/orders`,
            offset: { parameter: "skip" },
            order: "oldest_first",
          },
        },
        sink: { file: join(out, "out.jsonl") },
      },
    });
    await Deno.writeTextFile(path, manifest);
    const run = () => runProgram(["once", "-f", path, "--data-dir", join(folder, "data")]);
    await Deno.writeTextFile(out, "");
    assert.equal((await run()).code, 1);
    await Deno.remove(out);
    assert.equal((await run()).code, 0);
    assert.equal(await Deno.readTextFile(join(out, "out.jsonl")), '{"id":1}\n{"id":2}\n');
  }));

Deno.test("a restart does not add the waiting items of an API again", () =>
  withTempDir(async (folder) => {
    const items = [{ id: 1 }, { id: 2 }];
    let skipped = 0;
    await using api = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
      skipped = Number(new URL(request.url).searchParams.get("skip"));
      return Response.json(items.slice(skipped));
    });
    const [out, pipelines] = [join(folder, "out"), join(folder, "pipelines")];
    const url = `http://127.0.0.1:${api.addr.port}/orders`;
    const manifest = JSON.stringify({
      ...{ apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name: "orders" } },
      spec: {
        source: { poll: { url, offset: { parameter: "skip" }, order: "oldest_first" } },
        sink: { file: join(out, "out.jsonl") },
      },
    });
    await Deno.mkdir(pipelines);
    await Deno.writeTextFile(join(pipelines, "orders.yaml"), manifest);
    await Deno.writeTextFile(out, "");
    const start = () =>
      TestNode.start({
        ...{ dataDir: join(folder, "data"), flags: ["--pipelines", pipelines] },
        env: { CONVEYOR_STEPS__PATHS: folder },
      });
    let node = await start();
    try {
      await until("the items wait", async () => {
        const { status } = await node.call(PROTOS.admin.GetPipeline, { pipeline_id: "orders" })
          .catch(() => ({ status: null }));
        return (skipped === 2 && status?.ledger?.waiting === "2") || undefined;
      });
      await node.stop();
      items.push({ id: 3 });
      await Deno.remove(out);
      node = await start();
      const written = await until("the new item", async () => {
        const text = await Deno.readTextFile(join(out, "out.jsonl")).catch(() => "");
        return text.endsWith('{"id":3}\n') ? text : undefined;
      });
      assert.equal(written, '{"id":1}\n{"id":2}\n{"id":3}\n');
    } finally {
      await node.crash();
    }
  }));

Deno.test("a stop within the first read of a file repeats no record", () =>
  withTempDir(async (folder) => {
    const [input, output, path] = ["in.jsonl", "out.jsonl", "orders.yaml"]
      .map((name) => join(folder, name)) as [string, string, string];
    const lines = IDS.slice(0, 300).map((id) => `{"id":${id}}\n`).join("");
    const manifest = JSON.stringify({
      ...{ apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name: "orders" } },
      spec: { source: { file: input }, sink: { file: output, maxRecordsPerSecond: 20 } },
    });
    await Deno.writeTextFile(input, lines);
    await Deno.writeTextFile(path, manifest);
    const options = { dataDir: join(folder, "data"), env: { CONVEYOR_STEPS__PATHS: folder } };
    let node = await TestNode.start(options);
    const delivers = (count: number) =>
      until(`${count} records are delivered`, async () => {
        const { status } = await node.call(PROTOS.admin.GetPipeline, { pipeline_id: "orders" });
        return Number(status?.ledger?.delivered) >= count ? status!.ledger! : undefined;
      });
    try {
      assert.equal((await runProgram(["apply", "-f", path, "--server", node.address])).code, 0);
      await until("some records are written", async () => {
        return (await Deno.readTextFile(output).catch(() => "")).includes('"id":21}') || undefined;
      });
      await node.stop();
      assert.notEqual(await Deno.readTextFile(output), lines);
      node = await TestNode.start(options);
      assert.equal((await delivers(300)).accepted, "300");
      assert.equal(await Deno.readTextFile(output), lines);
    } finally {
      await node.crash();
    }
  }));
