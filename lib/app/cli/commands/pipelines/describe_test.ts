import assert from "node:assert/strict";
import { MANIFESTS, withFiles, withPipeline, withServer } from "../../fixtures_test.ts";

Deno.test("describe shows definition and status of a pipeline", () =>
  withPipeline(async ({ server, runOnServer }) => {
    server.pendingRecords = 3;
    assert.equal(
      (await runOnServer("describe", "clean")).out,
      `Pipeline:     clean
Description:  Orders without addresses
Enabled:      yes
Version:      1
Created:      2023-11-14T22:13:20Z
Updated:      2023-11-14T22:13:20.5Z
Metadata:     team=billing
Dead letters: rejected, rejected:7001, after 3 retries, backoff 100 to 30000 ms
Unhosted:     warehouse

clean (enabled)
  source     orders     → mask
  transform  mask       → warehouse
  sink       warehouse
  after 3 retries  → rejected

STAGE       SERVICE     ENDPOINT         PROCESSED   BUFFERED   IN FLIGHT   ERRORS   DEAD LETTERS   LATENCY
orders      orders      orders:7001
mask        mask        mask:7001        12          3          1           0        0              2.5 ms
warehouse   warehouse   warehouse:7001   0           0          0           0        0

STAGE   SETTING   VALUE
mask    fields    ["email","phone"]
mask    with      *

REJECTED BY   VERSION   TIME                   REASON
sc-1          1         2023-11-14T22:13:20Z   no capacity
`,
    );
    const json = JSON.parse((await runOnServer("describe", "pipeline", "clean", "-o", "json")).out);
    assert.equal(json.status.created_at, "2023-11-14T22:13:20Z");
    const { code, err } = await runOnServer("describe", "pipeline", "nope");
    assert.deepEqual([code, err], [1, 'pipeline "nope" not found\n']);
  }));

Deno.test("describe shows what is wrong before the rest", () =>
  withPipeline(async ({ server, runOnServer }) => {
    const at = (seconds: number) => ({ seconds: 1_700_000_000 + seconds, nanos: 0 });
    server.stageStatus = {
      last_error: "no such column: e\x1b[mail",
      last_error_at: at(5),
      blocked_by: "mask: connection refused",
      blocked_since: at(60),
      records_sent: { warehouse: 11 },
    };
    server.ledger = {
      ...{ accepted: 30, delivered: 11, filtered: 4, dead: 3, waiting: 12 },
      held: [{ source_id: "orders", partition: 1, node_id: 3, after_offset: "17" }],
      lost: [{ source_id: "orders", partition: 2, node_id: 4, after_offset: "40" }],
    };
    const { out } = await runOnServer("describe", "pipeline", "clean");
    const expected = `Unhosted:     warehouse
Records:      30 accepted: 11 delivered, 4 filtered, 3 dead, 12 waiting; incomplete: records may have been lost with node 4; records may wait on node 3

BLOCKED STAGE   SINCE                  REASON
mask            2023-11-14T22:14:20Z   mask: connection refused

STAGE   LAST ERROR AT          LAST ERROR
mask    2023-11-14T22:13:25Z   no such column: e\\u{1b}[mail

SOURCE   PARTITION   AFTER OFFSET   RECORDS
orders   2           40             lost with node 4; push them again
orders   1           17             waiting for node 3

clean (enabled)
`;
    assert.equal(out.slice(out.indexOf("Unhosted:")).slice(0, expected.length), expected);
    assert.match(out, /\n\nFROM {3}TO {10}RECORDS SENT\nmask {3}warehouse {3}11\n\n/);
  }));

Deno.test("describe shows the options of stages, and retries without a dead-letter sink", () =>
  withFiles(
    {
      "a.yaml": `${MANIFESTS["services.yaml"]}  parallelism: 8
  ordering: none
  batch: {maxRecords: 500, maxWait: 50ms}
  maxRecordsPerSecond: 1000
---
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: {name: plain}
spec:
  source: orders
  sink: rejected
  maxBufferedRecords: 5000
  whenFull: dead_letter
  retry: {maxRetries: 1}
`,
    },
    (dir) =>
      withServer(async (_, runOnServer) => {
        assert.equal((await runOnServer("apply", "-f", dir)).out, "pipeline plain created\n");
        assert.equal((await runOnServer("apply", "-f", dir)).out, "pipeline plain unchanged\n");
        const { out } = await runOnServer("describe", "pipeline", "plain");
        assert.match(
          out,
          /^Buffer: {7}up to 5000 records, dead letters when full\nDead letters: stored, after 1 retry, backoff 100 to 10000 ms$/m,
        );
        assert.match(out, /^ {2}after 1 retry {2}→ stored$/m);
        const options = `STAGE      OPTION                VALUE
rejected   parallelism           8
rejected   ordering              none
rejected   batch.maxRecords      500
rejected   batch.maxWait         50ms
rejected   maxRecordsPerSecond   1000
`;
        assert.ok(out.endsWith(`\n\n${options}`) || out.includes(`\n\n${options}\n`), out);
        const text = await Deno.readTextFile(`${dir}/a.yaml`);
        await Deno.writeTextFile(
          `${dir}/a.yaml`,
          text.replace("maxWait: 50ms", "maxWait: 60ms").replace("whenFull: dead_letter", ""),
        );
        assert.equal(
          (await runOnServer("apply", "-f", dir)).out,
          `pipeline plain updated
  sink rejected: batch.maxWait: 50ms → 60ms
  whenFull: removed
`,
        );
      }),
  ));
