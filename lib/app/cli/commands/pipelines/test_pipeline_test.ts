import assert from "node:assert/strict";
import { mapPayloads, UserService } from "../../../../../tests/support/user_services.ts";
import { run, withFiles } from "../../fixtures_test.ts";

const pipeline = (name: string, spec: string) =>
  `---
apiVersion: conveyor.etl/v1
kind: Pipeline
metadata: { name: ${name} }
spec:
${spec}`;

const ORDERS = pipeline(
  "orders",
  `  source: { file: { path: orders.csv, delimiter: ";" } }
  steps:
    - filter: record.json.status != "cancelled"
    - set: { gross: double(record.json.net) * 2 }
  sink: { sqlite: { path: out.db, table: orders } }
`,
);

const SAMPLE = `id;net;status
1;10;new
2;5;cancelled
3;x;new
`;

Deno.test("test shows the way of each record, and reads them as the source does", () =>
  withFiles({ "orders.yaml": ORDERS, "sample.csv": SAMPLE }, async (dir) => {
    const args = ["test", "-f", dir, "--input", `${dir}/sample.csv`];
    const { code, out, err } = await run(args);
    assert.equal(
      out,
      `1  {"id":"1","net":"10","status":"new"}
   filter → set
   set → sink
   + {"id":"1","net":"10","status":"new","gross":20}
   sink: reached
2  {"id":"2","net":"5","status":"cancelled"}
   filter: filtered out
3  {"id":"3","net":"x","status":"new"}
   filter → set
   set: dead letter: ${/set: dead letter: (.*)/.exec(out)?.[1]}
`,
    );
    assert.equal(err, "3 records: 1 reached a sink, 1 filtered out, 1 failed\n");
    assert.equal(code, 1);
    const json = (await run([...args, "-o", "json"])).out.trim().split("\n");
    const [first] = json.map((line) => JSON.parse(line));
    assert.deepEqual([json.length, first.result, first.payload.net], [3, "reached", "10"]);
    assert.equal(await Deno.stat(`${dir}/out.db`).catch(() => "absent"), "absent");
  }));

Deno.test("test fails a record for which an expression of a sink fails, and needs no secrets", async () => {
  const sinks = {
    'file: "out/${record.json.v}.jsonl"': /has no "v"/,
    'sqlite: { path: a.db, table: "${record.json.w}" }': /SQLite reserves the name/,
    'postgres: { url: { env: NOT_SET }, table: "t_${record.json.w}" }': /has a dot/,
    'http: { url: "http://127.0.0.1:1/a/${record.json.w}" }': /would lead to another path/,
    'kafka: { brokers: ["127.0.0.1:1"], topic: "t.${record.json.v}" }': /has no "v"/,
    'kafka: { brokers: ["127.0.0.1:1"], topic: t, key: record.json.v }': /has no "v"/,
  };
  for (const [sink, error] of Object.entries(sinks)) {
    await withFiles({
      "p.yaml": pipeline("p", `  source: { generate: {} }\n  sink: { ${sink} }\n`),
      "sample.jsonl": '{"v":"a","w":"a"}\n{"w":"sqlite_/.."}\n',
    }, async (dir) => {
      const { code, out, err } = await run(["test", "-f", dir, "--input", `${dir}/sample.jsonl`]);
      assert.match(out, /^1 .*\n {3}sink: reached\n2 .*\n {3}sink: dead letter: /, sink + err);
      assert.match(out, error);
      assert.equal(code, 1);
    });
  }
});

Deno.test("test calls services with an endpoint, and follows conditions", async () => {
  using service = await UserService.transform(mapPayloads((payload) => `${payload}!`));
  const step = (kind: string, name: string, endpoint: string) =>
    `---
apiVersion: conveyor.etl/v1
kind: ${kind}
metadata: { name: ${name} }
spec: { grpc: { endpoint: "${endpoint}" } }
`;
  const manifest = step("Source", "shop", "127.0.0.1:1") +
    step("Transform", "shout", `127.0.0.1:${service.port}`) +
    step("Sink", "out", "127.0.0.1:1") +
    pipeline("p", "  source: shop\n  steps: [shout]\n  sink: out\n");
  await withFiles({ "p.yaml": manifest, "sample.jsonl": '"a"\n' }, async (dir) => {
    const args = ["test", "-f", dir, "--input", `${dir}/sample.jsonl`];
    const { code, out } = await run(args);
    assert.deepEqual([code, out], [0, '1  "a"\n   shout → out\n   + "a"!\n   out: reached\n']);
    service.crash();
    const failed = await run(args);
    assert.equal(failed.code, 1);
    assert.match(failed.err, /^transform shout: UNAVAILABLE: /);
  });
});

Deno.test("test says what is missing", () =>
  withFiles({
    "a.yaml": ORDERS + pipeline("other", "  source: { generate: {} }\n  sink: { stdout: {} }\n"),
    "empty.jsonl": "",
  }, async (dir) => {
    const file = ["--input", `${dir}/empty.jsonl`];
    const several = await run(["test", "-f", dir, ...file]);
    assert.deepEqual([several.code, several.err], [
      1,
      "the manifests contain several pipelines; name one of orders, other\n",
    ]);
    const unknown = await run(["test", "nope", "-f", dir, ...file]);
    assert.equal(unknown.err, 'pipeline "nope" not found\n');
    const empty = await run(["test", "other", "-f", dir, ...file]);
    assert.equal(empty.err, "0 records: 0 reached a sink, 0 filtered out, 0 failed\n");
    const missing = await run(["test", "other", "-f", dir, "--input", `${dir}/nope`]);
    assert.deepEqual([missing.code, missing.err], [1, `${dir}/nope does not exist\n`]);
    assert.equal((await run(["test", "-f", dir])).code, 2);
  }));

async function runOn(spec: string, name: string, sample: string) {
  const files = { "p.yaml": pipeline("p", spec), [name]: sample };
  let result = { code: -1, out: "", err: "" };
  await withFiles(files, async (dir) => {
    result = await run(["test", "-f", `${dir}/p.yaml`, "--input", `${dir}/${name}`]);
  });
  return result;
}

Deno.test("test warns of a column of a sink that no record has", async () => {
  const spec = `  source: { generate: {} }
  sinks:
    - file: { path: out.csv, format: csv, columns: [id, emial, address.zip] }
    - file: { path: out.parquet, types: { ID: int64 } }
    - sqlite: { path: out.db, table: t, key: [idd] }`;
  const { err } = await runOn(spec, "a.jsonl", '{"id":1,"email":"a","address":{"zip":"1"}}\n');
  assert.deepEqual(err.match(/^warning: .*/gm), [
    "warning: sink: the field emial was in no record so far; did you mean email?",
    "warning: sink-2: the field ID was in no record so far; did you mean id?",
    "warning: sink-3: the field idd was in no record so far; did you mean id?",
  ]);
});

Deno.test("test takes the items of a saved response, and lines as they are", async () => {
  const spec = `  source: { poll: { url: "https://example.com", items: data } }
  sink: { stdout: {} }`;
  const response = '{"data":[{"id":1},{"id":9007199254740993}],"next":null}\n';
  const records = async (name: string, text: string) =>
    (await runOn(spec, name, text)).out.match(/(?<=^\d {2}).*/gm);
  assert.deepEqual(await records("a.json", response), ['{"id":1}', '{"id":9007199254740993}']);
  assert.deepEqual(await records("a.jsonl", response), [response.trim()]);
  assert.deepEqual(await records("a.json", '{"data":{"id":1}}'), ['{"data":{"id":1}}']);
  const { err } = await runOn(spec, "a.json", '{"dta":[]}');
  assert.match(err, /^warning: source: the sample has no list at data, so it is one record/m);
});

Deno.test("test gives the samples of a source of changes an operation and a table", async () => {
  const spec = `  source: { postgres_changes: { url: { env: FROM } } }
  steps: [set: { of: 'record.metadata.op + " " + record.metadata.table' }]
  sink: { stdout: {} }`;
  const { code, out } = await runOn(spec, "orders.jsonl", '{"id":1}\n');
  assert.equal(code, 0);
  assert.match(out, /"of":"insert orders"/);
});
