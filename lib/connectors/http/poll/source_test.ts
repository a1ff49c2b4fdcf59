import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { until } from "../../../../tests/support/until.ts";
import { systemClock, systemTimers } from "../../../base/system.ts";
import { readAll, SourceRun, testContext } from "../../../steps/fixtures_test.ts";
import { openSource } from "../../../engine/catalog/mod.ts";
import { type FullContext, type ResumePoint, StageNotices } from "../../../steps/mod.ts";
import { serve } from "./fixtures_test.ts";
import { POLL } from "./source.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import { ON_NODE } from "../../../steps/step.ts";

/** One poll, as with `once`. */
async function poll(
  options: object,
  from?: ResumePoint,
  context: FullContext = testContext(),
): Promise<SourceRun> {
  const run = new SourceRun(openSource(POLL, options, context), { from });
  await run.finished;
  await run.stop();
  return run;
}

/** Why the stage is blocked, and the records until then. */
async function blocked(options: object): Promise<string> {
  const status = new StageNotices(systemClock);
  const run = new SourceRun(
    openSource(POLL, options, testContext({ status, mode: ON_NODE })),
  );
  const { reason } = await until("a reason", () => status.wait);
  return `${(await run.stop()).length}: ${reason}`;
}

const PAGING = [
  {},
  { next: "links.next" },
  { cursor: { field: "cursor", parameter: "from" } },
  { cursor: { itemField: "id", parameter: "from" } },
];

Deno.test("every kind of paging reads all items once, and goes on after a restart", async () => {
  let count = 0;
  await using api = serve((query) => {
    assert.equal(query.get("api_key"), "s3cret");
    const from = Number(query.get("from"));
    const data = Array.from(
      { length: Math.min(2, count - from) },
      (_, i) => ({ id: from + i + 1 }),
    );
    const cursor = from + 2 < count ? from + 2 : null;
    const next = cursor && `/api?from=${cursor}&api_key=s3cret`;
    const link = `<?a=1,2>; title="; rel=next"; rel=prev${
      next ? `, <${next}>; rel="last next"` : ""
    }`;
    return Response.json({ data, cursor, links: { next } }, { headers: { link } });
  });
  const context = testContext({ env: { URL: `${api.url}?api_key=s3cret` } });
  const idsOf = ({ payloads }: SourceRun) => payloads.map((it) => JSON.parse(it).id).join("");
  for (const paging of PAGING) {
    const options = { url: { env: "URL" }, items: "data", ...paging };
    count = 5;
    const first = await poll(options, undefined, context);
    count = 8;
    const second = await poll(options, first.resumeAfter(-1), context);
    const third = await poll(options, second.resumeAfter(-1), context);
    const all = await poll({ ...options, resume: false }, second.resumeAfter(-1), context);
    assert.deepEqual([first, second, third, all].map(idsOf), ["12345", "678", "", "12345678"]);
    assert.ok(!Buffer.from(second.resumeAfter(-1).position).includes("s3cret"));
  }
});

Deno.test("of one page, only new and changed items are delivered, also after a restart", async () => {
  let items: unknown[] = ["b", "a", "a"];
  await using api = serve(() => items);
  const options = { url: api.url, intervalMs: 10 };
  const run = new SourceRun(openSource(POLL, options, testContext({ mode: ON_NODE })));
  await run.waitFor(3);
  items = ["c", "b", "a"];
  await run.waitFor(4);
  assert.equal((await run.stop()).join(""), '"b""a""a""c"');
  items = ["d", "c", "b2", "a"];
  assert.equal((await poll(options, run.resumeAfter(-1))).payloads.join(""), '"d""b2"');
  assert.equal((await poll({ url: `${api.url}?other` }, run.resumeAfter(-1))).records.length, 4);

  items = [...Array(10_000).keys()];
  const large = await poll(options);
  assert.ok(large.resumeAfter(-1).position.length <= 6 * HTTP_STEP_LIMITS.pollKnownItems + 1_024);
  items.push("new");
  assert.deepEqual((await poll(options, large.resumeAfter(-1))).payloads, ['"new"']);
});

Deno.test("credentials go to no other origin, by a next page or a redirection", async () => {
  const sent = (
    { headers }: Request,
  ) => [`${headers.get("authorization")} ${headers.get("x-key")}`];
  await using other = serve((query, request) => ({
    items: [query.size + sent(request)[0]!],
    next: query.get("next"),
  }));
  await using api = serve((query, request) => {
    if (query.has("back")) return Response.redirect(other.url);
    const next = `${other.url.replace("//", "//u:p@")}?next=${new URL("?back", request.url)}`;
    return { items: sent(request), next };
  });
  const context = testContext({ env: { URL: api.url.replace("//", "//me:p%40@") } });
  const options = { url: { env: "URL" }, headers: { "X-Key": "k" }, items: "items", next: "next" };
  assert.deepEqual(await readAll(POLL, options, context), [
    `"Basic ${btoa("me:p@")} k"`,
    '"1null null"',
    '"0null null"',
  ]);
});

Deno.test("no request is sent before the time in Retry-After", async () => {
  let nowMs = 0;
  const clock = { wall: systemClock.wall, monotonic: () => nowMs };
  // Pauses take no time; time limits never expire.
  const timers = {
    after: (ms: number, callback: () => void) =>
      ms === 120_000 ? systemTimers.after(0, () => (nowMs += ms, callback())) : () => {},
  };
  const times: number[] = [];
  await using api = serve(() =>
    times.push(nowMs) < 3
      ? new Response("slow down", { status: 429, headers: { "retry-after": "120" } })
      : [1]
  );
  assert.deepEqual(await readAll(POLL, api.url, testContext({ clock, timers })), ["1"]);
  assert.deepEqual(times, [0, 120_000, 240_000]);
});

Deno.test("pages that never end block the stage with the reason", async () => {
  await using api = serve((query) => {
    const n = Number(query.get("n"));
    const kinds = {
      circle: [[n], n % 2 + 1],
      same: [[1], n + 1],
      empty: [[], n + 1],
      endless: [[n], n + 1],
    };
    const [items, next] = kinds[query.get("kind") as "same"];
    return { items, next, more: n < 1 };
  });
  const optionsOf = (kind: string) => ({
    url: `${api.url}?kind=${kind}&n=0`,
    items: "items",
    cursor: { field: "next", parameter: "n" },
  });
  assert.match(await blocked(optionsOf("circle")), /^3: .*page 3 leads back/);
  assert.match(await blocked(optionsOf("same")), /^1: .*have the same items/);
  assert.match(await blocked(optionsOf("empty")), /^0: .*100 in a row are empty; set more/);
  assert.match(await blocked({ ...optionsOf("endless"), maxPages: 7 }), /^7: .*raise maxPages/);
  assert.deepEqual((await poll({ ...optionsOf("endless"), more: "more" })).payloads, ["0", "1"]);
});

Deno.test("a response that is no page blocks the stage with the reason", async () => {
  const chunk = new Uint8Array(1 << 20).fill(0x20);
  await using api = serve((query, { url }) => {
    if (query.has("html")) return new Response("<html>");
    if (query.has("loop")) return Response.redirect(url);
    if (query.has("endless")) {
      return new Response(new ReadableStream({ pull: (it) => it.enqueue(chunk) }));
    }
    return { data: [], next: "file:///x" };
  });
  assert.match(await blocked({ url: `${api.url}?html` }), /is not JSON/);
  assert.match(await blocked({ url: `${api.url}?loop` }), /redirects more than 5 times/);
  assert.match(await blocked({ url: `${api.url}?endless` }), /is larger than 33554432 bytes/);
  assert.match(
    await blocked({ url: api.url, items: "date" }),
    /no list at date; it has the fields data, next/,
  );
  assert.match(await blocked({ url: api.url, items: "data", next: "next" }), /not an HTTP URL/);
});

Deno.test("all members of a response in gzip are read", async () => {
  const body = Buffer.concat(['{"id":1}\n', '{"id":2}\n'].map((line) => gzipSync(line)));
  const headers = { "content-encoding": "gzip", "content-type": "application/x-ndjson" };
  await using api = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    () => new Response(body, { headers }),
  );
  const { payloads } = await poll({ url: `http://127.0.0.1:${api.addr.port}` });
  assert.deepEqual(payloads, ['{"id":1}', '{"id":2}']);
});

Deno.test("a response is read whole in the encoding that the headers ask for", async () => {
  const lines = ['{"id":1}\n', '{"id":2}\n'];
  await using api = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, (request) => {
    const encoding = request.headers.get("accept-encoding")?.split(", ").at(-1) ?? "";
    const headers = { "content-encoding": encoding, "content-type": "application/x-ndjson" };
    const parts = encoding === "br"
      ? [brotliCompressSync(lines.join(""))]
      : lines.map((line) => gzipSync(line));
    const status = request.url.endsWith("?refused") ? 400 : 200;
    return new Response(Buffer.concat(status === 200 ? parts : parts.slice(0, 1)), {
      status,
      headers,
    });
  });
  const url = `http://127.0.0.1:${api.addr.port}`;
  for (const encoding of ["gzip", "br"]) {
    const headers = { "Accept-Encoding": encoding };
    assert.deepEqual((await poll({ url, headers })).payloads, ['{"id":1}', '{"id":2}']);
    assert.match(await blocked({ url: `${url}?refused`, headers }), /with 400: \{"id":1\}/);
  }
});
