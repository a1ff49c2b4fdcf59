import assert from "node:assert/strict";
import { checkOptions, validateOptions } from "../../../steps/options/parse_options.ts";
import { Job, rows, serve } from "./fixtures_test.ts";
import { POLL } from "./source.ts";

const ids = (from: number, to: number) => rows(from, to).map(({ id }) => id);

/** A job for an API that gives these responses, by the parameter `p`. */
async function runWith(responses: unknown[], options: object = {}) {
  await using api = serve((query) => {
    const response = responses[Number(query.get("p"))];
    return response instanceof Function ? response() : response;
  });
  return await new Job({ url: api.url, ...options }).run();
}

const CURSOR = { items: "data", cursor: { field: "next", parameter: "p" } };

Deno.test("numbers, offsets and cursors work in the query, the body and a header", async () => {
  let count = 0;
  await using api = serve(async (query, request) => {
    const text = await request.text();
    const body = text.startsWith("{") ? JSON.parse(text).at : new URLSearchParams(text).get("at");
    const at = Number(query.get("at") ?? request.headers.get("at") ?? body?.n ?? body ?? 0);
    const from = query.has("numbered") ? 2 * (at - 1) : at;
    const next = from + 2 < count ? from + 2 : null;
    const data = rows(from + 1, Math.min(count, from + 2));
    return Response.json({ data, next, total: count }, { headers: { "x-next": `${next ?? ""}` } });
  });
  const form = { "Content-Type": "application/x-www-form-urlencoded" };
  const targets = [
    [{ parameter: "at" }, {}],
    [{ parameter: "at", in: "header" }, {}],
    [{ parameter: "at.n", in: "body" }, { body: { a: 1 } }],
    [{ parameter: "at", in: "body" }, { body: { a: 1 }, headers: form }],
  ];
  for (const [target, others] of targets) {
    const kinds = [
      { url: `${api.url}?numbered`, page: { ...target, start: 1 } },
      { offset: target },
      { offset: target, total: "total" },
      { cursor: { ...target, field: "next" } },
      { cursor: { ...target, header: "X-Next" } },
    ];
    for (const kind of kinds) {
      const job = new Job({ url: api.url, items: "data", ...kind, ...others });
      count = 5;
      const runs = [await job.ids(3), await job.ids(), await job.ids()];
      count = 8;
      runs.push(await job.ids(), await job.ids());
      assert.deepEqual(runs, [[1, 2, 3], [4, 5], [], [6, 7, 8], []], JSON.stringify(kind));
    }
  }
});

Deno.test("items goes through lists", async () => {
  const edges = [{ node: { id: 1 }, cursor: "a" }, { node: null }, { node: { id: 2 }, cursor: 1 }];
  const options = { items: "edges.node", cursor: { itemField: "cursor", parameter: "p" } };
  assert.deepEqual((await runWith([{ edges }, { edges: [] }], options)).ids, [1, 2]);
  const orders = [{ lines: rows(1, 2) }, {}, { lines: [] }, { lines: rows(3, 3) }];
  assert.deepEqual((await runWith([{ orders }], { items: "orders.lines" })).ids, [1, 2, 3]);
  assert.deepEqual((await runWith([orders], { items: "lines" })).ids, [1, 2, 3]);
  const misspelt = await runWith([{ orders }], { items: "orders.line" });
  assert.match(misspelt.failure, /no item from \S+ has orders.line; it has the fields lines/);
  const indexed = [[{ page: 1 }, rows(1, 2)], [{ page: 2 }, null]];
  const page = { parameter: "p", start: 0 };
  assert.deepEqual((await runWith(indexed, { items: "1", page })).ids, [1, 2]);
  const cut = await runWith([[{ lines: { data: rows(1, 1), has_more: true } }]], {
    items: "lines.data",
  });
  assert.match(cut.failure, /incomplete: lines.has_more is true/);
});

Deno.test("CSV and JSON lines are items, and a bad row is a dead letter", async () => {
  const as = (
    type: string,
    body: BodyInit,
  ) => [() => new Response(body, { headers: { "content-type": type } })];
  const csv = await runWith(as("text/csv", '\ufeffid;name\r\n1;"a\nb"\r\n2\r\n3;c'));
  assert.deepEqual(csv.payloads, ['{"id":"1","name":"a\\nb"}', '{"id":"3","name":"c"}']);
  assert.match(csv.dead.join(), /^row 2 from \S+ the row has 1 value for 2 columns$/);
  const titled = as("text/csv", "Report\n\nid;v\n1;2\n3;4\n");
  assert.deepEqual((await runWith(titled)).ids, ["1", "3"]);
  assert.deepEqual((await runWith(titled, { skipRows: 2 })).ids, ["1", "3"]);
  const latin = Uint8Array.from("id\tb\n\xe4\t", (it) => it.charCodeAt(0));
  const tsv = await runWith(as("text/plain; charset=iso-8859-1", latin), { format: "tsv" });
  assert.deepEqual(tsv.payloads, ['{"id":"ä","b":""}']);
  const text = await runWith(as("text/plain; charset=iso-8859-1", latin), { format: "text" });
  assert.match(text.payloads.join(), /ä/);
  const misstated = as("text/csv; charset=iso-8859-1", "id\nä\n");
  for (const options of [{}, { format: "text" }]) {
    assert.match((await runWith(misstated, options)).failure, /looks like UTF-8.*set encoding/);
  }
  assert.deepEqual((await runWith(misstated, { encoding: "utf-8" })).ids, ["ä"]);
  const json = Uint8Array.from('[{"id":"\xe4"}]', (it) => it.charCodeAt(0));
  for (const type of ["application/json; charset=latin1", "text/html; charset=latin1"]) {
    assert.deepEqual((await runWith(as(type, '[{"id":"ä"}]'))).ids, ["ä"]);
    assert.match((await runWith(as(type, json))).failure, /is not valid UTF-8; set encoding/);
    assert.deepEqual((await runWith(as(type, json), { encoding: "latin1" })).ids, ["ä"]);
  }
  const lines = await runWith(as("application/x-ndjson", '{"id":1.50}\n\n{"id":\n[2]\n'));
  assert.deepEqual([lines.payloads, lines.dead.length], [['{"id":1.50}', "[2]"], 1]);
  for (const format of ["csv", "jsonl"]) {
    const { failure } = await runWith(as("text/html", "<html>down</html>"), { format });
    assert.match(failure, /is not (csv|jsonl): <html>down/);
  }
});

Deno.test("a sign of more items stops a poll before its first record, unless the response is trusted", async () => {
  const data = rows(1, 2);
  const signs = [
    ...[{ "@odata.nextLink": "Orders?skip=2" }, { has_more: true }, { total: 5 }, {
      isLast: false,
    }],
    ...[{ continue: { cmcontinue: "a" } }, { exceededTransferLimit: true }, { nbHits: 5 }],
    ...[{ meta: { total_pages: 2 } }, { pageInfo: { hasNextPage: true } }, { nextPageToken: "a" }, {
      cursor: "a",
    }],
  ];
  for (const sign of signs) {
    const { ids, failure } = await runWith([{ data, ...sign }], { items: "data" });
    assert.match(failure, /more items than were read: .*; set next, cursor/, JSON.stringify(sign));
    const trusted = await runWith([{ data, ...sign }], { items: "data", trustResponse: true });
    assert.deepEqual([ids, trusted.ids, trusted.warnings], [[], [1, 2], ""]);
  }
  const header = () => Response.json(data, { headers: { "x-total-count": "3" } });
  assert.match((await runWith([header])).failure, /header x-total-count is 3 after 2 items/);
  const page = { data, has_more: true, next_id: 1 };
  assert.match((await runWith([page])).failure, /set items, and next/);
  assert.match(
    (await runWith([page], { ...CURSOR, more: "has_more" })).failure,
    /has_more is true, but .* has no next; it has the fields data, has_more, next_id/,
  );
  const complete = { data, total: 2, next: null, has_more: false, sums: { total: 70 } };
  assert.equal((await runWith([complete], { items: "data" })).failure, "");
  assert.equal((await runWith([{ id: 1, total: 70, lines: [] }])).failure, "");
});

Deno.test("a URL beside the items leads to the next page without an option", async () => {
  const envelopes = [
    (next: unknown) => ({ count: 3, next }),
    (next: unknown) => ({ "@odata.nextLink": next }),
    (href: unknown) => ({ links: [{ rel: "self" }, ...href ? [{ rel: "next", href }] : []] }),
    (href: unknown) => ({ _links: { next: { href } } }),
  ];
  for (const envelopeOf of envelopes) {
    await using api = serve((query, { url }) =>
      query.has("p")
        ? { ...envelopeOf(null), data: rows(3, 3) }
        : { ...envelopeOf(`${url}?p=2`), data: rows(1, 2) }
    );
    assert.deepEqual(await new Job({ url: api.url, items: "data" }).ids(), [1, 2, 3]);
  }
});

Deno.test("an empty page ends a poll that has read the total, also if it names a next one", async () => {
  const pages = [rows(1, 2), []].map((data, i) => ({ data, total: 2, next: i + 1 }));
  const { ids, failure } = await runWith(pages, CURSOR);
  assert.deepEqual([ids, failure], [[1, 2], ""]);
});

Deno.test("an error is never the end, but null, 0 and a page without its list are", async () => {
  const first = { data: rows(1, 1), next: 1 };
  const errors = [
    [{ data: null, errors: [{ message: "boom" }] }, /responded with an error: .*boom/],
    [{ ok: false, error: "invalid_auth" }, /an error: .*invalid_auth/],
    [{ code: 500, data: [] }, /an error: .*500/],
    [{ message: "Not allowed" }, /no list at data; .*says "Not allowed"/],
    [() => new Response(""), /responded with 200 and no body/],
    [() => new Response("who?", { status: 401 }), /responded with 401: who\?$/],
    [() => new Response("", { status: 410 }), /410; .* "once --from-start"/],
  ] as const;
  for (const [second, message] of errors) {
    assert.match((await runWith([first, second], CURSOR)).failure, message);
  }
  const partial = await runWith([{ data: rows(1, 1), errors: ["boom"] }], CURSOR);
  assert.match(partial.failure, /boom.*set trustResponse/);
  assert.deepEqual(partial.ids, []);
  const ends = [
    ...[{ data: null }, {}, { resultSizeEstimate: 0 }, { data: [], errors: [], next: 0 }],
    () => new Response(null, { status: 204 }),
  ];
  for (const second of ends) {
    const { ids, warnings, failure } = await runWith([first, second], CURSOR);
    assert.deepEqual([ids, warnings, failure], [[1], "", ""]);
  }
});

Deno.test("a job ends at once where no retry can help", async () => {
  let count = 0;
  await using api = serve(() => (count++, new Response("", { status: 401 })));
  assert.match((await new Job({ url: api.url }).run()).failure, /401/);
  assert.equal(count, 1);
  const circle = [1, 2, 1].map((next, id) => ({ data: [{ id }], next }));
  assert.match((await runWith(circle, CURSOR)).failure, /page 3 leads back/);
  assert.match((await runWith(circle, { ...CURSOR, maxPages: 2 })).failure, /raise maxPages/);
});

Deno.test("a scroll continues while its items are new", async () => {
  let count = 0;
  await using api = serve(() => ({ data: ++count <= 4 ? rows(count, count) : [], next: "same" }));
  assert.deepEqual(await new Job({ url: api.url, ...CURSOR }).ids(), ids(1, 4));
  const stuck = [0, 1].map((id) => ({ data: [{ id }], next: 1, has_more: true }));
  assert.match((await runWith(stuck, CURSOR)).failure, /the next page is the same/);
});

Deno.test("no request is sent before a rate limit is reset", async () => {
  const date = "Fri, 01 Jan 2027 00:00:00 GMT";
  const at = Date.parse(date) + 3_000_000;
  const resets = [`${at / 1_000}`, `${at}`, "3000", new Date(at).toISOString()];
  for (const [reset, status] of resets.flatMap((it) => [[it, 403], [it, 200]] as const)) {
    const times: number[] = [];
    await using api = serve(() => {
      if (times.push(job.nowMs) > 1) return { data: [] };
      const headers = { date, "x-ratelimit-remaining": "0", "x-ratelimit-reset": reset };
      return Response.json({ data: [], next: 1 }, { status, headers });
    });
    const job: Job = new Job({ url: api.url, ...CURSOR });
    await job.ids();
    assert.deepEqual(times, [0, 3_000_000]);
  }
});

Deno.test("options that cannot work are refused", () => {
  const url = "https://example.com/a";
  const mistakes = [
    [{ url: url + "?t=${record.json.t}" }, /has no record in poll/],
    [{ url: url + "?t=${since}" }, /needs the option since/],
    [{ url: url + "?t=${yesterday}" }, /yesterday.*for a literal/],
    [{ url: url + "?t=${since + 1}", since: { start: "2020-01-01" } }, /evaluate since \+ 1: /],
    [{ url, since: { start: 0 } }, /is not used/],
    [{ url, since: { start: "monday" } }, /must be a time/],
    [{ url, page: { parameter: "p" } }, /page.start/],
    [{ url, next: "a", offset: { parameter: "p" } }, /cannot be used with offset/],
    [{ url, offset: { parameter: "p", in: "body" } }, /needs body/],
    [{ url, format: "csv", next: "a" }, /format is csv/],
    [{ url, body: { login: { password: "abc" } } }, /contains a secret/],
  ] as const;
  for (const [options, message] of mistakes) {
    const errors = validateOptions(POLL, options);
    assert.match(JSON.stringify(errors.length > 0 ? errors : checkOptions(POLL, options)), message);
  }
});

Deno.test("offsets that wrap repeat no item, and end where a field says so", async () => {
  let count = 5;
  await using api = serve((query) => {
    const asked = Number(query.get("offset"));
    const offset = asked < count ? asked : 0;
    const data = rows(offset + 1, Math.min(count, offset + 2));
    return { data, [query.get("flag") ?? ""]: offset + 2 < count };
  });
  const jobOf = (flag: string): Job =>
    new Job({ url: `${api.url}?flag=${flag}`, items: "data", offset: { parameter: "offset" } });
  const known = jobOf("hasMore");
  assert.deepEqual(await known.ids(), [1, 2, 3, 4, 5]);
  assert.deepEqual(await known.ids(), []);

  const unknown = jobOf("goesOn");
  for (const expected of [[1, 2, 3, 4, 5], []]) {
    const { ids, failure } = await unknown.run();
    assert.deepEqual(ids, expected);
    assert.match(failure, /do not end: they start again; .* set total or more/);
  }
  unknown.options.more = "goesOn";
  assert.deepEqual(await unknown.ids(), []);
  count = 7;
  for (const job of [known, unknown]) assert.deepEqual(await job.ids(), [6, 7]);
});

Deno.test("numbered pages continue if hasMore is about something else, or contradicted", async () => {
  for (const fields of [{ comments: { hasMore: false } }, { hasMore: false, total: 2 }]) {
    await using api = serve((query) => {
      const offset = Number(query.get("offset"));
      return { data: rows(offset + 1, Math.min(2, offset + 1)), ...fields };
    });
    const job = new Job({ url: api.url, items: "data", offset: { parameter: "offset" } });
    assert.deepEqual(await job.ids(), [1, 2]);
  }
});
