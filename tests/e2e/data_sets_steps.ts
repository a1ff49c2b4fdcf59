// Partitions that pyarrow and DuckDB write, and that they read with their defaults.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { once, writeManifest } from "../support/jobs.ts";
import { python } from "../support/s3/tools.ts";

const IMPORTS = "import duckdb, json, pyarrow as pa, pyarrow.fs, pyarrow.parquet as pq\n";
const VALUES = ["a%20b", "a b+c/d=é", "NULL", "", "..", "01067", null];
const ROWS = VALUES.map((k, id) => ({ id, price: id === 5 ? 10.5 : 10, k, year: 2025 + id % 2 }));

async function job(folder: string, spec: string): Promise<unknown[]> {
  await writeManifest(folder, spec);
  const { code, out, err } = await once(folder);
  assert.equal(code, 0, err);
  return out.split("\n").filter((it) => it.startsWith("{")).map((it) => JSON.parse(it)).sort((
    a,
    b,
  ) => a.id - b.id);
}

export async function testReadPartitions(folder: string): Promise<void> {
  await python(
    folder,
    `${IMPORTS}t = pa.Table.from_pylist(json.loads('${JSON.stringify(ROWS)}'))
pq.write_to_dataset(t, 'theirs/arrow', partition_cols=['k', 'year'])
duckdb.sql("copy (from t) to 'theirs/duckdb' (format parquet, partition_by (k, year))")`,
  );
  const source = 'source: { file: { path: "theirs/**/*.parquet", partitions: true } }';
  assert.deepEqual(
    await job(folder, `${source}, sink: { stdout: {} }`),
    ROWS.flatMap((row) => [row, row]),
  );
}

/** The bucket `lake` is at `endpoint`. */
export async function testWritePartitions(folder: string, endpoint: string): Promise<void> {
  await Deno.writeTextFile(
    join(folder, "rows.jsonl"),
    ROWS.map((row) => `${JSON.stringify(row)}\n`).join(""),
  );
  const s3 = `bucket: lake, endpoint: "${endpoint}", prefix: ours`;
  await job(
    folder,
    `source: { file: rows.jsonl }, sinks: [
      { s3: { ${s3}, format: parquet, partitionBy: [k, year] } },
      { file: { path: ours/part.parquet, partitionBy: [k, year] } }]`,
  );
  const printed = await python(
    folder,
    `${IMPORTS}
s3 = pa.fs.S3FileSystem(endpoint_override='${endpoint}', region='us-east-1', access_key='testkey', secret_key='testsecret123')
for t in [pq.read_table('lake/ours', filesystem=s3), pq.read_table('ours'), duckdb.sql("from 'ours/*/*/*.parquet'").arrow().read_all()]:
  print(json.dumps(sorted(t.to_pylist(), key=lambda row: row['id'])))`,
  );
  assert.deepEqual(printed.split("\n").map((it) => JSON.parse(it)), [ROWS, ROWS, ROWS]);
  const back = `source: { s3: { ${s3}, partitions: true } }, sink: { stdout: {} }`;
  assert.deepEqual(await job(folder, back), ROWS);
}

/** Each run of a job is a restart. */
export async function testTypesOverRuns(folder: string, endpoint: string): Promise<void> {
  const run = async (line: string) => {
    await Deno.writeTextFile(join(folder, "run.jsonl"), `${line}\n`);
    await writeManifest(
      folder,
      `source: { file: run.jsonl }, sinks: [
        { id: s3, s3: { bucket: lake, endpoint: "${endpoint}", prefix: runs, format: parquet, partitionBy: [k] } },
        { id: file, file: { path: runs/part.parquet, partitionBy: [k] } }]`,
    );
    const { code, err } = await once(folder);
    assert.equal(code, 0, err);
    return (err.match(/\w+: column \w+ is \w+/g) ?? []).sort();
  };
  assert.deepEqual(await run('{"k":"a","whole":10,"part":0.5,"none":null}'), []);
  assert.deepEqual(await run('{"k":"b","whole":10.5,"part":1,"none":null}'), [
    "file: column whole is double",
    "s3: column whole is double",
  ]);
  const type = `${IMPORTS}print(pq.read_schema('runs/k=b/part.parquet').field('part').type)`;
  assert.equal(await python(folder, type), "double");
}
