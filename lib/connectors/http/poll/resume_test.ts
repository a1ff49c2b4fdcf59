import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import * as fc from "fast-check";
import { until } from "../../../../tests/support/until.ts";
import { systemClock, systemTimers } from "../../../base/system.ts";
import { SourceRun, testContext, withFolder } from "../../../steps/fixtures_test.ts";
import { formatLevel, levelOf, nextLevel } from "./since.ts";
import { openSource } from "../../../engine/catalog/mod.ts";
import { Job, rows, serve } from "./fixtures_test.ts";
import { shortDigestOf } from "./poll_position.ts";
import { POLL } from "./source.ts";
import { HTTP_STEP_LIMITS } from "../limits.ts";
import { ON_NODE } from "../../../steps/step.ts";

const ids = (from: number, to: number) => rows(from, to).map(({ id }) => id);
const PAGE = { page: { parameter: "p", start: 0 } };
const pageOf = <T>(all: T[], query: URLSearchParams, size = 3) =>
  all.slice(size * Number(query.get("p")), size * (Number(query.get("p")) + 1));

Deno.test("new items on the first page stop a poll, and its remedy delivers them", async () => {
  let count = 70;
  await using api = serve((query) => {
    const below = Number(query.get("after") ?? Infinity);
    return rows(1, count).reverse().filter(({ id }) => id < below).slice(0, 40);
  });
  const job = new Job({ url: api.url, cursor: { itemField: "id", parameter: "after" } });
  assert.equal((await job.ids()).length, 70);
  assert.deepEqual(await job.ids(), []);
  count = 72;
  for (const _ of [1, 2]) assert.match((await job.run()).failure, /set order to newest_first/);
  job.options.order = "newest_first";
  assert.deepEqual([await job.ids(), await job.ids()], [[72, 71], []]);
});

Deno.test("every item arrives once, whenever runs crash and items are added", async () => {
  let count = 0;
  const timeOf = (id: number) => new Date(1.7e12 + 20_000 * id).toISOString();
  await using api = serve((query) => {
    const all = rows(1, count).map(({ id }) => ({ id, at: timeOf(id) }))
      .filter(({ at }) => Date.parse(at) >= Date.parse(query.get("since") ?? "2000"));
    return pageOf(query.has("newest") ? all.reverse() : all, query);
  });
  const since = { field: "at", start: "2020-01-01T00:00:00Z" };
  const kinds = [
    { url: api.url },
    { url: `${api.url}?newest`, order: "newest_first" },
    { url: api.url + "?since=${since}", since },
    { url: api.url + "?newest&since=${since}", since },
  ];
  const steps = fc.array(fc.tuple(fc.nat(8), fc.option(fc.nat(6), { nil: undefined, freq: 2 })), {
    maxLength: 5,
  });
  await fc.assert(
    fc.property(fc.constantFrom(...kinds), steps, async (kind, steps) => {
      const [job, delivered] = [new Job({ ...kind, ...PAGE }), [] as unknown[]];
      count = 0;
      for (const [added, kept] of [...steps, [0, undefined] as const]) {
        count += added;
        delivered.push(...await job.ids(kept));
      }
      assert.deepEqual(delivered.toSorted((a, b) => Number(a) - Number(b)), ids(1, count));
    }),
    { numRuns: 30, seed: 1 },
  );
});

Deno.test("with the newest first, a poll ends at known items, also below a pinned one", async () => {
  let [count, requests] = [1_500, 0];
  await using api = serve((query) => {
    requests++;
    return pageOf([{ id: 0 }, ...rows(1, count).reverse()], query, 500);
  });
  const job = new Job({ url: api.url, order: "newest_first", ...PAGE });
  assert.equal((await job.ids()).length, 1_501);
  [count, requests] = [2_100, 0];
  assert.deepEqual([await job.ids(), requests], [ids(1_501, 2_100).reverse(), 2]);
});

Deno.test("since finds late and changed items, and says when it can repeat some", async () => {
  let all = [{ id: 1, at: 1_000 }, { id: 2, at: 2_000 }];
  const asked: unknown[] = [];
  await using api = serve(async (query, request) => {
    const { from } = await request.json();
    if (query.get("p") === "0") asked.push(from);
    return pageOf(all.filter(({ at }) => at >= from), query, 2_000);
  });
  const since = { field: "at", start: 0, overlap: "100s" };
  const job = new Job({ url: api.url, body: { from: "${since}" }, since, ...PAGE });
  assert.deepEqual([await job.ids(), await job.ids()], [[1, 2], []]);
  all = [{ id: 1, at: 2_001 }, { id: 2, at: 2_000 }, { id: 3, at: 1_950 }];
  assert.deepEqual([await job.ids(), await job.ids()], [[1, 3], []]);
  assert.deepEqual(asked, [0, 1_900, 1_900, 1_901]);

  const { pollKnownItems } = HTTP_STEP_LIMITS;
  all = ids(1, pollKnownItems + 1).map((id) => ({ id, at: 3_000 }));
  assert.deepEqual([(await job.ids()).length, await job.ids()], [all.length, []]);
  all.unshift({ id: 0, at: 3_000 });
  const { ids: again, warnings } = await job.run();
  assert.deepEqual(again, [0, pollKnownItems + 1]);
  assert.match(warnings, /items can be delivered again/);

  job.options.since = { ...since, field: "ta" };
  assert.match((await job.run()).failure, /have no ta; it has the fields id, at/);
});

Deno.test("since has the form of its start, and is never after the start of a poll", () => {
  const now = Date.parse("2026-12-17T12:00:00Z");
  const next = (start: string, highest: string | undefined, overlap?: number) => {
    const options = { start, overlap, field: highest && "at" };
    const level = highest === undefined ? undefined : levelOf(highest, options);
    return formatLevel(nextLevel(options, undefined, level, now), options);
  };
  const time = "2026-12-17T11:30:15.250+0100";
  assert.equal(next("2020-01-01T00:00:00+02:00", time), "2026-12-17T10:29:15Z");
  assert.equal(next("2020-01-01T00:00:00.000Z", time), "2026-12-17T10:29:15.000Z");
  assert.equal(next("2020-01-01 00:00", time), "2026-12-17 10:29");
  assert.equal(next("2020-01-01", time), "2026-12-17");
  assert.equal(next("2020-01-01T00:00:00Z", "2031-01-01"), "2026-12-17T11:59:00Z");
  assert.equal(next("2020-01-01T00:00:00Z", undefined, 5_000), "2026-12-17T11:59:55Z");
  assert.equal(next("2020-01-01T00:00:00Z", "2019-01-01"), "2020-01-01T00:00:00Z");
  assert.equal(next("0", "1850000000000000001"), "1850000000000000001");
  assert.equal(next("0", "1700000000.000216", 1_000), "1699999999.000216");
  assert.equal(next("0", "1700000000000", 1_000), "1699999999000");
});

Deno.test("an expression in the URL is evaluated and encoded, and repeats nothing", async () => {
  const asked = new Set<string | null>();
  await using api = serve((query) => (asked.add(query.get("t")), rows(1, 2)));
  const url = api.url + '?t=${formatTime(now() - duration("24h"), "%F %H:%M+")}';
  const clock = { wall: () => Date.parse("2026-12-17T12:00:00Z"), monotonic: () => 0 };
  const job = new Job({ url }, { clock });
  assert.deepEqual([await job.ids(), await job.ids()], [[1, 2], []]);
  assert.deepEqual([...asked], ["2026-12-16 12:00+"]);
});

Deno.test("an interrupted poll whose cursor has expired starts again", async () => {
  let cursor = "a";
  await using api = serve((query) => {
    if (!query.has("c")) return { data: rows(3, 4).reverse(), next: cursor };
    return query.get("c") === cursor
      ? { data: rows(1, 2).reverse() }
      : new Response("", { status: 410 });
  });
  const paging = { items: "data", cursor: { field: "next", parameter: "c" } };
  const job = new Job({ url: api.url, order: "newest_first", ...paging });
  assert.deepEqual(await job.ids(3), [4, 3, 2]);
  cursor = "b";
  assert.deepEqual((await job.run()).ids, [1]);
});

Deno.test("new items that deletions have moved to an earlier page arrive once", async () => {
  let all = rows(1, 7);
  await using api = serve((query, { url }) => {
    const page = Number(query.get("p"));
    const next = 3 * (page + 1) < all.length ? `${url.split("?")[0]}?p=${page + 1}` : null;
    return { data: all.slice(3 * page, 3 * (page + 1)), next };
  });
  for (const paging of [PAGE, {}]) {
    all = rows(1, 7);
    const job = new Job({ url: api.url, items: "data", order: "oldest_first", ...paging });
    await job.ids();
    all = rows(3, 10);
    assert.deepEqual([await job.ids(), await job.ids()], [[8, 9, 10], []]);
    all = [...rows(3, 6), ...rows(11, 13)];
    assert.match((await job.run()).warnings, /if items were deleted, new ones can be missed/);
  }
});

Deno.test("a position of version 1 resumes", async () => {
  const count = 7;
  await using api = serve((query) => {
    const from = Number(query.get("c"));
    const next = from + 2 < count ? from + 2 : null;
    return { data: rows(from + 1, Math.min(count, from + 2)), next, link: next && `?c=${next}` };
  });
  const pagings = [
    [{ next: "link" }, ["link", null, null, null]],
    [{ cursor: { field: "next", parameter: "c" } }, [null, "next", null, "c"]],
  ] as const;
  for (const [paging, names] of pagings) {
    const job = new Job({ url: api.url, items: "data", ...paging });
    // This is the position that 0.3.0 stored after item 5. The checksum of the options depends on the port.
    const options = [new URL(api.url).origin, "/api", [], ["data", ...names]];
    const head = `[1,"${
      shortDigestOf(JSON.stringify(options))
    }",["","",["c=4"]],1,"b0PcDtKmtY53YuRY"]\n`;
    const position = Buffer.concat([Buffer.from(head), Buffer.from("6OmHaBI2", "base64")]);
    job.point = { sequence: 1_799_143_984_184_005n, position };
    const startOf = () => Buffer.from(job.point!.position).toString().slice(0, 6);
    assert.deepEqual([await job.ids(), startOf(), await job.ids()], [[6, 7], '{"v":2', []]);
  }
});

Deno.test("a position has no secret, and follows one that is replaced", async () => {
  let [count, token, account] = [5, "", 0];
  await using api = serve((query, { url }) => {
    assert.ok(url.includes(token) && (query.get("t") ?? `${token}h`) === `${token}h`, url);
    const from = Number(/page\/(\d+)/.exec(url)?.[1] ?? 0);
    const signed = query.has("signed") ? `&signed=${btoa(token)}` : "";
    const next = from + 2 < count
      ? `/bot${token}/items/page/${from + 2}?t=${token}h${signed}`
      : null;
    return { data: rows(account + from + 1, account + Math.min(count, from + 2)), next };
  });
  const options = { url: { env: "URL" }, headers: { Authorization: { env: "AUTH" } } };
  const job = new Job({ ...options, items: "data", next: "next" });
  const run = async (value: string, query = "") => {
    token = value;
    const URL = api.url.replace("/api", `/bot${token}/items${query}`);
    job.context = { env: { URL, AUTH: `Bearer ${token}h` } };
    const outcome = await job.run();
    const stored = Buffer.from(job.point!.position).toString();
    for (const form of [token, btoa(token)]) assert.ok(!stored.includes(form.slice(2, 12)), stored);
    return [outcome.ids, outcome.warnings] as const;
  };
  assert.deepEqual(await run("abc123def456ghi789"), [ids(1, 5), ""]);
  count = 7;
  assert.deepEqual(await run("zyx987wvu654tsr3210"), [[6, 7], ""]);
  account = 100;
  const [others, warnings] = await run("another0account0000");
  assert.deepEqual(others, ids(101, 107));
  assert.match(
    String(warnings),
    /is read from its start, since a secret in its request has changed/,
  );
  assert.match(
    (await run("abc123def456ghi789", "?signed"))[1],
    /a part of a secret and is not stored/,
  );
});

Deno.test("a running poll takes a new token, and neither repeats items nor polls early", () =>
  withFolder(async (folder) => {
    const [file, tokens] = [`${folder}/token`, [] as (string | null)[]];
    await using api = serve((_, { headers }) => rows(1, tokens.push(headers.get("authorization"))));
    await Deno.writeTextFile(file, "old");
    let [opens, endPause] = [0, () => {}];
    const timers = {
      after(ms: number, callback: () => void) {
        if (ms < 60_000) return systemTimers.after(ms > 1_000 ? ms : ms / 50, callback);
        [opens, endPause] = [opens + 1, callback];
        return () => {};
      },
    };
    const context = testContext({ folder, timers, clock: systemClock, mode: ON_NODE });
    const options = { url: api.url, headers: { Authorization: { file } }, intervalMs: 3_600_000 };
    const run = new SourceRun(openSource(POLL, options, context));
    await until("the first pause", () => opens === 1 || undefined);
    await Deno.writeTextFile(file, "new");
    await until("the pause of the new step", () => opens === 2 || undefined);
    assert.deepEqual(tokens, ["old"]);
    endPause();
    await run.waitFor(2);
    assert.deepEqual([await run.stop(), tokens], [['{"id":1}', '{"id":2}'], ["old", "new"]]);
  }));

Deno.test("a cursor that expires during an outage starts the poll again", async () => {
  const answers = [503, 400];
  await using api = serve((query) => {
    if (!query.has("c")) return { data: rows(1, 2), next: "a" };
    const status = answers.shift();
    return status === undefined ? { data: rows(3, 4) } : new Response("", { status });
  });
  const job = new Job({
    url: `${api.url}?from=\${since}`,
    items: "data",
    cursor: { field: "next", parameter: "c" },
    since: { field: "id", start: 0 },
  });
  const { ids, warnings, failure } = await job.run();
  assert.deepEqual([ids, failure], [[1, 2, 3, 4], ""]);
  assert.match(warnings, /is read from its start, since the cursor of a page has expired/);
  // A cursor that is refused at once has not expired.
  answers.push(400);
  assert.match((await job.run()).failure, /400.* has expired, run the job again/);
  assert.equal((await job.run()).failure, "");
});

for (const options of [{ order: "oldest_first" }, { since: { field: "id", start: 0 } }]) {
  const name = Object.keys(options)[0];
  Deno.test(`items that fill a page before the next one is read arrive, with ${name}`, async () => {
    const sizes = [2, 5];
    await using api = serve((query) => pageOf(rows(1, sizes.shift() ?? 8), query));
    const url = name === "since" ? `${api.url}?from=\${since}` : api.url;
    const job = new Job({ url, ...PAGE, ...options });
    assert.deepEqual([await job.ids(), await job.ids()], [ids(1, 8), []]);
  });
}

Deno.test("the next poll follows a delta link, and starts again when that has expired", async () => {
  const changes = [{ id: 1, v: "a" }, { id: 2, v: "a" }, { id: 3, v: "a" }];
  let oldestToken = 0;
  await using api = serve((query) => {
    const from = Number(query.get("token") ?? query.get("skip"));
    if (query.has("token") && from < oldestToken) return new Response("", { status: 410 });
    const value = changes.slice(from, from + 2);
    const end = from + value.length;
    return end < changes.length
      ? { value, "@odata.nextLink": `?skip=${end}` }
      : { value, "@odata.deltaLink": `?token=${end}` };
  });
  const job = new Job({ url: api.url, items: "value", next: "@odata.nextLink" });
  assert.deepEqual([await job.ids(), await job.ids()], [[1, 2, 3], []]);
  // Only a delta link has these.
  changes.fill({ id: 0, v: "gone" });
  for (const v of ["b", "a", "b"]) {
    changes.push({ id: 1, v });
    assert.deepEqual((await job.run()).payloads, [JSON.stringify({ id: 1, v })]);
  }
  assert.deepEqual(await job.ids(), []);
  oldestToken = Infinity;
  const { ids, warnings } = await job.run();
  assert.equal(ids.length, changes.length);
  assert.match(warnings, /is read from its start, since its delta link has expired/);
});
