import assert from "node:assert/strict";
import { STEP_LIMITS } from "../../base/mod.ts";
import { systemClock } from "../../base/system.ts";
import { checkOptions, validateOptions } from "../../steps/options/parse_options.ts";
import { call, record, testContext, withSink } from "../../steps/fixtures_test.ts";
import { type OpenStep, openStep } from "../../engine/catalog/open_step.ts";
import { fromStageConfig, toStageConfig } from "../../steps/options/stage_config.ts";
import { RecordList, StepRecord } from "../../model/record/mod.ts";
import { SPLIT } from "../../transforms/split.ts";
import { HTTP_SINK } from "./sink.ts";

type Received = { readonly body: string; readonly headers: Headers };

/** A web service that refuses bodies with the word "bad" by the status behind it. */
async function withService(
  options: object,
  body: (sink: OpenStep, received: Received[]) => Promise<void>,
): Promise<void> {
  const received: Received[] = [];
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen: () => {} },
    async (request) => {
      const text = await request.text();
      const [, status] = /bad (\d+)/.exec(text) ?? [];
      if (status !== undefined) {
        return new Response(`no\n  ${text.replace("bad ", "")}`, { status: Number(status) });
      }
      received.push({ body: text, headers: request.headers });
      return new Response();
    },
  );
  const url = `http://127.0.0.1:${server.addr.port}/orders`;
  try {
    const context = testContext({ env: { AUTHORIZATION: "Bearer s3cret" } });
    await withSink(HTTP_SINK, { url, ...options }, context, (sink) => body(sink, received));
  } finally {
    await server.shutdown();
  }
}

Deno.test("every record is a request with a key that stays the same for the same content", () =>
  withService({ headers: { Authorization: { env: "AUTHORIZATION" } } }, async (sink, received) => {
    const records = [record({ id: 1 }, { sequence: 7 }), record("text", { sequence: 8 })];
    for (let i = 0; i < 2; i++) assert.deepEqual(await call(sink, records), ["done", "done"]);
    assert.deepEqual(received.map(({ body }) => body), ['{"id":1}', "text", '{"id":1}', "text"]);
    const headersOf = (name: string) => received.map(({ headers }) => headers.get(name));
    await call(sink, [
      record({ id: "corrected" }, { sequence: 7 }),
      record("text", { sequence: 9 }),
    ]);
    const keys = headersOf("idempotency-key");
    assert.deepEqual(keys.map((key) => keys.indexOf(key)), [0, 1, 0, 1, 4, 5]);
    assert.equal(headersOf("authorization")[0], "Bearer s3cret");
  }));

Deno.test("records that cannot be distinguished have no key, the items of a list one each", () =>
  withService({}, async (sink, received) => {
    await call(sink, [record(1, { sequence: 0 }), record(2, { sequence: 0, idempotencyKey: "k" })]);
    const split = openStep(SPLIT, "items", testContext());
    const [result] = await split.call(
      RecordList.of([record({ items: [7, 7] })]),
      new AbortController().signal,
    );
    assert.ok(result?.kind === "outputs");
    await call(sink, result.records.map(({ bytes }) => new StepRecord(bytes)));
    const keys = received.map(({ headers }) => headers.get("idempotency-key"));
    assert.deepEqual([keys[0], new Set(keys).size], [null, 4]);
  }));

Deno.test("a service that cannot serve is not the fault of a record", () =>
  withService({}, async (sink) => {
    const results = await call(sink, [record("bad 422"), record("ok"), record("bad 500")]);
    assert.match(results[0] ?? "", /^127\.0\.0\.1:\d+ responded with 422: no 422$/);
    assert.equal(results[1], "done");
    assert.match(results[2] ?? "", /^retryable: .* responded with 500: no 500$/);
    for (const status of [302, 401, 404, 429, 503]) {
      const message = new RegExp(`responded with ${status}`);
      const calling = call(sink, [record(`bad ${status}`)]);
      await assert.rejects(calling, { name: "StepUnavailableError", message });
    }
  }));

Deno.test("a long response is cut off", () =>
  withService({}, async (sink) => {
    const [result = ""] = await call(sink, [record(`bad 400 ${"x".repeat(10_000)}`)]);
    assert.ok(result.length > STEP_LIMITS.httpResponseBytes && result.length < 5_000, result);
  }));

Deno.test("a batch that is refused is halved until the records at fault are alone", async () => {
  const records = Array.from({ length: 10 }, (_, i) => record(i === 6 ? '"bad 400"' : i));
  await withService({ batch: "json" }, async (sink, received) => {
    const results = await call(sink, records);
    assert.match(results[6] ?? "", /responded with 400/);
    assert.deepEqual(results.filter((result) => result === "done").length, 9);
    assert.deepEqual(received.flatMap(({ body }) => JSON.parse(body)), [0, 1, 2, 3, 4, 5, 7, 8, 9]);
  });
  await withService({ batch: "lines" }, async (sink, received) => {
    await call(sink, records.slice(0, 2));
    assert.deepEqual(received.map(({ body }) => body), ["0\n1\n"]);
  });
});

Deno.test("a service that does not answer is not available", async () => {
  const options = { url: "http://127.0.0.1:1/orders" };
  await withSink(HTTP_SINK, options, testContext(), async (sink) => {
    const message = /^127\.0\.0\.1:1 does not answer: /;
    await assert.rejects(call(sink, [record(1)]), { name: "StepUnavailableError", message });
  });
});

Deno.test("headers with credentials must be references", () => {
  const headers = { Authorization: "Bearer s3cret", Accept: "x", "X-Api-Key": { env: "KEY" } };
  const config = toStageConfig({ url: "https://example.com", headers });
  const errors = validateOptions(HTTP_SINK, fromStageConfig(config));
  assert.deepEqual(errors, [{
    path: "headers.Authorization",
    message: "contains a secret, which would be stored and shown; write " +
      "`Authorization: { env: HTTP_AUTHORIZATION }` and set HTTP_AUTHORIZATION where the node runs",
  }]);
});

Deno.test("a header replaces the default in any case", () =>
  withService({ headers: { "Content-Type": "a/b", "IDEMPOTENCY-KEY": "k" } }, async (sink, got) => {
    await call(sink, [record(1)]);
    const values = ["content-type", "idempotency-key"].map((name) => got[0]?.headers.get(name));
    assert.deepEqual(values, ["a/b", "k"]);
  }));

Deno.test("headers that cannot be sent are named", async () => {
  const headers = { "X-City": "Łódź", "X Bad": "a", Host: "b", A: "1\n2", B: "", b: "", C: "ok" };
  const findings = checkOptions(HTTP_SINK, { url: "https://example.com", headers });
  assert.deepEqual(
    findings.map(({ path }) => path.replace(/^headers\.|"/g, "")),
    ["X-City", "X Bad", "Host", "A", "b"],
  );
  await withService({ headers }, async (sink) => {
    await assert.rejects(call(sink, [record(1)]), /headers.X-City has a character that/);
  });
});

Deno.test("a JSON list has one item per record", () =>
  withService({ batch: "json" }, async (sink, received) => {
    const results = await call(sink, [record({ id: 1 }), record(""), record("7,8"), record(2)]);
    assert.deepEqual(received.map(({ body }) => body), ['[{"id":1},2]']);
    assert.match(
      results.join("\n"),
      /^done\nthe payload is empty.*\nthe payload is not JSON.*\ndone$/,
    );
  }));

Deno.test("a status that every record gets is not the fault of one", () =>
  withService({}, async (sink) => {
    const all = await call(sink, [record("bad 415"), record("bad 415")]);
    assert.match(all.join("\n"), /^retryable: .*\nretryable: /);
    assert.match((await call(sink, [record("bad 415"), record(1)])).join(), /^127.*415,done$/);
  }));

/** A sink on a clock that the test moves. */
async function withResponses(
  respond: () => Response,
  body: (send: () => Promise<string[]>, advance: (ms: number) => void) => Promise<void>,
): Promise<void> {
  await using server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen: () => {} }, respond);
  let now = 0;
  const context = testContext({ clock: { ...systemClock, monotonic: () => now } });
  await withSink(
    HTTP_SINK,
    { url: `http://127.0.0.1:${server.addr.port}/old` },
    context,
    (sink) => body(() => call(sink, [record(1)]), (ms) => now += ms),
  );
}

Deno.test("no request is sent before Retry-After", async () => {
  const date = "Thu, 01 Jan 2026 10:00:00 GMT";
  for (
    const [value, ms] of [
      ["20", 20_000],
      ["Thu, 01 Jan 2026 10:00:30 GMT", 30_000],
      ["999999999", STEP_LIMITS.httpRetryAfterMs],
    ] as const
  ) {
    let count = 0;
    const headers = { "retry-after": value, date };
    const respond = () => new Response(null, count++ === 0 ? { status: 429, headers } : {});
    await withResponses(respond, async (send, advance) => {
      await assert.rejects(send(), /429; waiting \d+ s for its Retry-After/);
      advance(ms - 1);
      await assert.rejects(send(), /Retry-After/);
      assert.equal(count, 1);
      advance(1);
      assert.deepEqual(await send(), ["done"]);
    });
  }
});

Deno.test("the body of a response need not end", async () => {
  let status = 200;
  const start = (stream: ReadableStreamDefaultController) => stream.enqueue(Uint8Array.of(0x61));
  await withResponses(
    () => new Response(new ReadableStream({ start }), { status }),
    async (send) => {
      assert.deepEqual(await send(), ["done"]);
      status = 400;
      assert.match((await send()).join(), /responded with 400: a$/);
    },
  );
});

Deno.test("a redirection is reported with its target", () =>
  withResponses(
    () => new Response(null, { status: 308, headers: { location: "/new" } }),
    (send) => assert.rejects(send(), /308: it redirects to http:\/\/127.0.0.1:\d+\/new; /),
  ));

Deno.test("status 400 of nginx for a client certificate is an outage", async () => {
  const page = "<html>\r\n<head><title>400 The SSL certificate error</title></head>";
  await using server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen: () => {} },
    () => new Response(page, { status: 400, headers: { "content-type": "text/html" } }),
  );
  const url = `http://127.0.0.1:${server.addr.port}/`;
  await withSink(
    HTTP_SINK,
    { url },
    testContext(),
    (sink) => assert.rejects(call(sink, [record(1)]), /set tls.cert/),
  );
});
