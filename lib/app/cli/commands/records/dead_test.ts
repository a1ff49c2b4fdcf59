import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { status as Code } from "@grpc/grpc-js";
import type { Timers } from "../../../../base/mod.ts";
import { systemTimers } from "../../../../base/system.ts";
import { type FakeServer, run, StatusError, withPipeline } from "../../fixtures_test.ts";

const PAYLOADS = ['{"id":12345678901234567890,"net":1.10}', "1,new", "\u00ff"];

function addDeadLetters(server: FakeServer): void {
  for (const [i, payload] of PAYLOADS.entries()) {
    server.deadRecords.push({
      record: {
        id: { source_id: "shops/eu", partition: 4, sequence_number: i + 1 },
        key: Buffer.from("k"),
        payload: Buffer.from(payload, "latin1"),
      },
      pipeline_id: "clean",
      stage_id: "warehouse",
      error: "INVALID_ARGUMENT: no",
      attempts: 3,
      failed_at: { seconds: 0 },
      node_id: 2,
    });
  }
}

Deno.test("dead lists and shows dead letters with their payloads", () =>
  withPipeline(async ({ server, runOnServer }) => {
    assert.equal((await runOnServer("dead", "list", "clean")).out, "no dead letters\n");
    addDeadLetters(server);
    assert.equal(
      (await runOnServer("dead", "list", "clean", "warehouse")).out,
      `RECORD         STAGE       ATTEMPTS   FAILED AT              REASON                 PAYLOAD
shops/eu/4/1   warehouse   3          1970-01-01T00:00:00Z   INVALID_ARGUMENT: no   {"id":12345678901234567890,"net":1.10}
shops/eu/4/2   warehouse   3          1970-01-01T00:00:00Z   INVALID_ARGUMENT: no   1,new
shops/eu/4/3   warehouse   3          1970-01-01T00:00:00Z   INVALID_ARGUMENT: no   base64 /w==
`,
    );
    const json = (await runOnServer("dead", "list", "clean", "-o", "json")).out;
    assert.match(json, /"payload": \{\n +"id": 12345678901234567890,\n +"net": 1.10\n/);
    assert.match(json, /"payload_base64": "MSxuZXc="/);
    assert.equal(
      (await runOnServer("dead", "show", "clean", "shops/eu/4/1")).out,
      `Record:       shops/eu/4/1
Stage:        warehouse
Node:         2
Reason:       INVALID_ARGUMENT: no
Attempts:     3
Failed at:    1970-01-01T00:00:00Z
Key:          k

{
  "id": 12345678901234567890,
  "net": 1.10
}
`,
    );
  }));

Deno.test("dead replays in parts, says how many failed again, and discards", () =>
  withPipeline(async ({ server, runOnServer }) => {
    addDeadLetters(server);
    server.ledger = {};
    const all = await runOnServer("dead", "replay", "clean");
    assert.deepEqual([all.code, all.out], [0, "3 records replayed\n"]);
    assert.deepEqual(server.replays.map(({ after, ids }) => [after, ids]), [["", []], ["2", []]]);
    server.failedReplays = 1;
    const one = await runOnServer("dead", "replay", "clean", "warehouse", "shops/eu/4/2");
    assert.deepEqual([one.code, one.out], [1, "1 record replayed, 1 failed again\n"]);
    const { ids = [], stage_id } = server.replays.at(-1) ?? {};
    assert.deepEqual([ids[0]?.source_id, ids[0]?.sequence_number, stage_id], [
      "shops/eu",
      "2",
      "warehouse",
    ]);
    assert.equal((await runOnServer("dead", "discard", "clean")).out, "3 records discarded\n");
  }));

Deno.test("dead shows what it has found before a node could not be reached", () =>
  withPipeline(async ({ server, runOnServer }) => {
    addDeadLetters(server);
    server.ledger = {};
    const failSecond = (name: string) => {
      let count = 0;
      server.beforeCall = (method) => {
        if (method === name && ++count === 2) {
          throw new StatusError(Code.INTERNAL, "node 3 is away");
        }
      };
    };
    failSecond("ListDeadRecords");
    const list = await runOnServer("dead", "list", "clean");
    assert.deepEqual([list.code, list.out.trim().split("\n").length], [1, 1 + 2]);
    assert.match(list.err, /^the list may be incomplete: .*node 3 is away\n$/);
    failSecond("ReplayDeadRecords");
    const replay = await runOnServer("dead", "replay", "clean");
    assert.equal(replay.code, 1);
    assert.match(replay.err, /^2 records replayed; .*node 3 is away\n$/);
  }));

Deno.test("dead works without nodes that do not respond, and names them", () =>
  withPipeline(async ({ server, runOnServer }) => {
    addDeadLetters(server);
    server.unreachableNodes = [2];
    const missing = "node 2 does not respond; its dead letters ";
    const list = await runOnServer("dead", "list", "clean");
    assert.deepEqual([list.code, list.err], [
      1,
      `the list may be incomplete: ${missing}are included only as far as other nodes have copies\n`,
    ]);
    const leftOut = `${missing}are left out until it is back, or removed with "cluster remove"\n`;
    assert.equal(list.out.trim().split("\n").length, 1 + 3);
    for (const action of ["replay", "discard"]) {
      const { code, out, err } = await runOnServer("dead", action, "clean");
      assert.deepEqual([code, out, err], [1, `3 records ${action}ed\n`, leftOut]);
    }
    assert.equal((await runOnServer("dead", "show", "clean", "shops/eu/4/2")).code, 0);
  }));

Deno.test("a replay ends if a stage stays blocked, and names it", () =>
  withPipeline(async ({ server }) => {
    addDeadLetters(server);
    server.ledger = { replays_waiting: 3 };
    server.stageStatus = { blocked_by: "connection refused" };
    const timers: Timers = { after: (_delay, work) => systemTimers.after(0, work) };
    const args = ["dead", "replay", "clean", "--server", server.address];
    const { code, out, err } = await run(args, { timers });
    assert.deepEqual([code, out], [0, "3 records replayed\n"]);
    assert.equal(err, "3 records waiting for mask: connection refused\n");
  }));

/** Replays three dead letters. `onPoll` sets the status for each read after the replay. */
async function replayWith(server: FakeServer, onPoll: (poll: number) => void) {
  addDeadLetters(server);
  server.ledger = {};
  let poll = 0;
  server.beforeCall = (method) => {
    if (method === "GetPipeline" && server.replays.length > 0) onPoll(poll++);
  };
  const timers: Timers = { after: (_delay, work) => systemTimers.after(0, work) };
  return await run(["dead", "replay", "clean", "--server", server.address], { timers });
}

Deno.test("a replay waits for the failures of a sink that is blocked again and again", () =>
  withPipeline(async ({ server }) => {
    const { code, out } = await replayWith(server, (poll) => {
      server.ledger = poll < 40 ? { replays_waiting: 3 } : { replays_failed: 3 };
      server.stageStatus = { blocked_by: poll % 2 === 0 ? "INTERNAL" : "" };
    });
    assert.deepEqual([code, out], [1, "3 records replayed, 3 failed again\n"]);
  }));

Deno.test("a replay does not take the counts of a status that omits a node", () =>
  withPipeline(async ({ server }) => {
    const { code, out } = await replayWith(server, (poll) => {
      server.ledger = poll < 3 ? { unreachable_nodes: [2] } : { replays_failed: 3 };
    });
    assert.deepEqual([code, out], [1, "3 records replayed, 3 failed again\n"]);
  }));

Deno.test("the outcome of a replay is unknown if a node stops responding", () =>
  withPipeline(async ({ server }) => {
    const { code, out, err } = await replayWith(server, () => {
      server.ledger = { unreachable_nodes: [2] };
    });
    assert.deepEqual([code, out], [1, ""]);
    assert.match(err, /^3 records requeued, outcome unknown: node 2 does not respond/);
  }));

Deno.test("exported dead letters are replayed with corrected payloads", () =>
  withPipeline(async ({ server, runOnServer }) => {
    addDeadLetters(server);
    server.ledger = {};
    const { out, err } = await runOnServer("dead", "export", "clean");
    assert.equal(err, "3 dead letters exported\n");
    const files = {
      "dead.jsonl": out.replace('"payload_base64":"MSxuZXc="', '"payload_text":"2,new"'),
    };
    const args = ["dead", "replay", "clean", "--server", server.address, "--from", "dead.jsonl"];
    const replay = (files: Record<string, string>) =>
      run(args, { readFile: (path) => files[path] });
    assert.equal((await replay(files)).out, "3 records replayed\n");
    const records = server.replays[0]?.records ?? [];
    assert.deepEqual(records.map(({ payload }) => payload.toString("latin1")), [
      PAYLOADS[0],
      "2,new",
      PAYLOADS[2],
    ]);
    assert.equal(records[0]?.key.toString(), "k");

    const lines = [
      '{"id":"shop/0/1","payload":3}',
      "{",
      '{"id":"1","payload":3}',
      '{"id":"a/0/1"}',
    ];
    const invalid = await replay({ "dead.jsonl": lines.join("\n") });
    assert.equal(invalid.code, 1);
    assert.match(invalid.err, /^dead.jsonl:2: is not JSON: .*\ndead.jsonl:3: id: must be SOURCE/);
    assert.match(invalid.err, /\ndead.jsonl:4: payload: is missing.*\nnothing was replayed\n$/);
    assert.equal((await replay({})).err, "dead.jsonl: no such file\n");
    assert.equal(
      (await replay({ "dead.jsonl": "\n" })).err,
      "dead.jsonl: contains no dead letters\n",
    );
  }));

Deno.test("dead names what does not exist", () =>
  withPipeline(async ({ runOnServer }) => {
    for (const action of ["list", "export", "replay", "discard"]) {
      const { code, err } = await runOnServer("dead", action, "nope");
      assert.deepEqual([code, err], [1, 'pipeline "nope" not found\n'], action);
    }
    const { code, err } = await runOnServer("dead", "show", "clean", "shop/0/1");
    assert.deepEqual([code, err], [1, "no dead letter of pipeline clean: shop/0/1\n"]);
    assert.equal((await runOnServer("dead", "show", "clean")).code, 2);
    assert.equal((await runOnServer("dead", "replay", "clean", "warehouse", "2")).code, 2);
    assert.equal((await runOnServer("dead", "list", "clean", "--from", "x")).code, 2);
  }));
