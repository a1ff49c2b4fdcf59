import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { gzipSync } from "node:zlib";
import { messageOf } from "../../../base/mod.ts";
import { systemClock } from "../../../base/system.ts";
import { openSource } from "../../../engine/catalog/open_step.ts";
import { readOffer } from "../../../loads/fixtures_test.ts";
import type { SourceRecord } from "../../../model/record/mod.ts";
import { testContext } from "../../../steps/fixtures_test.ts";
import { zipOf } from "../../../formats/xlsx/fixtures_test.ts";
import { StageNotices } from "../../../steps/stage_notices.ts";
import { DOWNLOAD } from "./source.ts";

type Server = AsyncDisposable & { readonly host: string; readonly requests: string[] };
type Result = {
  rows: string[];
  files: unknown[];
  warnings: string;
  rejected: string;
  error: string;
};

/** Sends the response of a path as it is, and closes the connection. It stays silent for any other path. */
async function serve(responses: Readonly<Record<string, string | Buffer>>): Promise<Server> {
  const requests: string[] = [];
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket.on("error", () => {}));
    socket.once("data", (request) => {
      requests.push(String(request));
      const response = responses[String(request).split(/[ ?]/)[1] ?? ""];
      if (response !== undefined) socket.end(response);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return {
    host: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy();
      return new Promise((resolve) => server.close(() => resolve()));
    },
  };
}

function answer(body: string | Buffer, headers = "", status = 200): Buffer {
  const length = `content-length: ${Buffer.byteLength(body)}`;
  const head = `HTTP/1.1 ${status} X\r\nconnection: close\r\n${headers}${length}\r\n\r\n`;
  return Buffer.concat([Buffer.from(head), Buffer.from(body)]);
}

async function download(url: string, options: object = {}): Promise<Result> {
  const status = new StageNotices(systemClock, {});
  const context = testContext({ status, mode: { kind: "whole_job", job: {} } });
  const records: SourceRecord[] = [];
  const source = openSource(DOWNLOAD, { url, detectTypes: true, ...options }, context);
  const error = await readOffer(source, { onBatch: (it) => records.push(...it) }).then(
    () => "",
    messageOf,
  );
  return {
    rows: records.map(({ payload }) => Buffer.from(payload).toString()),
    files: records.map(({ metadata }) => metadata?.get("file")),
    rejected: records.flatMap(({ error }) => error ?? []).join(),
    warnings: [...status.warnings].join(),
    error,
  };
}

Deno.test("a download has the name of its URL, and the format of its response", async () => {
  await using server = await serve({
    "/a%20b.csv.gz": answer(gzipSync("id\n1\n")),
    "/export.php": answer("id\n1\n", 'content-disposition: attachment; filename="../x.csv"\r\n'),
    "/": answer('{"id":1}', "content-type: text/html\r\n"),
    "/latest": answer(gzipSync(zipOf({ "a.csv": "id\n1\n" })), "content-encoding: gzip\r\n"),
  });
  const names = {
    "/a%20b.csv.gz?sig=1": "a b.csv.gz",
    "/export.php": "export.csv",
    "/": "data",
    "/latest": "latest/a.csv",
  };
  for (const [path, name] of Object.entries(names)) {
    const result = await download(`http://${server.host}${path}`);
    assert.deepEqual(result, {
      rows: ['{"id":1}'],
      files: [name],
      rejected: "",
      warnings: "",
      error: "",
    });
  }
});

Deno.test("a download that fails delivers no record", async () => {
  await using server = await serve({
    "/short": "HTTP/1.1 200 OK\r\ncontent-length: 99\r\n\r\nid\n1\n",
    "/chunks": "HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n5\r\nid\n1\n\r\n",
    "/gone": answer("no such export", "", 404),
    "/later": answer("id\n1\n", "", 202),
    "/page": answer("\n<!DOCTYPE html><p>Sign in"),
    "/loop": answer("", "location: /loop\r\n", 302),
    "/local": answer("", "location: file:///a.csv\r\n", 302),
    "/packed": answer("x", "content-encoding: br\r\n"),
  });
  const errors = {
    "/short": /broke off after \d of 99 bytes: .*; run the job again$/,
    "/chunks": /broke off after \d bytes: .*; run the job again$/,
    "/gone": /responded with 404: no such export; check the URL$/,
    "/later": /responded with 202; run the job again later$/,
    "/page": /has sent an HTML page, not data/,
    "/loop": /redirects more than 5 times/,
    "/local": /responded with 302; check the URL$/,
    "/packed": /the encoding br, which is not supported/,
  };
  for (const [path, expected] of Object.entries(errors)) {
    const { rows, error } = await download(`http://${server.host}${path}`);
    assert.match(error, expected);
    assert.deepEqual(rows, []);
  }
  const { error } = await download(`http://${server.host}/silent`, { timeoutMs: 50 });
  assert.match(error, /^no answer from .* within 0.05 s/);
});

Deno.test("a download whose end only the connection marks gets a warning", async () => {
  await using server = await serve({ "/a.csv": "HTTP/1.0 200 OK\r\n\r\nid\n1\n" });
  const { rows, warnings } = await download(`http://${server.host}/a.csv`);
  assert.deepEqual(rows, ['{"id":1}']);
  assert.match(warnings, /has not stated the size of the file/);
});

Deno.test("credentials follow a redirect only within their origin", async () => {
  await using other = await serve({ "/c": answer("id\n1\n") });
  await using own = await serve({
    "/a.csv": answer("", "location: /b\r\n", 301),
    "/b": answer("", `location: http://${other.host}/c\r\n`, 307),
  });
  const { rows } = await download(`http://ann@${own.host}/a.csv?key=hunter2`, {
    headers: { "X-Team": "hunter2" },
  });
  assert.deepEqual(rows, ['{"id":1}']);
  assert.match(own.requests[1] ?? "", /authorization: Basic YW5uOg==.*x-team: hunter2/is);
  assert.doesNotMatch(other.requests.join(), /authorization|hunter2/i);
});

Deno.test("an error with the status 200 does not pass for CSV", async () => {
  await using server = await serve({
    "/text.csv": answer("Service unavailable"),
    "/json.csv": answer('{"error":"limit","retry":5}', "content-type: application/json\r\n"),
  });
  for (const name of ["text", "json"]) {
    assert.match((await download(`http://${server.host}/${name}.csv`)).error, /in place of CSV/);
  }
});

Deno.test("a stated charset does not count, but the option does", async () => {
  const type = "content-type: text/csv; charset=windows-1250\r\n";
  await using server = await serve({
    "/old.csv": answer(Buffer.from("id,city\n1,\xa3\xf3d\x9f\n", "latin1"), type),
    "/new.csv": answer("id,city\n1,Łódź\n", type),
    "/new.csv.gz": answer(gzipSync("id,city\n1,Łódź\n"), type),
  });
  const rows = ['{"id":1,"city":"Łódź"}'];
  for (const name of ["new.csv", "new.csv.gz"]) {
    const result = await download(`http://${server.host}/${name}`);
    assert.deepEqual([result.rows, result.warnings], [rows, ""]);
  }
  const old = `http://${server.host}/old.csv`;
  assert.match((await download(old)).rejected, /is not valid UTF-8; set encoding/);
  assert.deepEqual((await download(old, { encoding: "windows-1250" })).rows, rows);
});

Deno.test("a download waits for its server, and follows a location in UTF-8 and a link to a next page", async () => {
  const answers = [answer("", "retry-after: 0.01\r\n", 503), answer("", "location: /ö\r\n", 302)];
  await using server = await serve({
    get "/a.csv"() {
      return answers.shift()!;
    },
    "/%C3%B6": answer("id\n1\n", 'link: </2>; rel="next"\r\n'),
    "/2": answer("id\n2\n"),
  });
  const { rows, warnings } = await download(`http://${server.host}/a.csv`, { tables: true });
  assert.deepEqual([rows, warnings], [['{"id":1}', '{"id":2}'], ""]);
});

Deno.test("a download reads all pages that JSON links to, and refuses a part of a list", async () => {
  const json = (body: unknown, headers = "") =>
    answer(JSON.stringify(body), `content-type: application/json\r\n${headers}`);
  const data = [{ id: 1 }];
  await using server = await serve({
    "/linked": json({ count: 2, next: "/last?page=2", data }),
    "/last": json({ count: 2, next: null, data: [{ id: 2 }] }),
    "/endless": json({ total: 1, next: "/empty?page=2", data }),
    "/empty": json({ total: 1, next: "/silent?page=3", data: [] }),
    "/circle": json({ next: "/circle?page=2", data }),
    "/more": json({ has_more: true, data }),
    "/total": json({ total: 5, data }),
    "/error": json({ errors: ["slow"], data }),
    "/header": json(data, "x-total-count: 3\r\n"),
  });
  const get = (path: string, options = {}) =>
    download(`http://${server.host}/${path}`, { items: "data", ...options });
  assert.deepEqual((await get("linked")).rows, ['{"id":1}', '{"id":2}']);
  assert.match((await get("linked", { items: undefined })).error, /set items .* such as data/);
  assert.deepEqual((await get("endless")).rows, ['{"id":1}']);
  assert.match((await get("circle")).error, /have not ended after 2/);
  assert.match((await get("header", { items: undefined })).error, /x-total-count is 3 after 1/);
  for (const path of ["more", "total", "error"]) {
    const { rows, error } = await get(path);
    assert.deepEqual([rows, /set trustResponse to true/.test(error)], [[], true], path);
    assert.deepEqual((await get(path, { trustResponse: true })).rows, ['{"id":1}']);
  }
});

Deno.test("JSON lines that are one list of objects give its items", async () => {
  await using server = await serve({
    "/one.jsonl": answer('[{"id":1},{"id":2}]\n'),
    "/two.jsonl": answer('[{"id":1}]\n[{"id":2}]\n'),
  });
  const countOf = async (name: string, options = {}): Promise<number> =>
    (await download(`http://${server.host}/${name}`, options)).rows.length;
  assert.equal(await countOf("one.jsonl"), 2);
  assert.equal(await countOf("one.jsonl", { format: "jsonl" }), 1);
  assert.deepEqual((await download(`http://${server.host}/two.jsonl`)).rows, [
    '[{"id":1}]',
    '[{"id":2}]',
  ]);
});
