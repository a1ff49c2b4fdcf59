import assert from "node:assert/strict";
import { call, record, testContext } from "../../steps/fixtures_test.ts";
import { openStep } from "../../engine/catalog/mod.ts";
import { validateOptions } from "../../steps/mod.ts";
import { HTTP_SINK } from "./sink.ts";
import { HTTP_STEP_LIMITS } from "./limits.ts";

function serve(respond: (path: string, body: string) => number | Promise<number>) {
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const { pathname, search } = new URL(request.url);
    return new Response(null, { status: await respond(pathname + search, await request.text()) });
  });
  return {
    url: `http://127.0.0.1:${server.addr.port}`,
    [Symbol.asyncDispose]: () => server.shutdown(),
  };
}

const withIds = (...ids: unknown[]) => ids.map((id) => record({ id }));

Deno.test("a value in a URL stays one segment, and one that is not found costs only its record", async () => {
  const paths: string[] = [];
  await using server = serve((path) => path.includes("gone") ? 404 : (paths.push(path), 200));
  const url = `${server.url}/a/\${record.json.id}?q=\${record.json.id}`;
  const results = await call(
    openStep(HTTP_SINK, { url }, testContext()),
    withIds(7, "../x", "..", "gone", "a/b?&#@", 7),
  );
  assert.deepEqual(results.map((it) => Number(it === "done")).join(""), "100011");
  assert.match(results.join("\n"), /would lead to another path\n.*\n127.* 404/);
  assert.deepEqual(paths, ["/a/7?q=7", "/a/a%2Fb%3F%26%23%40?q=a%2Fb%3F%26%23%40", "/a/7?q=7"]);
  for (
    const url of [
      "http://${record.type}/",
      "http://a${record.type}",
      "http://a:${record.type}/",
      "${record.type}",
    ]
  ) {
    assert.match(validateOptions(HTTP_SINK, { url })[0]?.message ?? "", /not in its host/);
  }
});

Deno.test("a batch has the records of one URL", async () => {
  const requests: string[] = [];
  await using server = serve((path, body) => (requests.push(path + body), 200));
  const options = { url: `${server.url}/\${record.json.id}`, batch: "json" };
  await call(openStep(HTTP_SINK, options, testContext()), withIds(1, 2, 1));
  assert.deepEqual(requests, ['/1[{"id":1},{"id":1}]', '/2[{"id":2}]']);
});

Deno.test("without ordering, requests of all calls run side by side up to a limit", async () => {
  const cases = [["none", 0, HTTP_STEP_LIMITS.requestsAtOnce], ["none", 3, 3], [
    "partition",
    0,
    2,
  ]] as const;
  for (const [ordering, parallelism, limit] of cases) {
    const full = Promise.withResolvers<void>();
    let [open, most] = [0, 0];
    await using server = serve(async () => {
      if ((most = Math.max(most, ++open)) === limit) full.resolve();
      await full.promise;
      open--;
      return 200;
    });
    const sink = openStep(
      HTTP_SINK,
      { url: server.url },
      testContext({ stage: { ordering, parallelism } }),
    );
    const records = withIds(...Array(50).keys());
    const results = await Promise.all([call(sink, records), call(sink, records)]);
    assert.deepEqual([most, new Set(results.flat())], [limit, new Set(["done"])]);
  }
});

Deno.test("a request ends at timeoutMs", async () => {
  const answer = Promise.withResolvers<number>();
  await using server = serve(() => answer.promise);
  const sink = openStep(HTTP_SINK, { url: server.url, timeoutMs: 50 }, testContext());
  await assert.rejects(call(sink, withIds(1)), /no answer from .* within 0.05 s/)
    .finally(() => answer.resolve(200));
});

Deno.test("a URL that refuses costs only its records, and a passing error none", async () => {
  await using server = serve((path) => Number(path.slice(1)));
  let now = 0;
  const context = testContext({ clock: { wall: () => now, monotonic: () => now } });
  const sink = openStep(HTTP_SINK, { url: `${server.url}/\${record.json.id}` }, context);
  const send = async (...ids: number[]) =>
    (await call(sink, withIds(...ids))).map((it) => it.slice(-4).trim()).join(" ");
  assert.equal(await send(403, 301, 200, 401, 200), "403 301 done 401 done");
  await assert.rejects(send(403, 301), /403/);
  await assert.rejects(send(429, 200), /429/);
  await assert.rejects(send(503, 200), /503/);
  now += HTTP_STEP_LIMITS.failingUrlMs - 1;
  await assert.rejects(send(503, 200), /503/);
  now++;
  assert.equal(await send(503, 200), "503 done");
  await assert.rejects(send(429, 200), /429/);
});
