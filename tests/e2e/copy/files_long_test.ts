import assert from "node:assert/strict";
import { freeAddress } from "../../../scripts/ports.ts";
import { copy, jobCommand, jobFolder, once, read } from "../../support/jobs.ts";
import { MockS3 } from "../../support/s3/mock.ts";

const ORDERS = "id,zip\n1,01067\n";
const ORDER = '{"id":1,"zip":"01067"}\n';

Deno.test("copy keeps a file that has data, unless a flag says what to do", async () => {
  await using folder = await jobFolder({ "a[1].csv": ORDERS, "out.jsonl": "old\n" });
  const refused = await copy(folder.path, ["a[1].csv", "out.jsonl"]);
  assert.equal(refused.code, 1);
  assert.match(
    refused.err,
    /^copy\/to: out.jsonl has data; add --append to keep it, or --replace$/m,
  );
  for (const input of ["", "<html><body>503</body></html>\n"]) {
    assert.equal((await copy(folder.path, ["-", "out.jsonl", "--replace"], { input })).code, 1);
  }
  await copy(folder.path, ["-", "out.jsonl", "--append"], { input: ORDERS });
  assert.equal(await read(folder.path, "out.jsonl"), `old\n${ORDER}`);
  const { out } = await copy(folder.path, ["a[1].csv", "out.jsonl", "--replace", "--print"]);
  await Deno.writeTextFile(`${folder.path}/job.yaml`, out);
  assert.equal((await once(folder.path)).code, 0);
  assert.equal(await read(folder.path, "out.jsonl"), ORDER);
});

Deno.test("the columns of an input without rows reach Parquet and standard output", async () => {
  await using folder = await jobFolder({ "none.csv": "id,zip\n" });
  assert.equal((await copy(folder.path, ["none.csv", "none.parquet"])).code, 0);
  const { out } = await copy(folder.path, ["none.parquet", "-", "--write", "format=csv"]);
  assert.equal(out, "id,zip\n");
});

Deno.test("copy reads and writes one object by its key", async () => {
  await using s3 = new MockS3();
  await using folder = await jobFolder();
  const env = { AWS_ENDPOINT_URL: s3.options.endpoint };
  const run = (...args: string[]) => copy(folder.path, args, { env });
  s3.put("in/orders.csv", ORDERS);
  s3.put("in/orders.csv.old", "id\n2\n");
  s3.put("out/orders.jsonl", "old\n");
  const refused = await run("s3://lake/in/orders.csv", "s3://lake/out/*.jsonl");
  assert.match(refused.err, /object out\/orders.jsonl has data/);
  const { code, err } = await run("s3://lake/in/orders.csv", "s3://lake/out/*.jsonl", "--replace");
  assert.equal(code, 0, err);
  const missing = await run("s3://lake/in/order.csv", "s3://lake/out/orders.jsonl", "--replace");
  assert.equal(missing.code, 1);
  assert.deepEqual(s3.lines("out/"), [ORDER.trim()]);
});

Deno.test("a replaced partition of a folder or a bucket gets a warning for its other files", async () => {
  await using s3 = new MockS3();
  await using folder = await jobFolder({ "mon.csv": ORDERS, "tue.csv": ORDERS });
  const env = { AWS_ENDPOINT_URL: s3.options.endpoint };
  for (const target of ["out/*.jsonl", "s3://lake/out/*.jsonl"]) {
    const replace = async (input: string) => {
      const args = [input, target, "--replace", "--write", "partitionBy=[zip]"];
      const { code, err } = await copy(folder.path, args, { env });
      assert.equal(code, 0, err);
      return err;
    };
    await replace("mon.csv");
    assert.doesNotMatch(await replace("mon.csv"), /other files/);
    assert.match(
      await replace("tue.csv"),
      /not the other files of its partition, such as mon\.jsonl/,
    );
  }
});

Deno.test("before the first row, copy checks the key and waits for its target", async () => {
  await using folder = await jobFolder({ "orders.csv": ORDERS });
  const misspelt = await copy(folder.path, ["orders.csv", "shop.db", "--key", "zi"]);
  assert.equal(misspelt.code, 1);
  assert.match(
    misspelt.err,
    /^copy\/to: the input has no column "zi" for the key; did you mean zip/m,
  );
  const url = `postgres://app:hunter2@${freeAddress()}/shop`;
  const { code, err } = await copy(folder.path, ["orders.csv", url, "--timeout", "1s"]);
  assert.equal(code, 1);
  assert.match(err, /^copy\/to is blocked for longer than --timeout: .*cannot connect/m);
  assert.doesNotMatch(err, /hunter2/);
});

Deno.test("a dry run creates no database, and shows what an existing file refuses", async () => {
  await using folder = await jobFolder({ "in.csv": "id\n1\n", "old.csv": "a;b\n1;2\n" });
  const dryRun = (...args: string[]) => copy(folder.path, ["in.csv", ...args, "--dry-run"]);
  const fresh = await dryRun("new.db", "--rejects", "rejects.jsonl");
  assert.equal(fresh.out, "create in\n  id  int64\ndry run: nothing was written\n");
  const refused = await dryRun("old.csv", "--append");
  assert.match(refused.err, /old\.csv: has the columns "a", "b", but the input has only others/);
  assert.deepEqual([fresh.code, refused.code], [0, 1]);
  const names = await Array.fromAsync(Deno.readDir(folder.path), ({ name }) => name);
  assert.deepEqual(names.sort(), ["in.csv", "old.csv"]);
});

Deno.test("SQLite keeps the digits of a number that a float would round", async () => {
  await using folder = await jobFolder({ "in.csv": "p\n0.10000000000000001\n2.5\n" });
  assert.equal((await copy(folder.path, ["in.csv", "to.db"])).code, 0);
  const { out } = await copy(folder.path, ["to.db", "-", "--table", "in"]);
  assert.match(out, /0\.10000000000000001.*\n.*2\.5/);
});

Deno.test("names that differ only in their case get a column each in SQLite", async () => {
  await using folder = await jobFolder({ "in.csv": "name,Name\nx,y\n" });
  await copy(folder.path, ["in.csv", "to.db"]);
  const { out } = await copy(folder.path, ["to.db", "-", "--table", "in"]);
  assert.equal(out, '{"name":"x","Name_2":"y"}\n');
});

Deno.test("a copy keeps its exit code when its output is not read", async () => {
  await using folder = await jobFolder({ "in.csv": "a,b\n1,2\n3\n" });
  const [command = "", ...args] = jobCommand(["copy", "in.csv", "to.db"]);
  const job = new Deno.Command(command, { args, cwd: folder.path, stdout: "piped", stderr: "null" })
    .spawn();
  await job.stdout.cancel();
  assert.equal((await job.status).code, 3);
});

Deno.test("the advice to name columns takes no row of a file without a header", async () => {
  await using folder = await jobFolder({ "t.csv": "1,2\n3,4\n", "first.csv": "a,b\n5,6\n" });
  await copy(folder.path, ["first.csv", "to.db", "--into", "t"]);
  const { err } = await copy(folder.path, ["t.csv", "to.db", "--append", "--read", "header=false"]);
  assert.match(err, /with copy: --read 'columns=\[NAME,…\]'$/m);
});

Deno.test("a JSON list without its end replaces nothing", async () => {
  await using folder = await jobFolder({ "cut.json": '[\n{"id":1},\n', "old.jsonl": ORDER });
  const { code, err } = await copy(folder.path, ["cut.json", "old.jsonl", "--replace"]);
  assert.equal(code, 1);
  assert.match(err, /cut.json: ends before the \] of its list/);
  assert.equal(await read(folder.path, "old.jsonl"), ORDER);
});
