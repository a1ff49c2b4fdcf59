import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import { brotliCompressSync, deflateSync, gzipSync } from "node:zlib";
import { PostRoutes, startHttpServer } from "../../api/http/mod.ts";
import { silentLogger } from "../../base/telemetry/mod.ts";
import { until } from "../../../tests/support/until.ts";
import { SourceRun, testContext, TestRoutes } from "../../steps/fixtures_test.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { validateOptions } from "../../steps/options/parse_options.ts";
import { HTTP_SOURCE } from "./source.ts";
import { HTTP_STEP_LIMITS } from "./limits.ts";

type Post = (body: BodyInit, headers?: HeadersInit) => Promise<[status: number, body: unknown]>;

/** Runs the source behind the HTTP server of a node. */
async function withSource(
  options: unknown,
  body: (run: SourceRun, post: Post, url: string) => Promise<void>,
  onPush?: () => Promise<void>,
): Promise<void> {
  const posts = new PostRoutes(() => Promise.resolve());
  const server = await startHttpServer({
    host: "127.0.0.1",
    port: 0,
    getReadiness: () => Promise.resolve({ ready: true, checks: [] }),
    metrics: { contentType: "", text: () => Promise.resolve("") },
    posts,
    logger: silentLogger(),
  });
  const url = `http://${server.address}/push/orders`;
  const context = testContext({ http: posts, env: { TOKEN: "s3cret" } });
  const run = new SourceRun(openSource(HTTP_SOURCE, options, context), {
    ...(onPush && { onPush }),
  });
  const post: Post = async (body, headers = {}) => {
    const response = await fetch(url, { method: "POST", body, headers });
    return [response.status, await response.json()];
  };
  try {
    await until("the path is added", () => posts.get("/push/orders"));
    await body(run, post, url);
  } finally {
    await run.stop();
    await server.stop();
  }
}

Deno.test("requests that no source takes say what is wrong", () =>
  withSource({}, async (_run, _post, url) => {
    const get = await fetch(url);
    assert.deepEqual([get.status, get.headers.get("allow")], [405, "POST"]);
    assert.equal(await get.text(), "method not allowed: use POST\n");
    const other = await fetch(`${url}x`, { method: "POST", body: "{}" });
    assert.equal(other.status, 404);
    assert.match(
      await other.text(),
      /^no enabled pipeline on this node takes .* \/push\/ordersx$/m,
    );
  }));

Deno.test("an object is a record, a list a record per item, JSON lines a record per line", () =>
  withSource({}, async (run, post) => {
    assert.deepEqual(await post('{\n "id": 12345678901234567890\n}'), [200, { accepted: 1 }]);
    assert.deepEqual(await post('[{"id":1}, {"id": 2}]'), [200, { accepted: 2 }]);
    assert.deepEqual(await post('{"id":3}\r\n\n{"id":4}\n'), [200, { accepted: 2 }]);
    assert.deepEqual(await post("plain\ntext"), [200, { accepted: 1 }]);
    assert.deepEqual(run.payloads, [
      '{\n "id": 12345678901234567890\n}',
      '{"id":1}',
      '{"id": 2}',
      '{"id":3}',
      '{"id":4}',
      "plain\ntext",
    ]);
    assert.ok(run.records.every(({ sequence }) => sequence === 0n));
  }));

Deno.test("a response comes when the records are on disk", async () => {
  const { promise: written, resolve } = Promise.withResolvers<void>();
  let isWriting = false;
  const write = () => {
    isWriting = true;
    return written;
  };
  await withSource({}, async (_run, post, url) => {
    let isAnswered = false;
    const answer = post("{}").then((result) => {
      isAnswered = true;
      return result;
    });
    await until("the write starts", () => isWriting || undefined);
    // A response that did not wait for the write would arrive before that of a later request.
    await (await fetch(url)).text();
    assert.equal(isAnswered, false);
    resolve();
    assert.deepEqual(await answer, [200, { accepted: 1 }]);
  }, write);
});

Deno.test("a request without a key leaves the keys of its records to the engine", () =>
  withSource({}, async (run, post) => {
    await post("[1, 2]");
    for (const key of ["", '""']) await post("1", { "idempotency-key": key });
    assert.deepEqual(run.records.map((it) => it.idempotencyKey), Array(4).fill(undefined));
  }));

Deno.test("equal records of a large request have different keys", () =>
  withSource({}, async (run, post) => {
    // More records than a push, a slice of work or a 16-bit counter holds.
    const items = Array(2 ** 16 + 1).fill("{}");
    await post(`[${items}]`, { "idempotency-key": "list" });
    await post(items.join("\n"), { "idempotency-key": "lines" });
    const keys = new Set(run.records.map(({ idempotencyKey }) => String(idempotencyKey)));
    assert.equal(keys.size, 2 * items.length);
  }));

Deno.test("with an Idempotency-Key, all records of a request are repeats or none is", () =>
  withSource({}, async (run, post) => {
    const countNewKeys = async (body: string, key: string) => {
      const countKeys = () => new Set(run.records.map((it) => String(it.idempotencyKey))).size;
      const before = countKeys();
      await post(body, { "idempotency-key": key });
      return countKeys() - before;
    };
    assert.equal(await countNewKeys('{"o":1}', "abc"), 1);
    assert.equal(String(run.records[0]?.idempotencyKey), "abc/0");
    assert.equal(await countNewKeys('{"o":1}', "abc"), 0);
    assert.equal(await countNewKeys("[2, 3]", "abc"), 2);
    assert.equal(await countNewKeys("[2,3]", "abc"), 0);
    assert.equal(await countNewKeys("[2, 3]", "other"), 2);
    assert.equal(await countNewKeys("[4, 5, 6]", "abc"), 3);
    assert.equal((await post("1", { "idempotency-key": "x".repeat(247) }))[0], 400);
  }));

Deno.test("the response counts the records that were repeats", async () => {
  const posts = new TestRoutes();
  const controller = new AbortController();
  const running = openSource(HTTP_SOURCE, {}, testContext({ http: posts }))
    .run({
      partition: 0,
      from: undefined,
      push: () => Promise.resolve({ duplicateCount: 2 }),
      signal: controller.signal,
    });
  const handler = await until("the path is added", () => posts.handlers.get("/push/orders"));
  const send = async (headers: Record<string, string>) =>
    JSON.parse(
      (await handler({ headers, body: ReadableStream.from([Buffer.from("[1,2]")]) })).body,
    );
  assert.deepEqual(await send({ "idempotency-key": "k" }), { accepted: 2, duplicates: 2 });
  assert.deepEqual(await send({}), { accepted: 2 });
  controller.abort();
  await running;
});

Deno.test("a compressed body is unpacked, up to the limit", () =>
  withSource({}, async (run, post) => {
    const send = (body: Uint8Array, encoding: string) =>
      post(new Uint8Array(body), { "content-encoding": encoding });
    const lines = '{"a":1}\n{"a":2}\n';
    const members = Buffer.concat(lines.split(/^/m).map((line) => gzipSync(line)));
    assert.deepEqual(await send(members, "GZIP"), [200, { accepted: 2 }]);
    assert.deepEqual(await send(deflateSync(lines), "deflate"), [200, { accepted: 2 }]);
    assert.deepEqual(await send(brotliCompressSync(lines), "br"), [200, { accepted: 2 }]);
    assert.equal((await send(Buffer.from(lines), "compress"))[0], 415);
    assert.equal((await send(Buffer.from(lines), "gzip"))[0], 400);
    assert.equal((await send(gzipSync(lines).subarray(0, -10), "gzip"))[0], 400);
    const gibibytes = Buffer.concat(Array(4_000).fill(gzipSync(new Uint8Array(1024 ** 2))));
    assert.deepEqual(await send(gibibytes, "gzip"), [413, {
      error: `the unpacked request is larger than ${HTTP_STEP_LIMITS.sourceRequestBytes} bytes`,
    }]);
    assert.deepEqual(run.payloads, Array(3).fill(['{"a":1}', '{"a":2}']).flat());
  }));

Deno.test("the type and charset of a body are honoured", () =>
  withSource({}, async (run, post) => {
    const send = async (text: string, type: string, encoding: NodeJS.BufferEncoding = "latin1") => {
      const before = run.records.length;
      const body = new Uint8Array(Buffer.from(text, encoding));
      const [status] = await post(body, { "content-type": type });
      return status === 200 ? run.payloads.slice(before) : status;
    };
    const [name, log] = ['{"n":"Müller"}', "[2026-01-01 10:00] INFO started"];
    for (const type of ["application/json", "text/plain"]) {
      assert.equal(await send(name, `${type}; charset=iso-8859-1`), 400);
      assert.deepEqual(await send(name, `${type}; charset=iso-8859-1`, "utf8"), [name]);
      assert.equal(await send(name, type, "utf16le"), 400);
    }
    assert.deepEqual(await send("Zoë", 'text/plain; Charset="windows-1252"'), ["Zoë"]);
    assert.deepEqual(await send(`\ufeff${name}`, "application/json", "utf16le"), [name]);
    assert.equal(await send(name, "application/json"), 400);
    assert.equal(await send("Zoë", "text/plain; charset=utf-8"), 400);
    assert.equal(await send("Zoë", "text/plain"), 400);
    assert.deepEqual(await send("\ufeffZoë", "text/plain", "utf16le"), ["Zoë"]);
    assert.equal(await send("Zoë", "text/plain; charset=klingon"), 415);
    assert.deepEqual(await send(log, "text/plain"), [log]);
    assert.equal(await send(log, "application/json"), 400);
    assert.deepEqual(await send("[1,2]\n", "application/x-ndjson"), ["[1,2]"]);
    assert.deepEqual(await send('1\n"a"\n', "application/x-ndjson"), ["1", '"a"']);
    assert.deepEqual(await send("[1,2]", "application/x-www-form-urlencoded"), ["1", "2"]);
    await send("{\xff\0", "application/octet-stream");
    assert.deepEqual([...run.records.at(-1)?.payload ?? []], [0x7b, 0xff, 0]);
  }));

Deno.test("an error in JSON is reported with its place", () =>
  withSource({}, async (_run, post) => {
    for (
      const [body, error] of [
        ['{\n "a": [1, {}, []],\n "b": "\\n",\n "c": tru\n}', '"t" in line 4, column 7'],
        ['\n{"a":1,}', '"}" in line 2, column 8'],
        ['[{"a":"\\x"}]', '"\\\\" in line 1, column 8'],
        ['{"a":1}\n{"a":', "end in line 2, column 6"],
      ] as const
    ) {
      const expected = `the body is not JSON: unexpected ${error}`;
      assert.deepEqual(await post(body), [400, { error: expected }]);
    }
  }));

Deno.test("a URL may have a parameter such as page_token, but no credentials", () =>
  withSource({}, async (_run, _post, url) => {
    for (const [name, status] of [["page_token", 200], ["token", 400], ["access_token", 400]]) {
      const response = await fetch(`${url}?${name}=7`, { method: "POST", body: "{}" });
      await response.text();
      assert.equal(response.status, status);
    }
  }));

Deno.test("a token is required if the source has one", () =>
  withSource({ token: { env: "TOKEN" } }, async (run, post) => {
    assert.deepEqual(await post("{}"), [401, { error: "missing or wrong token" }]);
    assert.equal((await post("{}", { authorization: "Bearer s3cre" }))[0], 401);
    assert.equal((await post("{}", { authorization: "Bearer s3cret" }))[0], 200);
    assert.equal((await post("{}", { authorization: "bearer s3cret" }))[0], 200);
    assert.equal((await post("{}", { authorization: "s3cret" }))[0], 401);
    assert.equal(run.records.length, 2);
  }));

Deno.test("invalid requests are refused with the reason", () =>
  withSource({}, async (run, post, url) => {
    assert.deepEqual(await post(" "), [400, { error: "the request has no body" }]);
    const zeros = `[${"0,".repeat(100_000)}0]`;
    assert.deepEqual(await post(zeros), [413, {
      error: "the request has more than 100000 records",
    }]);
    const { sourceRequestBytes } = HTTP_STEP_LIMITS;
    assert.equal((await post(`"${"x".repeat(8 * 1024 ** 2)}"`))[0], 413);
    assert.equal((await fetch(url)).status, 405);
    assert.deepEqual(run.records, []);
    const large = new Uint8Array(sourceRequestBytes + 1);
    const [status, answer] = await post(large);
    assert.deepEqual(
      [status, answer],
      [413, { error: `the request is larger than ${sourceRequestBytes} bytes` }],
    );
  }));

Deno.test("a body of a GiB is refused without reading it", () =>
  withSource({}, async (_run, post, url) => {
    const { port, hostname } = new URL(url);
    const connection = await Deno.connect({ hostname, port: Number(port) });
    const head = `POST /push/orders HTTP/1.1\r\nhost: x\r\ncontent-length: ${1024 ** 3}\r\n\r\n`;
    await connection.write(new TextEncoder().encode(head));
    const chunk = new Uint8Array(1024 ** 2);
    let sent = 0;
    try {
      for (; sent < 1024; sent++) {
        for (let at = 0; at < chunk.length;) at += await connection.write(chunk.subarray(at));
      }
    } catch {
      // The server has closed the connection.
    }
    connection.close();
    assert.ok(sent < 100, `${sent} MiB were sent`);
    assert.equal((await post("{}"))[0], 200);
  }));

Deno.test("requests beyond the room of the source are refused until others are finished", async () => {
  const { promise: written, resolve } = Promise.withResolvers<void>();
  let waitingForDisk = 0;
  const onPush = () => {
    waitingForDisk++;
    return written;
  };
  await withSource({}, async (run, post) => {
    const { bytesInFlight } = HTTP_STEP_LIMITS;
    const body = new Uint8Array(8 * 1024 ** 2 - 8 * 1024).fill(0x61);
    const accepted = Math.floor(bytesInFlight / body.length);
    const waiting = Array.from({ length: accepted }, () => post(body));
    await until("all requests wait for the disk", () => waitingForDisk === accepted || undefined);
    const rest = bytesInFlight - accepted * body.length;
    assert.equal((await post(body.subarray(0, rest + 1)))[0], 503);
    const last = post(body.subarray(0, rest));
    await until("the last one fits", () => waitingForDisk > accepted || undefined);
    resolve();
    for (const answer of [...waiting, last]) assert.equal((await answer)[0], 200);
    assert.equal(run.records.length, accepted + 1);
  }, onPush);
});

Deno.test("named headers and parameters become metadata", () =>
  withSource(
    { headers: ["X-Event", "X-None"], query: ["shop", "none"] },
    async (run, post, url) => {
      const init = {
        method: "POST",
        body: "[1,2]",
        headers: { "x-event": "paid", "x-other": "1" },
      };
      await (await fetch(`${url}?shop=a+%C3%A9&other=1`, init)).text();
      const expected = new Map([["x-event", "paid"], ["shop", "a é"]]);
      assert.deepEqual(run.records.map(({ metadata }) => metadata), [expected, expected]);
      assert.equal((await post("1", { "x-event": "a".repeat(5_000) }))[0], 431);
      assert.match(
        validateOptions(HTTP_SOURCE, { headers: ["Cookie"] })[0]?.message ?? "",
        /credentials/,
      );
    },
  ));

Deno.test("with form, a form is a JSON object", () =>
  withSource({ form: true }, async (run, post) => {
    const type = { "content-type": "application/x-www-form-urlencoded" };
    const parts = new FormData();
    parts.append("a", 'é"');
    await post("a=1+%C3%A9&b=x=y&a=2&__proto__&c=100%", type);
    await post("a=%E9", { "content-type": `${type["content-type"]}; charset=latin1` });
    await post('{"a":"b=c"}', type);
    await post(parts);
    assert.equal((await post("a=%E9", type))[0], 400);
    assert.equal(
      (await post("a=1", { "content-type": "multipart/form-data; boundary=x" }))[0],
      400,
    );
    parts.append("file", new Blob(["x"]), "x.txt");
    assert.equal((await post(parts))[0], 415);
    assert.deepEqual(run.payloads, [
      '{"a":["1 é","2"],"b":"x=y","__proto__":"","c":"100%"}',
      '{"a":"é"}',
      '{"a":"b=c"}',
      '{"a":"é\\""}',
    ]);
  }));

Deno.test("with signature, only a body with its HMAC is taken", () =>
  withSource({ signature: { header: "X-Sig", secret: { env: "TOKEN" } } }, async (run, post) => {
    const body = '{"a": 1}';
    const mac = createHmac("sha256", "s3cret").update(body).digest();
    const statusOf = async (body: string, value: string) =>
      (await post(body, { "x-sig": value }))[0];
    for (
      const value of [mac.toString("hex"), `sha256=${mac.toString("hex")}`, mac.toString("base64")]
    ) {
      assert.deepEqual([await statusOf(body, value), await statusOf(`${body} `, value)], [
        200,
        401,
      ]);
    }
    for (const value of ["", "sha256=", mac.toString("hex").slice(2)]) {
      assert.equal(await statusOf(body, value), 401);
    }
    assert.equal(run.records.length, 3);
    const literal = { signature: { header: "X-Sig", secret: "abc" } };
    assert.match(validateOptions(HTTP_SOURCE, literal)[0]?.message ?? "", /contains a secret/);
  }));

Deno.test("the option encoding applies to every kind of body, before a stated charset", async () => {
  const part = '--b\r\ncontent-disposition: form-data; name="n"\r\n\r\n\xa3\r\n--b--\r\n';
  const cases: [options: object, type: string, text: string][] = [
    [{}, "application/json", '{"n":"\xa3"}'],
    [{ format: "csv" }, "text/csv", "n\n\xa3\n"],
    [{ form: true }, "application/x-www-form-urlencoded", "n=%A3"],
    [{ form: true }, "multipart/form-data; boundary=b", part],
  ];
  for (const [options, type, text] of cases) {
    const body = new Uint8Array(Buffer.from(text, "latin1"));
    const stated = { "content-type": `${type}; charset=iso-8859-1` };
    await withSource(options, async (run, post) => {
      const refusal = await post(body, { "content-type": type });
      assert.match(JSON.stringify(refusal), /^\[400,.*is not valid UTF-8; .*set encoding/);
      await post(body, stated);
      assert.deepEqual(run.payloads, type === "application/json" ? [] : ['{"n":"£"}']);
    });
    await withSource({ ...options, encoding: "windows-1250" }, async (run, post) => {
      await post(body, stated);
      assert.deepEqual(run.payloads, ['{"n":"Ł"}']);
    });
  }
});
