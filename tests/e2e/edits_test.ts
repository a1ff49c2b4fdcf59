// Edits of a pipeline while records wait or are dead letters. Every pipeline posts to its own paths.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { HttpApiClient } from "../support/http_api.ts";
import { writeManifest } from "../support/jobs.ts";
import {
  PROTOS,
  type TestNode,
  testsWithSharedNode,
  withNode,
  withTempDir,
} from "../support/nodes.ts";
import { until } from "../support/until.ts";

const test = testsWithSharedNode();

const DOUBLE = { set: { net: "record.json.net * 2" } };
const TAG = { set: { tag: 'record.json.net > 0 ? "t" : record.json.missing' } };
const THIRD = { set: { third: "true" } };
const MASK = { mask: { fields: ["email"] } };

/** A pipeline with an `http` source, whose sinks answer with the status that the test sets. */
async function start(node: TestNode, name: string) {
  const { http } = await node.process.event("serving");
  const api = await HttpApiClient.connect(`http://${http}`);
  const statuses: Record<string, number> = {};
  const received: Record<string, Record<string, unknown>[]> = { erp: [], archive: [] };
  const refused: string[] = [];
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const [sink, body] = [new URL(request.url).pathname.slice(1), await request.text()];
    const status = statuses[sink] ?? 200;
    if (status === 200 && body !== "") received[sink]!.push(JSON.parse(body));
    else if (body !== "") refused.push(body);
    return new Response(null, { status });
  });
  const status = async () =>
    (await node.call(PROTOS.admin.GetPipeline, { pipeline_id: name })).status!;
  const ledger = async () => (await status()).ledger!;
  return {
    ...{ api, statuses, received, refused, status },
    [Symbol.asyncDispose]: () => server.shutdown(),
    async apply(steps: object[], sinks: string[], source: object = { source: { http: {} } }) {
      const url = (sink: string) => ({
        http: { url: `http://127.0.0.1:${server.addr.port}/${sink}` },
      });
      const manifest = JSON.stringify({
        ...{ apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name } },
        spec: { ...source, steps, sinks: sinks.map(url) },
      });
      const { errors, pipelines: [result] } = await api.call("POST /api/manifests/apply", {
        manifest,
      });
      assert.deepEqual([errors, result?.error], [[], ""]);
      return result!.effects.map(({ severity, message }) => `${severity}: ${message}`);
    },
    async post(...records: object[]) {
      const body = records.map((record) => JSON.stringify(record)).join("\n");
      const headers = { "content-type": "application/x-ndjson" };
      await until("the records are accepted", async () => {
        const response = await fetch(`http://${http}/push/${name}`, {
          method: "POST",
          body,
          headers,
        });
        await response.body?.cancel();
        return response.ok || undefined;
      });
    },
    has: (sink: string, count: number) =>
      until(`${sink} has ${count}`, () => received[sink]!.length >= count || undefined),
    waits: (count: number) =>
      until(`${count} wait`, async () => (await ledger()).waiting === `${count}` || undefined),
    finishes: (dead = 0) =>
      until("nothing waits", async () => {
        const { ledger: counts, stage_statuses } = await status();
        // The ledger counts a dead letter before it is stored.
        const stored = Object.values(stage_statuses)
          .reduce((sum, { records_dead }) => sum + Number(records_dead), 0);
        const isDone = counts!.waiting === "0" && counts!.dead === `${dead}` && stored >= dead;
        return isDone ? counts! : undefined;
      }),
    replay: (force = false) =>
      api.request("POST /api/dead-letters/replay", { pipeline_id: name, force }),
  };
}

const TWENTY = Array.from({ length: 20 }, (_, id) => ({ id, email: "ann@example.com" }));

test("sinks that are added and swapped while one is down each get every record once", async (node) => {
  await using p = await start(node, "sinks");
  p.statuses.erp = 503;
  await p.apply([], ["erp"]);
  await p.post(...TWENTY);
  assert.deepEqual(await p.apply([], ["archive", "erp"]), [
    "note: 20 waiting records will pass the new version, to each sink that has not written them",
  ]);
  await p.has("archive", 20);
  await until("the node has the answers of archive", async () => {
    return (await p.status()).stage_statuses.sink!.records_in_flight === "0" || undefined;
  });
  assert.deepEqual(await p.apply([], ["erp", "archive"]), []);
  await p.apply([MASK], ["erp", "archive"]);
  // A request of the old version can still be on its way.
  await until("erp refuses a masked record", () => p.refused.find((it) => !it.includes("ann@")));
  p.statuses.erp = 200;
  assert.equal((await p.finishes()).delivered, "20");
  assert.deepEqual(p.received.archive, TWENTY);
  assert.deepEqual(p.received.erp!.map(({ id }) => id), TWENTY.map(({ id }) => id));
  assert.doesNotMatch(JSON.stringify(p.received.erp), /ann@/);
});

test("a record before a paused step passes each step once after an edit", async (node) => {
  await using p = await start(node, "paused");
  await p.apply([DOUBLE, TAG], ["erp"]);
  await node.call(PROTOS.admin.PausePipeline, { pipeline_id: "paused", stage_id: "set-2" });
  await p.post({ net: 100 });
  await p.apply([THIRD, DOUBLE, TAG], ["erp"]);
  await node.call(PROTOS.admin.ResumePipeline, { pipeline_id: "paused", stage_id: "set-2" });
  await p.finishes();
  assert.deepEqual(p.received.erp, [{ net: 200, third: true, tag: "t" }]);
});

test("a dead letter is replayed to its own sink, through a step that was added before it", async (node) => {
  await using p = await start(node, "letters");
  p.statuses.erp = 422;
  await p.apply([], ["erp"]);
  await p.post(TWENTY[0]!);
  await p.finishes(1);
  assert.deepEqual(await p.apply([MASK], ["archive", "erp"]), [
    "note: a replay of 1 dead letter of sink starts at mask",
  ]);
  p.statuses.erp = 200;
  await p.replay();
  await p.finishes();
  assert.deepEqual([p.received.archive, p.received.erp!.length], [[], 1]);
  assert.doesNotMatch(JSON.stringify(p.received.erp), /ann@/);
});

test("a replay that would pass parts of two versions needs force", async (node) => {
  await using p = await start(node, "mixed");
  await p.apply([DOUBLE, TAG], ["erp"]);
  await p.post({ net: -100 });
  await p.finishes(1);
  assert.deepEqual(await p.apply([THIRD, DOUBLE, TAG], ["erp"]), [
    "warning: a replay of 1 dead letter of set-2 skips the changes before that stage",
  ]);
  await p.apply([THIRD, DOUBLE, { set: { tag: '"t"' } }], ["erp"]);
  assert.match(JSON.stringify((await p.replay()).body), /was edited both before stage .*--force/);
  await p.replay(true);
  await p.finishes();
  assert.deepEqual(p.received.erp, [{ net: -200, tag: "t" }]);
});

test("apply warns of a source that loses its offsets, or keeps those of another input", async (node) => {
  await using p = await start(node, "sources");
  const poll = (path: string) => ({ poll: { url: `http://127.0.0.1:1/${path}` } });
  await p.apply([], ["erp"], { enabled: false, source: poll("a") });
  assert.deepEqual(
    await p.apply([], ["erp"], { sources: [{ id: "a", ...poll("a") }, poll("b")] }),
    [
      "warning: source a reads its input again, since its offsets are stored under the id source; " +
      "set id: source to keep them",
      "warning: source source has another input, but keeps its offsets; give it a new id to start without them",
    ],
  );
});

test("apply does not warn of a removed input, since its waiting records are stored", async (node) => {
  await using p = await start(node, "unstored");
  p.statuses.erp = 503;
  await p.apply([], ["erp"], { source: { generate: { count: 3 } } });
  await p.waits(3);
  assert.doesNotMatch((await p.apply([], ["erp"])).join(), /no longer read/);
  await p.waits(3);
});

Deno.test("an edit that a folder of manifests will undo gets a warning with the file", () =>
  withTempDir(async (folder) => {
    await writeManifest(folder, "source: { http: {} }, sink: { stdout: {} }", "owned");
    await withNode(async (node) => {
      await until("the manifest is applied", async () => {
        const { status } = await node.call(PROTOS.admin.GetPipeline, { pipeline_id: "owned" });
        return status?.manifest_files[0];
      });
      const api = await HttpApiClient.connect(
        `http://${(await node.process.event("serving")).http}`,
      );
      const warningsOf = async (name: string, steps: object[]) => {
        const spec = { source: { http: {} }, steps, sink: { stdout: {} } };
        const manifest = JSON.stringify({
          apiVersion: "conveyor.etl/v1",
          kind: "Pipeline",
          metadata: { name },
          spec,
        });
        const { pipelines } = await api.call("POST /api/manifests/apply", { manifest });
        return pipelines.flatMap(({ effects }) => effects).map(({ message }) => message).join();
      };
      assert.equal(await warningsOf("owned", []), "");
      assert.ok(
        (await warningsOf("owned", [MASK])).includes(`${join(folder, "owned.yaml")}, and undoes`),
      );
      await warningsOf("free", []);
      assert.doesNotMatch(await warningsOf("free", [MASK]), /undoes/);
    }, { flags: [`--pipelines=${folder}`] });
  }));

Deno.test("an edit of a job that a folder of manifests will undo gets a warning", () =>
  withTempDir(async (folder) => {
    const manifest = (count: number): string =>
      "apiVersion: conveyor.etl/v1\nkind: Job\nmetadata: { name: owned }\n" +
      `spec: { source: { generate: { count: ${count} } }, sink: { stdout: {} } }`;
    await Deno.writeTextFile(join(folder, "owned.yaml"), manifest(1));
    await withNode(async (node) => {
      const { http } = await node.process.event("serving");
      const api = await HttpApiClient.connect(`http://${http}`);
      const { message } = await until("the warning", async () => {
        const { pipelines } = await api.call("POST /api/manifests/validate", {
          manifest: manifest(2),
        });
        return pipelines[0]?.effects[0];
      });
      assert.match(message, /applies this job from .*owned\.yaml, and undoes/);
    }, { flags: [`--pipelines=${folder}`] });
  }));
