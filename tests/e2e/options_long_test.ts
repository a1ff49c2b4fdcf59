// Jobs with the options that steps share.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { copy, jobFolder, once, read, rows, writeManifest } from "../support/jobs.ts";

const PASSWORD = "p+ä/s:s%41 wörd";
const LOGIN = "username: me@shop, password: { file: secret }";
const BASIC = `Basic ${Buffer.from(`me@shop:${PASSWORD}`).toString("base64")}`;

function serve(
  respond: (path: string, login: string | null) => Response,
): Deno.HttpServer<Deno.NetAddr> {
  return Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    ({ url, headers }) => respond(new URL(url).pathname, headers.get("authorization")),
  );
}

Deno.test("HTTP steps send their login only to their own origin, and never print it", async () => {
  await using folder = await jobFolder({ secret: PASSWORD });
  const seen = new Set<string>();
  await using other = serve((path, login) => {
    seen.add(`other ${path} ${login}`);
    return Response.json({ id: 1 });
  });
  await using own = serve((path, login) => {
    seen.add(`${path} ${login}`);
    if (path === "/sink") return new Response(`refused: ${login}`, { status: 400 });
    if (path === "/poll") return Response.json([{ id: 1 }]);
    return Response.redirect(`http://127.0.0.1:${other.addr.port}${path}`, 307);
  });
  const url = `http://replaced@127.0.0.1:${own.addr.port}`;
  await writeManifest(
    folder.path,
    `sources: [{ poll: { url: "${url}/poll", ${LOGIN} } },
      { id: file, download: { url: "${url}/a.json", ${LOGIN} } }],
    steps: [{ lookup: { http: { url: "${url}/\${record.json.id}", ${LOGIN} }, into: found } }],
    sink: { http: { url: "${url}/sink", ${LOGIN} } }`,
  );
  const { err } = await once(folder.path);
  assert.match(err, /refused: Basic \*\*\*/);
  assert.deepEqual([...seen].sort(), [
    ...["/1", "/a.json", "/poll", "/sink"].map((path) => `${path} ${BASIC}`),
    "other /1 null",
    "other /a.json null",
  ]);
});

for (const follow of [false, true]) {
  Deno.test(`each file of a list is read once, also after the list grows (follow: ${follow})`, async () => {
    await using folder = await jobFolder({ "a.jsonl": rows(1, 2), "in/b.jsonl": rows(3, 4) });
    const run = async (paths: string): Promise<string> => {
      const source = `file: { path: [${paths}], follow: ${follow} }`;
      await writeManifest(folder.path, `source: { ${source} }, sink: { file: out }`);
      const { code, err } = await once(folder.path, ["--data-dir=state"]);
      assert.equal(code, 0, err);
      return err;
    };
    assert.match(await run("a.jsonl, c.jsonl"), /c.jsonl matches no file/);
    await Deno.writeTextFile(`${folder.path}/c.jsonl`, rows(5, 5));
    await run(`"in/*", "*.jsonl", a.jsonl, "${await Deno.realPath(folder.path)}/a.jsonl"`);
    assert.equal((await read(folder.path, "out")).split(/(?<=\n)/).sort().join(""), rows(1, 5));
  });
}

Deno.test("a job without a data directory fails if an item of its list matches nothing", async () => {
  await using folder = await jobFolder({ "a.jsonl": rows(1, 2) });
  await writeManifest(folder.path, "source: { file: [a.jsonl, typo] }, sink: { stdout: {} }");
  const { code, out, err } = await once(folder.path);
  assert.deepEqual({ code, out }, { code: 1, out: "" });
  assert.match(err, /typo matches no file/);
});

Deno.test("copy prints its options, and refuses old spellings with the current name", async () => {
  await using folder = await jobFolder();
  const print = (...flags: string[]) =>
    copy(folder.path, ["http://a/a.csv", "s3://b/a.parquet", ...flags, "--print"]);
  const { out, err } = await print("--read=timeout=5s", "--write=typeSet=spark");
  assert.match(out, /timeout: 5s.*object: a.parquet.*typeSet: spark/s, err);
  assert.match((await print("--read=timeoutMs=5000")).err, /timeoutMs: .* did you mean timeout\?/);
  assert.match((await print("--write=types=spark")).err, /types: .* did you mean typeSet\?/);
});
