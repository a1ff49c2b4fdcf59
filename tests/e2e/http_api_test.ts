// Uses every route of the HTTP API on a running node.

import assert from "node:assert/strict";
import { join } from "@std/path";
import type { RouteName } from "../../lib/api/http/api/contract.ts";
import { ROUTES } from "../../lib/api/http/api/routes.ts";
import { HttpApiClient } from "../support/http_api.ts";
import { useJobRoutes } from "./job_interfaces/job_routes.ts";
import { PROTOS, type TestNode, withNode, withTempDir } from "../support/nodes.ts";
import { registerRequest } from "../support/requests.ts";
import { until } from "../support/until.ts";

const manifest = (folder: string, factor: number) => `
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: orders }
spec:
  source: { file: { path: ${folder}/orders.jsonl, follow: true } }
  steps:
    - set: { gross: record.json.net * ${factor} }
  sink: { file: ${folder}/paid.jsonl }
`;

async function connect(node: TestNode): Promise<HttpApiClient> {
  const { http } = await node.process.event("serving");
  return await HttpApiClient.connect(`http://${http}`);
}

Deno.test("an operator does everything with the HTTP API, as its document describes it", () =>
  withTempDir((folder) =>
    withNode(async (node) => {
      const api = await connect(node);
      const orders = join(folder, "orders.jsonl");
      await Deno.writeTextFile(orders, '{"net":1}\n{"total":"<b>5</b>"}\n');

      const validated = await api.call("POST /api/manifests/validate", {
        manifest: manifest(folder, 2),
      });
      assert.deepEqual(validated.pipelines.map(({ action }) => action), ["created"]);
      const { warnings } = await api.call("POST /api/manifests/validate", {
        manifest: manifest(folder, 2).replace(
          /\bsteps:\n/,
          "$&    - set: { o: [record.json.id] }\n",
        ),
      });
      assert.deepEqual([validated.warnings, warnings.length], [[], 1]);
      assert.match(warnings[0]?.message ?? "", /^record.json.id stays text/);
      assert.equal((await api.call("GET /api/manifests/schema", {})).title, "Conveyor manifest");
      assert.ok((await api.call("GET /api/manifests/expressions", {})).options.includes("set.*"));
      const records = [{ payload: '{"net":4}' }];
      const tried = await api.call("POST /api/manifests/try", {
        manifest: manifest(folder, 2),
        records,
      });
      const last = tried.records[0]?.steps.at(-1);
      assert.deepEqual([last?.result, last?.payloads[0]?.value], [
        "reached",
        '{"net":4,"gross":8}',
      ]);
      await withTempDir(async (outside) => {
        await Deno.writeTextFile(`${outside}/t.csv`, "a\n4\n");
        const lookup =
          `    - lookup: { file: ${outside}/t.csv, column: a, key: record.json.net, into: row }\n`;
        const refused = await api.request("POST /api/manifests/try", {
          manifest: manifest(folder, 2).replace(/\bsteps:\n/, `$&${lookup}`),
          records,
        });
        assert.match(JSON.stringify(refused.body), /"error":\{.*steps\.paths/);
      });
      assert.deepEqual((await api.call("GET /api/pipelines", {})).pipelines, []);
      await api.call("POST /api/manifests/apply", {
        manifest: manifest(folder, 2),
        versions: { orders: 0 },
      });

      const [letter] = await until("a record is a dead letter", async () => {
        const input = { pipeline_id: "orders" };
        const { dead_letters } = await api.call("GET /api/dead-letters", input);
        return dead_letters.length > 0 ? dead_letters : undefined;
      });
      assert.ok(letter);
      assert.equal(letter.record.payload.value, '{"total":"<b>5</b>"}');
      const { reasons } = await api.call("GET /api/dead-letters/reasons", {});
      assert.deepEqual(reasons.map(({ stage_id, count }) => [stage_id, count]), [["set", 1]]);
      const { id, pipeline_id } = letter;
      const found = await api.call("GET /api/dead-letters/{pipeline_id}/{id}", { id, pipeline_id });
      assert.deepEqual(found, letter);
      const { pipelines: [summary] } = await api.call("GET /api/pipelines", {});
      assert.deepEqual([summary?.state, summary?.dead_letters], ["dead", 1]);
      const { problems } = await api.call("GET /api/problems", {});
      assert.deepEqual([problems[0]?.code, problems[0]?.pipeline], ["dead_letters", "orders"]);

      const search = { pipeline_id, where: 'record.json.total.contains("5")' };
      const matches = await api.call("GET /api/dead-letters/search", search);
      assert.deepEqual([matches.dead_letters, matches.next], [[letter], null]);
      const failing = { pipeline_id, where: "record.json.net > 0" };
      const kept = await api.call("POST /api/dead-letters/discard-matching", failing);
      assert.deepEqual([kept.discarded, kept.search.searched, kept.search.failed], [0, 1, 1]);
      assert.equal((await api.call("POST /api/dead-letters/replay-matching", failing)).replayed, 0);
      const refused = await api.request("POST /api/dead-letters/discard", failing as never);
      assert.equal(refused.status, 400, "an ignored expression would discard all");
      const empty = { pipeline_id, where: "" };
      assert.equal(
        (await api.request("POST /api/dead-letters/discard-matching", empty)).status,
        400,
      );

      const { mark } = await api.call("GET /api/dead-letters/count", { pipeline_id });
      await Deno.writeTextFile(orders, '{"total":6}\n', { append: true });
      const later = await until("another record fails", async () =>
        (await api.call("GET /api/dead-letters", { pipeline_id })).dead_letters[1]);
      const marked = { pipeline_id, after: mark ?? assert.fail() };
      const { tally } = await api.call("POST /api/dead-letters/replay", marked);
      const outcome = await until("the replay has ended", async () => {
        const result = await api.call("POST /api/dead-letters/outcome", { pipeline_id, tally });
        return result.tally.state === "replayed" ? result.message : undefined;
      });
      assert.equal(outcome, "1 record replayed, 1 failed again");
      await until("it has failed again", async () =>
        (await api.call("GET /api/dead-letters", { pipeline_id })).dead_letters[1]);
      const shown = { pipeline_id, ids: [id], failed_at: letter.failed_at };
      for (const stale of [marked, shown]) {
        assert.equal((await api.request("POST /api/dead-letters/discard", stale)).status, 409);
      }
      const untouched = { pipeline_id, ids: [later.id], failed_at: later.failed_at };
      const { message } = await api.call("POST /api/dead-letters/discard", untouched);
      assert.equal(message, "1 record discarded");

      const payload = { encoding: "text" as const, value: '{"net":5}' };
      const corrected = { pipeline_id, corrected: [{ id, payload }] };
      const { replayed } = await api.call("POST /api/dead-letters/replay", corrected);
      assert.equal(replayed, 1);
      await until("the corrected record is written", async () => {
        const text = await Deno.readTextFile(join(folder, "paid.jsonl"));
        return text.includes('"gross":10') || undefined;
      });
      const { discarded } = await api.call("POST /api/dead-letters/discard", { pipeline_id });
      assert.equal(discarded, 0);

      await api.call("POST /api/pipelines/{id}/pause", { id: "orders", stage_id: "sink" });
      const isPaused = ({ status, body }: { status: number; body: unknown }) =>
        status === 200 && (body as { state: string }).state === "paused";
      await api.events("GET /api/events", { watch: ["/api/pipelines/orders"] }, isPaused);
      await Deno.writeTextFile(orders, '{"net":7}\n', { append: true });
      const oldest = await until("a record waits", async () => {
        return (await api.call("GET /api/pipelines/{id}/waiting", { id: "orders" })).records[0];
      });
      assert.equal(oldest.record.payload.value, '{"net":7}');
      await Deno.writeTextFile(orders, '{"net":8,"id":17}\n', { append: true });
      const selected = await until("the second record is found", async () => {
        const input = { id: "orders", where: "record.json.id == 17" };
        const response = await api.call("GET /api/pipelines/{id}/waiting", input);
        return response.records.length > 0 ? response : undefined;
      });
      assert.deepEqual(
        selected.records.map((it) =>
          it.record.payload.value
        ),
        [
          '{"net":8,"id":17}',
        ],
      );
      assert.deepEqual([selected.search?.searched, selected.search?.failed], [2, 1]);
      await api.call("POST /api/pipelines/{id}/resume", { id: "orders", stage_id: "sink" });
      assert.equal(
        (await api.call("POST /api/pipelines/{id}/dismiss", { id: "orders" })).notices,
        0,
      );

      // The tap would also show the records that have waited.
      await until("no record waits", async () => {
        const { ledger } = await api.call("GET /api/pipelines/{id}", { id: "orders" });
        return ledger.waiting === 0 || undefined;
      });
      const tapped = api.events("GET /api/pipelines/{id}/tap", { id: "orders" }, (event) => {
        return "result" in event && event.result === "written";
      });
      let isTapped = false;
      tapped.finally(() =>
        isTapped = true
      ).catch(() => {});
      await until("a record is in the sample", async () => {
        await Deno.writeTextFile(orders, '{"net":7}\n', { append: true });
        return isTapped || undefined;
      });
      const written = (await tapped).at(-1);
      assert.ok(written && "record" in written);
      assert.equal(written.record.payload.value, '{"net":7,"gross":14}');

      const updated = await api.call("POST /api/manifests/apply", {
        manifest: manifest(folder, 3),
        versions: { orders: 9 },
      });
      assert.match(updated.pipelines[0]?.error ?? "", /version 9 was expected/);
      const pipeline = await api.call("GET /api/pipelines/{id}", { id: "orders" });
      const { accepted, delivered, dead, waiting } = pipeline.ledger;
      assert.equal(accepted, delivered + dead + waiting);
      assert.deepEqual(pipeline.edges.map(({ from, to }) => [from, to]), [
        ["source", "set"],
        ["set", "sink"],
      ]);

      const history = await api.call("GET /api/pipelines/{id}/history", { id: "orders" });
      assert.deepEqual(history.events.slice(0, 2).map(({ type }) => type), ["created", "paused"]);

      const stored = await api.call("GET /api/pipelines/{id}/manifest", { id: "orders" });
      assert.ok(stored.manifest !== null);
      const again = await api.call("POST /api/manifests/validate", { manifest: stored.manifest });
      assert.deepEqual(again.pipelines.map(({ action }) => action), ["unchanged"]);

      await api.call("POST /api/pipelines/{id}/disable", { id: "orders" });
      const { offsets: [offset] } = await api.call("GET /api/offsets", {});
      assert.deepEqual((await api.call("GET /api/offsets", { name: "none" })).offsets, []);
      assert.ok(offset);
      const { source_id } = offset;
      await until("all records are finished", async () => {
        const reset = { source_id, to: "0" };
        const { partitions } = await api.call("POST /api/offsets/{source_id}/reset", reset);
        return partitions.every(({ error }) => error === "") || undefined;
      });
      await api.call("DELETE /api/offsets/{source_id}", { source_id });
      await api.call("POST /api/pipelines/{id}/enable", { id: "orders" });
      await api.call("DELETE /api/pipelines/{id}", { id: "orders", force: "true" });
      const missing = await api.request("GET /api/pipelines/{id}", { id: "orders" });
      assert.equal(missing.status, 404);

      await node.register(registerRequest("a/b ü"));
      await node.call(PROTOS.registry.JoinGroup, {
        group_id: "readers",
        service_id: "a/b ü",
      });
      const { services } = await api.call("GET /api/services", { search: "ORDERS" });
      assert.deepEqual(services.map(({ name, healthy }) => [name, healthy]), [
        ["orders-transform", 1],
      ]);
      const name = "orders-transform";
      const { instances } = await api.call("GET /api/services/{name}", { name });
      assert.deepEqual(instances.map(({ id }) => id), ["a/b ü"]);
      const { groups } = await api.call("GET /api/groups", {});
      assert.deepEqual(groups.map(({ id }) => id), ["readers"]);
      await api.call("GET /api/sidecars", {});
      const targets = await api.call("GET /api/discovery/prometheus", {});
      assert.ok(targets.some(({ labels }) => labels["__meta_conveyor_id"] === "a/b ü"));
      const { nodes: [self] } = await api.call("GET /api/cluster", {});
      assert.ok(self?.memory_bytes && self.disk_total_bytes && self.version);

      const service = { service_id: "a/b ü" };
      await node.call(PROTOS.checkpoint.SaveCheckpoint, {
        ...service,
        data: Uint8Array.of(255, 0),
      });
      const { checkpoints: [listed] } = await api.call("GET /api/checkpoints", {});
      assert.deepEqual(await api.call("GET /api/checkpoints/{service_id}", service), {
        ...listed,
        data: "/wA=",
      });
      await api.call("DELETE /api/checkpoints/{service_id}", service);
      assert.equal((await api.request("GET /api/checkpoints/{service_id}", service)).status, 404);
      const watermark = { source_id: "shop", partition: 2, position: "7" };
      await node.call(PROTOS.checkpoint.ReportWatermark, { watermark });
      const { watermarks } = await api.call("GET /api/watermarks", { name: "shop" });
      assert.deepEqual(watermarks, [{ ...watermark, timestamp: null, is_lowest: true }]);
      const committed = { group_id: "billing", source_id: "shop", partition: 2, offset: "7" };
      await node.call(PROTOS.checkpoint.CommitGroupOffset, committed);
      const { group_offsets } = await api.call("GET /api/group-offsets", {});
      assert.deepEqual(group_offsets, [{ ...committed, lag: null, members: 0 }]);
      const group = { group_id: "billing" };
      const reset = { ...group, source_id: "shop", partition: 2, from: "7", to: "3" };
      await api.call("POST /api/group-offsets/{group_id}/reset", reset);
      const stale = await api.request("POST /api/group-offsets/{group_id}/reset", reset);
      assert.equal(stale.status, 409);
      await api.call("DELETE /api/group-offsets/{group_id}", group);
      assert.equal((await api.request("DELETE /api/group-offsets/{group_id}", group)).status, 404);

      const session = await api.call("POST /api/session", { token: "" });
      assert.deepEqual(session, await api.call("GET /api/session", {}));
      await api.call("DELETE /api/session", {});

      await useJobRoutes(api);

      const unused = (Object.keys(ROUTES) as RouteName[]).filter((name) => !api.used.has(name));
      // These need a database: tests/e2e/mirror and tests/e2e/cutover call them.
      assert.deepEqual(unused.sort(), [
        "POST /api/pipelines/{id}/cutover",
        "POST /api/pipelines/{id}/cutover/plan",
        "POST /api/pipelines/{id}/cutover/prepare",
        "POST /api/pipelines/{id}/reread",
        "POST /api/pipelines/{id}/verify",
      ]);
    }, { env: { CONVEYOR_STEPS__PATHS: folder } })
  ));
