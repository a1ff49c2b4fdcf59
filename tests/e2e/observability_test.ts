// Health endpoints and metrics of a running node, and the alerts and dashboard that use them.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { parse } from "@std/yaml";
import { NodeProcess } from "../../scripts/node_process.ts";
import { freeAddress } from "../../scripts/ports.ts";
import { PROTOS, ROOT, type TestNode, testsWithSharedNode, withTempDir } from "../support/nodes.ts";
import { seriesNames } from "../support/promql.ts";
import { registerRequest } from "../support/requests.ts";
import { until } from "../support/until.ts";

async function get(url: string): Promise<{ status: number; body: string }> {
  const response = await fetch(url);
  return { status: response.status, body: await response.text() };
}

async function httpUrl(node: TestNode): Promise<string> {
  return `http://${(await node.process.event("serving")).http}`;
}

/** Returns the names of all series that the metrics can have. */
function declaredSeries(metrics: string): Set<string> {
  const names = new Set<string>();
  for (const [, name = "", type] of metrics.matchAll(/^# TYPE (\S+) (\w+)$/gm)) {
    names.add(name);
    if (type === "histogram") {
      for (const suffix of ["bucket", "sum", "count"]) names.add(`${name}_${suffix}`);
    }
  }
  return names;
}

/** Returns the value of each series, by name and labels. */
function parseSeries(metrics: string): Map<string, number> {
  const lines = metrics.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
  return new Map(lines.map((line) => {
    const at = line.lastIndexOf(" ");
    return [line.slice(0, at), Number(line.slice(at + 1))];
  }));
}

const test = testsWithSharedNode();

// The first test: it expects exact counts.
test("a node shows its health and metrics by HTTP and gRPC", async (node) => {
  const http = await httpUrl(node);
  assert.equal((await get(`${http}/livez`)).status, 200);
  const ready = await get(`${http}/readyz`);
  assert.deepEqual([ready.status, JSON.parse(ready.body).ready], [200, true]);

  for (const id of ["a", "b"]) await node.register(registerRequest(id));
  const { revision } = await node.list();
  const { body } = await get(`${http}/metrics`);
  const series = parseSeries(body);
  const expected = {
    conveyor_raft_has_leader: 1,
    conveyor_raft_is_leader: 1,
    conveyor_raft_commit_index: Number(revision),
    conveyor_raft_applied_index: Number(revision),
    conveyor_raft_leader_changes_total: 1,
    'conveyor_services{type="transform",health="healthy"}': 2,
    'conveyor_grpc_requests_total{method="conveyor_etl.registry.ServiceRegistry/Register",code="OK"}':
      2,
    // Two registrations, and the feature version of a new cluster.
    conveyor_raft_proposals_total: 3,
    conveyor_leases: 2,
  };
  for (const [name, value] of Object.entries(expected)) {
    assert.equal(series.get(name), value, name);
  }
  assert.ok(series.get("conveyor_raft_term")! >= 1);
  assert.ok(series.get("conveyor_storage_commit_duration_seconds_count")! >= 2);
  assert.ok(declaredSeries(body).has("conveyor_buffer_records"));

  const metric_names = Object.keys(expected);
  const selected = await node.call(PROTOS.admin.GetMetrics, { metric_names });
  assert.deepEqual(selected.metrics, expected);
  const { metrics } = await node.call(PROTOS.admin.GetMetrics, {});
  assert.deepEqual([...series.keys()].filter((name) => !(name in metrics)), []);
});

type Rules = {
  groups: {
    name: string;
    rules: { alert: string; expr: string; annotations: { summary: string } }[];
  }[];
};

type Dashboard = {
  panels: {
    id: number;
    title: string;
    gridPos: { x: number; w: number };
    targets?: { expr: string }[];
  }[];
};

test("a node has every metric that the alerts and the dashboard use", async (node) => {
  const known = declaredSeries((await get(`${await httpUrl(node)}/metrics`)).body);
  known.add("up"); // Added by Prometheus.
  const read = (name: string) => Deno.readTextFileSync(join(ROOT, "config", "deploy", name));

  const { groups } = parse(read("alerts.yaml")) as Rules;
  const rules = groups.flatMap((group) => group.rules);
  const { panels } = JSON.parse(read("grafana-dashboard.json")) as Dashboard;
  const targets = panels.flatMap(({ targets = [] }) => targets);
  assert.ok(rules.length > 15 && targets.length > 40);

  for (const { expr } of [...rules, ...targets]) {
    const names = seriesNames(expr);
    assert.ok(names.length > 0, `no metric in ${expr}`);
    for (const name of names) assert.ok(known.has(name), `unknown metric ${name} in ${expr}`);
  }
  for (const { alert, annotations } of rules) assert.ok(annotations.summary.length > 10, alert);
  assert.equal(new Set(rules.map(({ alert }) => alert)).size, rules.length);
  assert.equal(new Set(panels.map(({ id }) => id)).size, panels.length);
  for (const { title, gridPos: { x, w } } of panels) assert.ok(x + w <= 24, title);
});

Deno.test("a node that waits for its peers is alive but not ready", () =>
  withTempDir(async (dataDir) => {
    const address = freeAddress();
    const flags = ["--peers", "127.0.0.1:1", "--http-addr", address];
    await using process = NodeProcess.start({ dataDir, flags });
    await until("the node is alive", () =>
      get(`http://${address}/livez`).then(
        ({ status }) => status === 200 || undefined,
        () => undefined,
      ));
    const { status, body } = await get(`http://${address}/readyz`);
    assert.equal(status, 503);
    assert.match(JSON.parse(body).checks[0].reason, /the node is starting/);
    const metrics = parseSeries((await get(`http://${address}/metrics`)).body);
    assert.equal(metrics.get("conveyor_raft_has_leader"), 0);
    assert.equal((await process.stop()).code, 0);
  }));
