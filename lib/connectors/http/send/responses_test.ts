import assert from "node:assert/strict";
import { recipe } from "../../../../tests/support/log_stores.ts";
import { record } from "../../../steps/fixtures_test.ts";
import { checkOptions, validateOptions } from "../../../steps/options/parse_options.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import { HTTP_SINK } from "../sink.ts";
import { openSink, type TestSink } from "./fixtures_test.ts";

type LokiStream = { stream: { host: string }; values: [[time: string]] };

const recordsOf = (...payloads: unknown[]) =>
  payloads.map((payload, i) => record(payload, { sequence: i + 1 }));

Deno.test("a 2xx that looks like a refusal is a dead letter, and is not halved", async () => {
  const long = `{"took":1,"errors":true,"items":[${"1,".repeat(HTTP_STEP_LIMITS.successBodyBytes)}`;
  const cases: [status: number, body: string, isRefusal: boolean][] = [
    [200, '{"errors":true,"items":[]}', true],
    [200, '{"ok":false}', true],
    [201, '[{"success":true},{"success":false}]', true],
    [200, '{"status":"failed"}', true],
    [200, long, true],
    [207, "", true],
    [200, '{"FailedRecordCount":3,"Records":[]}', true],
    [200, '{"FailedPutCount":1}', true],
    [200, '{"partialSuccess":{"rejectedLogRecords":"3"}}', true],
    [200, '{"text":"Invalid data format","code":6}', true],
    [200, '{"insertErrors":[{"index":0}]}', true],
    [200, '{"code":19001,"msg":"param invalid"}', true],
    [200, "Webhook message delivery failed with error: 429", true],
    [200, '{"code":1,"msg":"success"}', false],
    [200, '{"status":"ok","error":"none"}', false],
    [200, '{"error":{"code":0,"message":"success"}}', false],
    [200, '{"FailedPutCount":0,"partialSuccess":{},"user":{"failedLogins":2}}', false],
    [200, '{"text":"Success","code":0}', false],
    [200, '{"text":"OK","code":200}', false],
    [200, '{"errors":false,"items":[{"status":201}]}', false],
    [200, '{"ok":true,"errors":[]}', false],
    [200, "no error", false],
    [200, '{"error', false],
  ];
  for (const [status, body, isRefusal] of cases) {
    await using sink = openSink(() => ({ batch: "json" }), () => new Response(body, { status }));
    const results = await sink.send(recordsOf(1, 2));
    for (const it of results) assert.match(it, isRefusal ? /^20\d: outcome unknown/ : /^done$/);
    assert.deepEqual([sink.bodies.length, sink.notices.warnings], [1, []], body.slice(0, 50));
  }
});

Deno.test("a response that repeats the record is no refusal, whatever its fields say", async () => {
  const echo = (body: string) => Response.json({ ...JSON.parse(body), id: 7 }, { status: 201 });
  await using sink = openSink(() => ({}), echo);
  const records = recordsOf({ status: "failed" }, { error: { code: 5 }, ok: false });
  assert.deepEqual(await sink.send(records), ["done", "done"]);
});

Deno.test("an HTML page blocks the sink, which then repeats no request", async () => {
  const page = () => new Response("<!DOCTYPE html><html><form>Log in</form></html>");
  await using sink = openSink(() => ({}), page);
  for (const _ of [1, 2]) assert.deepEqual(await sink.send(recordsOf(1, 2)), ["waits", "waits"]);
  assert.equal(sink.bodies.length, 1);
  await using trusting = openSink(() => ({ response: { success: true } }), page);
  assert.deepEqual(await trusting.send(recordsOf(1)), ["done"]);
});

Deno.test("the recipe for OpenSearch gives each record its result", async () => {
  const respond = (body: string): Response => {
    const documents = body.trimEnd().split("\n").filter((_, i) => i % 2 === 1);
    const items = documents.map((line) => {
      const { status, type = "mapper_parsing_exception", reason = "why" } = JSON.parse(line);
      return { create: { status, ...status > 201 && { error: { type, reason } } } };
    });
    return Response.json({ errors: true, items });
  };
  await using sink = openSink((origin) => recipe("Elasticsearch", origin), respond);
  const records = recordsOf(...[201, 400, 429, 409, 403].map((status) => ({ status })));
  assert.deepEqual(await sink.send(records), [
    "done",
    "200: mapper_parsing_exception: why",
    "waits",
    "done",
    "waits",
  ]);
  assert.equal(sink.bodies.length, 1);
  assert.match(sink.notices.warnings.join(), /^1 record was retried after the service had stored/);
  const closed = recordsOf({ status: 400, type: "index_closed_exception" });
  assert.deepEqual(await sink.send(closed), ["waits"]);
  const reason = "Validation Failed: 1: this action would add [2] total shards";
  for (const type of ["validation_exception", "illegal_argument_exception"]) {
    assert.deepEqual(await sink.send(recordsOf({ status: 400, type, reason })), ["waits"]);
  }
});

Deno.test("the recipe for Loki waits while the tenant is blocked", async () => {
  await using sink = openSink((it) => recipe("Loki", it), () => new Response("", { status: 260 }));
  assert.deepEqual(await sink.send([record("a", { sequence: 1, eventTimeMs: 1 })]), ["waits"]);
});

Deno.test("a response that does not fit the records never counts as delivered", async () => {
  const cases: [body: string, error: RegExp][] = [
    ['{"items":[{"create":{"status":201}}]}', /has 1 results for 2 records/],
    ['{"items":{}}', /is not a list/],
    ["<html>maintenance</html>", /cannot evaluate body.items: .*; it is <html>/],
    ["", /it is empty/],
    ['{"items":[{"index":{}},{"index":{}}]}', /cannot evaluate item.create.status in/],
    [" ".repeat(HTTP_STEP_LIMITS.responseBytes + 1), /larger than/],
  ];
  for (const [body, error] of cases) {
    await using sink = openSink((it) => recipe("Elasticsearch", it), () => new Response(body));
    for (const result of await sink.send(recordsOf({}, {}))) {
      assert.match(result, /^200: outcome unknown, cannot read the response/);
      assert.match(result, error);
    }
    assert.equal(sink.bodies.length, 1);
  }
  const endless = () =>
    new Response(new ReadableStream({ start: (it) => it.enqueue(Uint8Array.of(32)) }));
  await using sink = openSink(() => ({ response: { success: true }, timeoutMs: 100 }), endless);
  assert.deepEqual(await sink.send(recordsOf(1)), ["waits"]);
});

Deno.test("rules without items judge the request", async () => {
  const response = { success: "body.ok", retry: 'body.error == "busy"', reason: "body.error" };
  const respond = (body: string) => {
    const error = /bad|busy/.exec(body)?.[0];
    return Response.json({ ok: error === undefined, error });
  };
  await using single = openSink(() => ({ response }), respond);
  const results = await single.send(recordsOf(1, '"bad"', '"busy"', 2));
  assert.deepEqual(results, ["done", "200: bad", "waits", "waits"]);
  await using batch = openSink(() => ({ response, batch: "json" }), respond);
  assert.deepEqual(await batch.send(recordsOf(1, '"bad"', 2)), ["done", "200: bad", "done"]);
});

Deno.test("the recipe for ClickHouse tells bad rows from an overload", async () => {
  const respond = (body: string) => {
    const [, code, status] = /(\d+) (\d+)/.exec(body) ?? [];
    return new Response(code && `Code: ${code}. DB::Exception`, { status: Number(status ?? 200) });
  };
  await using sink = openSink((origin) => recipe("ClickHouse", origin), respond);
  const results = await sink.send(recordsOf(1, '"27 500"', 2));
  assert.deepEqual(results, ["done", "500: Code: 27. DB::Exception", "done"]);
  assert.deepEqual(await sink.send(recordsOf('"252 500"')), ["waits"]);
  assert.deepEqual(await sink.send(recordsOf('"1 200"')), ["200: Code: 1. DB::Exception"]);
  assert.match((await sink.send(recordsOf('"270 500"'))).join(), /^retry: 500/);
  assert.deepEqual(sink.notices.warnings, []);
});

Deno.test("the recipe for Loki keeps equal lines apart, and their text a value", async () => {
  const line = '"]]}, {"stream": {}}\n${items}';
  await using sink = openSink(
    (it) => recipe("Loki", it),
    () => new Response(null, { status: 204 }),
  );
  const records = [1, 2].map((sequence) => record(line, { sequence, eventTimeMs: 1798000000123 }));
  assert.deepEqual(await sink.send(records), ["done", "done"]);
  const body = sink.bodies.join().replaceAll(/"record_id":"[-\da-f]{36}"/g, '"record_id":"ID"');
  const streams = ["1798000000123000001", "1798000000123000002"].map((time) => ({
    stream: { job: "conveyor", input: "0", host: "" },
    values: [[time, line, { record_id: "ID" }]],
  }));
  assert.deepEqual(JSON.parse(body), { streams });
});

Deno.test("the recipe for Loki stores each line once, whatever its source", async () => {
  // Loki ignores an entry with the same labels, time, line and metadata.
  const stored = new Set<string>();
  await using sink = openSink((it) => recipe("Loki", it), (body) => {
    for (const entry of JSON.parse(body).streams) stored.add(JSON.stringify(entry));
    return new Response(null, { status: 204 });
  });
  const records = [
    { sequence: 999_999, metadata: { line: "7" } },
    { sequence: 1_000_004, metadata: { line: "8" } },
    { sequence: 0, idempotencyKey: "a", metadata: { peer: "192.0.2.1" } },
    { sequence: 0, idempotencyKey: "b", metadata: { peer: "192.0.2.1" } },
  ].map((fields) => record("same", { ...fields, eventTimeMs: 1798000000000 }));
  await sink.send(records);
  await sink.send(records.slice(1));
  assert.equal(stored.size, records.length);
  assert.match(
    [...stored].join(),
    /"1798000000000000007".*"1798000000000000008".*"input":"192.0.2.1"/,
  );
  assert.deepEqual(await sink.send([record("without a time")]), ["done"]);
});

Deno.test("the recipe for Loki takes the time and host of a line, if it has them", async () => {
  await using sink = openSink(
    (it) => recipe("Loki", it),
    () => new Response(null, { status: 204 }),
  );
  const payloads = [
    { time: "2026-12-17T11:00:00.5+01:00", host: "db" },
    { time: "2026-12-17T11:00:00", host: { name: "db" } },
    { time: 1, host: null },
    [1],
  ];
  await sink.send(payloads.map((it) => record(it, { sequence: 1, eventTimeMs: 1798000000000 })));
  const { streams } = JSON.parse(sink.bodies.join());
  assert.deepEqual(streams.map(({ stream, values }: LokiStream) => [stream.host, values[0][0]]), [
    ["db", "1797501600500000001"],
    ...Array(3).fill(["", "1798000000000000001"]),
  ]);
});

Deno.test("a record is one line after its action, with all its digits", async () => {
  const body = { action: '{"index": {"_id": record.json.?id}}' };
  await using sink = openSink(() => ({ batch: "lines", body }), () => new Response());
  const results = await sink.send(
    recordsOf('{"id":"\\n{}",\r\n"n":1.10}', '{}\n{"delete":{}}', ""),
  );
  assert.deepEqual(results.map((it) => it === "done"), [true, false, false]);
  assert.deepEqual(sink.bodies, ['{"index":{"_id":"\\n{}"}}\n{"id":"\\n{}","n":1.10}\n']);
  await using item = openSink(() => ({ body: { item: "record.json" } }), () => new Response());
  const [exact, text] = await item.send(recordsOf("[0.12345678901234567890]", "text"));
  assert.deepEqual([exact, item.bodies], ["done", ["[0.12345678901234567890]"]]);
  assert.match(text ?? "", /^the item of the body is null: the payload is not JSON/);
});

Deno.test("halving gets a warning, and can be turned off", async () => {
  const respond = (body: string) =>
    new Response(null, { status: Number(/\d{3}/.exec(body) ?? 200) });
  await using halving = openSink(() => ({ batch: "lines" }), respond);
  await halving.send(recordsOf(1, 2, 3, 400));
  assert.match(halving.notices.warnings.join(), /^4 records were sent again in halves/);
  await using whole = openSink(() => ({ batch: "lines", halve: false }), respond);
  const note = "the service may have stored others of these 2 records";
  assert.deepEqual(await whole.send(recordsOf(1, 400)), Array(2).fill(`400; ${note}`));
  assert.deepEqual(await whole.send(recordsOf(1, 500)), Array(2).fill(`retry: 500; ${note}`));
  assert.deepEqual([whole.bodies.length, whole.notices.warnings], [2, []]);
  assert.deepEqual(await whole.send(recordsOf(1, 413)), ["done", "413"]);
});

Deno.test("only a sink without ordering sends past a 500", async () => {
  const respond = (body: string) => new Response(null, { status: Number(body) });
  for (const [ordering, last] of [["partition", "waits"], ["none", "done"]] as const) {
    await using sink = openSink(() => ({}), respond, { stage: { ordering, parallelism: 1 } });
    assert.deepEqual(await sink.send(recordsOf(200, 500, 201)), ["done", "retry: 500", last]);
  }
});

Deno.test("a 409 after a request without a response waits, for a limited time", async () => {
  for (const first of ["timeout", 504] as const) {
    let now = 0;
    const hanging = Promise.withResolvers<Response>();
    const respond = () =>
      sink.bodies.length > 1
        ? new Response(null, { status: 409 })
        : first === "timeout"
        ? hanging.promise
        : new Response(null, { status: first });
    let expire = (): void => {};
    const timers = { after: (_: number, run: () => void) => (expire = run, () => {}) };
    const clock = { wall: () => now, monotonic: () => now };
    await using sink: TestSink = openSink(() => ({}), async () => {
      if (first === "timeout" && sink.bodies.length === 1) expire();
      return await respond();
    }, { clock, timers });
    assert.deepEqual(await sink.send(recordsOf(1)), ["waits"]);
    hanging.resolve(new Response());
    now += HTTP_STEP_LIMITS.inProgressMs - 1;
    assert.deepEqual(await sink.send(recordsOf(1)), ["waits"]);
    assert.deepEqual(await sink.send(recordsOf(2)), ["409"]);
    now++;
    assert.deepEqual(await sink.send(recordsOf(1)), ["409"]);
  }
});

Deno.test("mistakes in body, response and headers are named", () => {
  const errorOf = (given: object): string => {
    const options = { url: "https://example.com", ...given };
    const [invalid] = validateOptions(HTTP_SINK, options);
    const { path, message } = invalid ?? checkOptions(HTTP_SINK, options)[0] ?? {};
    return `${path}: ${message}`;
  };
  const envelope = (text: string) => errorOf({ batch: "json", body: { envelope: text } });
  for (const text of ["{}", '{"a": "${items}"}', "[${items}, ${items}]"]) {
    assert.match(envelope(text), /^body.envelope: must be JSON with/);
  }
  assert.equal(errorOf({ body: { action: "{}" } }), "body.action: needs batch: lines");
  assert.match(
    errorOf({ response: { success: "ok" } }),
    /ok \(at character 1\); it can use the var/,
  );
  assert.match(errorOf({ response: { success: "record.json.ok" } }), /on the variables status/);
  assert.match(errorOf({ headers: { A: "${record.json.id}" } }), /^headers.A: has \$\{…\}/);
});

Deno.test("a batch with status 500 is repeated with its key before it is halved", async () => {
  for (const failures of [1, 2]) {
    const keys: (string | null)[] = [];
    await using sink = openSink(() => ({ batch: "json" }), (_, { headers }) => {
      const count = keys.push(headers.get("idempotency-key"));
      return new Response(null, { status: count > failures ? 200 : 500 });
    });
    assert.deepEqual(await sink.send(recordsOf(1, 2)), ["done", "done"]);
    assert.equal(keys[1], keys[0]);
    assert.deepEqual(sink.bodies, ["[1,2]", "[1,2]", ...failures === 1 ? [] : ["[1]", "[2]"]]);
    assert.match(sink.notices.warnings.join(), failures === 1 ? /^$/ : /^2 records .* in halves/);
  }
});

Deno.test("a warning counts the records of an unanswered request that get another key", async () => {
  const cases: [status: number, options: object][] = [
    [504, {}],
    [500, { halve: false }],
    [500, { response: { success: true, retry: "status == 500" } }],
  ];
  for (const [status, options] of cases) {
    const respond = () => new Response(null, { status });
    await using sink = openSink(() => ({ batch: "json", ...options }), respond);
    for (let i = 0; i < 2; i++) await sink.send(recordsOf(1, 2));
    assert.deepEqual(sink.notices.warnings, []);
    await sink.send(recordsOf(1, 2, 3));
    assert.match(sink.notices.warnings.join(), /^2 records were sent again with another Idem/);
  }
});
