import assert from "node:assert/strict";
import { withPipeline, withServer } from "../fixtures_test.ts";

Deno.test("get pipelines prints a table, JSON or YAML", () =>
  withPipeline(async ({ server, runOnServer }) => {
    assert.equal(
      (await runOnServer("get", "pipelines")).out,
      `PIPELINE   ENABLED   STAGES                      DEAD LETTERS   RECORDS     LAST RECORD   LAG   PROBLEM
clean      yes       orders → mask → warehouse   rejected       0 waiting
`,
    );
    const time = { seconds: 1_700_000_000, nanos: 0 };
    server.ledger = { dead: 3 };
    server.summary = { last_error: { stage_id: "mask", message: "x".repeat(101), time } };
    const lastLine = async () =>
      (await runOnServer("get", "pipelines")).out.trimEnd().split("\n").at(-1)?.split(
        /rejected +/,
      )[1]?.replaceAll(/ {3,}/g, "   ");
    assert.equal(
      await lastLine(),
      `0 waiting, 3 dead   mask failed at 2023-11-14T22:13:20Z: ${"x".repeat(100)}…`,
    );
    const problems = [
      { code: "stage_blocked", effect: "stalled", stage_id: "mask", node_id: 2, text: "down" },
      { code: "pipeline_behind", effect: "stalled" },
    ];
    server.summary = { ...server.summary, problems, last_record_at: time, lag_ms: 3_725_000 };
    server.ledger = { accepted: 9, waiting: 7 };
    assert.equal(
      await lastLine(),
      "7 waiting   2023-11-14T22:13:20Z   1h2m   stage_blocked: stage mask, node 2: down (also pipeline_behind)",
    );
    const { pipelines } = JSON.parse((await runOnServer("get", "pipelines", "-o", "json")).out);
    assert.equal(pipelines[0].id, "clean");
    assert.equal(pipelines[0].stages[1].config.fields, '["email","phone"]');
    assert.match(
      (await runOnServer("get", "pipelines", "-o", "yaml")).out,
      /^pipelines:\n {2}- id: clean\n/,
    );
    assert.equal(pipelines[0].status.ledger.waiting, "7");
    const missing = await runOnServer("get", "pipelines", "nope");
    assert.deepEqual([missing.code, missing.err], [1, 'pipeline "nope" not found\n']);
    assert.equal((await runOnServer("get", "pipeline", "clean")).code, 0);
  }));

Deno.test("get has the problems of all pipelines, and the status of up to 100", () =>
  withPipeline(async ({ server, runOnServer }) => {
    const clean = server.pipelines.get("clean") ?? assert.fail();
    const add = (id: string) =>
      server.pipelines.set(id, { ...clean, config: { ...clean.config, id } });
    for (let i = 1; i < 100; i++) add(`p${i}`);
    const statusCalls = async (...names: string[]) => {
      server.calls.length = 0;
      const { out } = await runOnServer("get", "pipelines", "-o", "json", ...names);
      return [server.calls.filter((name) => name === "GetPipeline").length, out] as const;
    };
    assert.equal((await statusCalls())[0], 100);
    add("p100");
    server.summary = { problems: [{ code: "stage_blocked", effect: "stalled" }] };
    const [calls, out] = await statusCalls();
    assert.equal(calls, 0);
    assert.equal(out.match(/stage_blocked/g)?.length, 101);
    assert.equal((await statusCalls("p1", "p2"))[0], 2);
  }));

Deno.test("get lists services and offsets", () =>
  withServer(async (server, runOnServer) => {
    assert.equal((await runOnServer("get", "services")).out, "no services\n");
    const service = (service_id: string, partitions: number[]) => ({
      identity: {
        service_id,
        service_type: "SERVICE_TYPE_SOURCE" as const,
        name: "orders",
        group_id: "g",
      },
      endpoint: { host: "::1", port: 7001, use_tls: true },
      health: { status: "HEALTH_STATUS_HEALTHY" as const },
      registered_at: { seconds: 1_700_000_000, nanos: 0 },
      assigned_partitions: partitions,
    });
    server.services.push(service("o-1", [0, 1, 2, 5]), service("o-2\n\x1b[2J", []));
    server.offsets.set("orders", { 0: "18446744073709551615", 10: "7", 9: "0" });
    server.offsets.set("never-registered", { 1: "1" });
    server.owners = { 0: { node_id: 2, earlier: [1, 3] } };
    assert.equal(
      (await runOnServer("get", "services")).out,
      `SERVICE             NAME     TYPE     ENDPOINT           HEALTH    GROUP   PARTITIONS
o-1                 orders   source   [::1]:7001 (TLS)   healthy   g       0-2,5
o-2\\u{a}\\u{1b}[2J   orders   source   [::1]:7001 (TLS)   healthy   g       none
`,
    );
    const { services } = JSON.parse(
      (await runOnServer("get", "services", "o-1", "-o", "json")).out,
    );
    assert.deepEqual(services.map((one: { registered_at: string }) => one.registered_at), [
      "2023-11-14T22:13:20Z",
    ]);
    assert.equal(
      (await runOnServer("get", "offsets")).out,
      `SOURCE             PARTITION   OFFSET                 COMMITTED AT           NODE   HELD BY
never-registered   1           1
orders             0           18446744073709551615   2023-11-14T22:13:20Z   2      1, 3
orders             9           0
orders             10          7
`,
    );
    const { offsets } = JSON.parse(
      (await runOnServer("get", "offsets", "orders", "-o", "json")).out,
    );
    assert.equal(offsets[0].offset, "18446744073709551615");
    server.offsets.set("clean/source", { 0: "7" });
    assert.match((await runOnServer("get", "offsets", "clean")).out, /^clean\/source +0 +7/m);
  }));

Deno.test("get groups shows the partitions of each member", () =>
  withServer(async (server, runOnServer) => {
    assert.equal((await runOnServer("get", "groups")).out, "no groups\n");
    server.groups.push(
      {
        group_id: "g",
        generation: 7,
        partitions: 6,
        members: [
          { service_id: "a", partitions: [0, 1, 2, 3, 5], releasing: [3, 5], target: [0, 1, 2] },
          { service_id: "b", partitions: [4], target: [3, 4, 5] },
        ],
      },
      {
        group_id: "h",
        generation: 9,
        partitions: 1,
        members: [{ service_id: "a", leaving: true }],
      },
    );
    assert.equal(
      (await runOnServer("get", "groups")).out,
      `GROUP   GENERATION   MEMBER   PARTITIONS   REBALANCING
g       7            a        0-3,5        releasing 3,5
g       7            b        4            waiting for 3,5
h       9            a        none         leaving
`,
    );
    const { groups } = JSON.parse((await runOnServer("get", "groups", "h", "-o", "json")).out);
    assert.deepEqual(groups.map((one: { generation: string }) => one.generation), ["9"]);
  }));

Deno.test("get sidecars shows services and assigned pipelines", () =>
  withServer(async (server, runOnServer) => {
    assert.equal((await runOnServer("get", "sidecars")).out, "no sidecars\n");
    server.sidecars.push(
      {
        sidecar_id: "a",
        pod_name: "mask-0",
        namespace: "eu",
        sidecar_endpoint: "10.0.0.1:7000",
        local_services: [{ service_name: "mask" }, { service_name: "geo" }],
        unhealthy_services: ["geo"],
        assignments: [
          { pipeline_id: "p", version: 7, applied: 7 },
          { pipeline_id: "q", version: 9, applied: 8 },
          { pipeline_id: "r", version: 9, rejected: "no capacity" },
        ],
      },
      { sidecar_id: "b", sidecar_endpoint: "10.0.0.2:7000", draining: true },
      { sidecar_id: "c", sidecar_endpoint: "10.0.0.3:7000", draining: true, lapsed: true },
    );
    assert.equal(
      (await runOnServer("get", "sidecars")).out,
      `SIDECAR   POD         ENDPOINT        STATE      SERVICES                PIPELINES
a         eu/mask-0   10.0.0.1:7000   healthy    mask, geo (unhealthy)   p, q (unconfirmed), r (rejected: no capacity)
b                     10.0.0.2:7000   draining
c                     10.0.0.3:7000   expired
`,
    );
    const { sidecars } = JSON.parse((await runOnServer("get", "sidecars", "b", "-o", "json")).out);
    assert.deepEqual(sidecars.map((one: { draining: boolean }) => one.draining), [true]);
  }));
