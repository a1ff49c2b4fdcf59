// Pipelines that a release has stored with the options of feature version 8, and with the old spellings of others.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { parse } from "yaml";
import type { Program } from "../../scripts/program.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { PROTOS, TestNode } from "../support/nodes.ts";
import { applyTo, runOn } from "./release.ts";

/** In the folder of a release. Those before 0.8.0 have none. */
export const OPTIONS_ARCHIVE = "options.tar.gz";

const LOGIN = "username: app, password: { env: PASSWORD }";
const TLS = "tls: { ca: { env: CA }, serverName: db }";
const POSTGRES = `url: "postgres://db.invalid/shop", ${LOGIN}, ${TLS}`;
const MYSQL = `url: "mysql://db.invalid/shop", ${LOGIN}, tls: true`;
const NATS =
  `url: "nats://a.invalid,nats://b.invalid", tlsFirst: true, domain: hub, inboxPrefix: box`;
const RABBITMQ = `url: "amqps://queue.invalid", ${LOGIN}, ${TLS}`;
const HTTP = `url: "https://api.invalid/", ${LOGIN}, timeout: 5s`;

const SPECS = `
logs:
  source: { file: { path: [a.log, b.log], exclude: c.log, format: text, follow: true, multiline: traces } }
  steps:
    - parse: { line: { format: [json, logfmt, syslog, regex: "(?P<text>.*)"], otherwise: keep, merge: true } }
    - set:
        a: '{"id": 0}.merge(record.json).transformKeys(k, k + "_").transformMapEntry(k, v, {k: v})'
    - dedupe: { key: [id, day], within: 5m }
  sink: { file: { path: logs.parquet, types: { id: int64 }, typeSet: spark }, batch: { maxWait: 2s } }
  retry: { backoff: 1s, maxBackoff: 1m }
  alerts: { silence: 1h, lag: 5m }
socket:
  source: { socket: { listen: "127.0.0.1:5140", format: text, multiline: { start: "^a", timeout: 2s, maxBytes: 4096 } } }
  sink: { kafka: { brokers: ["kafka.invalid:9092"], topic: logs, key: [id, day], ${LOGIN} } }
nats:
  source: { nats: { ${NATS}, stream: JOBS, consumer: loader } }
  sink: { nats: { ${NATS}, subject: "jobs.\${record.json.kind}", allowDots: true, headers: { From: shop } } }
redis:
  source: { redis: { url: "redis://cache.invalid", stream: jobs, group: loader, consumer: a, claimAfter: 2m, delete: true } }
  sink: { mongodb: { url: "mongodb://db.invalid", database: shop, collection: jobs, key: id, merge: true } }
rabbitmq:
  source: { rabbitmq: { ${RABBITMQ}, queue: jobs } }
  sinks:
    - rabbitmq: { ${RABBITMQ}, queue: done }
    - rabbitmq: { ${RABBITMQ}, exchange: regions, routingKey: "\${record.json.region}" }
postgres:
  source: { postgres: { ${POSTGRES}, table: t, excludeColumns: [t.secret], interval: 5m } }
  steps: [lookup: { mysql: { ${MYSQL}, table: users }, column: id, key: id, into: user }]
  sink: { mysql: { ${MYSQL}, table: t, key: id } }
mysql:
  source: { mysql: { ${MYSQL}, table: t, excludeColumns: [t.secret] } }
  steps: [lookup: { postgres: { ${POSTGRES}, table: users }, column: id, key: id, into: user }]
  sink: { postgres: { ${POSTGRES}, table: t, key: id } }
changes:
  sources:
    - postgres_changes: { ${POSTGRES}, tables: ["*"], exclude: sessions }
    - { id: other, mysql_changes: { ${MYSQL}, tables: [t] } }
  sink: { postgres: { ${POSTGRES}, table: t, deletes: false } }
poll:
  source: { poll: { ${HTTP}, interval: 1m } }
  steps: [lookup: { http: { ${HTTP} }, into: user }]
  sink: { http: { ${HTTP} } }
`;

export async function fillOptions(program: Program): Promise<void> {
  // The hosts do not exist.
  const specs = Object.entries<object>(parse(SPECS))
    .map(([name, spec]) => [name, { ...spec, enabled: false }]);
  const node = await TestNode.start({ dataDir: "data", program });
  try {
    await applyTo(node, program, Object.fromEntries(specs));
  } finally {
    await node.crash();
  }
}

/** The stored pipelines must equal their manifests, and be shown in their spelling. */
export async function checkOptions(program: Program): Promise<void> {
  const node = await TestNode.start({ dataDir: "data", program });
  try {
    // In 0.8.0, the sink of this pipeline had no `deletes`, which it needs now.
    const all = (await Deno.readTextFile(join(program.cwd, "pipelines.yaml"))).split("\n---\n");
    const valid = all.filter((it) => !it.includes("postgres_changes") || it.includes('"deletes"'));
    await Deno.writeTextFile(join(program.cwd, "valid.yaml"), valid.join("\n---\n"));
    const lines = (await runOn(node, program, "apply", "-f", "valid.yaml")).trim().split("\n");
    for (const line of lines) assert.match(line, /^pipeline \w+ unchanged/);
    const shown = await runOn(node, program, "get", "pipelines", "-o", "json");
    assert.doesNotMatch(shown, /intervalMs|timeoutMs|sasl|"schema"|"types": "spark"/);
    assert.match(shown, /"interval": "5m"/);
    // A client that sends back what it has read changes nothing either.
    using client = new GrpcClient(node.address);
    const { ListPipelines, CreatePipeline, UpdatePipeline } = PROTOS.admin;
    for (const config of (await client.call(ListPipelines, { include_disabled: true })).pipelines) {
      if (config.id === "changes") continue;
      assert.ok((await client.call(CreatePipeline, { config })).success, config.id);
      const { version } = await client.call(UpdatePipeline, { pipeline_id: config.id, config });
      assert.equal(Number(version), 1, config.id);
    }
  } finally {
    await node.crash();
  }
}
