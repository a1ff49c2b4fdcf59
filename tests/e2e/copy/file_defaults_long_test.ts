// What jobs do with files if no option says otherwise, judged by the files that they write.

import assert from "node:assert/strict";
import { gunzipSync, gzipSync } from "node:zlib";
import { copy, jobFolder, once, read, writeManifest } from "../../support/jobs.ts";
import { MockS3 } from "../../support/s3/mock.ts";

const BY_COUNTRY = ["--write", "partitionBy=[c]", "--replace"];

Deno.test("a sink takes its format from the name, and does not change that of a file", async () => {
  await using folder = await jobFolder({ "in.jsonl": '{"a":1,"b":"x"}\n', "old.csv": '{"a":0}\n' });
  const runTo = async (sink: string) => {
    await writeManifest(folder.path, `source: { file: in.jsonl }, sink: { file: ${sink} }`);
    return await once(folder.path);
  };
  await runTo("out.tsv.gz");
  assert.equal(`${gunzipSync(await Deno.readFile(`${folder.path}/out.tsv.gz`))}`, "a\tb\n1\tx\n");
  await Deno.writeFile(`${folder.path}/old.csv.gz`, gzipSync('{"a":0}\n'));
  for (const name of ["old.csv", "old.csv.gz"]) {
    assert.match((await runTo(name)).err, /has JSON lines.*set format: jsonl/);
  }
  assert.equal(await read(folder.path, "old.csv"), '{"a":0}\n');
});

Deno.test("a dlq file has reasons, unless it has earlier lines without them", async () => {
  await using folder = await jobFolder({ "in.csv": "a,b\n1,2\n3\n", "old.jsonl": '{"a":0}\n' });
  const runWith = async (dlq: string) => {
    const spec = `source: { file: in.csv }, sink: { stdout: {} }, dlq: { sink: { file: ${dlq} } }`;
    await writeManifest(folder.path, spec);
    return await once(folder.path);
  };
  await runWith("dead.jsonl");
  assert.match(JSON.parse(await read(folder.path, "dead.jsonl")).error, /1 value for 2 columns/);
  assert.match((await runWith("old.jsonl")).err, /without their reasons; set reasons: false/);
  assert.equal(await read(folder.path, "old.jsonl"), '{"a":0}\n');
});

Deno.test("--replace removes the file of a partition without rows, but not those of other days", async () => {
  await using s3 = new MockS3();
  await using folder = await jobFolder({
    "a.csv": "id,c\n1,DE\n",
    "l/c=FR/a.csv": "id\n1\n",
    "l/c=FR/other.csv": "id\n2\n",
    "days/c=2026-03-01/a.csv": "id\n3\n",
  });
  assert.equal((await copy(folder.path, ["a.csv", "l/*.csv", ...BY_COUNTRY])).code, 0);
  const back = await copy(folder.path, ["l/**/*.csv", "-"]);
  assert.equal(back.out, '{"id":1,"c":"DE"}\n{"id":2,"c":"FR"}\n');
  const days = await copy(folder.path, ["a.csv", "days/*.csv", ...BY_COUNTRY]);
  assert.match(days.err, /keepPartitions: true/);
  assert.equal(await read(folder.path, "days/c=2026-03-01/a.csv"), "id\n3\n");
  assert.equal(await read(folder.path, "days/c=DE/a.csv"), "");
  s3.put("l/c=FR/a.csv", "id\n1\n");
  const env = { AWS_ENDPOINT_URL: s3.options.endpoint };
  await copy(folder.path, ["a.csv", "s3://lake/l/*.csv", ...BY_COUNTRY], { env });
  assert.deepEqual([...s3.objects.keys()], ["l/c=DE/a.csv"]);
});

Deno.test("a later run refuses a file that lacks a column of the earlier ones", async () => {
  await using folder = await jobFolder({ "in/a.csv": "id,price\n1,9\n" });
  const args = ["in/*.csv", "out.jsonl", "--data-dir", "st"];
  await copy(folder.path, args);
  await Deno.remove(`${folder.path}/in/a.csv`);
  await Deno.writeTextFile(`${folder.path}/in/b.csv`, "id\n2\n");
  assert.match((await copy(folder.path, args)).err, /--read allowMissingColumns=true/);
  assert.equal(await read(folder.path, "out.jsonl"), '{"id":1,"price":9}\n');
});
