// The list of targets, and a real Prometheus with the settings of the manual.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { API_LIMITS } from "../../../lib/base/mod.ts";
import { freeAddress } from "../../../scripts/ports.ts";
import { stepsOf } from "../../docs/page.ts";
import { instance } from "../../support/dns.ts";
import { HttpApiClient } from "../../support/http_api.ts";
import { needs, toolPath } from "../../support/needs/mod.ts";
import { PROTOS, ROOT, testsWithSharedNode, withNode, withTempDir } from "../../support/nodes.ts";
import type { TestNode } from "../../support/nodes.ts";
import { ADMIN_TOKEN, bearer } from "../../support/secure_node.ts";
import { until } from "../../support/until.ts";

const ROUTE = "GET /api/discovery/prometheus";
const TEXT = 'a "quoted" \\ line\n${1} ü';

const test = testsWithSharedNode();

async function urlOf(node: TestNode): Promise<string> {
  return `http://${(await node.process.event("serving")).http}`;
}

test("targets have the labels of their registration, under valid names", async (node) => {
  const api = await HttpApiClient.connect(await urlOf(node));
  const labels = { "a.b": "1", "a_b": "007", "a-b": "true", "größe": TEXT };
  const request = instance("labelled", "[fd00::1]", 7001, { labels });
  await node.register({
    ...request,
    identity: { ...request.identity, version: "2", group_id: "g" },
  });
  const expected = {
    name: "labelled",
    id: "labelled@[fd00::1]:7001",
    type: "sink",
    version: "2",
    group: "g",
    health: "healthy",
    host: "fd00::1",
    port: "7001",
    tls: "false",
    label_a_b: "007",
    label_a_b_conflict1: "true",
    label_a_b_conflict2: "1",
    label_gr__e: TEXT,
  };
  const prefixed = Object.entries(expected).map((
    [key, value],
  ) => [`__meta_conveyor_${key}`, value]);
  assert.deepEqual(await api.call(ROUTE, { name: "labelled" }), [
    { targets: ["[fd00::1]:7001"], labels: Object.fromEntries(prefixed) },
  ]);
});

test("parameters select targets, also beyond the first page", async (node) => {
  const api = await HttpApiClient.connect(await urlOf(node));
  const count = API_LIMITS.discoveryPageSize + 1;
  await Promise.all(Array.from({ length: count }, (_, i) => {
    return node.register(instance("many", "10.0.0.1", i + 1, { labels: { n: `=${i}` } }));
  }));
  await node.registerApart(instance("suspends-one", "10.0.0.1", 5));
  const find = async (filter: object) =>
    (await api.call(ROUTE, { name: "many", ...filter })).flatMap(({ targets }) => targets);
  assert.equal(new Set(await find({ type: "sink" })).size, count);
  assert.deepEqual(await find({ type: "source" }), []);
  assert.deepEqual(await find({ label: "n==8" }), ["10.0.0.1:9"]);
  assert.deepEqual(await find({ health: "unhealthy" }), ["10.0.0.1:5"]);
  assert.equal((await api.request(ROUTE, { label: "n" })).status, 400);
});

/** Starts Prometheus with the file of the manual, and returns the first series of `metric`. */
async function scrape(dir: string, nodeUrl: string, metric: string): Promise<unknown> {
  const page = await Deno.readTextFile(join(ROOT, "docs/discovery.md"));
  const file = stepsOf(page).find((step) => step.kind === "file")!;
  const settings = file.text.replace("http://127.0.0.1:9090", nodeUrl);
  await Deno.writeTextFile(join(dir, file.name), `global: { scrape_interval: 200ms }\n${settings}`);
  const address = freeAddress();
  await using _prometheus = new Deno.Command(toolPath("prometheus/usr/bin/prometheus"), {
    args: [
      `--config.file=${file.name}`,
      `--web.listen-address=${address}`,
      "--log.level=error",
      "--storage.tsdb.path=tsdb",
    ],
    cwd: dir,
  }).spawn();
  return await until(
    "Prometheus has scraped the target",
    () =>
      fetch(`http://${address}/api/v1/query?query=${metric}`)
        .then((response) => response.json())
        .then(({ data }) => data.result[0]?.metric, () => undefined),
    { everyMs: 200 },
  );
}

Deno.test("Prometheus finds a target with a token, and scrapes its metrics port", async () => {
  await needs("prometheus");
  await using target = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => new Response("orders_total 7\n"),
  );
  await withTempDir(async (dir) => {
    await Deno.writeTextFile(join(dir, "admin.token"), ADMIN_TOKEN);
    await withNode(async (node) => {
      const admin = bearer(ADMIN_TOKEN);
      const labels = { "metrics-port": String(target.addr.port), "größe.1": TEXT };
      await node.call(
        PROTOS.registry.Register,
        instance("shop", "127.0.0.1", 1, { labels }),
        admin,
      );
      const request = { name: "prometheus", role: "ROLE_VIEWER" } as const;
      const { token } = await node.call(PROTOS.access.CreateToken, request, admin);
      await Deno.writeTextFile(join(dir, "conveyor.token"), `${token}\n`);
      const url = await urlOf(node);
      const anonymous = await fetch(`${url}/api/discovery/prometheus`);
      await anonymous.body?.cancel();
      assert.equal(anonymous.status, 401);
      assert.deepEqual(await scrape(dir, url, "orders_total"), {
        __name__: "orders_total",
        instance: `127.0.0.1:${target.addr.port}`,
        job: "services",
        service: "shop",
      });
    }, { flags: [`--admin-token-file=${join(dir, "admin.token")}`] });
  });
});
