// What goes wrong while no one watches, all at once, on three voters and a worker.

import assert from "node:assert/strict";
import { type TestCluster, withCluster } from "../../support/cluster.ts";
import { TestPostgres } from "../../support/postgres/start.ts";
import { TestRedis } from "../../support/servers/redis.ts";
import { retry, sleep } from "../../support/until.ts";
import {
  applyManifest,
  cli,
  pipelineWhen,
  post,
  range,
  request,
  retryCli,
  tryPost,
} from "../webhooks.ts";
import { AlertReceiver, commandView, expectProblems, metricsView, type View } from "./views.ts";

const SIX_HOURS_MS = 6 * 3_600_000;
const PAYLOAD = "card-4111";

const EXPECTED = [
  "down: stage_blocked",
  "hanging: stage_blocked",
  "login: stage_blocked",
  "sink-login: stage_blocked",
  "polled: stage_blocked",
  "refusing: posts_refused",
  "silent: pipeline_silent",
  "dying: dead_letters",
  "with-dlq: records_failing",
  "stream: pipeline_behind",
  "table: pipeline_behind",
  "cached: stage_blocked",
];

const REASONS = {
  down: /status 503/,
  hanging: /does not answer/,
  login: /refuses the login/,
  "sink-login": /refuses the login/,
  polled: /status 500/,
  cached: /do not fit its input/,
};

/** Each path has its own fault, until the repair. */
class FaultySink implements AsyncDisposable {
  readonly #repair = Promise.withResolvers<void>();
  #isRepaired = false;
  readonly #server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => {
      const { pathname } = new URL(request.url);
      const body = await request.text();
      if (this.#isRepaired) return Response.json([]);
      if (pathname === "/api") return new Response(`no ${PAYLOAD}`, { status: 500 });
      if (pathname === "/down") return new Response(body, { status: 503 });
      if (pathname === "/picky" && body.includes("true")) {
        return new Response(body, {
          status: 400,
        });
      }
      if (pathname === "/hanging") await this.#repair.promise;
      if (pathname === "/slow") await sleep(1_000);
      return new Response();
    },
  );

  at(path: string, options = {}) {
    return { http: { url: `http://127.0.0.1:${this.#server.addr.port}/${path}`, ...options } };
  }

  repair(): void {
    this.#isRepaired = true;
    this.#repair.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.repair();
    return this.#server.shutdown();
  }
}

export function applySpecs(cluster: TestCluster, specs: Record<string, object>): Promise<void> {
  const documents = Object.entries(specs).map(([name, spec]) =>
    JSON.stringify({ apiVersion: "conveyor.etl/v1", kind: "Pipeline", metadata: { name }, spec })
  );
  return applyManifest(cluster, documents.join("\n---\n"));
}

async function psql({ url }: TestPostgres, sql: string): Promise<void> {
  const { success, stderr } = await new Deno.Command("psql", { args: [url, "-c", sql] }).output();
  assert.ok(success, new TextDecoder().decode(stderr));
}

function specsOf(sink: FaultySink, redis: TestRedis, { url }: TestPostgres) {
  const template = { bad: "record.sequence_number % 3 == 0", card: `"${PAYLOAD}"` };
  const source = { generate: { rate: 3, template } };
  const behind = { sink: sink.at("slow"), maxBufferedRecords: 100, alerts: { lag: "1h" } };
  const login = { url: url.replace("postgres@", ""), username: "shop", password: { env: "SHOP" } };
  return {
    down: { source, sink: sink.at("down") },
    hanging: { source, sink: sink.at("hanging", { timeout: "1s" }) },
    login: {
      source: { postgres: { ...login, table: "logins", cursor: ["id"] } },
      sink: sink.at("ok"),
    },
    "sink-login": { source, sink: { postgres: { ...login, table: "cards", create: true } } },
    polled: { source: { poll: { ...sink.at("api").http, interval: "1s" } }, sink: sink.at("ok") },
    refusing: { source: { http: { token: { env: "SHOP" } } }, sink: sink.at("ok") },
    silent: { source: { http: {} }, sink: sink.at("ok"), alerts: { silence: "3s" } },
    dying: { source, sink: sink.at("picky") },
    "with-dlq": { source, sink: sink.at("picky"), dlq: { sink: sink.at("ok") } },
    stream: { source: { redis: { url: redis.url, stream: "old" } }, ...behind },
    table: { source: { postgres: { url, table: "old", cursor: ["at", "id"] } }, ...behind },
    cached: { source: { postgres: { url, table: "cached", cursor: ["id"] } }, sink: sink.at("ok") },
    healthy: { source, sink: sink.at("ok"), alerts: { silence: "1m", lag: "1m" } },
  };
}

/** `openViews` adds views to the command, the metrics and the receiver. */
export async function stageIncidents(
  openViews: (cluster: TestCluster, stack: AsyncDisposableStack) => Promise<Record<string, View>>,
): Promise<void> {
  await using receiver = new AlertReceiver();
  await using sink = new FaultySink();
  await using redis = await TestRedis.start();
  const hba = "host all shop 127.0.0.1/32 scram-sha-256\nhost all all 127.0.0.1/32 trust\n";
  await using postgres = await TestPostgres.start("server", { hba });
  const then = Date.now() - SIX_HOURS_MS;
  await Promise.all(
    range(1, 400).map((n) => redis.run("XADD", "old", `${then}-${n}`, "n", `${n}`)),
  );
  await psql(
    postgres,
    `create role shop superuser login password 'changed';
    create table logins (id serial primary key);
    create table cached (id int generated always as identity (cache 20) primary key);
    create table old (id serial primary key, at timestamptz not null);
    insert into old (at) select now() - interval '6 hours' from generate_series(1, 400)`,
  );
  const env = {
    ...receiver.settings("2s"),
    SHOP: "swordfish",
    CONVEYOR_RECORDS__PREFER_WORKERS: "true",
  };
  await withCluster({ size: 3, env }, async (cluster) => {
    await using stack = new AsyncDisposableStack();
    const node = cluster.node(1);
    await cluster.createWorker().start();
    await applySpecs(cluster, specsOf(sink, redis, postgres));
    await post(node, 1, { name: "silent" });
    assert.equal((await tryPost(node, 1, { name: "refusing" })).status, 401);
    const views = {
      receiver: receiver.view,
      command: commandView(node),
      ...Object.fromEntries(cluster.nodes.map((it) => [`metrics ${it.id}`, metricsView(it)])),
      ...await openViews(cluster, stack),
    };
    await expectProblems(views, EXPECTED);
    assert.ok((await receiver.view()).some((it) => it.node! > 3), "a problem is on the worker");
    assert.ok(!JSON.stringify(receiver.messages).includes(PAYLOAD));
    for (const [pipeline, reason] of Object.entries(REASONS)) {
      const alert = receiver.messages.flatMap((it) => it.problems).find((it) =>
        it.pipeline === pipeline && it.code === "stage_blocked"
      );
      assert.match(alert!.text, reason);
    }
    assert.equal((await cli(node, "status", "--check")).code, 1);
    await pipelineWhen(node, "refusing", ({ state }) => state === "degraded");
    await pipelineWhen(node, "stream", (it) => it.lag_ms >= SIX_HOURS_MS);
    await pipelineWhen(node, "silent", (it) => it.last_record_at !== null);

    sink.repair();
    await psql(
      postgres,
      "alter role shop password 'swordfish'; alter table cached alter id set cache 1; " +
        "insert into logins default values",
    );
    const init = { method: "POST", body: "{}", headers: { authorization: "Bearer swordfish" } };
    await retry(
      "a post is accepted",
      async () => assert.equal((await request(node, "/push/refusing", init)).status, 200),
    );
    const sender = setInterval(() => request(node, "/push/silent", init).catch(() => {}), 500);
    stack.defer(() => clearInterval(sender));
    await retry("no dead letter is left", async () => {
      await retryCli(node, "dead", "replay", "dying");
      assert.equal((await pipelineWhen(node, "dying", () => true)).dead_letters, 0);
    });
    await expectProblems(views, []);
    await retryCli(node, "status", "--check");
  });
}
