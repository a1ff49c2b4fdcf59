import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import type { TapEvent } from "../../../../../proto/gen/conveyor_etl/router/TapEvent.ts";
import { withServer } from "../../fixtures_test.ts";

const record = (payload: string) => ({
  id: { source_id: "shop", partition: 0, sequence_number: 7 },
  payload: Buffer.from(payload),
});

const EVENTS: TapEvent[] = [
  {
    stage_id: "set",
    result: "TAP_RESULT_SENT",
    input: record('{"a":1}'),
    outputs: [record('{"a":1,"b":2}')],
    output_count: 1,
    next_stages: ["sink"],
  },
  { node_id: 3, error: "no connection" },
  { stage_id: "filter", result: "TAP_RESULT_FILTERED", input: record("x\u001b[2J"), skipped: 4 },
  { stage_id: "set", result: "TAP_RESULT_DEAD", input: record("{}"), error: "no such key: a" },
];

Deno.test("tap shows records before and after each stage", () =>
  withServer(async (server, runOnServer) => {
    // A stream that ends is continued.
    server.tapEvents.push(EVENTS.slice(0, 2), [], EVENTS.slice(2));
    const { out, err, code } = await runOnServer("tap", "clean", "--limit", "3");
    assert.equal(
      out,
      `shop/0/7  set → sink
- {"a":1}
+ {"a":1,"b":2}
(4 records not shown)
shop/0/7  filter: filtered out
  x\\u{1b}[2J
shop/0/7  set: dead letter: no such key: a
  {}
`,
    );
    assert.deepEqual([code, err], [0, "records of node 3 are missing: no connection\n"]);
  }));

Deno.test("tap prints a line of JSON for each result", () =>
  withServer(async (server, runOnServer) => {
    server.tapEvents.push(EVENTS);
    const { out } = await runOnServer("tap", "clean", "set", "--limit", "1", "-o", "json");
    assert.deepEqual(JSON.parse(out), {
      id: "shop/0/7",
      stage_id: "set",
      result: "sent",
      next_stages: ["sink"],
      payload: { a: 1 },
      outputs: [{ payload: { a: 1, b: 2 } }],
      node_id: 0,
      time: "",
      truncated: false,
      skipped: 0,
    });
    const invalid = await runOnServer("tap", "clean", "--limit", "0");
    assert.deepEqual([invalid.code, invalid.err.split("\n")[0]], [
      2,
      '--limit: must be a positive integer, got "0"',
    ]);
  }));
