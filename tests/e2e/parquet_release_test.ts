// pyarrow and DuckDB write what a job reads, and read what it writes, in files and in MinIO.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { join } from "@std/path";
import { SourceRun, testContext } from "../../lib/steps/fixtures_test.ts";
import { findStep, openSource } from "../../lib/engine/catalog/mod.ts";
import type { ResumePoint } from "../../lib/steps/mod.ts";
import { once, writeManifest } from "../support/jobs.ts";
import { withTempDir } from "../support/nodes.ts";
import { python, startMinio, testWithLakeTools } from "../support/s3/tools.ts";
import { testReadPartitions, testTypesOverRuns, testWritePartitions } from "./data_sets_steps.ts";

const IMPORTS = `import duckdb, pyarrow as pa, pyarrow.fs, pyarrow.parquet as pq
from decimal import Decimal as D
`;

const TABLE = `${IMPORTS}
t = pa.table({
  'i': [9007199254740993, None], 'u': pa.array([2**64 - 1, 0], pa.uint64()), 'i8': pa.array([-128, 1], pa.int8()),
  'd': pa.array([D('12.34'), D('-0.05')], pa.decimal128(5, 2)),
  'big': pa.array([D('-12345678901234567890.123456789012345678'), None], pa.decimal128(38, 18)),
  't': pa.array([1593382653123456789, -1], pa.timestamp('ns')), 'z': pa.array([1, None], pa.timestamp('us', 'UTC')),
  'day': pa.array([-1, None], pa.date32()), 'time': pa.array([1, None], pa.time64('us')),
  'f': pa.array([0.1, float('inf')], pa.float32()), 's': ['é"', None], 'b': [b'\\0\\xff', b''],
  'l': [[[1, None], None, []], None], 'o': [{'a': [{'x': 1.5}], 'k': True}, {'a': None, 'k': None}],
})
`;

const ROWS = [
  '{"i":9007199254740993,"u":18446744073709551615,"i8":-128,"d":12.34,"big":-12345678901234567890.123456789012345678,' +
  '"t":"2020-06-28T22:17:33.123456789","z":"1970-01-01T00:00:00.000001Z","day":"1969-12-31","time":"00:00:00.000001",' +
  '"f":0.1,"s":"é\\"","b":"AP8=","l":[[1,null],null,[]],"o":{"a":[{"x":1.5}],"k":true}}',
  '{"i":null,"u":0,"i8":1,"d":-0.05,"big":null,"t":"1969-12-31T23:59:59.999999999","z":null,"day":null,"time":null,' +
  '"f":"Infinity","s":null,"b":"","l":null,"o":{"a":null,"k":null}}',
];

testWithLakeTools("Parquet of other programs", (t) =>
  withTempDir(async (folder) => {
    const read = async (name: string, from?: ResumePoint) => {
      const source = openSource(
        findStep("source", "file")!,
        join(folder, name),
        testContext({ folder }),
      );
      const run = new SourceRun(source, { from });
      await run.finished;
      if (run.error) throw run.error;
      return run;
    };
    const job = async (spec: string, args: string[] = []) => {
      await writeManifest(folder, spec);
      const { code, out, err } = await once(folder, args);
      assert.equal(code, 0, err);
      return out;
    };
    const codecs = ["none", "snappy", "gzip", "zstd", "brotli", "lz4"];
    await python(
      folder,
      `${TABLE}
for n, c in enumerate(${JSON.stringify(codecs)}):
  pq.write_table(t, c + '.parquet', compression=c, data_page_version=['1.0', '2.0'][n % 2], store_decimal_as_integer=n < 3, use_dictionary=n % 3 == 0)
duckdb.sql("copy (from t) to 'duckdb.parquet'")
many = pa.table({'id': range(30000), 'l': [[i] * (i % 4) for i in range(30000)], 's': [str(i % 700) for i in range(30000)]})
pq.write_table(many, 'many.parquet', row_group_size=10000, data_page_size=999, write_batch_size=77, write_page_checksum=True)
data = bytearray(open('many.parquet', 'rb').read())
data[pq.read_metadata('many.parquet').row_group(1).column(0).dictionary_page_offset + 100] ^= 1
open('damaged.parquet', 'wb').write(data)`,
    );

    await t.step("values are exact in every codec and encoding", async () => {
      for (const name of [...codecs, "duckdb"]) {
        assert.deepEqual((await read(`${name}.parquet`)).payloads, ROWS, name);
      }
    });

    await t.step(
      "a restart continues at its row, and a damaged row group costs itself",
      async () => {
        const all = await read("many.parquet");
        const rowOf = (id: number) =>
          JSON.stringify({ id, l: new Array(id % 4).fill(id), s: `${id % 700}` });
        assert.deepEqual(all.payloads, Array.from({ length: 30_000 }, (_, id) => rowOf(id)));
        assert.deepEqual(
          (await read("many.parquet", all.resumeAfter(17_776))).payloads,
          all.payloads.slice(17_777),
        );
        const { records } = await read("damaged.parquet");
        assert.equal(records.length, 20_001);
        assert.match(
          records[10_000]!.error!,
          /damaged.parquet.*rows 10001 to 20000 in row group 2.*checksum/,
        );
      },
    );

    await t.step("Spark's INT96, an interval, a variant and small row groups", async () => {
      await python(
        folder,
        `${IMPORTS}import datetime
far = pa.table({'t': [datetime.datetime(9999, 12, 31, 23, 59, 59, 999999)]})
pq.write_table(far, 'int96.parquet', use_deprecated_int96_timestamps=True)
duckdb.sql("copy (select interval '1 month 2 days 3.5 seconds' as i) to 'interval.parquet'")
duckdb.sql("copy (select {'a': 1}::variant as v) to 'variant.parquet'")
pq.write_table(pa.table({'id': range(500)}), 'small.parquet', row_group_size=1)`,
      );
      await job("source: { file: int96.parquet }, sink: { file: far.parquet }");
      assert.deepEqual((await read("far.parquet")).payloads, [
        '{"t":"9999-12-31T23:59:59.999999"}',
      ]);
      assert.deepEqual((await read("interval.parquet")).payloads, ['{"i":"P1M2DT3.5S"}']);
      await assert.rejects(read("variant.parquet"), /column v has the type VARIANT/);
      const small = await read("small.parquet");
      assert.deepEqual(small.payloads, Array.from({ length: 500 }, (_, id) => `{"id":${id}}`));
      assert.deepEqual(
        (await read("small.parquet", small.resumeAfter(249))).payloads,
        small.payloads.slice(250),
      );
    });

    await t.step(
      "parsed fields have their types, in one file also if some records lack them",
      async () => {
        const lines = '{"id":1,"day":"04.03.2026","n":"10"}\n{"id":2,"n":"10.5"}\n';
        await Deno.writeTextFile(join(folder, "text.jsonl"), lines);
        await job(`source: { file: text.jsonl }, sink: { file: parsed/a.parquet },
        steps: [{ parse: { day: { date: "%d.%m.%Y" }, n: number } }]`);
        const printed = await python(
          folder,
          `${IMPORTS}print(duckdb.sql("select count(distinct filename), sum(n), typeof(max(day)) from 'parsed/*.parquet'").fetchall())`,
        );
        assert.equal(printed, "[(1, 20.5, 'DATE')]");
      },
    );

    await t.step("a job prints each count of values once, with its total", async () => {
      await Deno.writeTextFile(
        join(folder, "phones.jsonl"),
        '{"phone":"+49 30 1234"}\n'.repeat(30_000),
      );
      await writeManifest(
        folder,
        `source: { file: phones.jsonl }, steps: [{ parse: { phone: { format: json, otherwise: keep } } }],
        sink: { file: { path: phones.csv, format: csv } }`,
      );
      const { err } = await once(folder);
      assert.deepEqual(err.match(/\d+ values? w.* in phone/g), [
        "30000 values were kept unparsed in phone",
      ]);
    });

    await t.step("a footer beyond the limit is refused without reading it", async () => {
      const bytes = Buffer.alloc(65 << 20, "PAR1\x15", "latin1");
      bytes.writeUint32LE(bytes.length - 12, bytes.length - 8);
      bytes.write("PAR1", bytes.length - 4);
      await Deno.writeFile(join(folder, "footer.parquet"), bytes);
      await assert.rejects(
        read("footer.parquet"),
        /its footer is \d+ bytes; the limit is 67108864/,
      );
    });

    await t.step("partitions are read", () => testReadPartitions(folder));

    await t.step("types, values and partitions survive the way through MinIO", async () => {
      await using minio = await startMinio(folder);
      const s3 = `bucket: lake, endpoint: "${minio.endpoint}"`;
      await job(
        `source: { file: snappy.parquet }, sink: { s3: { ${s3}, prefix: "a b+é/", format: parquet } }`,
      );
      const back = `source: { s3: { ${s3} } }, sink: { stdout: {} }`;
      assert.equal(await job(back, ["--data-dir", "state"]), `${ROWS.join("\n")}\n`);
      assert.equal(await job(back, ["--data-dir", "state"]), "");
      const encrypted = `${s3}, prefix: kms/, encryption: "aws:kms", kmsKeyId: lake-key`;
      await job(`source: { file: snappy.parquet }, sink: { s3: { ${encrypted} } }`);
      assert.equal(await job(back, ["--data-dir", "state"]), `${ROWS.join("\n")}\n`);
      await Deno.writeTextFile(
        join(folder, "in.jsonl"),
        '{"n":48,"s":"abc","e":{}}\n{"n":9007199254740993,"x":null}\n',
      );
      await job("source: { file: in.jsonl }, sink: { file: out.parquet }");
      const printed = await python(
        folder,
        `${TABLE}
s3 = pa.fs.S3FileSystem(endpoint_override='${minio.endpoint}', region='us-east-1', access_key='testkey', secret_key='testsecret123')
[info] = s3.get_file_info(pa.fs.FileSelector('lake/a b+é'))
open('ours.parquet', 'wb').write(s3.open_input_file(info.path).read())
assert pq.read_table('ours.parquet').equals(t), pq.read_table('ours.parquet')
print(duckdb.sql("select count(*) from (from 'ours.parquet' except from 'snappy.parquet')").fetchall())
print(duckdb.sql("select n, s, typeof(n), typeof(e), x from 'out.parquet' where n > 0").fetchall())`,
      );
      assert.equal(
        printed,
        "[(0,)]\n[(48, 'abc', 'BIGINT', 'JSON', None), (9007199254740993, None, 'BIGINT', 'JSON', None)]",
      );
      await testWritePartitions(folder, minio.endpoint);
      await testTypesOverRuns(folder, minio.endpoint);
    });
  }));
