import assert from "node:assert/strict";
import { systemClock } from "../../../base/system.ts";
import { call, record } from "../../../steps/fixtures_test.ts";
import { openLookup, type TestLookup } from "../../../transforms/lookup_systems/fixtures_test.ts";
import { StepUnavailableError } from "../../../steps/step.ts";

type Respond = (path: string, request: Request) => Response | Promise<Response>;
type Api = AsyncDisposable & { readonly origin: string; readonly paths: string[] };

function serve(respond: Respond): Api {
  const paths: string[] = [];
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
    const path = request.url.replace(/^.*?\/\/[^/]*\//, "");
    paths.push(path);
    return respond(path, request);
  });
  const origin = `http://127.0.0.1:${server.addr.port}`;
  return { origin, paths, [Symbol.asyncDispose]: () => server.shutdown() };
}

function open(
  { origin }: Api,
  { http = {}, ...rest }: { readonly http?: object; readonly [name: string]: unknown } = {},
  settings: Parameters<typeof openLookup>[1] = {},
): TestLookup {
  return openLookup({ http: { url: `${origin}/\${record.json.k}`, ...http }, ...rest }, settings);
}

/** A path that starts with a number gets that status. */
function byStatus(path: string): Response {
  const status = parseInt(path) || 200;
  return new Response(status === 204 ? null : JSON.stringify(path), { status });
}

Deno.test("each distinct URL gets one request, and a key stays one segment", async () => {
  await using api = serve((path) => Response.json(path));
  await using lookup = open(api);
  const keys = ['"a/b"', '"a?b#c"', '"%2e%2e"', '"a/b"', '""', "null", '".."', '"x/../y"', "{}"];
  const results = await lookup.ask(...keys);
  assert.deepEqual(results.slice(0, 6), [
    '"a%2Fb"',
    '"a%3Fb%23c"',
    '"%252e%252e"',
    '"a%2Fb"',
    "null",
    "null",
  ]);
  for (const it of results.slice(6)) {
    assert.match(it, /which (would lead to another path|is not a name)/);
  }
  assert.equal(api.paths.length, 3);
});

Deno.test("an answer keeps its digits, and becomes one line", async () => {
  const body = '\ufeff{\n "id": 9007199254740993,\r\n "x": 0.10, "s": "a \\" b"\n}\n';
  await using api = serve(() => new Response(body));
  await using lookup = open(api);
  assert.deepEqual(await lookup.ask("1"), ['{"id":9007199254740993,"x":0.10,"s":"a \\" b"}']);
});

Deno.test("a body has the form that its content type names", async () => {
  await using api = serve(async (_, request) => Response.json(await request.text()));
  const form = "application/x-www-form-urlencoded";
  const cases = [
    [form, '"q=" + record.json.k', "q=a&b"],
    [form, '{"q": record.json.k, "n": 1}', "q=a%26b&n=1"],
    ["text/plain", "record.json.k", "a&b"],
    ["application/vnd.api+json; charset=utf-8", "record.json.k", '"a&b"'],
  ];
  for (const [type, body, sent] of cases) {
    await using lookup = open(api, { http: { body, headers: { "Content-Type": type } } });
    assert.deepEqual(await lookup.ask('"a&b"'), [JSON.stringify(sent)]);
  }
});

Deno.test("the errors of GraphQL are no answer, also if they come with data", async () => {
  const errors = [{ message: "too slow" }];
  const answers: Readonly<Record<string, object>> = {
    refused: { errors },
    empty: { data: { user: null }, errors },
    whole: { data: { user: 1 }, errors: [] },
    partial: { data: { user: 1, orders: null }, errors },
    absent: { data: { user: null }, errors: [{ type: "NOT_FOUND", message: "no such user" }] },
  };
  await using api = serve((path) => Response.json(answers[path]));
  await using lookup = open(api, { http: { body: '{"query": "{ user }"}' } });
  await assert.rejects(lookup.ask('"refused"'), /200.*too slow/);
  for (const key of ["partial", "empty"]) {
    assert.deepEqual(await lookup.ask('"whole"'), [JSON.stringify(answers.whole)]);
    assert.match((await lookup.ask(`"${key}"`)).join(), /^retryable: .*too slow/);
  }
  assert.deepEqual(await lookup.ask('"absent"'), [JSON.stringify(answers.absent)]);
  // For another API, such as a validator, the errors are the answer.
  await using other = open(api);
  assert.deepEqual(await other.ask('"refused"'), [JSON.stringify({ errors })]);
});

Deno.test("requests are bounded, also those of overlapping calls, and records keep their order", async () => {
  const waiting: (() => void)[] = [];
  let mostCount = 0;
  await using api = serve(async (path) => {
    const { promise, resolve } = Promise.withResolvers<void>();
    mostCount = Math.max(mostCount, waiting.push(resolve));
    // The last of three requests is answered first.
    if (waiting.length === 3) {
      setTimeout(() => waiting.splice(0).reverse().forEach((it) => it()), 5);
    }
    await promise;
    return new Response(path);
  });
  await using lookup = open(api, { http: { concurrency: 3 } });
  const keys = Array.from({ length: 12 }, (_, i) => String(i));
  const both = await Promise.all([lookup.ask(...keys.slice(0, 9)), lookup.ask(...keys.slice(3))]);
  assert.deepEqual(both, [keys.slice(0, 9), keys.slice(3)]);
  assert.deepEqual([mostCount, api.paths.length], [3, 12]);
});

Deno.test("a status is blamed on its URL only while the service answers another", async () => {
  let isDown = false;
  await using api = serve((path) => isDown ? new Response("", { status: 500 }) : byStatus(path));
  await using lookup = open(api, { missing: "dead_letter" });
  await assert.rejects(lookup.ask("403"), /responded with 403/);
  const results = await lookup.ask("403", "500", "400", "404", "410", "204", '"a"');
  assert.deepEqual(results.map((it) => it.replace(/\S*127\.0\.0\.1:\d+/, "")), [
    ' responded with 403: "403"',
    'retryable:  responded with 500: "500"',
    ' responded with 400: "400"',
    ...[404, 410, 204].map((it) => `/${it} was not found; add it, or set missing to null`),
    '"a"',
  ]);
  for (const status of ["408", "429", "503"]) {
    await assert.rejects(lookup.ask(status), StepUnavailableError);
  }
  isDown = true;
  await assert.rejects(lookup.ask('"a"', '"b"'), (error: StepUnavailableError) => {
    assert.deepEqual(error.results.map((it) => it?.kind), ["outputs", undefined]);
    return true;
  });
});

Deno.test("a URL that is refused twice and then answered is no dead letter", async () => {
  let refusals = 0;
  await using api = serve((path) => byStatus(path === "b" && ++refusals <= 2 ? "403" : path));
  await using lookup = open(api);
  await lookup.ask('"a"');
  assert.deepEqual(await lookup.ask('"b"'), ['"b"']);
  assert.deepEqual(api.paths, ["a", "b", "a", "b", "a", "b"]);
});

Deno.test("a large answer is not read to its end, and a page in place of JSON blocks", async () => {
  let sentBytes = 0;
  const endless = new ReadableStream({
    pull(controller) {
      sentBytes += 65_536;
      controller.enqueue(new Uint8Array(65_536));
    },
  });
  await using api = serve((path) => new Response(path === "large" ? endless : "<html>"));
  await using lookup = open(api);
  assert.match(
    String(await lookup.ask('"large"')),
    /is larger than \d+ bytes; ask for fewer fields/,
  );
  assert(sentBytes < 40e6);
  await assert.rejects(lookup.ask('"page"'), /responded with 200, but not with JSON/);
});

Deno.test("after Retry-After no request is sent until its time", async () => {
  let now = 0;
  await using api = serve((path) =>
    now === 0
      ? new Response("", { status: 429, headers: { "retry-after": "7" } })
      : Response.json(path)
  );
  await using lookup = open(api, {}, { clock: { ...systemClock, monotonic: () => now } });
  await assert.rejects(lookup.ask("1"), /waiting 7 s for its Retry-After/);
  now = 6_999;
  await assert.rejects(lookup.ask("2"), /waiting 7 s/);
  now = 7_000;
  assert.deepEqual([await lookup.ask("3"), api.paths], [['"3"'], ["1", "3"]]);
});

Deno.test("only the origin of url gets headers and the token, and errors hide them", async () => {
  const echo = ({ headers }: Request) =>
    `${headers.get("authorization")} ${headers.get("x-api-key")}`;
  await using other = serve((_, request) => Response.json(echo(request)));
  await using api = serve((path, request) => {
    if (path === "token") return Response.json({ access_token: "issued-token-1" });
    if (path === "own") return Response.json(echo(request));
    if (path === "bad") return new Response(echo(request), { status: 400 });
    const location = { away: `${other.origin}/x`, here: "/own" }[path] ?? `/${path}`;
    return new Response(null, { status: 302, headers: { location } });
  });
  const oauth2 = {
    tokenUrl: `${api.origin}/token`,
    clientId: "me",
    clientSecret: { env: "SECRET" },
  };
  await using lookup = open(api, { http: { oauth2, headers: { "X-Api-Key": { env: "KEY" } } } }, {
    env: { SECRET: "client-secret", KEY: "key-123456" },
  });
  const [here, away, bad = "", loop = ""] = await lookup.ask('"here"', '"away"', '"bad"', '"loop"');
  assert.deepEqual([here, away], ['"Bearer issued-token-1 key-123456"', '"null null"']);
  assert.match(bad, /400: Bearer \*\*\* \*\*\*$/);
  assert.match(loop, /redirects more than 5 times/);
});

Deno.test("the cache has two lifetimes, holds no error, and outlives an outage", async () => {
  let now = 0;
  await using api = serve(byStatus);
  await using lookup = open(api, { cache: { ttl: "10s", missTtl: "2s" } }, {
    clock: { ...systemClock, monotonic: () => now },
  });
  const askedAt = async (ms: number): Promise<string[]> => {
    now = ms;
    api.paths.length = 0;
    await lookup.ask('"a"', "404", "400", '"a"');
    return api.paths.toSorted();
  };
  assert.deepEqual(await askedAt(0), ["400", "404", "a"]);
  await assert.rejects(lookup.ask("503"), StepUnavailableError);
  assert.deepEqual(await askedAt(1_999), ["400"]);
  assert.deepEqual(await askedAt(2_000), ["400", "404"]);
  assert.deepEqual(await askedAt(10_000), ["400", "404", "a"]);
  assert.deepEqual(lookup.notices.cacheUse, { hits: 5, misses: 11 });
});

Deno.test("deletes, truncates and tombstones pass a lookup unchanged", async () => {
  await using api = serve(byStatus);
  await using lookup = open(api);
  const results = await call(lookup.step, [
    record({ id: 1 }, { metadata: { op: "delete" } }),
    record({}, { metadata: { op: "truncate" } }),
    record("", { key: "1" }),
    record({ k: "a" }, { metadata: { op: "update" } }),
  ]);
  assert.deepEqual(results, ['{"id":1}', "{}", "", '{"k":"a","row":"a"}']);
});

Deno.test("a 403 that names a rate limit blocks the stage, although another URL is answered", async () => {
  const headers = { "x-ratelimit-remaining": "0", "x-ratelimit-reset": "60" };
  const refusals = [
    [() => new Response("no", { status: 403, headers }), /waiting 60 s for its rate limit/],
    [() => Response.json({ reason: "userRateLimitExceeded" }, { status: 403 }), /403/],
  ] as const;
  for (const [refuse, reason] of refusals) {
    await using api = serve((path) => path === "1" ? Response.json(1) : refuse());
    await using lookup = open(api);
    assert.deepEqual(await lookup.ask("1"), ["1"]);
    await assert.rejects(lookup.ask("2"), reason);
  }
});

Deno.test("an answer that is not UTF-8 needs the option encoding, whatever charset it names", async () => {
  const headers = { "content-type": "application/json; charset=ISO-8859-1" };
  await using api = serve((path) =>
    new Response(path === "1" ? Uint8Array.of(0x22, 0xe9, 0x22) : '"é"', { headers })
  );
  await using lookup = open(api);
  await assert.rejects(lookup.ask("1"), /is not valid UTF-8; if it is JSON, set http.encoding/);
  assert.deepEqual(await lookup.ask("2"), ['"é"']);
  await using latin = open(api, { http: { encoding: "iso-8859-1" } });
  assert.deepEqual(await latin.ask("1"), ['"é"']);
});

Deno.test("the answer null is a miss", async () => {
  await using api = serve(() => Response.json(null));
  await using lookup = open(api, { missing: "dead_letter" });
  assert.match(`${await lookup.ask("1")}`, /was not found/);
});

Deno.test("each distinct body gets one request, and its own answer from the cache", async () => {
  await using api = serve(async (_, request) => {
    const { method, headers } = request;
    return new Response(`["${method} ${headers.get("content-type")}",${await request.text()}]`);
  });
  await using lookup = open(api, { http: { url: api.origin, body: '{"id": record.json.k}' } });
  const keys = ["9007199254740993", "9007199254740992", '"a\\n\\"}"', "9007199254740993"];
  const expected = keys.map((key) => `["POST application/json",{"id":${key}}]`);
  for (const _ of [1, 2]) assert.deepEqual(await lookup.ask(...keys), expected);
  assert.equal(api.paths.length, 3);
});

Deno.test("a redirect keeps the body within its origin, except for 303", async () => {
  await using other = serve(() => Response.json(1));
  await using api = serve(async (path, request) => {
    if (path === "end") return Response.json(`${request.method} ${await request.text()}`);
    const location = path === "308" ? other.origin : "/end";
    return new Response(null, { status: Number(path), headers: { location } });
  });
  await using lookup = open(api, { http: { method: "PUT", body: "record.json.k" } });
  assert.deepEqual(await lookup.ask("302", "303", "307"), ['"PUT 302"', '"GET "', '"PUT 307"']);
  assert.match(`${await lookup.ask("308").catch(String)}`, /redirects the body to/);
  assert.deepEqual(other.paths, []);
});
